import { z } from 'zod';
import type { Calibration } from '../calibrate.ts';
import type { Experiment, Point } from '../experiment.ts';
import { type Meta, meta, readMeasurements } from '../measurements.ts';
import { pgbenchScenario } from '../pgbench.ts';
import { PROXY, standbys, throughProxy } from './v2.ts';

const number = z.number({ error: 'is not a number' });

const kill = z.object({
  delay_oneway_ms: number,
  rate: number,
  mode: z.string(),
  clients: number,
  lost: number,
  kill_spread_ms: number.optional(),
});

const file = z.object({ meta, points: z.array(kill).min(1) });

/** Runs in which proxy and primary were killed further apart are dropped (see data/README.md). */
const MOST_SPREAD_MILLISECONDS = 3;
const FAULT_SECONDS = 1;
/** A near asynchronous standby rarely loses a commit, so estimating the mean takes more seeds. */
const SEEDS = { rare: 200, usual: 20 };

const INSERT =
  'INSERT INTO pgbench_history (tid, bid, aid, delta, mtime) ' +
  'VALUES (1, 1, :client_id, 1, CURRENT_TIMESTAMP);';

/** V3: acknowledged commits that are not on the standby that was promoted. */
export const v3: Experiment = {
  name: 'V3',
  title: 'Commits lost when the primary and the network fail together',
  differences: [
    'Rows are inserted into pgbench_history instead of a separate table.',
    'Killing the proxy is simulated as a network cut, which drops data in flight; the primary ' +
      'crashes at the same instant. Measured runs with more than 3 ms between the two are ' +
      'dropped.',
    PROXY,
  ],
  ablatedEvery: 0,
  points(folder, calibration) {
    const read = readMeasurements(folder, 'V3', file);
    const usable = read.points.filter(
      ({ kill_spread_ms: spread }) => (spread ?? 0) <= MOST_SPREAD_MILLISECONDS,
    );
    const groups = Map.groupBy(
      usable,
      ({ mode, delay_oneway_ms, rate }) => `${mode}, ${delay_oneway_ms} ms, ${rate}/s`,
    );
    return [...groups].map(([name, runs]) => pointOf(name, runs, read.meta, calibration));
  },
};

type Kill = z.output<typeof kill>;

function pointOf(name: string, runs: readonly Kill[], own: Meta, calibration: Calibration): Point {
  const { delay_oneway_ms: delay, rate, mode, clients } = runs[0]!;
  const isAsync = mode === 'async';
  const placed = standbys({ a: delay }, calibration);
  const scenario = pgbenchScenario({
    meta: own,
    calibration: throughProxy(calibration, delay > 0),
    builtin: 'select-only', // one statement, like the INSERT
    clients,
    rate,
    expected: rate,
    seconds: FAULT_SECONDS + 1,
    settings: {
      synchronous_commit: isAsync ? 'on' : mode,
      ...(isAsync ? {} : { synchronous_standby_names: 'a' }),
    },
    ...placed,
    more: { ...placed.more, faults: FAULTS },
  });
  const workload = scenario['workload'] as Readonly<Record<string, unknown>>;
  return {
    name,
    measured: { lost_commits: runs.map(({ lost }) => lost) },
    scenario: { ...scenario, workload: { ...workload, transactions: { txn: { script: INSERT } } } },
    needs: [],
    seeds: isAsync && delay === 0 ? SEEDS.rare : SEEDS.usual,
    predict: (metrics) => ({ lost_commits: metrics['commits.lost'] }),
  };
}

const BEGAN = { event: 'fault.began' };

const FAULTS = [
  {
    at: { min: `${FAULT_SECONDS}s`, max: `${FAULT_SECONDS + 0.25}s` },
    cut: { from: 'pg1', to: 'a' },
  },
  { when: BEGAN, crash: 'pg1' },
  { when: { ...BEGAN, count: 2 }, promote: 'a' },
];
