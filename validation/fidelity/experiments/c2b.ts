import { z } from 'zod';
import { MESSAGES } from '../calibrate.ts';
import type { Experiment } from '../experiment.ts';
import { meta, pgbenchRun, readMeasurements } from '../measurements.ts';
import { pgbenchPoint, SEEDS, STEADY } from '../pgbench.ts';
import { mean } from '../statistics.ts';

const run = pgbenchRun.partial({ tps: true, clients: true }).extend({
  workload: z.string(),
  sync_commit: z.string(),
  placement: z.string(),
});

const file = z.object({ meta: meta.default({}), points: z.array(run).min(1) });

/** Calibration workloads that are not built-in pgbench scripts. */
const OTHERS = ['select 1'];

/** C2b: checks that the profile reproduces the measurements it was derived from. */
export const c2b: Experiment = {
  name: 'C2b',
  title: 'The calibration itself: one client and its server on one core',
  differences: [
    STEADY,
    'The profile is derived from throughput, the medians, and the p99 of select-only and ' +
      'asynchronous simple-update, so their errors are residuals. The other p99s and WAL are ' +
      'predictions.',
    'The table was vacuumed before select-only, and asynchronous simple-update ran next. The ' +
      'other runs had aged tables.',
  ],
  ablatedEvery: 0,
  points(folder, calibration) {
    const read = readMeasurements(folder, 'C2b', file);
    const same = read.points.filter(
      ({ placement, workload }) => placement === 'same' && !OTHERS.includes(workload),
    );
    const known = same.filter(({ workload }) => workload in MESSAGES);
    const groups = Map.groupBy(
      known,
      ({ workload, sync_commit }) => `${workload}, synchronous_commit ${sync_commit}`,
    );
    return [...groups].map(([name, repeats]) => {
      const { workload: builtin, sync_commit } = repeats[0]!;
      const runs = repeats.map((each) => ({
        ...each,
        clients: 1,
        tps: each.tps ?? 1000 / each.lat.p50_ms,
      }));
      const point = pgbenchPoint(name, runs, {
        meta: { ...read.meta, hardware: '1 vCPU, 24 GB RAM' },
        calibration,
        builtin,
        clients: 1,
        expected: mean(runs.map(({ tps }) => tps)),
        // the table was vacuumed for select-only, and simple-update came first, asynchronously
        isAged: builtin === 'tpcb-like' || (builtin === 'simple-update' && sync_commit === 'on'),
        settings: { synchronous_commit: sync_commit, full_page_writes: 'off' },
      });
      // how often the tellers' page is pruned differs from run to run
      const varies = builtin === 'tpcb-like' && point.measured['wal_bytes_per_txn'] !== undefined;
      return varies ? { ...point, seeds: SEEDS } : point;
    });
  },
};
