import { expect, test } from 'vitest';
import { loadScenario } from '../../src/index.ts';
import { readScript } from '../../src/sql/compile/reader.ts';
import { loadParser, parseSql } from '../../src/sql/parse/parser.ts';

function reasons(transactions, more = {}) {
  const clients = { app: { at: '1s', run: Object.keys(transactions)[0] } };
  const workload = { pgbench: { scale: 1 }, transactions, clients };
  const loaded = loadScenario(JSON.stringify({ servers: { pg1: {} }, workload, ...more }));
  expect(loaded.problems).toBeUndefined();
  return JSON.stringify(loaded.warnings);
}

test('a scan that Postgres would run in parallel gets a warning', () => {
  const scan = 'SELECT avg(a.abalance) FROM pgbench_accounts a;';
  const serial = { postgresql: { max_parallel_workers_per_gather: 0 } };
  expect(reasons({ scan })).toContain('parallel workers');
  expect(reasons({ scan }, serial)).not.toContain('parallel workers');
  expect(reasons({ scan: 'SELECT count(*) FROM pgbench_tellers;' })).not.toContain('parallel');
});

test.each([
  ['pgbench_history DROP aid', 'VALUES (1, 1, 1, 1)', true],
  ['pgbench_history DROP aid', '(tid) VALUES (1)', false],
  ['pgbench_history RENAME aid TO a', 'VALUES (1, 1, 1, 1)', false],
  ['pgbench_tellers DROP bid', 'VALUES (1, 1, 1, 1)', false],
])('ALTER TABLE %s beside an INSERT %s warns: %s', (change, rest, warns) => {
  const add = `INSERT INTO pgbench_history ${rest};`;
  expect(reasons({ migrate: `ALTER TABLE ${change};`, add }).includes('INSERT')).toBe(warns);
});

test.each([
  ['FOR VALUES FROM (1, MINVALUE) TO (abs(2), 3)', true],
  ["FOR VALUES IN ('a', 'b')", true],
  ['FOR VALUES WITH (MODULUS 4, REMAINDER 1)', true],
  ['DEFAULT', true],
  ['FOR VALUES FORM (1) TO (2)', false],
  ['FOR VALUES FROM (1)', false],
  ['FOR VALUES FROM 1 TO 2', false],
  ['FOR VALUES IN ()', false],
  ['DEFAULT x', false],
])('ATTACH PARTITION %s is valid: %s', async (bound, isValid) => {
  await loadParser();
  const { parsed, ddl } = readScript(`ALTER TABLE t ATTACH PARTITION p ${bound};`, 1);
  expect(parsed.ok && ddl.every(({ sql }) => parseSql(sql).ok)).toBe(isValid);
});
