/** Scores the warning of single runs against the verdicts of twenty seeds. */
import { toSeconds } from '../../src/kernel/time.ts';
import { requiredValue } from '../../src/measure/requests/required.ts';
import { resolveMetric } from '../../src/measure/resolve.ts';
import type { RunResult } from '../../src/measure/result.ts';
import { judgeCheck } from '../../src/run/judge/judge.ts';
import { luckWarnings } from '../../src/run/luck/warnings.ts';
import { parseComparison } from '../../src/scenario/checks/expression.ts';
import type { Drawn } from './draw.ts';

/** One verdict of one run. */
export interface Trial {
  readonly metric: string;
  /**
   * `lucky`: at least five seeds give the other verdict. `clear`: every seed is at least 30% from
   * the limit.
   */
  readonly kind: 'lucky' | 'clear';
  readonly warns: boolean;
}

/** The distances of the nearest seed from the clear limits, as shares of the limit. */
const MARGINS = [0.3, 0.5];

export function trialsOf({ run: { scenario }, metrics }: Drawn, results: RunResult[]): Trial[] {
  const seconds = toSeconds(scenario.duration - scenario.warmup);
  return metrics.flatMap((metric) =>
    limitsOf(metric, results).flatMap(({ kind, limit }) => {
      const operator = resolveMetric(metric)?.better === 'higher' ? '>=' : '<=';
      const parsed = parseComparison(`${metric} ${operator} ${limit.toFixed(12)}`);
      if (!parsed.ok) throw new Error(parsed.error.why);
      const checked = { ...scenario, slo: [parsed.comparison] };
      const judged = results
        .map((run) => ({ run, verdict: judgeCheck(parsed.comparison, 'slo', { run }) }))
        .filter(({ verdict }) => !verdict.undecided);

      return judged.flatMap(({ run, verdict }) => {
        const others = judged.filter((each) => each.verdict.holds !== verdict.holds).length;
        if (kind === 'lucky' && others < 5) return [];
        const warns = luckWarnings(checked, { seconds, ...run }, [verdict]).length > 0;
        return { metric, kind, warns };
      });
    }),
  );
}

/** Returns a limit between each two neighbouring values, and limits beyond them on both sides. */
function limitsOf(metric: string, results: RunResult[]): { kind: Trial['kind']; limit: number }[] {
  const values = [...new Set(results.flatMap((run) => requiredValue(run, metric) ?? []))];
  values.sort((a, b) => a - b);
  const across = values.slice(1).map((value, i) => (value + (values[i] as number)) / 2);
  const [least, most] = [Math.min(...values), Math.max(...values)];
  const beyond = MARGINS.flatMap((margin) => [
    ...(least > 0 ? [least / (1 + margin)] : []),
    most / (1 - margin),
  ]);
  const highest = resolveMetric(metric)?.definition.unit === 'fraction' ? 1 : Number.MAX_VALUE;
  return [
    ...across.map((limit) => ({ kind: 'lucky' as const, limit })),
    ...beyond.map((limit) => ({ kind: 'clear' as const, limit })),
  ].filter(({ limit }) => limit >= 0 && limit <= highest);
}

/** Returns the number of trials of a kind, and the share of them that warn. */
export function scoreOf(trials: readonly Trial[], kind: Trial['kind']) {
  const own = trials.filter((each) => each.kind === kind);
  return { count: own.length, share: own.filter(({ warns }) => warns).length / own.length };
}

export function scoreLine(title: string, trials: readonly Trial[]): string {
  const cells = (['lucky', 'clear'] as const).map((kind) => {
    const { count, share } = scoreOf(trials, kind);
    return (count > 0 ? `${(100 * share).toFixed(1)}% of ${count} ${kind}` : '-').padStart(24);
  });
  return title.padEnd(40) + cells.join('');
}
