/** What the first diagnosis says about the plans of statements that Postgres has planned. */
import { expect, test } from 'vitest';
import { plansFor } from '../../scripts/diagnoses/plant.ts';
import { sentenceOf } from '../../src/measure/diagnosis.ts';
import type { RunResult } from '../../src/measure/result.ts';
import { simulate } from '../../src/run/simulate.ts';
import { type PlanningServer, startPglite } from '../../src/sql/planner/pglite.ts';
import { load } from '../scenario/support.ts';

let postgres: Promise<PlanningServer> | undefined;

async function diagnoseDeletion(table: string): Promise<string> {
  const text = `
duration: 2s
servers: {db: {}}
workload:
  schema: |
    CREATE TABLE shops (id bigint PRIMARY KEY);
    CREATE TABLE orders (id bigint PRIMARY KEY, shop bigint REFERENCES shops ON DELETE CASCADE);
    CREATE INDEX ON orders (shop);
    CREATE TABLE notes (id bigint PRIMARY KEY, about bigint REFERENCES orders ON DELETE SET NULL);
  statistics: {shops: {rows: 10k}, orders: {rows: 20k}, notes: {rows: 1M}}
  transactions:
    remove: |
      \\set id random(1, 10000)
      DELETE FROM ${table} WHERE id = :id;
  clients: {app: {count: 1, run: remove}}`;
  postgres ??= startPglite();
  const { runs } = load(text, await plansFor(text, await postgres));
  return sentenceOf((simulate(runs[0]!, { samplesWaits: true }) as RunResult).diagnoses![0]!);
}

test.each(['orders', 'shops'])('a DELETE from %s names the key without an index', async (table) => {
  expect(await diagnoseDeletion(table)).toMatch(
    /scans notes sequentially .* no index on its foreign key \(about\)/,
  );
});
