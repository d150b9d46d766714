/** Tells downtime from the ordinary gap between two successes, which `outage.*` also measures. */

import { type Match, type Metrics, read } from '../measure/reading.ts';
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

function isOrdinaryGap(metrics: Metrics, name: string): boolean {
  const all = read(metrics);
  const gap = all.value(name);
  if (!gap || all.exceeds(`${name}.ongoing`)) return false;
  if (gap < SHORTEST_STALL) return true;
  if (all.exceeds('errors')) return false;
  const ofGroups = all.all(`clients.<clients>.${name}`);
  const isSlow = ({ subject, value }: Match) =>
    value < SHORTEST_STALL ||
    all.exceeds(`clients.${subject}.latency.service.p50`, value / TIMES_USUAL);
  return ofGroups.length > 0 && ofGroups.every(isSlow);
}
