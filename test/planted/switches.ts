/**
 * All bugs in one program, each behind a switch of its own (Untch, Offutt and Harrold, "Mutation
 * analysis using mutant schemata", 1993): it is compiled once, and one process tries one bug after
 * the other. A line is taken apart no further than needed to say both of its forms as one.
 */
import type { Bug } from './bugs.ts';

/** What the switched lines ask: the number of the bug that is there now. */
export const SWITCH = 'plantedBug';

/** The text of a file with its bugs in it, by their numbers; without those whose line is gone. */
export function withSwitches(text: string, bugs: ReadonlyMap<number, Bug>): string {
  const lines = text.split('\n');
  for (const [number, bug] of bugs) {
    const at = placeOf(lines, bug);
    if (at >= 0) lines[at] = switched(bug, number);
  }
  return lines.join('\n');
}

/** The line with the bug's text that is nearest to where the patch has it; -1: there is none. */
export function placeOf(lines: readonly string[], { line, before }: Bug): number {
  const places = lines.flatMap((text, i) => (text === before ? [i] : []));
  const [nearest] = places.sort((a, b) => Math.abs(a + 1 - line) - Math.abs(b + 1 - line));
  return nearest ?? -1;
}

/** Beginnings and ends between which stands an expression; what is captured has to be the same. */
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
