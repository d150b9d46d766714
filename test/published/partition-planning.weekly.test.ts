/**
 * Planning time of a key lookup on 16 to 4,096 hash partitions, as the percentage added to that of
 * an unpartitioned table (K. Moppel, kmoppel.github.io, 2023: PostgreSQL 15.2, select-only, simple
 * protocol, random keys).
 *
 * The simulated growth is divided by everything the simple protocol adds to the prepared one (10
 * us); against the planner's own 4 us it would be 2.5 times as large. The published base of 36 us
 * is unexplained: EXPLAIN reported 4 us on a similar host, and 21 to 25 us with pauses between
 * queries. The first step is the partitioned table itself. The rest is files: a backend keeps
 * `max_files_per_process` (1,000) open, so from 1,024 partitions on each lookup reopens two, at 4
 * us each. PostgreSQL 15.18 planned on 4,096 partitions in 29 us with that limit, and in 17 us with
 * 19,000.
 */
import { describe, expect, test } from 'vitest';
import { DEFAULT_COSTS } from '../../src/postgres/costs.ts';
import type { PlanAnswer } from '../../src/sql/compile/request.ts';
import type { CatalogTable } from '../../src/sql/compile/tables/catalog.ts';
import { answer, answerWith, column, index, node, table } from '../sql/compile/fixtures.ts';
import { plusMinus, publishedIn } from './compare.ts';
import { metric, play } from './run.ts';

const compare = publishedIn('[Moppel, 2023](https://kmoppel.github.io)');

const PUBLISHED = [
  [16, 51.8],
  [64, 58.2],
  [256, 67],
  [1024, 107.2],
  [4096, 128.8],
] as const;
const ROWS = 4_000_000;

/** The plan for pgbench_accounts, hash-partitioned by its key unless `partitions` is 0. */
function accounts(partitions: number): PlanAnswer {
  const columns = [column('aid'), column('abalance')];
  const leaf = (name: string) =>
    table(name, columns, [index(`${name}_pkey`, [1], columns, { unique: true, primary: true })]);
  const root: CatalogTable = {
    ...table('accounts', columns, []),
    ...{ kind: 'p', partitionKey: 'HASH (aid)' },
  };
  const leaves = Array.from({ length: partitions }, (_, i) => ({
    ...leaf(`accounts_${i}`),
    parent: { schema: 'public', name: 'accounts' },
    bound: `FOR VALUES WITH (modulus ${partitions}, remainder ${i})`,
  }));
  const name = partitions > 0 ? 'accounts_0' : 'accounts';
  const plan = node('Index Scan', {
    ...{ 'Relation Name': name, Schema: 'public', Alias: 'accounts', 'Index Name': `${name}_pkey` },
    'Index Cond': '(accounts.aid = $1)',
  });
  return {
    ...answer([{ generic: plan, custom: [plan] }]),
    catalog: { tables: partitions > 0 ? [root, ...leaves] : [leaf('accounts')] },
    facts: { accounts: { rows: ROWS, columns: {} } },
  };
}

function measure(partitions: number) {
  // each partition has been opened before anything is measured
  const warmup = 300 + 0.6 * partitions;
  const text = JSON.stringify({
    warmup: `${warmup}ms`,
    duration: `${warmup + 200}ms`,
    network: { zones: { a: 'us-east-1' } },
    hardware: {
      box: { cores: 4, memory: '16GB', profile: { processor: { interruption: '0us' } } },
    },
    servers: {
      main: { zone: 'a', hardware: 'box', postgresql: { version: 15, shared_buffers: '2GB' } },
    },
    workload: {
      schema: 'CREATE TABLE accounts ()',
      transactions: {
        it: `\\set aid random(1, ${ROWS})\nSELECT abalance FROM accounts WHERE aid = :aid;`,
      },
      clients: { one: { zone: 'a', count: 1, connect: 'main', run: 'it', protocol: 'simple' } },
    },
  });
  const result = play(text, { plans: answerWith(accounts(partitions)) });
  const of = (name: string) => metric(result, `transactions.it.${name}.mean`) * 1e6;
  return { planning: of('planning_time'), execution: of('execution_time') };
}

describe('planning a lookup, by the number of hash partitions', () => {
  const whole = measure(0);
  const all = new Map(PUBLISHED.map(([partitions]) => [partitions, measure(partitions)]));
  /** All that the simple protocol adds: parsing, analysing, planning. */
  const before = DEFAULT_COSTS.statements.select.plan / 1000;
  const growth = (partitions: number) =>
    (100 * (all.get(partitions as 16)!.planning - whole.planning)) / before;

  test.each(PUBLISHED)('%i partitions: %d %% more, within 25 points', (partitions, published) => {
    const quantity = `planning time added by ${partitions} partitions (%)`;
    const knownMiss =
      'The model plans a partitioned table in 4 us more, and a real server in 8 to 12 us more.';
    const notes = partitions >= 64 ? { knownMiss } : {};
    compare(quantity, growth(partitions), published, plusMinus(25), notes);
  });

  test('partitioning adds a step, then planning grows far less than linearly', () => {
    const grown = PUBLISHED.map(([partitions]) => growth(partitions));
    expect(grown).toEqual([...grown].sort((a, b) => a - b));
    // published: 58.2 - 51.8, and 2.49 times as much with 256 times as many
    expect(grown[1]! - grown[0]!).toBeLessThan(10);
    expect(grown[4]! / grown[0]!).toBeGreaterThan(1.8);
    expect(grown[4]! / grown[0]!).toBeLessThan(256 / 10);
  });

  test('execution is the same, within 6 %', () => {
    for (const { execution } of all.values()) {
      expect(Math.abs(execution / whole.execution - 1)).toBeLessThan(0.06);
    }
  });
});
