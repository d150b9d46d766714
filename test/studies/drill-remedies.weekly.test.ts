import { expect, test } from 'vitest';
import { drill, loadScenario, localSimulator, simulate } from '../../src/index.ts';

const ZONES = 'duration: 5s\nnetwork: {zones: {a: eu-west-1, b: eu-west-1, c: eu-west-1}}';
const PAIR = `${ZONES}\nservers: {one: {zone: a}, two: {zone: b, standby_of: one}}`;
const TIMEOUTS = 'socket_timeout: 3s, login_timeout: 2s';
const HOSTS = '{hosts: all, target_session_attrs: read-write, connect_timeout: 2s}';
const LIST = `connect: ${HOSTS}, socket_timeout: 3s`;
const PATRONI = `${PAIR}
patroni: {ttl: 20, loop_wait: 5, retry_timeout: 5}
etcd: {members: [a, b, c]}`;
const clients = (keys) => `
workload:
  pgbench: {scale: 1}
  clients: {app: {zone: c, count: 2, rate: 5/s, run: simple-update, ${keys}}}`;

function drilled(text, options = {}, changes = {}) {
  const set = Object.entries(changes).map(([key, to]) => `${key}=${JSON.stringify(to)}`);
  const { runs, problems } = loadScenario(text, { set });
  expect(problems).toBeUndefined();
  return drill(runs[0], localSimulator(), { only: ['host:one'], moments: 1, ...options });
}

const loses = ({ failures: [row] }) => row.lossShare > 0 || row.canLoseCommits === true;

test.each([
  ['Patroni', PATRONI + clients(LIST)],
  ['repmgr', `${PAIR}\nrepmgr: {failover: automatic}${clients(LIST)}`],
  ['CloudNativePG', `${PAIR}\ncloudnative_pg: {zone: c}${clients(TIMEOUTS)}`],
  [
    'pg_auto_failover',
    `${PAIR}\npg_auto_failover: {monitor: {zone: c},
      nodes: {two: {replication_quorum: off}}}${clients(LIST)}`,
  ],
])('%s is offered a synchronous standby, with which a new drill loses nothing', async (_, text) => {
  const before = await drilled(text);
  const { changes } = before.remedies.find(({ name }) => name.includes('synchronous'));
  const after = await drilled(text, { remedies: false }, changes);
  expect([before, after].map(loses)).toEqual([true, false]);
});

test('remedies that help only together are offered together, and confirmed', async () => {
  const text = `${PATRONI}\npostgresql: {synchronous_commit: off}\ndrill: {rpo: 0}${clients(LIST)}`;
  const { remedies, uselessRemedies } = await drilled(text);
  expect(remedies).toMatchObject([
    { name: 'durable-commits+synchronous', triedAgainst: 'all', meetsRequirements: true },
  ]);
  expect(uselessRemedies).toEqual([]);
  for (const [key, to] of Object.entries(remedies[0].changes))
    expect(loses(await drilled(text, { remedies: false }, { [key]: to })), key).toBe(true);
});

test('a drill finds the same with few metrics as with all of them', async () => {
  const [run] = loadScenario(`${PATRONI}\nhaproxy: {zone: a}${clients('')}`).runs;
  const only = ['hang:one.patroni', 'partition:one', 'quorum', 'disk-full:one', 'zone:a'];
  const options = { only, moments: 1, remedies: false };
  const lean = localSimulator();
  const full = {
    ...lean,
    simulate: async (requests) => requests.map((each) => simulate(each.run, { seed: each.seed })),
  };
  expect(await drill(run, lean, options)).toEqual(await drill(run, full, options));
  expect(Object.keys(simulate(run, { observes: 'cause' }).metrics).length).toBeLessThan(20);
});

test("repmgr's manual mode is offered automatic failover, in repmgr.conf", async () => {
  const { remedies } = await drilled(`${PAIR}\nrepmgr: {}\nimported: {server: []}${clients(LIST)}`);
  expect(remedies[0].steps[0].lines).toContain("failover='automatic'");
  expect(remedies[0].better[0].after.recovery).toBe('automatic');
});

test('a failover that is slower than the first injection still counts as a gain', async () => {
  const text = `${PAIR}\nrepmgr: {reconnect_attempts: 9}${clients(LIST)}`;
  const [{ better }] = (await drilled(text)).remedies;
  expect(better[0].after.recovery).toBe('automatic');
  expect(better[0].after.writes.typical).toBeGreaterThan(80);
});
