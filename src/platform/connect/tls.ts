/** Turns the `ssl*` parameters into Node's TLS options, following libpq's fe-secure-openssl.c. */
import { X509Certificate } from 'node:crypto';
import { existsSync, readdirSync, statSync } from 'node:fs';
import { isIP } from 'node:net';
import { delimiter, join } from 'node:path';
import { type ConnectionOptions, createSecureContext, type SecureVersion } from 'node:tls';
import { ConnectError } from './errors.ts';
import { TLS_VERSIONS } from './keywords.ts';
import type { Resolved } from './parameters.ts';
import { IS_WINDOWS, readText, userFile } from './user-files.ts';

/** The bundles of Debian, Red Hat, and Alpine or macOS. */
const SYSTEM_BUNDLES = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/ssl/cert.pem',
];
const REVOCATION_LIST = /-----BEGIN X509 CRL-----[^-]+-----END X509 CRL-----/g;

const defaultFile = (name: string) => userFile(join('.postgresql', name), name);

/** Returns whether each attempt at one address uses TLS, in order. */
export function tlsAttempts(sslmode: string): readonly boolean[] {
  if (sslmode === 'prefer') return [true, false];
  if (sslmode === 'allow') return [false, true];
  return [sslmode !== 'disable'];
}

/** Throws if the parameters contradict each other, whether or not TLS is used. */
export function checkTlsParameters(parameters: Resolved): void {
  const { sslmode, sslrootcert, sslnegotiation } = parameters;
  if (sslrootcert === 'system' && sslmode !== 'verify-full') {
    throw new ConnectError('sslmode', 'is too weak for sslrootcert=system; use verify-full');
  }
  if (sslnegotiation === 'direct' && tlsAttempts(sslmode).includes(false)) {
    throw new ConnectError('sslmode', 'is too weak for sslnegotiation=direct; use require');
  }
  versionsOf(parameters);
}

function versionsOf(parameters: Resolved): Record<'minVersion' | 'maxVersion', SecureVersion> {
  const version = (name: `ssl_${'min' | 'max'}_protocol_version`, fallback: SecureVersion) => {
    const given = (parameters[name] || fallback).toLowerCase();
    const found = TLS_VERSIONS.find((each) => each.toLowerCase() === given);
    if (found !== undefined) return found;
    throw new ConnectError(name, `is invalid; use one of ${TLS_VERSIONS.join(', ')}`);
  };
  const minVersion = version('ssl_min_protocol_version', 'TLSv1.2');
  const maxVersion = version('ssl_max_protocol_version', 'TLSv1.3');
  if (minVersion <= maxVersion) return { minVersion, maxVersion };
  throw new ConnectError('ssl_max_protocol_version', `is below the minimum; use ${minVersion}`);
}

/**
 * Returns the options for a connection to `host`. Throws `ConnectError` if the server cannot be
 * verified as asked, and a plain `Error`, after which `prefer` falls back, for an unusable key.
 */
export function tlsOptions(parameters: Resolved, host: string): ConnectionOptions {
  const { sslmode, sslsni = '1' } = parameters;
  if (sslmode === 'verify-full' && host === '') {
    throw new ConnectError('sslmode', 'verify-full needs a name to verify; give host too');
  }
  const roots = rootsOf(parameters);
  const crl = revocationLists(parameters, roots !== null);
  const contents = { ...versionsOf(parameters), ...roots, ...clientCertificate(parameters), crl };
  try {
    return {
      secureContext: createSecureContext(contents),
      rejectUnauthorized: roots !== null,
      ...(sslsni.startsWith('1') && host !== '' && isIP(host) === 0 ? { servername: host } : {}),
      checkServerIdentity: (_, { raw }) =>
        sslmode !== 'verify-full' || isIssuedFor(new X509Certificate(raw), host)
          ? undefined
          : new Error(`the server's certificate is not for "${host}"; use a name that it lists`),
    };
  } catch (error) {
    const fix = 'check sslcert, sslkey, sslpassword and sslcrl';
    throw new Error(`a TLS file cannot be used (${(error as Error).message}); ${fix}`);
  }
}

/** Returns the trusted certificates (Node's own if `ca` is absent), or null not to verify. */
function rootsOf({ sslrootcert, sslmode }: Resolved): { ca?: string[] } | null {
  if (sslrootcert === 'system') {
    const { SSL_CERT_FILE, SSL_CERT_DIR = '' } = process.env;
    const bundle = SSL_CERT_FILE || SYSTEM_BUNDLES.find((path) => existsSync(path));
    const hashed = SSL_CERT_DIR.split(delimiter).flatMap((folder) => filesIn(folder, /\.\d+$/));
    const paths = bundle === undefined ? hashed : [bundle, ...hashed];
    return paths.length === 0 ? {} : { ca: paths.map(readText) };
  }
  const path = sslrootcert || defaultFile('root.crt');
  if (existsSync(path)) return { ca: [readText(path)] };
  if (!sslrootcert && !sslmode.startsWith('verify')) return null;
  const fix = "set sslrootcert or PGSSLROOTCERT to the CA's file, or to system for a public CA";
  throw new ConnectError(path, `the root certificate does not exist; ${fix}`);
}

/** libpq skips a list that it cannot use. Here that is an error if a parameter names the list. */
function revocationLists({ sslcrl, sslcrldir }: Resolved, isVerified: boolean): string[] {
  const listsIn = (path: string) => readText(path).match(REVOCATION_LIST) ?? [];
  if (!sslcrl && !sslcrldir) {
    const path = defaultFile('root.crl');
    return isVerified && existsSync(path) ? listsIn(path) : [];
  }
  const name = sslcrl ? 'sslcrl' : 'sslcrldir';
  if (!isVerified) throw new ConnectError(name, 'needs a root certificate; set sslrootcert');
  const paths = [...(sslcrl ? [sslcrl] : []), ...filesIn(sslcrldir ?? '', /\.r\d+$/)];
  const lists = paths.flatMap(listsIn);
  if (lists.length > 0) return lists;
  const fix = sslcrl ? 'give a PEM file' : 'run openssl rehash on the directory';
  throw new ConnectError(name, `has no revocation list; ${fix}`);
}

function filesIn(folder: string, pattern: RegExp): string[] {
  if (!existsSync(folder) || !statSync(folder).isDirectory()) return [];
  return readdirSync(folder).flatMap((name) => (pattern.test(name) ? [join(folder, name)] : []));
}

function clientCertificate({ sslcert, sslkey, sslpassword = '', sslcertmode }: Resolved) {
  const path = sslcert || defaultFile('postgresql.crt');
  if (sslcertmode === 'disable' || !existsSync(path)) return {};
  const key = sslkey || defaultFile('postgresql.key');
  if (!existsSync(key)) throw new Error(`${path} has no key in ${key}; set sslkey or PGSSLKEY`);
  // A key that root owns may be shared with a group.
  const { mode, uid } = statSync(key);
  if (!IS_WINDOWS && (mode & (uid === 0 ? 0o037 : 0o077)) !== 0) {
    throw new Error(`others can access the private key ${key}; chmod 600 it`);
  }
  return { cert: readText(path), key: readText(key), passphrase: sslpassword };
}

/** The common name counts only if no alternative name is of the host's kind, name or address. */
function isIssuedFor(certificate: X509Certificate, host: string): boolean {
  if (isIP(host) === 0) {
    return certificate.checkHost(host, { partialWildcards: false }) !== undefined;
  }
  const subject = certificate.subjectAltName?.includes('IP Address:') ? 'never' : 'always';
  const asName = () => certificate.checkHost(host, { subject, wildcards: false });
  return (certificate.checkIP(host) ?? asName()) !== undefined;
}
