/** Judges the options on a scenario's `bind` and `server` lines, which the model does not read. */
import { readServerOptions } from '../../routing/haproxy-keywords.ts';
import { HAPROXY_FLAGS, HAPROXY_OF_SERVERS } from '../../routing/haproxy-settings.ts';
import type { Effect } from '../../unmodelled/effects.ts';
import { HAPROXY_BIND_KEYS, HAPROXY_SERVER_KEYS } from '../../unmodelled/haproxy.ts';
import { OF_PROXY } from '../../unmodelled/tool-rules.ts';

/** The number of names and addresses that come before the options. */
const ARGUMENTS = new Map([
  ['bind', 1],
  ['server', 2],
  ['server-template', 3],
]);

const BIND_FLAGS: readonly string[] = [
  ...['transparent', 'v4v6', 'v6only', 'ssl', 'strict-sni', 'no-sslv3', 'no-tlsv10', 'no-tlsv11'],
  ...['no-tls-tickets', 'accept-proxy', 'defer-accept', 'tfo'],
];

/** Returns the effect of ignoring each option of a line. Other keywords have no options. */
export function effectsOfOptions([keyword = '', ...words]: readonly string[]): Effect[] {
  const most = ARGUMENTS.get(keyword);
  if (most === undefined) return [];
  const table = keyword === 'bind' ? HAPROXY_BIND_KEYS : HAPROXY_SERVER_KEYS;
  // A line that is written as a map may lack its address.
  const first = words.findIndex(
    (word, at) => at >= most || table.has(word) || HAPROXY_OF_SERVERS.includes(word),
  );
  const options = first < 0 ? [] : words.slice(first);
  return keyword === 'bind' ? effectsOfBind(options) : effectsOfServer(options);
}

function effectsOfBind(words: readonly string[]): Effect[] {
  const effects: Effect[] = [];
  for (let at = 0; at < words.length; at++) {
    const name = words[at]!;
    effects.push(HAPROXY_BIND_KEYS.effectOf(name, BIND_FLAGS.includes(name) ? '' : words[++at]));
  }
  return effects;
}

function effectsOfServer(words: readonly string[]): Effect[] {
  return (
    readServerOptions(words)
      .filter(([name]) => !HAPROXY_FLAGS.includes(name))
      // Here a weight is that of one server, and not of all.
      .map(([name, value]) =>
        name === 'weight' ? OF_PROXY : HAPROXY_SERVER_KEYS.effectOf(name, value),
      )
  );
}
