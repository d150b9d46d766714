/** Tells when a run bills too much WAL traffic because it starts just after a checkpoint. */

import { read } from '../../measure/reading.ts';
import type { RunResult } from '../../measure/result.ts';
import type { Run } from '../../scenario/variants.ts';
import type { Plan } from './plan.ts';

/** Traffic matters above this share of the bill, and full-page images above this share of WAL. */
const NOTICEABLE = 0.1;

/** Returns traffic as a share of the monthly bill; null if the bill is unknown. */
export function trafficShare({ metrics }: RunResult): number | null {
  const monthly = read(metrics).value('cost.monthly');
  return monthly && read(metrics).total('cost.{zone,region}_traffic') / monthly;
}

/** Returns full-page images as a share of the primary's WAL. */
export function imageShare({ current }: Plan, { metrics }: RunResult): number {
  const wal = read(metrics, `servers.${current.primary.name}.wal`);
  return wal.amount('fpi_bytes') / Math.max(1, wal.amount('bytes'));
}

/** Full-page images are most frequent just after a checkpoint, which is where a run starts. */
export function overstatesTraffic(plan: Plan, { scenario }: Run, result: RunResult): boolean {
  const { start, settings } = scenario.servers.get(plan.current.primary.name)!;
  const isEarly = !start.isSteady && scenario.duration < settings.checkpoint_timeout;
  const traffic = trafficShare(result);
  const matters = traffic !== null && traffic > NOTICEABLE && imageShare(plan, result) > NOTICEABLE;
  return isEarly && scenario.servers.size > 1 && matters;
}

/** `start.steady` takes the first seconds' load as lasting, and shortens crash recovery. */
export function canStartSteady({ hasFaults, isVarying }: Plan): boolean {
  return !hasFaults && !isVarying;
}
