/** Splits `haproxy.cfg` into sections and lines (doc/configuration.txt, section 2). */

export interface ConfigLine {
  /** From 1. */
  readonly number: number;
  readonly words: readonly string[];
}

export interface ConfigSection {
  readonly kind: string;
  readonly name: string;
  /** For a proxy, the lines of its `defaults` section come first. */
  readonly lines: ConfigLine[];
}

export const SECTION_KINDS: readonly string[] = [
  ...['global', 'defaults', 'listen', 'frontend', 'backend', 'resolvers', 'userlist', 'peers'],
  ...['mailers', 'program', 'cache', 'ring', 'http-errors', 'log-forward', 'crt-store'],
];

export function sectionsOf(text: string): ConfigSection[] {
  const sections: ConfigSection[] = [];
  const defaults = new Map<string, ConfigSection>();
  let lastDefaults: ConfigSection | undefined;
  for (const [index, line] of text.split('\n').entries()) {
    const words = wordsOf(line);
    const [kind = '', name = ''] = words;
    if (kind === '') continue;
    if (!SECTION_KINDS.includes(kind)) {
      sections.at(-1)?.lines.push({ number: index + 1, words });
      continue;
    }
    const from = words.indexOf('from');
    const isProxy = ['listen', 'frontend', 'backend'].includes(kind);
    const implicit = isProxy ? lastDefaults : undefined;
    const parent = from > 0 ? defaults.get(words[from + 1] ?? '') : implicit;
    const section = { kind, name, lines: [...(parent?.lines ?? [])] };
    sections.push(section);
    if (kind !== 'defaults') continue;
    lastDefaults = section;
    defaults.set(name, section);
  }
  return sections;
}

/** The words before a comment, without their quotes; `${NAME-default}` becomes the default. */
function wordsOf(line: string): string[] {
  const words = line.slice(0, 10_000).match(/#.*|(?:\\.|"[^"]*"|'[^']*'|[^\s#])+/g) ?? [];
  return words
    .filter((word) => !word.startsWith('#'))
    .map((word) => word.replaceAll(/["']/g, '').replaceAll(/\$\{\w+-([^}]*)\}/g, '$1'));
}
