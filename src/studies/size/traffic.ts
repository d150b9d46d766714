/** Tells when a run bills too much WAL traffic because it starts just after a checkpoint. */
import type { RunResult } from '../../measure/result.ts';
import type { Run } from '../../scenario/variants.ts';
import type { Plan } from './plan.ts';

/** Traffic matters above this share of the bill, and full-page images above this share of WAL. */
const NOTICEABLE = 0.1;

/** Returns traffic as a share of the monthly bill. */
export function trafficShare({ metrics }: RunResult): number {
  const traffic = (metrics['cost.zone_traffic'] ?? 0) + (metrics['cost.region_traffic'] ?? 0);
  return traffic && traffic / (metrics['cost.monthly'] ?? Number.POSITIVE_INFINITY);
}

/** Returns full-page images as a share of the primary's WAL. */
export function imageShare({ current }: Plan, { metrics }: RunResult): number {
  const wal = `servers.${current.primary.name}.wal`;
  return (metrics[`${wal}.fpi_bytes`] ?? 0) / Math.max(1, metrics[`${wal}.bytes`] ?? 0);
}

/** Full-page images are most frequent just after a checkpoint, which is where a run starts. */
export function overstatesTraffic(plan: Plan, { scenario }: Run, result: RunResult): boolean {
  const { start, settings } = scenario.servers.get(plan.current.primary.name)!;
  const isEarly = !start.isSteady && scenario.duration < settings.checkpoint_timeout;
  const matters = trafficShare(result) > NOTICEABLE && imageShare(plan, result) > NOTICEABLE;
  return isEarly && scenario.servers.size > 1 && matters;
}

/** `start.steady` takes the first seconds' load as lasting, and shortens crash recovery. */
export function canStartSteady({ hasFaults, isVarying }: Plan): boolean {
  return !hasFaults && !isVarying;
}
