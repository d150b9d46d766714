/** Completes a connection string from its service and the environment, and validates it. */
import { existsSync } from 'node:fs';
import { isIP } from 'node:net';
import { userInfo } from 'node:os';
import { parseConnectionString } from './connection-string.ts';
import { ConnectError } from './errors.ts';
import { KEYWORDS, type Parameters, type Rule } from './keywords.ts';
import { readService } from './user-files.ts';

const DEFAULT_PORT = '5432';

export type Resolved = Parameters & { user: string; dbname: string; sslmode: string };

/** One entry of the list of hosts. */
export interface Target {
  /** A name, an address or a socket directory; empty if only `hostaddr` is given. */
  readonly host: string;
  /** The address to use instead of looking up `host`, or empty. */
  readonly hostaddr: string;
  readonly port: number;
}

/** Returns the parameters of the string and of the service that it names. */
export function explicitParameters(text: string): Parameters {
  const given = parseConnectionString(text);
  return given.service === undefined ? given : { ...readService(given.service), ...given };
}

/** The string takes precedence over the service, and the service over the environment. */
export function resolveParameters(text: string): Resolved {
  const { env } = process;
  const given = parseConnectionString(text);
  const service = given.service ?? env['PGSERVICE'];
  const found: Parameters = { ...(service === undefined ? {} : readService(service)), ...given };
  for (const [name, rule] of KEYWORDS) {
    const value = found[name] ?? (rule.variable && env[rule.variable]);
    if (value === undefined) continue;
    checkValue(found[name] === undefined ? rule.variable! : name, value, rule);
    found[name] = value;
  }
  if (env['PGREQUIRESSL']?.startsWith('1')) found.sslmode ??= 'require';
  const sslmode = found.sslmode ?? (found.sslrootcert === 'system' ? 'verify-full' : 'prefer');
  const user = found.user || systemUser();
  return { ...found, user, dbname: found.dbname || user, sslmode };
}

/** The value is not shown, because a mistyped string can have its password anywhere. */
function checkValue(name: string, value: string, rule: Rule): void {
  if (rule.values !== undefined && !rule.values.includes(value)) {
    throw new ConnectError(name, `is invalid; use one of ${rule.values.join(', ')}`);
  }
  if (value === '') return;
  if (rule.isInteger && !/^\s*[-+]?\d{1,9}\s*$/.test(value)) {
    throw new ConnectError(name, 'is invalid; use a whole number');
  }
  if (rule.lacks !== undefined && !rule.harmless?.includes(value)) {
    const fix = rule.harmless ? `set it to ${rule.harmless[0]}` : 'remove it';
    throw new ConnectError(name, `pgherd cannot ${rule.lacks}; ${fix} to connect without that`);
  }
}

function systemUser(): string {
  try {
    return userInfo().username;
  } catch {
    throw new ConnectError('user', 'this account has no name; give one in the URL or PGUSER');
  }
}

/** Pairs the lists `host`, `hostaddr` and `port`. A single port applies to every host. */
export function targetsOf({ host, hostaddr, port }: Parameters): Target[] {
  const [hosts = [], addresses = [], ports = []] = [host, hostaddr, port].map((list) =>
    list ? list.split(',') : [],
  );
  const count = addresses.length || hosts.length || 1;
  if (hosts.length > 0 && hosts.length !== count) {
    throw new ConnectError('hostaddr', 'does not match host; give one address for each host');
  }
  if (ports.length > 1 && ports.length !== count) {
    throw new ConnectError('port', 'does not match host; give one port, or one for each host');
  }
  return Array.from({ length: count }, (_, index) => {
    const digits = (ports.length > 1 ? ports[index] : ports[0]) || DEFAULT_PORT;
    const number = /^\s*\d+\s*$/.test(digits) ? Number(digits) : 0;
    if (number < 1 || number > 65_535) throw new ConnectError('port', 'is invalid; use 1 to 65535');
    const address = addresses[index] ?? '';
    if (address !== '' && isIP(address) === 0) {
      throw new ConnectError('hostaddr', 'is not an IP address; give a name as host');
    }
    const name = hosts[index] || (address === '' ? defaultHost(number) : '');
    if (!name.startsWith('/') && /[\s=;@]/.test(name)) {
      throw new ConnectError(
        'host',
        'is not a name, an address or a directory; check its spelling',
      );
    }
    return { host: name, hostaddr: address, port: number };
  });
}

/** The socket directory of a packaged libpq, or else of one built from source. */
export function defaultSocketFolder(): string {
  return existsSync('/var/run/postgresql') ? '/var/run/postgresql' : '/tmp';
}

function defaultHost(port: number): string {
  const folder = defaultSocketFolder();
  return existsSync(`${folder}/.s.PGSQL.${port}`) ? folder : 'localhost';
}
