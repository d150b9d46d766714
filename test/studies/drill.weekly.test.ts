import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { PGHERD } from '../../scripts/shared/program.ts';
import { drill, loadScenario, localSimulator, simulate } from '../../src/index.ts';
import { temporaryFolder } from '../helpers/folder.ts';

const clients = (keys) => `workload:
  pgbench: {scale: 2}
  clients: {app: {count: 8, run: simple-update, ${keys}}}`;

const CLUSTER = `duration: 10s
network: {zones: {a: eu-west-1, b: eu-west-1, c: eu-west-1}}
servers: {one: {zone: a}, two: {zone: b, standby_of: one}}
patroni: {ttl: 20, loop_wait: 5, retry_timeout: 5}
etcd: {members: [a, b, c]}
haproxy: {zone: c, inter: 1s, on-marked-down: shutdown-sessions}
`;

function drilled(text, only, options = {}) {
  const [run] = loadScenario(text).runs;
  return drill(run, localSimulator(), { only, moments: 2, remedies: false, ...options });
}

function full(text, duration, ...faults) {
  const set = [`duration=${duration}`, `faults=${JSON.stringify(faults)}`];
  return simulate(loadScenario(text, { set }).runs[0]).metrics;
}

describe('against a run of the whole load', () => {
  const text = CLUSTER + clients('rate: 80/s');

  test('a failover is within the spread, and a saved row repeats its worst moment', async () => {
    const [row] = (await drilled(text, ['host:one'], { moments: 8 })).failures;
    const real = full(text, '50s', { at: '12.3s', power_off: 'one' })['outage.write'];
    expect(real).toBeGreaterThan(row.writes.least - 1);
    expect(real).toBeLessThan(row.writes.worst + 1);
    const { metrics } = simulate(loadScenario(JSON.stringify(row.scenario)).runs[0]);
    expect(metrics['outage.write']).toBe(row.writes.worst);
  });

  test('the commits lost are those of the real rate', async () => {
    const [row] = (await drilled(text, ['partition:one'])).failures;
    const { faults, seed } = row.scenario;
    const set = [`faults=${JSON.stringify(faults)}`, 'duration=45s', `seed=${seed}`];
    const real = simulate(loadScenario(text, { set }).runs[0]).metrics['commits.lost'];
    expect(row.lostCommits.worst / real).toBeGreaterThan(0.8);
    expect(row.lostCommits.worst / real).toBeLessThan(1.25);
  });

  test('a loss that the repair causes is kept', async () => {
    // This version can take the leader key back when it resumes, which discards the newer commits.
    const old = text.replace('patroni: {', 'patroni: {version: 3.0.2, ');
    const [row] = (await drilled(old, ['hang:one.patroni'], { moments: 4 })).failures;
    const saved = simulate(loadScenario(JSON.stringify(row.scenario)).runs[0]).metrics;
    expect([row.lossShare > 0, saved['commits.lost'] > 0]).toEqual([true, true]);
  });

  test('commits that wait for no disk are lost in flight', async () => {
    const lone = `servers: {one: {}}\n${clients('rate: 500/s')}\npostgresql: {synchronous_commit: `;
    const [unsafe, safe] = await Promise.all(
      ['off}', 'on}'].map((to) => drilled(lone + to, ['host'])),
    );
    // The WAL writer flushes every 200 ms, and at most three of its periods are at risk.
    expect(unsafe.failures[0].lostCommits.worst).toBeGreaterThan(0);
    expect(unsafe.failures[0].lostCommits.worst).toBeLessThan(300);
    expect(safe.failures[0].lostCommits.worst).toBe(0);
  });
});

describe('who ends the downtime', () => {
  const lone = `servers: {one: {}}\n${clients('rate: 10/s')}
drill: {response: 7min, rates: {host: {lasts: 11min}, crash: {lasts: 2min}}}\n`;

  test('a lone server waits for its host, or for a person', async () => {
    const { failures, hasBackups } = await drilled(lone, ['host', 'crash', 'mistake']);
    const minutes = ({ writes }) => writes && Math.floor(writes.typical / 60);
    expect(failures.map((row) => [row.id, row.recovery, minutes(row)])).toEqual([
      ['mistake', 'never', null],
      ['host:one', 'waits', 11],
      ['crash:one', 'person', 9],
    ]);
    expect(hasBackups).toBe(false);
  });

  test('a failover by hand adds the response time', async () => {
    const either = '{hosts: all, target_session_attrs: read-write, connect_timeout: 2s}';
    const text = `servers: {one: {}, two: {standby_of: one}}
on_call: {interval: 5s, for: 20s, response: 15min}
${clients(`rate: 10/s, socket_timeout: 3s, connect: ${either}`)}
drill: {rates: {host: {lasts: 2h}}}`;
    const [row] = (await drilled(text, ['host:one'])).failures;
    const real = full(text, '17min', { at: '10s', power_off: 'one' })['outage.write'];
    expect(row.recovery).toBe('person');
    expect(Math.abs(row.writes.typical - real)).toBeLessThan(10);
  });
});

test('a remedy is simulated, and its changes give the same outcome', async () => {
  const text = CLUSTER + clients('rate: 5/s');
  const { failures, remedies } = await drilled(text, ['crash:one.patroni'], { remedies: true });
  expect(failures[0]).toMatchObject({ hasSplitBrain: true, needsPerson: true });
  const { changes, better } = remedies.find(({ name }) => name === 'watchdog');
  expect(better.map(({ aspect }) => aspect)).toEqual(['split brain']);
  const set = Object.entries(changes).map(([path, to]) => `${path}=${JSON.stringify(to)}`);
  const { metrics } = simulate(loadScenario(JSON.stringify(failures[0].scenario), { set }).runs[0]);
  expect(metrics['split_brain.duration']).toBe(0);
});

describe('the command', () => {
  const folder = temporaryFolder();
  writeFileSync(join(folder, 'bare.yaml'), 'servers: {one: {}}\nbackup: {}\n');
  const pgherd = (...words) =>
    spawnSync(process.execPath, [PGHERD, ...words], { cwd: folder, encoding: 'utf8' });
  const some = [
    'drill',
    'bare.yaml',
    '--no-remedies',
    '--failure',
    'host',
    '--failure',
    'restart:one',
  ];

  test('needs no workload, and its requirements decide the exit status', () => {
    const outputs = ['--junit', 'j.xml', '--html', 'p.html', '--save', 'rows', '--json', '-'];
    const failed = pgherd(...some, '--rto', '1min', '--jobs', '2', ...outputs);
    expect(failed.status).toBe(1);
    const { requirements, written, failures } = JSON.parse(failed.stdout);
    expect(requirements).toMatchObject([{ verdict: 'failed', brokenBy: ['host:one'] }]);
    expect(readFileSync(join(folder, 'j.xml'), 'utf8')).toContain('tests="3" failures="2"');
    expect(loadScenario(readFileSync(join(folder, written[0]), 'utf8')).ok).toBe(true);
    const more = ['--accept', 'host', '--rpo', '0', '--jobs', '1', '--json', '-'];
    const held = pgherd(...some, '--rto', '1min', ...more);
    expect(held.status).toBe(0);
    const figures = (rows) => rows.map(({ id, writes, reads }) => ({ id, writes, reads }));
    expect(figures(JSON.parse(held.stdout).failures)).toEqual(figures(failures));
  });

  test('refuses a failure that the scenario does not have', () => {
    const { status, stderr } = pgherd('drill', 'bare.yaml', '--failure', 'host:on');
    expect([status, stderr]).toEqual([2, expect.stringContaining('did you mean host:one?')]);
  });
});
