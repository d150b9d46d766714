/** Utility statements that Postgres's parser accepts and its later checks reject. */
import { expect, test } from 'vitest';
import { formatProblem, loadScenario } from '../../../src/run/index.ts';
import type { PlanRequest } from '../../../src/sql/compile/request.ts';
import { ask } from '../../../src/sql/planner/ask.ts';
import { planned } from '../../helpers/planned.ts';
import { planningServer } from '../../helpers/planning-server.ts';

const postgres = planningServer();

const schema = `CREATE TABLE events (id int) PARTITION BY RANGE (id);
  CREATE TABLE events_1 PARTITION OF events FOR VALUES FROM (0) TO (100);
  CREATE TABLE spare (id int);`;

function textOf(sql: string) {
  const workload = { schema, transactions: { t: `${sql};` }, clients: { t: { run: 't' } } };
  return JSON.stringify({ servers: { main: {} }, workload });
}

async function load(sql: string) {
  const text = textOf(sql);
  const requests: PlanRequest[] = [];
  const first = loadScenario(text, { plans: (request) => void requests.push(request) });
  if (!first.ok) return first;
  const plans = await ask(postgres(), requests[0]!);
  return loadScenario(text, { plans: () => plans });
}

test.each([
  ['VACUUM (FULL maybe) spare', 'requires a Boolean value'],
  ['VACUUM (FREEZE yes) spare', 'requires a Boolean value'],
  ['VACUUM spare (id)', 'without ANALYZE'],
  ['ALTER TABLE events ATTACH PARTITION spare FOR VALUES IN (500)', 'invalid bound'],
])('%s is refused', async (sql, why) => {
  await expect(planned(postgres(), textOf(sql))).rejects.toThrow(why);
});

test.each([
  ['VACUUM (SKIP_LOCKED) spare', 'ignores SKIP_LOCKED'],
  ['VACUUM (ANALYZE) spare (nope)', 'is not a column of spare'],
  ['COPY spare (id, nope) FROM STDIN ROWS 5', 'is not a column of spare'],
])('%s gets a warning', async (sql, why) => {
  const { ok, warnings } = await load(sql);
  expect(ok).toBe(true);
  expect(warnings.map(formatProblem).join()).toContain(why);
});
