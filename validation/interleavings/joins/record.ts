/** Records the grids. The arguments are a psql command that connects to an empty database. */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { type Cell, GRIDS, listSetup, type Outcome, TABLES } from './grid.ts';

const [psql = 'psql', ...options] = process.argv.slice(2);
const LOCKED = `SELECT '@' || coalesce(string_agg(relname, '' ORDER BY relname), '') || '#'
  FROM pg_locks JOIN pg_class ON oid = relation
  WHERE mode = 'SIReadLock' AND locktype = 'relation' AND relname = ANY ('{${TABLES}}')`;

function record(cell: Cell, shapes: readonly string[]): Outcome[] {
  const input = [
    ...listSetup(cell),
    ...shapes.flatMap((sql) => ['BEGIN ISOLATION LEVEL SERIALIZABLE', sql, LOCKED, 'ROLLBACK']),
    `DROP TABLE ${TABLES}`,
  ].join(';\n');
  const output = execFileSync(psql, [...options, '-XqAt', '-vON_ERROR_STOP=1'], { input });
  return [...String(output).matchAll(/([^@]*)@(\w*)#\n/g)].map(([, rows = '', locked = '']) => [
    rows.split('\n').slice(0, -1).sort().join(),
    locked,
  ]);
}

for (const [name, { shapes, cells }] of Object.entries(GRIDS)) {
  const lines = cells.map((cell) => `${JSON.stringify(record(cell, shapes))}\n`);
  writeFileSync(new URL(`${name}.jsonl`, import.meta.url), lines.join(''));
}
