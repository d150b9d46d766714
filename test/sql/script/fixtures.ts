import { SECOND } from '../../../src/kernel/index.ts';
import type { Instance } from '../../../src/replication/instance.ts';
import { buildWorld } from '../../../src/run/build/world.ts';
import { formatProblem, loadScenario } from '../../../src/run/index.ts';
import type { PlanAnswer } from '../../../src/sql/compile/request.ts';
import { FAILURES } from '../../../src/workload/events.ts';

interface Options {
  /** Keys of the client group; by default one client runs the script once. */
  readonly clients?: object;
  readonly workload?: object;
  readonly scenario?: object;
  /** Postgres's answer, for a workload with a schema. */
  readonly answer?: PlanAnswer;
}

/** Loads a scenario in which clients run one script on pgbench's tables for a second. */
export function loadScript(script: string, options: Options = {}) {
  const { clients, workload, scenario, answer } = options;
  const app = { count: 1, think: '10s', connect: 'main', run: 'it', ...clients };
  const text = JSON.stringify({
    duration: '1s',
    warmup: '0s',
    servers: { main: {} },
    workload: { transactions: { it: script }, clients: { app }, ...workload },
    ...scenario,
  });
  const loaded = loadScenario(text, { plans: () => answer && { ok: true, answer } });
  if (!loaded.ok) throw new Error(loaded.problems.map(formatProblem).join('\n'));
  return loaded;
}

/** Runs it; each transaction's outcome is `ok` or its SQLSTATE. */
export function runScript(script: string, options: Options = {}) {
  const { sim, observed } = buildWorld(loadScript(script, options).scenario, 1);
  const { server } = observed.instances[0] as Instance;
  const outcomes: string[] = [];
  const latencies: number[] = [];
  const { acknowledged, failed, commitAcknowledged } = observed.workload;
  acknowledged.observe((_at, _session, _script, latency) => {
    outcomes.push('ok');
    latencies.push(latency);
  });
  failed.observe((_at, _session, _script, failure) => outcomes.push(FAILURES[failure]!));
  sim.run(SECOND);
  const commits = server.context.events.committed.count;
  return { outcomes, latencies, commits, acknowledgedCommits: commitAcknowledged.count, server };
}

export const WRITE = 'UPDATE pgbench_accounts SET abalance = 1 WHERE aid = 1 + :client_id';
