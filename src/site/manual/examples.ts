/**
 * Finds the scenario that each YAML example stands for. `scripts/guides/README.md` has the rules.
 */
import type { Tokens } from 'marked';
import { isMap, parseDocument, type YAMLMap } from 'yaml';

export interface Example {
  /** The text of a complete scenario. */
  readonly text: string;
  /** Whether the block is only a part of it. */
  readonly isPart: boolean;
}

const fileNameOf = ({ text, lang = '' }: Tokens.Code): string | undefined =>
  (/ file=(\S+)$/.exec(lang) ?? /^# (\S+\.\w+)\n/.exec(text))?.[1];

/** Returns the examples of a page's blocks. A fragment is merged into the scenario above it. */
export function examplesOf(blocks: readonly Tokens.Code[]): Map<Tokens.Code, Example> {
  const examples = new Map<Tokens.Code, Example>();
  const written = blocks.filter(({ lang = '' }) => /^yaml\b(?! skip)/.test(lang));
  let last: string | null = null;
  for (const block of written) {
    const name = fileNameOf(block);
    const parts = name ? written.filter((each) => fileNameOf(each) === name) : [block];
    const text = parts.map((part) => `${part.text}\n`).join('');
    const { contents } = parseDocument(text);
    if (name?.endsWith('.yml') || !isMap(contents)) continue;
    if (name || isScenario(contents)) {
      last = text;
      examples.set(block, { text, isPart: parts.length > 1 });
    } else if (last !== null) {
      const whole = parseDocument(last);
      if (isMap(whole.contents)) merge(whole.contents, contents, block.lang !== 'yaml replace');
      const merged: string = whole.toString({ lineWidth: 0 });
      examples.set(block, { text: merged, isPart: true });
      if (block.lang?.startsWith('yaml into=')) last = merged;
    }
  }
  return examples;
}

function isScenario(map: YAMLMap): boolean {
  const hasLoad = map.has('workload') || map.has('steps');
  return hasLoad && ['servers', 'clusters', 'design'].some((key) => map.has(key));
}

/** Merges nodes instead of values, so that the comments and the layout stay. */
function merge(base: YAMLMap, added: YAMLMap, isDeep: boolean): void {
  for (const pair of added.items) {
    const old = base.get(pair.key);
    if (isDeep && isMap(old) && isMap(pair.value)) merge(old, pair.value, true);
    else base.add(pair, true);
  }
}
