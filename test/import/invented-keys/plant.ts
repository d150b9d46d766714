/** Plants an invented key in each section of a file, one at a time. */
import { parse, stringify } from 'yaml';

/** No tool has a key with this word. */
export const INVENTED = 'zorblax';

/** A file with the invented key, and the name of the section that has it. */
export type Planted = readonly [section: string, text: string];

export function plantedIn(name: string, text: string): Planted[] {
  if (/\.(?:ya?ml|json)$/.test(name))
    return inMaps(text, name.endsWith('.json') ? (root) => JSON.stringify(root) : stringify);
  if (name.endsWith('.env')) return [['', `${text}ETCD_${INVENTED.toUpperCase()}=7\n`]];
  if (name === 'haproxy.cfg')
    return [
      ...afterLines(text, /^\w.*/gm, `\n  ${INVENTED} 7`),
      ...afterLines(text, /^ +(?:server|default-server|bind) .*/gm, ` ${INVENTED}`),
    ];
  if (name === 'keepalived.conf')
    return [['', `${text}${INVENTED} 7\n`], ...afterLines(text, /^\w.*\{$/gm, `\n${INVENTED} 7`)];
  const entries = afterLines(text, /^\w+ = \w+=.*/gm, ` ${INVENTED}=7`);
  const sections = afterLines(text, /^\[(?!databases|users).*/gm, `\n${INVENTED}=7`);
  return sections.length > 0 ? [...entries, ...sections] : [['', `${text}${INVENTED}=7\n`]];
}

function afterLines(text: string, lines: RegExp, added: string): Planted[] {
  return [...text.matchAll(lines)].map(({ 0: line, index }) => {
    const end = index + line.length;
    return [line.trim(), text.slice(0, end) + added + text.slice(end)];
  });
}

function inMaps(text: string, write: (root: unknown) => string): Planted[] {
  const root = parse(text);
  const visit = (node: unknown, path: readonly string[]): Planted[] => {
    if (Array.isArray(node)) return node.flatMap((item) => visit(item, path));
    if (typeof node !== 'object' || node === null) return [];
    // A variable belongs to the program whose prefix the others have.
    const prefix = /^[A-Z]+_|^/.exec(Object.keys(node)[0] ?? '')![0];
    const key = path.at(-1) === 'environment' ? prefix + INVENTED.toUpperCase() : INVENTED;
    node[key] = 7;
    const planted: Planted = [path.join('.'), write(root)];
    delete node[key];
    return [planted, ...Object.entries(node).flatMap(([at, each]) => visit(each, [...path, at]))];
  };
  // The records of a cloud's list are named by their first fields.
  if (Array.isArray(root))
    return root.flatMap((each) => visit(each, Object.keys(each).slice(0, 1)));
  return visit(root, []);
}
