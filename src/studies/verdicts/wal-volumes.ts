/** Finds the WAL volumes that would fill after a study's short run has ended. */

import { formatBytes } from '../../kernel/format.ts';
import { toSeconds } from '../../kernel/time.ts';
import { read } from '../../measure/reading.ts';
import { type Gap, gapOf, unaccepted } from '../../measure/uncertainty/gaps.ts';
import { hasTablesOnDisk, machineOf } from '../../scenario/server-machine.ts';
import { checkpointCycle } from '../failover/crash-recovery.ts';
import type { Sample } from '../simulator.ts';

/** Returns a gap for each WAL volume that cannot hold a checkpoint cycle at the run's load. */
export function walVolumeGaps({ run: { scenario }, result: { metrics } }: Sample): Gap[] {
  const seconds = toSeconds(scenario.duration - scenario.warmup);
  const gaps = [...scenario.servers.values()].flatMap((server): Gap | [] => {
    const { name, walVolumeBytes } = machineOf(scenario, server.name);
    if (walVolumeBytes === undefined || !hasTablesOnDisk(scenario, server)) return [];
    const rate = read(metrics).total(`servers.${server.primary}.wal.bytes`) / seconds;
    const { settings } = server;
    const cycle = rate * checkpointCycle(settings, rate);
    // A checkpoint keeps the WAL since its own start, and at least wal_keep_size.
    const kept = Math.max(cycle * settings.checkpoint_completion_target, settings.wal_keep_size);
    const needed = kept + cycle + settings.wal_segment_size;
    if (rate === 0 || needed <= walVolumeBytes) return [];
    const text =
      `the WAL volume of ${server.name} has ${formatBytes(walVolumeBytes)}, but at this load ` +
      `pg_wal grows to about ${formatBytes(needed)}; enlarge it, or lower max_wal_size`;
    const gap = gapOf('work', `hardware.${name}.disk.wal_size`, text);
    // The server panics when the volume is full.
    return { ...gap, concerns: [...gap.concerns, 'downtime'] };
  });
  return unaccepted(gaps, scenario.acceptedGaps);
}
