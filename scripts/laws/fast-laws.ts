/** The laws of `--fast`. The oracle is the full run. */

import { simulate, simulateFast } from '../../src/index.ts';
import { TOO_FEW_STALLED } from '../../src/studies/fast/sampling-error.ts';
import { MISSES_STALLS } from '../../src/studies/fast/tail-latency.ts';
import { onceIn, oneOf } from '../../src/testing/choices.ts';
import { finished, near } from './agreement.ts';
import { drawScheduled } from './draw-events.ts';
import { drawLoad } from './draw-load.ts';

/** A check is clear if the full run is on one side of its limit by this factor. */
const CLEARLY = 2;
/** The limits that are tried on each metric, in seconds or as a count. */
const LIMITS = [0.05, 0.2, 1, 3, 10, 30, 100, 300];

/** With a stated factor, even a short run is estimated. */
function bothWays(run, windowTransactions) {
  const estimate = finished(simulateFast(run, { factor: 4, windowTransactions }));
  if (!estimate.estimated) throw new Error('the run was simulated in full');
  return { estimate, full: finished(simulate(run)) };
}

export function limitsOn(names: readonly string[]): string[] {
  const unitOf = (name) => (name.endsWith('errors') ? '' : 's');
  return names.flatMap((name) => LIMITS.map((limit) => `${name} < ${limit}${unitOf(name)}`));
}

/** Returns a message for each clear check of the full run that the estimate judges otherwise. */
export function wrongVerdicts(run, windowTransactions, mayBeUndecided = false): string[] {
  const { estimate, full } = bothWays(run, windowTransactions);
  const isOpen = ({ reason }) => reason === TOO_FEW_STALLED || reason?.startsWith(MISSES_STALLS);
  if (!mayBeUndecided && estimate.slo.filter(isOpen).length > estimate.slo.length / 8)
    return ['too much is undecided'];
  return full.slo.flatMap(({ text, holds, left, right }, index) => {
    const own = estimate.slo[index];
    const isClear = left === null || left > CLEARLY * right || left < right / CLEARLY;
    if (!isClear || isOpen(own) || own.holds === holds || (own.undecided && mayBeUndecided))
      return [];
    return `${text} has ${own.left ?? own.reason} with --fast, and ${left} in the full run`;
  });
}

/** An estimate passes no check that the full run clearly fails, and the other way round. */
async function fast(choices, prepare) {
  const values = drawScheduled(choices, ['lock', 'repeatedLock', 'lockQueue', 'lockQueue']);
  const { workload, servers } = values;
  if (onceIn(choices, 3)) {
    const { rate: _, ...app } = workload.clients.app;
    workload.clients.app = { ...app, think: '250ms' };
  }
  const slo = limitsOn([
    ...['mean', 'p50', 'p99', 'max'].map((each) => `clients.app.latency.${each}`),
    'latency.max',
    'clients.app.outage.write',
    'errors',
    ...(servers.standby ? ['servers.standby.replication.replay_lag.max'] : []),
  ]);
  // The shorter run ends amid the longer stalls.
  const { run } = await prepare({ ...values, duration: oneOf(choices, ['110s', '4min']), slo });
  return wrongVerdicts(run, oneOf(choices, [300, 1500]));
}

/** A twin, scaled back, has the totals of the full run, and the windows have its speed. */
async function scaledTwin(choices, prepare) {
  const { workload, mix } = drawLoad(choices);
  const { run } = await prepare({
    duration: '2min',
    hardware: { db: { cores: 2, memory: '2GB', disk: 'gp3' } },
    postgresql: { shared_buffers: oneOf(choices, ['32MB', '256MB']) },
    servers: { db: {} },
    workload: { ...workload, clients: { app: { count: 8, rate: '120/s', run: mix } } },
  });
  const { estimate, full } = bothWays(run, 2000);
  return [
    ['throughput.tps', 0.1],
    ['servers.db.wal.records', 0.25],
    ['servers.db.wal.bytes', 0.25],
    ['servers.db.cpu.utilization', 0.25],
    ['latency.read.p50', 0.3],
  ].flatMap(([name, share]) => near(name, estimate.metrics[name], full.metrics[name], share));
}

export const FAST_LAWS = { fast, scaledTwin };
