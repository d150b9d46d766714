import { expect, test } from 'vitest';
import { plannedMetrics } from '../helpers/planned-metrics.ts';
import { planningServer } from '../helpers/planning-server.ts';

const server = planningServer();
const PREFIX = 'servers.main.multixacts.';

/** `count` sessions insert children of one parent, each holding its lock for `hold`. */
function insert(count: number, hold: string, start: object, postgresql: object, duration = '1s') {
  return plannedMetrics(server(), {
    duration,
    postgresql: { version: 15, max_connections: 200, autovacuum_naptime: '1d', ...postgresql },
    servers: { main: { start } },
    workload: {
      schema: `
        CREATE TABLE teams (id bigint PRIMARY KEY);
        CREATE TABLE players (id bigserial PRIMARY KEY, team bigint NOT NULL REFERENCES teams);`,
      statistics: { teams: { rows: 10 }, players: { rows: 100_000 } },
      transactions: {
        join: `BEGIN;\nINSERT INTO players (team) VALUES (1);\n\\sleep ${hold}\nCOMMIT;`,
      },
      clients: { app: { count, think: '10ms', run: 'join', connect: 'main' } },
    },
  });
}

test('each further locker makes a multixact of all lockers so far', async () => {
  const metrics = await insert(20, '5 s', {}, {});
  // pg_control_checkpoint() on 15.18 and 18 after 20 lockers.
  expect(metrics[`${PREFIX}created`]).toBe(19);
  expect(metrics[`${PREFIX}members.end`]).toBe(209);
});

test('the member space runs out at the locker at which a real server refuses', async () => {
  const metrics = await insert(100, '5 s', { multixact_members: 4_294_912_000 }, {});
  // 15.18 and 18 after pg_resetwal -O 4294912000: 76 lockers succeed.
  expect(metrics[`${PREFIX}created`]).toBe(75);
  expect(metrics[`${PREFIX}members.end`]).toBe(4_294_914_925);
  expect(metrics['errors.54000']).toBeGreaterThan(0);
});

test('exhausted members force a vacuum even with autovacuum off, which frees them', async () => {
  const start = { multixact_members: 4_294_914_900 };
  const metrics = await insert(10, '100 ms', start, { autovacuum: 'off' }, '5s');
  expect(metrics[`${PREFIX}refusals`]).toBeGreaterThan(0);
  expect(metrics['servers.main.tables.players.vacuums']).toBeGreaterThan(0);
  expect(metrics[`${PREFIX}members.end`]).toBeLessThan(10_000);
  expect(metrics[`${PREFIX}created`]).toBeGreaterThan(100);
});

test('no multixact ID is assigned within 3 million of wraparound', async () => {
  const start = { multixact_age: 2 ** 31 - 1 - 3_000_000 - 4 };
  expect((await insert(10, '5 s', start, {}))[`${PREFIX}created`]).toBe(4);
  expect((await insert(10, '5 s', start, { version: 13 }))[`${PREFIX}created`]).toBe(9);
});

test('the age and half of the member space each force a vacuum', async () => {
  const ageAfter = async (start: object) =>
    (await insert(1, '1 s', start, { autovacuum_naptime: '1s' }, '4s'))[`${PREFIX}age.end`];
  const freezeMinAge = 5_000_000;
  expect(await ageAfter({ multixact_age: '399M' })).toBe(399_000_000);
  expect(await ageAfter({ multixact_age: '401M' })).toBe(freezeMinAge);
  expect(await ageAfter({ multixact_age: '100M', multixact_members: 2.1e9 })).toBe(100_000_000);
  expect(await ageAfter({ multixact_age: '100M', multixact_members: 2.2e9 })).toBe(freezeMinAge);
});
