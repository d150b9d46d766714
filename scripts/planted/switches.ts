/**
 * Compiles all bugs into one program, each behind its own switch (Untch, Offutt and Harrold,
 * "Mutation analysis using mutant schemata", 1993), so that one process can try them in turn. Each
 * line is split only as far as needed to express both of its forms.
 */
import type { Bug } from './bugs.ts';

/** The expression that switched lines read: the number of the active bug. */
export const SWITCH = 'plantedBug';

/** Returns a file's text with its bugs inserted, omitting those whose line no longer exists. */
export function withSwitches(text: string, bugs: ReadonlyMap<number, Bug>): string {
  const lines = text.split('\n');
  for (const [number, bug] of bugs) {
    const at = placeOf(lines, bug);
    if (at >= 0) lines[at] = switched(bug, number);
  }
  return lines.join('\n');
}

/** Returns the matching line closest to the patch's line number, or -1 if there is none. */
export function placeOf(lines: readonly string[], { line, before }: Bug): number {
  const places = lines.flatMap((text, i) => (text === before ? [i] : []));
  const [nearest] = places.sort((a, b) => Math.abs(a + 1 - line) - Math.abs(b + 1 - line));
  return nearest ?? -1;
}

/** Patterns that enclose an expression. Their captures must match in both forms of the line. */
const AROUND_EXPRESSIONS = [
  /^(\s*(?:const|let) [^=]+ = )(.*)(;)$/,
  /^(\s*return )(.*)(;)$/,
  /^(\s*(?:if|while) \()(.*?)(\) (?:\{|return.*;|raft\..*;|this\..*;))$/,
  /^(\s*\..*? => )(.*)(\);)$/,
  /^(\s*\(\w+\) => )(.*)(,)$/,
  /^(\s*)(.*)( \|\|)$/,
];

function switched({ name, before, after }: Bug, number: number): string {
  const on = `${SWITCH} === ${number}`;
  if (after === null) return `if (!(${on})) { ${before} }`;
  for (const form of AROUND_EXPRESSIONS) {
    const [old, planted] = [form.exec(before), form.exec(after)];
    if (!old || !planted || old[1] !== planted[1] || old[3] !== planted[3]) continue;
    return `${old[1]}(${on} ? (${planted[2]}) : (${old[2]}))${old[3]}`;
  }
  const isStatement = /;$/.test(before) && !/^\s*(const|let) /.test(before);
  if (!isStatement) throw new Error(`${name}.patch: no way to say both forms of its line as one`);
  return `if (${on}) { ${after} } else { ${before} }`;
}
