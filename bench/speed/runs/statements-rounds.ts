/**
 * The worker of `statements.ts`. It runs one server with 64 closed-loop sessions and all
 * metrics and consistency checks, from the built package. V8's profiler runs first, from before
 * anything is compiled, so that it can attribute inlined code; rounds are timed after it stops.
 */
import { type Profiler, Session } from 'node:inspector';
import { performance } from 'node:perf_hooks';
import { parentPort } from 'node:worker_threads';
import { built } from '../../../scripts/shared/built.ts';
import type { Run } from '../../../src/run/index.ts';

const ROUNDS = 3;
/**
 * Simulated seconds per round. Updates run longer, so that most of them write no full-page image.
 */
const DURATION = { select: 5, update: 10 } as const;

export type StatementKind = keyof typeof DURATION;

/** The cost of one kind of statement. */
export interface StatementRounds {
  readonly kind: StatementKind;
  /** Wall-clock nanoseconds per statement, for each round. */
  readonly nanoseconds: readonly number[];
  readonly statements: number;
  /** Shares of the profiled time, by folder under src or activity of V8. */
  readonly shares: readonly (readonly [subsystem: string, share: number])[];
}

/** A module of the built package, with the types of its source. */

type Scenarios = typeof import('../../../src/run/index.ts');
const { simulate }: typeof import('../../../src/run/simulate.ts') = await built('run/simulate.js');
const { loadScenario }: Scenarios = await built('run/index.js');

const SCRIPT = {
  select: 'builtin: select-only',
  update: `script: |
        \\set aid random(1, 100000 * :scale)
        \\set delta random(-5000, 5000)
        UPDATE pgbench_accounts SET abalance = abalance + :delta WHERE aid = :aid;`,
} as const;

function runOf(kind: StatementKind): Run {
  const text = `
duration: ${DURATION[kind]}s
network: {zones: {a: us-east-1}, rtt: {same-zone: 0.1ms}}
hardware: {db: {cores: 16, memory: 16GB, disk: {kind: nvme, fsync: 0.3ms}}}
postgresql: {shared_buffers: 1GB, max_wal_size: 16GB}
servers: {main: {zone: a, hardware: db}}
workload:
  pgbench: {scale: 20}
  transactions:
    statement:
      ${SCRIPT[kind]}
  clients: {app: {zone: a, count: 64, run: statement, connect: main}}
`;
  const loaded = loadScenario(text, { file: 'statements.yaml' });
  if (!loaded.ok) throw new Error(loaded.problems.map(({ why }) => why).join('\n'));
  return loaded.runs[0]!;
}

/** Simulates the run and returns its number of statements. Throws if a consistency check fails. */
function countStatements(run: Run): number {
  const result = simulate(run);
  if ('refused' in result) throw new Error(result.refused.map(({ why }) => why).join('\n'));
  if (result.lawsBroken.length > 0) throw new Error(result.lawsBroken.join('\n'));
  return result.cost.transactions;
}

function profiled(session: Session, task: () => void): Profiler.Profile {
  let profile: Profiler.Profile | null = null;
  session.post('Profiler.start');
  task();
  session.post('Profiler.stop', (_, stopped) => {
    profile = stopped.profile;
  });
  if (profile === null) throw new Error('the profiler returned no profile');
  return profile;
}

/** Names a call frame's folder: `postgres/wal` inside postgres, and the top level elsewhere. */
function subsystemOf({ url, functionName }: Profiler.ProfileNode['callFrame']): string {
  const [, path] = /\/dist\/(.+)$/.exec(url) ?? [];
  if (path === undefined) {
    return functionName === '(garbage collector)' ? 'garbage collector' : 'Node and V8';
  }
  const folders = path.split('/').slice(0, -1);
  return folders.slice(0, folders[0] === 'postgres' ? 2 : 1).join('/');
}

function sharesOf({ nodes, samples = [], timeDeltas = [] }: Profiler.Profile) {
  const subsystems = new Map(nodes.map(({ id, callFrame }) => [id, subsystemOf(callFrame)]));
  const idle = new Set(
    nodes.filter(({ callFrame }) => callFrame.functionName === '(idle)').map(({ id }) => id),
  );
  const times = new Map<string, number>();
  let all = 0;
  samples.forEach((id, i) => {
    if (idle.has(id)) return;
    const subsystem = subsystems.get(id)!;
    times.set(subsystem, (times.get(subsystem) ?? 0) + timeDeltas[i]!);
    all += timeDeltas[i]!;
  });
  const shares = [...times].map(([subsystem, time]) => [subsystem, time / all] as const);
  return shares.sort((a, b) => b[1] - a[1]);
}

/** Profiles each kind of statement after a warm-up run, and returns its time shares. */
function profiles(kinds: readonly StatementKind[]) {
  const session = new Session();
  session.connect();
  session.post('Profiler.enable');
  session.post('Profiler.setSamplingInterval', { interval: 200 });
  const shares = kinds.map((kind) => {
    const run = runOf(kind);
    countStatements(run);
    return sharesOf(profiled(session, () => countStatements(run)));
  });
  session.disconnect();
  return shares;
}

function timed(kind: StatementKind) {
  const run = runOf(kind);
  let statements = countStatements(run); // JIT warm-up
  const nanoseconds: number[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    const started = performance.now();
    statements = countStatements(run);
    nanoseconds.push(((performance.now() - started) * 1e6) / statements);
  }
  return { kind, nanoseconds, statements };
}

const KINDS = ['select', 'update'] as const;
const shares = profiles(KINDS);
const rounds = KINDS.map((kind, i): StatementRounds => ({ ...timed(kind), shares: shares[i]! }));
parentPort?.postMessage(rounds);
