import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../../helpers/folder.ts';
import { pgherdInProcess } from '../../helpers/in-process.ts';

const folder = temporaryFolder();

function runSteps(...steps: object[]) {
  const file = join(folder, 'steps.yaml');
  writeFileSync(file, JSON.stringify({ servers: { pg1: {} }, steps }, null, 1));
  return pgherdInProcess(['run', file]);
}

const series = (rows: number) => `FROM generate_series(1, ${rows}) i`;
const iterate = (step: string, first: string) =>
  `${`SELECT ${step} x FROM (`.repeat(40)}SELECT ${first} x${') s'.repeat(40)}`;

it.each([
  ['aggregated text', `SELECT length(string_agg(repeat('x', 1000000), ',')) ${series(2000)}`],
  ['doubled text', iterate('x || x', "'ab'")],
  ['a squared number', iterate('x * x', '9.0')],
  ['a long sum', `SELECT 1${' + 1'.repeat(20_000)}`],
  ['nested subqueries', `SELECT ${'(SELECT '.repeat(1000)}1${')'.repeat(1000)}`],
  ['a long series', `SELECT count(*) ${series(1e9)}`],
  ['a sort of wide rows', `SELECT repeat('x', 100000) || i ${series(20_000)} ORDER BY 1`],
  ['padded output', `SELECT repeat('x', i / 2000 * 1000000) ${series(2000)}`],
])('refuses %s', async (_, sql) => {
  const { status, err } = await runSteps({ a: sql });
  expect(status).toBe(2);
  // PGlite tries the query too, and the machine's speed decides which of its limits comes first.
  expect(err).toMatch(/steps.yaml:\d+:\d+.*(this much (work or )?memory|more than 5 s)/);
});

it.each([
  ['a long text', "SELECT length(repeat('x', 10000000))", 10_000_000],
  ['a long sum', `SELECT 1${' + 1'.repeat(500)}`, 501],
  ['a long number', 'SELECT length((1e3000 * 1e3000)::text)', 6001],
])('computes %s within the budget', async (_, sql, value) => {
  const { status, err } = await runSteps({ a: sql, expect: value });
  expect(status, err).toBe(0);
});

it('gives each statement its own budget, which lasts through a wait', async () => {
  const costly = `(SELECT count(repeat('x', 100000 + i)) ${series(2000)})`;
  const runAroundWait = (after: string) =>
    runSteps(
      { a: 'SELECT pg_advisory_lock(1)' },
      { b: `SELECT ${costly}, pg_advisory_lock(1), ${after}` },
      { a: `SELECT ${costly}, pg_advisory_unlock(1)` },
    );
  expect((await runAroundWait('1')).status).toBe(0);
  expect((await runAroundWait(costly)).status).toBe(2);
});
