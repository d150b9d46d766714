import type { RunResult } from '../measure/result.ts';
import { formatValue, unitOf } from '../report/units.ts';
import type { Lesson } from './protocol.ts';

/** A figure of a lesson, formatted with its unit for each side. */
export interface RevealedFigure {
  readonly label: string;
  readonly values: readonly string[];
}

/** Reads a lesson's figures from the results of its sides. */
export function revealedFigures(lesson: Lesson, results: readonly RunResult[]): RevealedFigure[] {
  return lesson.figures.map(({ label, metric }) => ({
    label,
    values: results.map(({ metrics }) => {
      // An outage that lasts to the end of the run would have been longer in a longer run.
      const bound = metrics[`${metric}.ongoing`] ? '≥ ' : '';
      return bound + formatValue(metrics[metric], unitOf(metric));
    }),
  }));
}
