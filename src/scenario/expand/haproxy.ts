/** Accepts lines of `haproxy.cfg` as keys, such as `option httpchk: GET /replica`. */
import { parseCheck } from '../../ha/patroni/rest.ts';
import {
  isOtherServerOption,
  isPrimaryCheck,
  readHaproxyLine,
  readServerOptions,
} from '../../routing/haproxy-keywords.ts';
import { HAPROXY_GLOBAL_UNUSED, HAPROXY_UNUSED } from '../../routing/haproxy-settings.ts';
import { listed, type Path } from '../problem.ts';
import { type Expansion, isMap } from './expansion.ts';

/** A keyword that has no effect, and the key under which it was written. */
type Ignored = readonly [path: Path, keyword: string];

/** Keys whose values continue the line, as in `option: [redispatch, tcplog]`. */
const LINE_STARTS = ['option', 'timeout', 'http-check'];

export function expandHaproxy(expansion: Expansion): void {
  const ignored: Ignored[] = [];
  for (const section of [['haproxy'], ['haproxy', 'defaults'], ['haproxy', 'frontend']]) {
    for (const [key, value] of expansion.entries(section)) {
      const path = [...section, key];
      if (key === 'default-server') ignored.push(...trimServerOptions(expansion, path));
      else if (LINE_STARTS.includes(key) || !HAPROXY_UNUSED.includes(key))
        ignored.push(...rewrite(expansion, path, linesOf(key, value)));
    }
  }
  for (const [key] of expansion.entries(['haproxy', 'global'])) {
    const first = key.split(' ')[0]!;
    const isKnown = HAPROXY_GLOBAL_UNUSED.includes(first) || /^(?:tune\.|ssl-|lua-)/.test(key);
    if (!isKnown || HAPROXY_GLOBAL_UNUSED.includes(key)) continue;
    ignored.push([['haproxy', 'global', key], key]);
    expansion.set(['haproxy', 'global', key], undefined);
  }
  if (ignored.length === 0) return;
  const keywords = [...new Set(ignored.map(([, keyword]) => keyword))];
  const why = `recognized but not modelled: ${listed(keywords)}`;
  expansion.warning(ignored[0]![0], why, { what: 'haproxy', atKey: true });
}

function wordsOf(text: string): string[] {
  return text.split(/\s+/).filter((word) => word !== '');
}

function linesOf(start: string, value: unknown): string[][] {
  if (Array.isArray(value)) return value.flatMap((each) => linesOf(start, each));
  if (isMap(value))
    return Object.entries(value).flatMap(([key, each]) => linesOf(`${start} ${key}`, each));
  if (value === null || /^(?:true|on|yes)$/.test(String(value))) return [wordsOf(start)];
  if (/^(?:false|off|no)$/.test(String(value))) return [['no', ...wordsOf(start)]];
  return [wordsOf(`${start} ${value}`)];
}

/** Replaces a key by the settings that its lines stand for. Unknown keys are left to the schema. */
function rewrite(expansion: Expansion, path: Path, lines: readonly string[][]): Ignored[] {
  const key = String(path.at(-1));
  const isInFrontend = path[1] === 'frontend' && path.length === 3 && key !== 'maxconn';
  const read = lines.map(readHaproxyLine);
  const isOwnKey = read.some((line) => line.kind === 'setting' && line.name === key);
  if (read.length === 0 || read.some(({ kind }) => kind === 'unknown')) return [];
  if (isOwnKey && !isInFrontend) return [];
  const section = isInFrontend ? ['haproxy'] : path.slice(0, -1);
  const add = (name: string, value: unknown) => {
    const to = name.startsWith('stick') ? ['haproxy', name] : [...section, name];
    if (expansion.get(to) !== undefined) return;
    expansion.set(to, value);
    expansion.setOrigin(to, expansion.originAt(path, to));
  };
  expansion.set(path, undefined);
  return read.flatMap((line): Ignored[] => {
    if (line.kind === 'setting') add(line.name, line.value);
    if (line.kind === 'ignored') return [[path, line.keyword]];
    // The primary's port always asks for /primary; `httpchk` is the check of the replicas' port.
    if (line.kind !== 'check' || isPrimaryCheck(line.uri)) return [];
    if (typeof parseCheck(line.uri) === 'string') return [[path, `a check of ${line.uri}`]];
    add('httpchk', line.uri);
    return [];
  });
}

function trimServerOptions(expansion: Expansion, path: Path): Ignored[] {
  const line = expansion.get(path);
  if (typeof line !== 'string') return [];
  const options = readServerOptions(wordsOf(line));
  const others = options.filter(([name]) => isOtherServerOption(name));
  if (others.length === 0) return [];
  const kept = options.filter((option) => !others.includes(option));
  expansion.set(path, kept.flat().join(' '));
  return others.map(([name]) => [path, `default-server ${name}`]);
}
