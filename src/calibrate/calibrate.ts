/** The steps of a calibration: measure in a scratch schema, remove it, fit and check. */
import { checkRuns, checkScenario, measureThroughput } from './check.ts';
import { type Fit, fitProfile, type Measurements } from './fit.ts';
import type { Server } from './inspect.ts';
import {
  measureConnections,
  measureFlushes,
  measureParallelism,
  measureRoundTrip,
  measureStatements,
  measureWork,
  type Parallelism,
} from './probes.ts';
import { Scratch } from './scratch.ts';

/** Each step's share of the duration. `check` is for each of the two runs. */
const SHARES = {
  work: 0.05,
  statements: 0.2,
  flushes: 0.1,
  roundTrip: 0.05,
  connections: 0.05,
  parallelism: 0.25,
  check: 0.15,
} as const;

export interface Plan {
  readonly url: string;
  readonly server: Server;
  readonly schema: string;
  /** The time under load. */
  readonly seconds: number;
  /** The server's cores; null to measure them. */
  readonly cores: number | null;
}

export interface Environment {
  readonly interrupted: AbortSignal;
  progress(step: string): void;
  /** Simulates a scenario and returns its transactions per second. */
  predict(scenario: string): Promise<number>;
}

export interface Check {
  readonly name: string;
  readonly clients: number;
  /** Transactions per second. */
  readonly measured: number;
  readonly predicted: number;
  /** Relative to `measured`; positive if the simulation is too fast. */
  readonly error: number;
}

export interface Calibration {
  readonly server: Server;
  readonly measurements: Measurements;
  /** Null if the user gave the cores. */
  readonly parallelism: Parallelism | null;
  readonly cores: number;
  readonly fit: Fit;
  readonly checks: readonly Check[];
}

export async function calibrate(plan: Plan, environment: Environment): Promise<Calibration> {
  const { server } = plan;
  const scratch = new Scratch(plan.url, plan.schema, environment.interrupted);
  const { runs, ...measured } = await measure(plan, scratch, environment).finally(() =>
    scratch.remove(),
  );
  environment.progress('Removed the scratch schema; simulating the checks');
  const fit = fitProfile(measured.measurements);
  const setup = { fit, cores: measured.cores, fsync: server.fsync };
  const checks: Check[] = [];
  for (const { run, tps } of runs) {
    environment.interrupted.throwIfAborted();
    const predicted = await environment.predict(checkScenario(run, setup, tps));
    const { name, clients } = run;
    checks.push({ name, clients, measured: tps, predicted, error: predicted / tps - 1 });
  }
  return { server, ...measured, fit, checks };
}

async function measure(plan: Plan, scratch: Scratch, { progress }: Environment) {
  const { server } = plan;
  const time = (step: keyof typeof SHARES) => SHARES[step] * plan.seconds;
  progress(`Creating the schema ${plan.schema}`);
  const session = await scratch.create();
  progress('Measuring statements');
  const work = await measureWork(scratch, session, time('work'));
  const statements = await measureStatements(scratch, session, time('statements'));
  progress('Measuring commits, round trips and connections');
  const flushes = server.fsync ? await measureFlushes(scratch, session, time('flushes')) : null;
  const roundTrip = await measureRoundTrip(scratch, session, time('roundTrip'));
  const connections = await measureConnections(scratch, time('connections'));
  let parallelism: Parallelism | null = null;
  if (plan.cores === null) {
    progress('Measuring parallelism');
    const seconds = time('parallelism');
    parallelism = await measureParallelism(scratch, session, server.connections, seconds);
  }
  const cores = plan.cores ?? Math.max(1, Math.round(parallelism!.speedup));
  // The checks are simulated on tables without dead rows.
  await session.query('VACUUM pgbench_accounts');
  await scratch.disconnect(session);
  const runs = [];
  for (const run of checkRuns(cores, server.connections)) {
    progress(`Running the check ${run.name}`);
    runs.push({ run, tps: await measureThroughput(scratch, run, time('check')) });
  }
  const measurements: Measurements = { statements, work, flushes, roundTrip, connections };
  return { measurements, parallelism, cores, runs };
}
