import { readFileSync } from 'node:fs';
import { beforeAll, expect, it, vi } from 'vitest';
import { sampleOf } from '../../../scripts/tests/sample.ts';
import { formatProblem, loadScenario } from '../../../src/index.ts';
import { PredicateLocks } from '../../../src/postgres/serializable/predicate-locks.ts';
import { simulate } from '../../../src/run/simulate.ts';
import { loadSteps } from '../../../src/workers/load-steps.ts';
import {
  type Cell,
  GRIDS,
  listSetup,
  type Outcome,
  TABLES,
} from '../../../validation/interleavings/joins/grid.ts';

beforeAll(loadSteps);

const BEGIN = 'BEGIN ISOLATION LEVEL SERIALIZABLE';

function runSteps(steps: readonly object[]) {
  const loaded = loadScenario(JSON.stringify({ servers: { pg1: {} }, steps }));
  if (!loaded.ok) throw new Error(formatProblem(loaded.problems[0]));
  const result = simulate(loaded.runs[0]);
  if ('refused' in result) throw new Error(formatProblem(result.refused[0]));
  expect(result.transcript!.find(({ error, refusal }) => error || refusal)).toBeUndefined();
  return result.transcript!;
}

function replay(cell: Cell, shapes: readonly string[]): Outcome[] {
  const held: number[][] = [];
  const { end } = PredicateLocks.prototype;
  const spy = vi.spyOn(PredicateLocks.prototype, 'end');
  spy.mockImplementation(function (this: PredicateLocks, own, ...rest) {
    held.push(
      [...this['relations']].flatMap(([table, readers]) => (readers.has(own) ? table : [])),
    );
    end.call(this, own, ...rest);
  });
  try {
    // The first transactions show the number under which each table is locked.
    const queries = [...TABLES.map((name) => `TABLE ${name} LIMIT 1`), ...shapes];
    const statements = [...listSetup(cell), ...queries.flatMap((sql) => [BEGIN, sql, 'ROLLBACK'])];
    const transcript = runSteps(statements.map((a) => ({ a })));
    return shapes.map((shape, at) => [
      transcript
        .find(({ sql }) => sql === shape)!
        .result!.rows.map((row) => row.join('|'))
        .sort()
        .join(),
      TABLES.filter((_, table) => held[TABLES.length + at]!.includes(held[table]![0]!))
        .sort()
        .join(''),
    ]);
  } finally {
    spy.mockRestore();
  }
}

function readLines(file: string): string[] {
  const url = new URL(`../../../validation/interleavings/joins/${file}`, import.meta.url);
  return readFileSync(url, 'utf8').split('\n');
}

const CASES = Object.entries(GRIDS).flatMap(([name, { shapes, cells }]) =>
  cells.map((cell, line) => ({ name, shapes, cell, line })),
);

it.each(sampleOf(CASES, 4, ({ cell }) => 1000 + cell.sales))(
  "has PostgreSQL 18's rows and table locks in cell $line of the $name grid",
  ({ name, shapes, cell, line }) => {
    const recorded: Outcome[] = JSON.parse(readLines(`${name}.jsonl`)[line]!);
    const label = `${Object.values(cell)}:`;
    const differences = replay(cell, shapes).flatMap(([rows, locked], at) => {
      const [realRows, real] = recorded[at]!;
      expect(rows, shapes[at]).toBe(realRows);
      return locked === real ? [] : `${label} ${shapes[at]}: locks [${locked}], not [${real}]`;
    });
    expect(differences).toEqual(
      readLines('differences.txt').filter((each) => each.startsWith(label)),
    );
  },
  120_000,
);

it.each([
  'SELECT c.v FROM s JOIN c ON c.id = s.c WHERE s.id = $1',
  'SELECT c.v FROM c, s WHERE c.id = s.c AND s.id = $1',
  'SELECT v FROM c WHERE id IN (SELECT s.c FROM s WHERE id = $1)',
  'SELECT v FROM c WHERE EXISTS (SELECT FROM s WHERE s.c = c.id AND s.id = $1)',
  'UPDATE c SET v = 0 FROM s WHERE c.id = s.c AND s.id = $1',
  'DELETE FROM c USING s WHERE c.id = s.c AND s.id = $1',
])('commits two serializable transactions that reach different rows by %s', (sql) => {
  const transcript = runSteps([
    { a: listSetup({ customers: 2, sales: 2, isAnalyzed: false }).join(';') },
    { a: `${BEGIN}; ${sql.replace('$1', '1')}` },
    { b: `${BEGIN}; ${sql.replace('$1', '2')}` },
    { a: 'UPDATE c SET v = 5 WHERE id = 2' },
    { b: 'UPDATE c SET v = 5 WHERE id = 1' },
    { a: 'COMMIT' },
    { b: 'COMMIT' },
  ]);
  expect(transcript.at(-1)!.tag).toBe('COMMIT');
});

it('hashes an EXISTS whose subquery reads no table', () => {
  const a = `SELECT count(*) FROM generate_series(1, 1500) a
    WHERE EXISTS (SELECT FROM generate_series(1001, 2500) b WHERE b = a)`;
  expect(runSteps([{ a }])[0]!.result!.rows).toEqual([['500']]);
});

it.each(['flat', 'nested'])('plans a %s join of 40 tables', (form) => {
  let from = 'c t0';
  for (let at = 1; at < 40; at++) {
    const on = `ON t${at}.id = t${at - 1}.id AND t${at}.r = t${at - 1}.r`;
    from = form === 'flat' ? `${from} JOIN c t${at} ${on}` : `(c t${at} LEFT JOIN ${from} ${on})`;
  }
  const transcript = runSteps([
    { a: listSetup({ customers: 2, sales: 2, isAnalyzed: false }).join(';') },
    { a: `SELECT t0.v FROM ${from} WHERE t39.id = 2` },
  ]);
  expect(transcript.at(-1)!.result!.rows).toEqual([['2']]);
});

it.each([
  ['UPDATE c SET v = 9 WHERE id = 2', ['1', '9']],
  ['UPDATE s SET c = 1 WHERE id = 1', ['2', '1']],
  ['DELETE FROM c WHERE id = 2', ['2', '1']],
])('checks the first row of a join again after %s', (change, row) => {
  const transcript = runSteps([
    { a: listSetup({ customers: 2, sales: 2, isAnalyzed: false }).join(';') },
    { a: `BEGIN; ${change}` },
    { b: 'SELECT s.id, c.v FROM s JOIN c ON c.id = s.c ORDER BY s.id LIMIT 1 FOR UPDATE' },
    { a: 'COMMIT' },
  ]);
  expect(transcript.find(({ session }) => session === 'b')!.result!.rows).toEqual([row]);
});
