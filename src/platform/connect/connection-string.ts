/**
 * Parses a URL or `key=value` string by the grammar of libpq's fe-connect.c. The parser of `pg`
 * follows web URLs instead, which have one host and read `+` as a space.
 */
import { existsSync } from 'node:fs';
import { ConnectError } from './errors.ts';
import { isKeyword, type Parameters } from './keywords.ts';

type Pair = readonly [name: string, value: string];

const SCHEME = /^postgres(?:ql)?:\/\//i;
const NAMES_A_SERVER = /^\s*(?=\w+\s*=)(?:.*\s)?(?:host|hostaddr|dbname|service)\s*=/s;
/** The parameters that messages show. A typing error can move a password into one of them. */
const SHOWN = ['host', 'hostaddr', 'dbname', 'user', 'service'] as const;

/** Whether a command-line argument is a connection string, and not the name of a file. */
export function isConnectionString(text: string): boolean {
  return SCHEME.test(text) || (NAMES_A_SERVER.test(text) && !existsSync(text));
}

/** Returns the parameters that the string itself gives. The last of a repeated one counts. */
export function parseConnectionString(text: string): Parameters {
  const parameters: Parameters = {};
  for (const [name, value] of SCHEME.test(text) ? urlPairs(text) : keywordPairs(text)) {
    if (name === 'requiressl') parameters.sslmode = value.startsWith('1') ? 'require' : 'prefer';
    else if (isKeyword(name)) parameters[name] = value;
    else throw unknownParameter(name, text);
  }
  for (const name of SHOWN) {
    if (/(?:password|pwd)\s*=|:\/\//i.test(parameters[name] ?? '')) {
      throw invalid(`${name} runs into another parameter; check the separators`);
    }
  }
  return parameters;
}

function invalid(why: string): ConnectError {
  return new ConnectError('the connection string', why);
}

function invalidUrl(): ConnectError {
  const form = 'postgres://USER:PASSWORD@HOST:PORT/DATABASE?NAME=VALUE';
  const fix = 'percent-encode @ / ? & = % in a password, or pass it in PGPASSWORD';
  return new ConnectError('the URL', `is not of the form ${form}; ${fix}`);
}

/** A name after `password=` may be the rest of an unquoted password, so it is not shown. */
function unknownParameter(name: string, text: string): ConnectError {
  const mayBeSecret = !/^\w+$/.test(name) || new RegExp(`password.*${name}`, 'is').test(text);
  return invalid(
    mayBeSecret
      ? 'has a parameter that libpq does not know; check the names, and quote the password'
      : `"${name}" is not a parameter of libpq; correct or remove it`,
  );
}

function keywordPairs(text: string): Pair[] {
  const pair = /\s*([^\s=]+)\s*=\s*(?:'((?:\\.|[^'\\])*)'|(?![\s'])((?:\\.?|[^\s\\])*))/sy;
  const pairs: Pair[] = [];
  while (text.slice(pair.lastIndex).trim() !== '') {
    const match = pair.exec(text);
    if (match === null) {
      throw invalid("is not of the form NAME=VALUE ...; write a value with spaces as 'a b'");
    }
    pairs.push([match[1]!, (match[2] ?? match[3]!).replace(/\\(.?)/gs, '$1')]);
  }
  return pairs;
}

function urlPairs(url: string): Pair[] {
  const parts = /^(?:([^@/:]*)(?::([^@/]*))?@)?([^/?]*)(?:\/([^?]*))?(?:\?(.*))?$/s;
  const [, user = '', password = '', hosts = '', dbname = '', query = ''] = parts.exec(
    url.replace(SCHEME, ''),
  )!;
  // libpq accepts these, and then shows a part of the password as the host or the database.
  if (`${hosts}${dbname}`.includes('@') || /[?&]password=/.test(`${user}:${password}`)) {
    throw invalidUrl();
  }
  const addresses = hosts.split(',').map((address) => {
    const match = /^(?:\[([^\]]+)\]|([^:[]*))(?::(\d*))?$/.exec(address);
    if (match === null) throw invalidUrl();
    return { host: match[1] ?? match[2]!, port: match[3] ?? '' };
  });
  const host = addresses.map((address) => address.host).join(',');
  const port = addresses.map((address) => address.port).join(',');
  const fixed = Object.entries({ user, password, host, port, dbname })
    .filter(([, value]) => value !== '')
    .map(([name, value]): Pair => [name, decode(value)]);
  return query === '' ? fixed : [...fixed, ...query.replace(/&$/, '').split('&').map(queryPair)];
}

function queryPair(text: string): Pair {
  const [name = '', value, extra] = text.split('=').map(decode);
  if (value === undefined || extra !== undefined) throw invalidUrl();
  if (name === 'ssl' && value === 'true') return ['sslmode', 'require'];
  if (!isKeyword(name) && value.includes('@')) throw invalidUrl();
  return [name, value];
}

function decode(text: string): string {
  if (text.includes('%00')) throw invalidUrl();
  try {
    return decodeURIComponent(text);
  } catch {
    throw invalidUrl();
  }
}
