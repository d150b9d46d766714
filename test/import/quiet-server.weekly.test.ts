/** On a quiet server, much of a short statement's time goes to refilling the core's caches. */
import { expect, test } from 'vitest';
import { planningServer } from '../helpers/planning-server.ts';
import { Workspace } from './harness.ts';

const work = new Workspace(planningServer());
const schema = work.write('t.sql', 'CREATE TABLE t (id bigint PRIMARY KEY, a int, b int);');

test.each([0.04, 0.15, 0.3, 1])('statements of %s ms keep their time', async (milliseconds) => {
  const statements = ['a', 'b'].map((column) => ({
    query: `SELECT ${column} FROM t WHERE id = $1`,
    ...{ calls: 600, rows: 600, shared_blks_hit: 1800, shared_blks_read: 0 },
    total_exec_time: 600 * milliseconds,
  }));
  const top = work.write('top.json', JSON.stringify(statements));
  const file = work.path(`${milliseconds}.yaml`);
  await work.pgherd('import', schema, top, '--period', '60s', '--cores', '2', '-o', file);

  const { stdout } = await work.pgherd('verify', file, '--json', '-');
  const { server, model } = JSON.parse(stdout).totals.executionTime;
  expect(Math.abs(model / server - 1)).toBeLessThan(0.06);
});
