/**
 * The same experiments as a user without a hardware profile would describe them: cores, memory and
 * disk latency, with the default CPU costs and the default scheduler.
 */
import type { CalibrationData } from './calibration-data.ts';
import { us } from './derived.ts';
import type { Point } from './experiment.ts';
import { samplesOf } from './latency-law.ts';
import { SEEDS } from './pgbench.ts';
import { median } from './statistics.ts';

type Values = Readonly<Record<string, unknown>>;

/** The most runs of a point that samples rare events: lost commits and failovers. */
export const MOST_SEEDS = 20;

/** A scenario's `disk` with the median latencies of C1, which pg_test_fsync and fio would give. */
export function plainDisk({ c1 }: CalibrationData): Values {
  const latency = (key: string, name: string) => {
    const loops = c1.tests.filter(({ test }) => test === name);
    return loops.length === 0 ? {} : { [key]: us(median(samplesOf(loops))!) };
  };
  return {
    kind: 'nvme',
    ...latency('fsync', 'overwrite8k_fdatasync'),
    ...latency('read', 'randread8k_odirect_qd1'),
  };
}

/**
 * Removes everything that comes from the calibration: the profile, the clients' CPU time, and
 * their `threads`, which would select the Linux scheduler. Uses fewer seeds, too few to judge a
 * range, and drops the CPU time per transaction, whose measurement includes the clients'.
 */
export function withDefaults(point: Point, disk: Values): Point {
  const { ranged: _ranged, scenario, measured, ...rest } = point;
  const hardware = mapValues(scenario['hardware'], ({ profile: _, ...box }) => ({ ...box, disk }));
  const workload = scenario['workload'] as Values;
  const clients = mapValues(workload['clients'], ({ cpu: _, threads: __, ...group }) => group);
  const { cpu_us_per_txn: _cpu, ...compared } = measured;
  return {
    ...rest,
    measured: compared,
    scenario: { ...scenario, hardware, workload: { ...workload, clients } },
    seeds: point.seeds <= SEEDS ? 1 : Math.min(point.seeds, MOST_SEEDS),
  };
}

function mapValues(map: unknown, change: (value: Values) => Values): Values {
  const entries = Object.entries(map as Record<string, Values>);
  return Object.fromEntries(entries.map(([name, value]) => [name, change(value)]));
}
