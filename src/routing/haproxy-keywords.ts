/**
 * The meaning of a `haproxy.cfg` line in the model (doc/configuration.txt, sections 4.2 and 5.2).
 * Values are returned as written and are checked by the scenario's schema.
 */
import { type Effect, harmless } from '../unmodelled/effects.ts';
import { HAPROXY_PROXY_KEYS, HAPROXY_SERVER_KEYS } from '../unmodelled/haproxy.ts';
import { HAPROXY_FACTS, HAPROXY_OF_SERVERS } from './haproxy-settings.ts';

export type HaproxyLine =
  /** A key of the scenario's `haproxy` section. */
  | { readonly kind: 'setting'; readonly name: string; readonly value: string | boolean }
  /** The URI of an HTTP health check. */
  | { readonly kind: 'check'; readonly uri: string }
  /** The model always behaves as the line says. */
  | { readonly kind: 'implied' }
  /** `keyword` contains none of the line's arguments, which may be passwords. */
  | { readonly kind: 'ignored' | 'unknown'; readonly keyword: string; readonly effect: Effect };

const SETTINGS = new Set(HAPROXY_FACTS.map(({ name }) => name));
const OPTIONS = ['redispatch', 'persist', 'allbackups'];

/** Interprets a line of a proxy section other than `server` and `default-server`. */
export function readHaproxyLine(words: readonly string[]): HaproxyLine {
  const isNegated = words[0] === 'no';
  const [first = '', second = '', ...rest] = isNegated ? words.slice(1) : words;
  const both = `${first} ${second}`.trim();
  if (first === 'option' && OPTIONS.includes(second))
    return { kind: 'setting', name: second, value: !isNegated && rest[0] !== '0' };
  if (both === 'option httpchk' && !isNegated)
    return { kind: 'check', uri: rest.find((word) => word.startsWith('/')) ?? '/' };
  if (both === 'http-check send' && rest.includes('uri'))
    return { kind: 'check', uri: rest[rest.indexOf('uri') + 1] ?? '/' };
  const isStatusOk = both === 'http-check expect' && rest.join(' ') === 'status 200';
  if (isStatusOk || both === 'mode tcp' || both === 'http-check connect')
    return { kind: 'implied' };
  if (SETTINGS.has(both) || both === 'stick on')
    return { kind: 'setting', name: both, value: rest[0] ?? '' };
  if (['balance', 'retries', 'maxconn'].includes(first))
    return { kind: 'setting', name: first, value: second };
  if (first === 'stick-table')
    return { kind: 'setting', name: first, value: [second, ...rest].join(' ') };
  const hasTwoWords = ['option', 'http-check', 'timeout'].includes(first);
  const keyword = hasTwoWords ? both : first;
  const key = keyword.replace(' ', '.');
  const isKnown = first === 'option' || HAPROXY_PROXY_KEYS.has(key);
  const effect =
    isNegated && isKnown && second !== 'httpchk'
      ? harmless('it is turned off')
      : HAPROXY_PROXY_KEYS.effectOf(key, (hasTwoWords ? rest : [second, ...rest]).join(' '));
  return { kind: isKnown ? 'ignored' : 'unknown', keyword, effect };
}

/** The check URIs for which Patroni answers 200 on the primary only. */
export function isPrimaryCheck(uri: string): boolean {
  return ['/', '/primary', '/master', '/leader', '/read-write'].includes(uri.split('?')[0]!);
}

/** The unread server options that take no argument. */
const FLAGS: readonly string[] = [
  ...['backup', 'no-backup', 'agent-check', 'send-proxy', 'send-proxy-v2', 'check-send-proxy'],
  ...['disabled', 'enabled', 'non-stick', 'no-ssl', 'no-check-ssl', 'tfo'],
];

/** The options of a `server` or `default-server` line in order; a flag has the value ''. */
export function readServerOptions(words: readonly string[]): [name: string, value: string][] {
  const options: [string, string][] = [];
  for (let at = 0; at < words.length; at++) {
    const name = words[at]!;
    const hasValue =
      HAPROXY_OF_SERVERS.includes(name) || (HAPROXY_SERVER_KEYS.has(name) && !FLAGS.includes(name));
    options.push([name, hasValue ? (words[++at] ?? '') : '']);
  }
  return options;
}
