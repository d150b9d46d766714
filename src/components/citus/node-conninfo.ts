/** Reads citus.node_conninfo. Source: shared_library_init.c (NodeConninfoGucCheckHook). */

import { LINUX_SOCKET } from '../../hardware/tcp.ts';
import { MILLISECOND, NEVER, SECOND } from '../../kernel/time.ts';
import { tlsOptionsOf } from '../../postgres/protocol/tls.ts';
import { parseConninfo, URL_SCHEME } from '../../routing/conninfo.ts';
import type { ConnectionOptions } from '../../routing/libpq.ts';
import { listed } from '../../scenario/problem.ts';
import type { Context } from '../../scenario/resolve/context.ts';

export type NodeConninfo = Pick<ConnectionOptions, 'tls' | 'socket'>;

const PATH = ['citus', 'node_conninfo'];
const SSLMODES = ['disable', 'allow', 'prefer', 'require', 'verify-ca', 'verify-full'];
const NUMBERS = [
  'keepalives',
  'keepalives_count',
  'keepalives_idle',
  'keepalives_interval',
  'tcp_user_timeout',
];
const CHOICES = new Map([
  ['sslmode', SSLMODES],
  ['sslnegotiation', ['postgres', 'direct']],
]);
/** The other parameters that Citus allows. */
const UNUSED = [
  ...['connect_timeout', 'gsslib', 'host', 'krbsrvname', 'sslcert', 'sslcompression', 'sslcrl'],
  ...['sslkey', 'sslkeylogfile', 'sslrootcert'],
];

/** Returns the options of connections to workers. Parameters that are absent are libpq's. */
export function nodeConninfoOf(context: Context, text = 'sslmode=require'): NodeConninfo {
  const given = parametersOf(context, text);
  const number = (name: string) => Number(given.get(name) ?? 0);
  const idle = number('keepalives_idle') * SECOND || LINUX_SOCKET.keepaliveIdle;
  const isDirect = given.get('sslnegotiation') === 'direct';
  return {
    tls: tlsOptionsOf(given.get('sslmode') ?? 'prefer', undefined, isDirect),
    socket: {
      userTimeout: number('tcp_user_timeout') * MILLISECOND,
      keepaliveIdle: given.get('keepalives') === '0' ? NEVER : idle,
      keepaliveInterval: number('keepalives_interval') * SECOND || LINUX_SOCKET.keepaliveInterval,
      keepaliveCount: number('keepalives_count') || LINUX_SOCKET.keepaliveCount,
    },
  };
}

/** Returns the valid parameters by name, and reports the others. */
function parametersOf({ findings }: Context, text: string): Map<string, string> {
  const { pairs, isMalformed } = parseConninfo(text);
  if (isMalformed || URL_SCHEME.test(text))
    findings.problem(PATH, 'must be a list of name=value, such as `sslmode=require keepalives=1`');
  const parameters = new Map<string, string>();
  const unused: string[] = [];
  for (const [name, value] of pairs) {
    const why = problemOf(name, value);
    if (why !== null) findings.problem(PATH, why);
    else if (UNUSED.includes(name)) unused.push(name);
    else parameters.set(name, value);
  }
  if (unused.length > 0)
    findings.omission(
      'ignored-key',
      'none',
      PATH,
      `has parameters without effect: ${listed(unused)}; they give credentials or an address, or ` +
        'Citus has a setting in their place',
    );
  return parameters;
}

function problemOf(name: string, value: string): string | null {
  const choices = CHOICES.get(name);
  if (choices !== undefined)
    return choices.includes(value) ? null : `${name} must be one of ${choices.join(', ')}`;
  if (NUMBERS.includes(name))
    return /^\d{1,6}$/.test(value) ? null : `${name} must be a whole number below a million`;
  if (UNUSED.includes(name)) return null;
  return `Citus does not allow ${name} here; use ${[...CHOICES.keys(), ...NUMBERS].join(', ')}`;
}
