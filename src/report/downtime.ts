/** Tells downtime from the ordinary gap between two successes, which `outage.*` also measures. */
import type { RunResult } from '../measure/result.ts';

/** Without a fault or an error, a gap is downtime from this many seconds on. */
const SHORTEST_STALL = 1;
/** It must also last this many median service times, or it is just a slow transaction. */
const TIMES_USUAL = 3;

/** Whether a fault was injected or a server changed its role. */
export function isDisrupted({ events, outages }: RunResult): boolean {
  return outages.length > 0 || events.some(({ kind }) => kind.startsWith('fault'));
}

/** Returns 0 for `outage.read` and `outage.write` where they are only an ordinary gap. */
export function withoutOrdinaryGaps(run: RunResult): Record<string, number> {
  if (isDisrupted(run)) return {};
  const gaps = ['outage.read', 'outage.write'].filter((name) => isOrdinaryGap(run.metrics, name));
  return Object.fromEntries(gaps.map((name) => [name, 0]));
}

function isOrdinaryGap(metrics: RunResult['metrics'], name: string): boolean {
  const gap = metrics[name];
  if (!gap || metrics[`${name}.ongoing`]) return false;
  if (gap < SHORTEST_STALL) return true;
  if (metrics['errors']) return false;
  const ofGroups = Object.keys(metrics).filter((each) => each.endsWith(`.${name}`));
  const isSlow = (own: string) => {
    const usual = metrics[own.replace(name, 'latency.service.p50')] ?? 0;
    return (metrics[own] ?? 0) < Math.max(SHORTEST_STALL, TIMES_USUAL * usual);
  };
  return ofGroups.length > 0 && ofGroups.every(isSlow);
}
