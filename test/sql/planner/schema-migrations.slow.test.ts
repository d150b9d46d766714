import { expect, test } from 'vitest';
import { formatProblem, loadScenario } from '../../../src/run/index.ts';
import { ask } from '../../../src/sql/planner/ask.ts';
import { planningServer } from '../../helpers/planning-server.ts';

const server = planningServer();

/** Like every dump, this one ends with an empty search_path. */
const DUMP = `SELECT pg_catalog.set_config('search_path', '', false);
CREATE TABLE public.tickets (id int PRIMARY KEY, owner int, queue int);
CREATE INDEX by_owner ON public.tickets (owner); -- the end`;

const scenario = (migrations) => `servers: { main: {} }
workload:
  schema: { file: dump.sql }
  statistics:
    tickets: { rows: 50k, columns: { owner: { distinct: 9k }, queue: { distinct: 9k } } }
  transactions:
    owned: SELECT id FROM tickets WHERE owner = $1;
    queued: SELECT id FROM tickets WHERE queue = $1;
  clients: { app: { rate: 9/s, run: { owned: 1, queued: 1 }, connect: main } }
${migrations}`;

const answers = new Map();

async function load(text, set = []) {
  const missing = [];
  const plans = (request) => answers.get(JSON.stringify(request)) ?? void missing.push(request);
  const options = { plans, set, file: 'it.yaml', readFile: () => ({ ok: true, text: DUMP }) };
  loadScenario(text, options);
  for (const request of missing.splice(0, 1))
    answers.set(JSON.stringify(request), await ask(server(), request));
  return loadScenario(text, options);
}

function usesIndex(loaded) {
  expect(loaded.problems ?? []).toEqual([]);
  const { statements } = loaded.runs[0].scenario.workload.plans;
  return statements.map(({ generic }) => generic['Node Type'] !== 'Seq Scan');
}

test('a migration adds or drops an index of a dump', async () => {
  const migrated = (sql) => load(scenario(''), [`workload.migrations=${sql}`]);
  expect(usesIndex(await migrated('CREATE INDEX ON tickets (queue)'))).toEqual([true, true]);
  expect(usesIndex(await migrated("['DROP INDEX by_owner']"))).toEqual([false, false]);
  expect(usesIndex(await load(scenario('')))).toEqual([true, false]);
});

test('the values from which studies derive their scenarios keep the migrations', async () => {
  const { runs } = await load(
    scenario('  migrations: CREATE INDEX CONCURRENTLY ON tickets (queue)'),
  );
  expect(usesIndex(await load(JSON.stringify(runs[0].values)))).toEqual([true, true]);
});

test('errors point into the migration', async () => {
  const list = ['CREATE INDEX ON tickets (queue)', 'DROP INDEX by_ownr', 'CREATE INDX ON tickets'];
  const { problems } = await load(
    scenario(`  migrations:${list.map((sql) => `\n    - ${sql}`).join('')}`),
  );
  expect(problems.map(formatProblem)).toEqual([
    expect.stringMatching(/^it.yaml:13:14: workload.migrations.2: .*syntax error/),
  ]);
  const wrong = await load(scenario(`  migrations:\n    - ${list[0]}\n    - ${list[1]}`));
  expect(wrong.problems.map(formatProblem)).toEqual([
    expect.stringMatching(/^it.yaml:12:7: workload.migrations.1: .*"by_ownr" does not exist/),
  ]);
});

test("pgbench's tables cannot be migrated", async () => {
  const { problems } = await load(
    'servers: { a: {} }\nworkload: { migrations: DROP INDEX x, clients: { app: {} } }',
  );
  expect(problems.map(({ what }) => what)).toEqual(['workload.migrations']);
});
