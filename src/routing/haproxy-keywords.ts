/**
 * The meaning of a `haproxy.cfg` line in the model (doc/configuration.txt, sections 4.2 and 5.2).
 * Values are returned as written and are checked by the scenario's schema.
 */
import { HAPROXY_FACTS, HAPROXY_OF_SERVERS, HAPROXY_UNUSED } from './haproxy-settings.ts';

export type HaproxyLine =
  /** A key of the scenario's `haproxy` section. */
  | { readonly kind: 'setting'; readonly name: string; readonly value: string | boolean }
  /** The URI of an HTTP health check. */
  | { readonly kind: 'check'; readonly uri: string }
  /** The model always behaves as the line says. */
  | { readonly kind: 'implied' }
  /** `keyword` contains none of the line's arguments, which may be passwords. */
  | { readonly kind: 'ignored' | 'unknown'; readonly keyword: string };

const SETTINGS = new Set(HAPROXY_FACTS.map(({ name }) => name));
const OPTIONS = ['redispatch', 'persist', 'allbackups'];
const TIMEOUTS = ['client-fin', 'server-fin', 'http-keep-alive', 'http-request', 'tarpit'];

/** Keywords of proxy sections that have no effect on the model, beside `HAPROXY_UNUSED`. */
const OTHER_KEYWORDS: readonly string[] = [
  ...['use_backend', 'use-server', 'http-request', 'http-response', 'tcp-response', 'monitor'],
  ...['monitor-uri', 'server-template', 'external-check', 'log-tag', 'log-format-sd', 'rate-limit'],
  ...['load-server-state-from-file', 'retry-on', 'email-alert', 'enabled', 'disabled', 'id'],
  ...['clitcpka-cnt', 'clitcpka-idle', 'clitcpka-intvl', 'srvtcpka-cnt', 'srvtcpka-idle'],
  ...['srvtcpka-intvl', 'stick', 'errorfiles', 'unique-id-format', 'filter', 'capture'],
];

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
  if (first === 'timeout')
    return { kind: TIMEOUTS.includes(second) ? 'ignored' : 'unknown', keyword: both };
  const isKnown = HAPROXY_UNUSED.includes(first) || OTHER_KEYWORDS.includes(first);
  const keyword = first === 'option' || first === 'http-check' ? both : first;
  return { kind: isKnown ? 'ignored' : 'unknown', keyword };
}

/** The check URIs for which Patroni answers 200 on the primary only. */
export function isPrimaryCheck(uri: string): boolean {
  return ['/', '/primary', '/master', '/leader', '/read-write'].includes(uri.split('?')[0]!);
}

/** Server options that take one argument and are not settings of the model. */
const WITH_ARGUMENT: readonly string[] = [
  ...['port', 'addr', 'weight', 'verify', 'verifyhost', 'ca-file', 'crl-file', 'crt', 'sni', 'id'],
  ...['check-sni', 'check-alpn', 'check-proto', 'init-addr', 'init-state', 'resolvers', 'track'],
  ...['resolve-prefer', 'resolve-opts', 'resolve-net', 'maxqueue', 'minconn', 'source', 'cookie'],
  ...['agent-port', 'agent-addr', 'agent-send', 'tcp-ut', 'ciphers', 'ssl-min-ver', 'alpn'],
  ...['pool-max-conn', 'pool-purge-delay', 'ssl-max-ver', 'ciphersuites'],
];
const WITHOUT_ARGUMENT: readonly string[] = [
  ...['backup', 'no-backup', 'agent-check', 'send-proxy', 'send-proxy-v2', 'check-send-proxy'],
  ...['disabled', 'enabled', 'non-stick', 'no-ssl', 'no-check-ssl', 'tfo'],
];

/** Whether a server option is HAProxy's, but not one of the model's settings. */
export function isOtherServerOption(name: string): boolean {
  return WITH_ARGUMENT.includes(name) || WITHOUT_ARGUMENT.includes(name);
}

/** The options of a `server` or `default-server` line in order; a flag has the value ''. */
export function readServerOptions(words: readonly string[]): [name: string, value: string][] {
  const options: [string, string][] = [];
  for (let at = 0; at < words.length; at++) {
    const name = words[at]!;
    const hasValue = HAPROXY_OF_SERVERS.includes(name) || WITH_ARGUMENT.includes(name);
    options.push([name, hasValue ? (words[++at] ?? '') : '']);
  }
  return options;
}
