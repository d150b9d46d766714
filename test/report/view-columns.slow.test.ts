/** Compares the columns of the system views with those of PostgreSQL 18 in PGlite. */
import { PGlite } from '@electric-sql/pglite';
import { pg_stat_statements } from '@electric-sql/pglite/contrib/pg_stat_statements';
import { afterAll, expect, it } from 'vitest';
import { SECOND } from '../../src/kernel/index.ts';
import { findView } from '../../src/report/views/catalog.ts';
import type { World } from '../../src/run/build/world.ts';
import { worldAt } from '../../src/run/world-at.ts';
import { load } from '../scenario/support.ts';

const SCENARIO = `
duration: 1s
servers:
  main: {postgresql: {version: 18}}
  copy: {standby_of: main, slot: true, postgresql: {version: 18}}
workload:
  pgbench: {scale: 1}
  transactions: {write: {builtin: simple-update}}
  clients: {app: {count: 1, rate: 50/s, run: write, connect: main}}
`;

const world = worldAt(load(SCENARIO).runs[0]!, 1, SECOND) as World;
const real = new PGlite({ extensions: { pg_stat_statements } });
afterAll(() => real.close());

it.each([
  'pg_stat_statements',
  'pg_stat_io',
  'pg_replication_slots',
  'pg_stat_replication',
  'pg_stat_user_tables',
])('%s has real columns in their real order', async (name) => {
  await real.exec('CREATE EXTENSION IF NOT EXISTS pg_stat_statements');
  const { rows } = await real.query<{ attname: string }>(
    'SELECT attname FROM pg_attribute WHERE attrelid = $1::text::regclass ORDER BY attnum',
    [name],
  );
  const [head, first] = findView(name)!.look(world)[0]!.rows;
  const columns = head!.filter((column) => column !== 'pg_relation_size');
  const names = rows.map(({ attname }) => attname);
  expect(columns).toEqual(names.filter((column) => columns.includes(column)));
  expect(first).toHaveLength(head!.length);
});
