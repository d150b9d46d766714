import { expect } from 'vitest';
import { formatProblem, loadScenario } from '../../src/run/index.ts';
import { simulate } from '../../src/run/simulate.ts';

const KEY = '\\set aid random(1, :keys)\n';
export const READ = 'SELECT abalance FROM pgbench_accounts WHERE aid = :aid;';
export const WRITE = 'UPDATE pgbench_accounts SET abalance = abalance + 1 WHERE aid = :aid;';

export interface Setup {
  readonly cache: object;
  readonly keys?: number;
  readonly clients?: object;
  readonly transactions?: object;
  /** Further top-level keys. */
  readonly more?: object;
}

export function load({ cache, keys = 100, clients, transactions, more }: Setup) {
  const file = {
    name: 'cached',
    duration: '10s',
    warmup: '2s',
    servers: { db: {} },
    cache: { main: cache },
    workload: {
      pgbench: { scale: 1 },
      variables: { keys },
      transactions: { read: KEY + READ, write: KEY + WRITE, ...transactions },
      clients: clients ?? {
        readers: { count: 8, rate: '1000/s', run: 'read' },
        writers: { count: 4, rate: '100/s', run: 'write' },
      },
    },
    ...more,
  };
  return loadScenario(JSON.stringify(file, null, 1), { file: 'cached.yaml' });
}

/** Runs a scenario, checks its consistency, and returns its result with a metric lookup. */
export function run(setup: Setup) {
  const loaded = load(setup);
  if (!loaded.ok) throw new Error(loaded.problems.map(formatProblem).join('\n'));
  const result = simulate(loaded.runs[0]!);
  if ('refused' in result) throw new Error(result.refused.map(formatProblem).join('\n'));
  expect(result.lawsBroken).toEqual([]);
  return { result, of: (name: string) => result.metrics[name] as number };
}
