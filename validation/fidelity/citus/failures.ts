/** Distributed deadlocks, and the recovery of prepared transactions. */
import { FAR_MS, measure } from './cluster.ts';
import { type CitusExperiment, type Comparison, LATENCY_TOLERANCE } from './comparison.ts';

const TRIALS = 20;
/** Successive trials begin at phases that cover the detector's 2 s cycle evenly. */
const TRIAL_SECONDS = 3.1;
/** The older transaction's time outside the deadlock: until the cycle closes, and its commit. */
const UNBLOCKED_SECONDS = 0.12 + (6 * FAR_MS) / 1000;

function deadlocks(): Comparison[] {
  const every = `${TRIAL_SECONDS}s`;
  const metric = measure({
    rttMs: FAR_MS,
    seconds: 1 + TRIALS * TRIAL_SECONDS - 0.1,
    clients: {
      older: { run: 'older', every, starts: '1s' },
      younger: { run: 'younger', every, starts: '1020ms' },
    },
  });
  const point = `Rows on two workers, ${TRIALS} trials`;
  const time = (quantity: string, measured: number, suffix: string): Comparison => ({
    point,
    quantity,
    measured,
    simulated: metric(`clients.older.latency.${suffix}`) - UNBLOCKED_SECONDS,
    tolerance: LATENCY_TOLERANCE,
  });
  const simulated = metric('clients.younger.errors.40P01');
  return [
    { point, quantity: 'younger one cancelled', measured: TRIALS, simulated, tolerance: 0 },
    time('median time to cancel, s', 1.01, 'p50'),
    time('longest, s', 1.97, 'max'),
  ];
}

export const DEADLOCKS: CitusExperiment = {
  title: 'Distributed deadlocks',
  notes: "Two transactions each update one row and then the other's row.",
  run: deadlocks,
};

interface Interruption {
  readonly point: string;
  /** When the one transaction starts, in seconds. */
  readonly at: number;
  readonly fault: object;
  readonly outcome: 'committed' | 'rolled_back';
  /** The measured time for which the transactions stayed prepared. */
  readonly seconds: number;
}

const INTERRUPTIONS: readonly Interruption[] = [
  {
    point: 'Coordinator killed before its commit',
    at: 1,
    fault: { when: { event: 'sharding.prepared' }, crash: 'coord', for: '5.5s' },
    outcome: 'rolled_back',
    seconds: 5.71,
  },
  {
    point: 'Coordinator killed after its commit',
    at: 1,
    fault: { when: { event: 'sharding.decided' }, crash: 'coord', for: '5.5s' },
    outcome: 'committed',
    seconds: 5.81,
  },
  {
    point: 'COMMIT PREPARED lost at 17.86 s',
    at: 17.86,
    fault: { when: { event: 'sharding.decided' }, crash: ['w1', 'w2'], for: '100ms' },
    outcome: 'committed',
    seconds: 43.35,
  },
];

function recovery({ point, at, fault, outcome, seconds }: Interruption): Comparison[] {
  const metric = measure({
    rttMs: FAR_MS,
    seconds: 70,
    clients: { app: { run: 'e', starts: `${at}s`, think: '1h' } },
    faults: [fault],
  });
  return [
    {
      point,
      quantity: 'workers with the measured outcome',
      measured: 2,
      simulated: metric(`sharding.recovered.${outcome}`),
      tolerance: 0,
    },
    {
      point,
      quantity: 'prepared for, s',
      measured: seconds,
      simulated: metric('sharding.in_doubt.longest'),
      tolerance: LATENCY_TOLERANCE,
    },
  ];
}

export const RECOVERY: CitusExperiment = {
  title: 'Prepared transactions left on the workers',
  notes: `The coordinator's 5.5 s of downtime is an input; the check is that recovery follows the
restart and does not wait for its 60 s cycle. The measurement lost COMMIT PREPARED by cutting
connections, and the simulation restarts the workers instead.`,
  run: () => INTERRUPTIONS.flatMap(recovery),
};
