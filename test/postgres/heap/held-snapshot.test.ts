import { expect, test } from 'vitest';
import { loadScenario } from '../../../src/run/index.ts';
import { simulate } from '../../../src/run/simulate.ts';

/** One client updates the same row all the time; another may hold a snapshot meanwhile. */
const TEXT = `
duration: 1.5s
warmup: 1.3s
servers: {main: {postgresql: {synchronous_commit: off, autovacuum: off}}}
workload:
  pgbench: {scale: 1}
  transactions:
    hit: UPDATE pgbench_accounts SET abalance = abalance + 1 WHERE aid = 1;
    idle: |
      BEGIN ISOLATION LEVEL REPEATABLE READ;
      SELECT abalance FROM pgbench_accounts WHERE aid = 5;
      \\sleep 100 s
      COMMIT;
  clients:
    web: {count: 1, run: hit, connect: main}
    idle: {count: 1, run: idle, connect: main}
variants: {alone: {set: {workload.clients.idle: null}}}
`;

test('an update walks past all versions of its row that a snapshot holds', () => {
  const loaded = loadScenario(TEXT);
  if (!loaded.ok) throw new Error('not valid');
  const [held, alone] = loaded.runs.map((run) => {
    const result = simulate(run);
    if ('refused' in result) throw new Error('refused');
    return result.metrics;
  });
  const time = 'transactions.hit.latency.mean';
  const more = (held![time]! - alone![time]!) * 1e9;
  const versions = held!['servers.main.tables.pgbench_accounts.dead_tuples.mean']!;
  expect(versions).toBeGreaterThan(4000);
  // PostgreSQL 15.18, rows as wide: 10 to 19 ns a version behind 4,000 and 12,000 updates
  expect(more / versions).toBeGreaterThan(8);
  expect(more / versions).toBeLessThan(24);
});
