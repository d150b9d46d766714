/** Finds the limits on latency that lie within the error of the windows' estimate. */
import { formatSeconds, significant } from '../../kernel/format.ts';
import { isLatency, resolveMetric } from '../../measure/resolve.ts';
import type { ComparisonResult } from '../../measure/result.ts';
import { type Comparison, metricsOf } from '../../scenario/checks/expression.ts';

/**
 * The factor by which a latency of the full run is taken to differ from its estimate. A window has
 * a sample of the requests, and only a part of a checkpoint's cycle.
 */
const LATENCY_ERROR = 1.2;

/** Says why a check of a latency is too close to decide; null if it is not. */
export function whyTooClose(check: Comparison, judged: ComparisonResult): string | null {
  const { left, right, basis } = judged;
  if (basis !== undefined || !left || !right) return null;
  if (!metricsOf(check).some(({ name }) => isLatency(resolveMetric(name)))) return null;
  if (Math.max(left / right, right / left) >= LATENCY_ERROR) return null;
  const estimate = formatSeconds(significant(check.left.kind === 'number' ? right : left, 2));
  return `the limit is within the error of the estimate (${estimate}); run without --fast`;
}
