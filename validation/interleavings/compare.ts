/** Compares a simulated outcome with a recording, and describes the differences. */
import type { Outcome, Recording, StepResult } from './interleaving.ts';

/** A difference in one aspect makes the later ones meaningless, so they count as different too. */
export const ASPECTS = ['waits and errors', 'rows written', 'dead rows', 'rows read'] as const;

export type Aspect = (typeof ASPECTS)[number];

export interface Comparison {
  readonly real: Recording;
  readonly model: Outcome;
  /** The first aspect that differs; null if all agree. */
  readonly difference: Aspect | null;
}

export function compareOutcomes(real: Recording, model: Outcome): Comparison {
  const found = real.steps.map((_, index) => compareStep(real, model, index));
  if (real.live !== model.live) found.push('rows written');
  if (real.dead !== model.dead) found.push('dead rows');
  return { real, model, difference: ASPECTS.find((aspect) => found.includes(aspect)) ?? null };
}

function compareStep(real: Recording, model: Outcome, index: number): Aspect | null {
  const expected = real.results[index];
  const actual = model.results[index];
  const endsAlike = expected?.endedAt === actual?.endedAt && expected?.error === actual?.error;
  if (!endsAlike) return 'waits and errors';
  if (expected?.rows === null || expected?.rows === actual?.rows) return null;
  if (!real.steps[index]!.sql.startsWith('SELECT')) return 'rows written';
  return actual?.rows === null ? null : 'rows read';
}

/** Returns the number of aspects that agree, given the first that differs. */
function countAgreeing(difference: string | null | undefined): number {
  return difference ? ASPECTS.indexOf(difference as Aspect) : ASPECTS.length;
}

/** Returns the comparisons that agree in fewer aspects than they are known to. */
export function findRegressions(
  comparisons: readonly Comparison[],
  known: Readonly<Record<string, string>>,
): Comparison[] {
  return comparisons.filter(
    ({ real, difference }) => countAgreeing(difference) < countAgreeing(known[real.name]),
  );
}

/** Counts the interleavings that agree up to each aspect, by family and in all. */
export function countAgreement(
  comparisons: readonly Comparison[],
): Record<string, Record<string, number>> {
  const table: Record<string, Record<string, number>> = {};
  for (const { real, difference } of comparisons) {
    for (const group of ['all', real.name.split('-')[0]!]) {
      const counts = table[group] ?? {};
      for (const column of ['drawn', ...ASPECTS.slice(0, countAgreeing(difference))]) {
        counts[column] = (counts[column] ?? 0) + 1;
      }
      table[group] = counts;
    }
  }
  return table;
}

export function describeComparison({ real, model, difference }: Comparison): string {
  const steps = real.steps.map(({ session, sql }, index) => {
    const line = `${index} ${session}: ${sql} -> ${describeResult(real.results[index], index)}`;
    if (compareStep(real, model, index) === null) return line;
    return `${line}   !! pgherd: ${describeResult(model.results[index], index)}`;
  });
  return [
    `== ${real.name} (${real.rows} rows): ${difference ?? 'no difference'}`,
    ...steps,
    `${real.live} live, ${real.dead} dead; pgherd: ${model.live} live, ${model.dead} dead\n`,
  ].join('\n');
}

function describeResult(result: StepResult | null | undefined, index: number): string {
  if (!result) return 'no result';
  const reply = result.error ?? (result.rows === null ? 'ok' : `${result.rows} rows`);
  return result.endedAt === index ? reply : `${reply} at step ${result.endedAt}`;
}
