/** Simulates what `measure.ts` does to a real server, with the default costs. */
import { predictedFigures } from '../../../src/benchmark/figures.ts';
import type { Values } from '../../../src/components/wiring/values.ts';
import { read } from '../../../src/measure/reading.ts';
import { filesBeside, plansFor } from '../../../src/plans.ts';
import type { World } from '../../../src/run/build/world.ts';
import type { Run } from '../../../src/scenario/variants.ts';
import { loadScenario, simulate } from '../simulator.ts';
import { ALONE, BadWorkload, SECONDS, SETTINGS, type Workload } from './catalog.ts';
import { type Counts, countsOf } from './records.ts';

const CORES = 2;
/** A script runs alone this often, after a third as many runs that warm its session. */
const RUNS = 60;
/** The least seconds between two runs, so that the login ends within the warm-up. */
const PAUSE = 0.001;

export interface Predictor {
  readonly run: Run;
  /** Each trial has other random numbers. */
  predict(trial: number): Counts;
}

/** Plans a workload for a major version of PostgreSQL. Throws `BadWorkload`. */
export async function predictorOf(workload: Workload, version: number): Promise<Predictor> {
  const postgresql = { version, ...SETTINGS };
  const whole = {
    duration: `${SECONDS}s`,
    hardware: { db: { cores: CORES } },
    servers: { pg1: {} },
    postgresql,
    workload: workload.section,
  };
  const readFile = filesBeside(workload.file);
  const plans = await plansFor(JSON.stringify(whole), undefined, { readFile });
  const runWith = (changes: Values): Run => {
    const loaded = loadScenario(JSON.stringify({ ...whole, ...changes }), { readFile, plans });
    if (loaded.ok) return loaded.runs[0]!;
    throw new BadWorkload(loaded.problems.map(({ what, why }) => `${what}: ${why}`).join('\n'));
  };
  const run = runWith({});
  const groups = [...run.scenario.workload.clients.values()];
  if (groups.length !== 1 || !groups[0]!.rate)
    throw new BadWorkload('its clients cannot be compared; write one group, with a rate');
  const { protocol, run: scripts } = groups[0]!;
  const alone = (section: Values, script: string, latency: number): Run => {
    const times = (count: number): string => `${count * Math.ceil(1e6 * (2 * latency + PAUSE))}us`;
    const app = { count: 1, protocol, every: times(1), run: script };
    return runWith({
      warmup: times(RUNS / 3),
      duration: times(RUNS / 3 + RUNS),
      postgresql: { ...postgresql, ...ALONE },
      workload: { ...section, clients: { app } },
    });
  };
  const unit = usageOf(alone({ pgbench: { scale: 1 } }, 'select-only', 0), 1).cpu;
  const predict = (trial: number): Counts => {
    const seed = trial + 1;
    const result = simulate(run, { seed, isBrief: true });
    const [all, server] = [read(result.metrics), read(result.metrics, 'servers.pg1')];
    const usage = scripts.map(({ transaction, weight }) => {
      const latency =
        all.value(`transactions.${transaction}.latency.mean`) ?? all.amount('latency.mean');
      const { network, cpu } = usageOf(alone(workload.section, transaction, latency), seed);
      return [transaction, [weight, network, cpu / unit]];
    });
    return {
      walBytes: server.amount('wal.bytes'),
      vacuums: server.all('tables.<table>.vacuums').reduce((sum, { value }) => sum + value, 0),
      ...countsOf(predictedFigures({ run, result })),
      scripts: Object.fromEntries(usage),
    };
  };
  return { run, predict };
}

/** Returns the bytes without packet headers, and the CPU seconds, of one transaction of a run. */
function usageOf(run: Run, seed: number): { network: number; cpu: number } {
  let world: World;
  let warmupBits = 0;
  const sentBits = ({ network }: World): number =>
    network.hosts.reduce((sum, host) => sum + network.cardOf(host).sentBits, 0);
  const { metrics } = simulate(run, {
    seed,
    isBrief: true,
    onBuilt(built) {
      world = built;
    },
    onSample() {
      if (world.sim.now <= run.scenario.warmup) warmupBits = sentBits(world);
    },
  });
  const busyCores = CORES * read(metrics, 'servers.pg1').amount('cpu.utilization');
  return {
    network: (sentBits(world!) - warmupBits) / 8 / RUNS,
    cpu: busyCores / read(metrics).amount('throughput.tps'),
  };
}
