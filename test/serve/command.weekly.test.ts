/** `pgherd serve` as a process, with real applications that have known mistakes. */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, test } from 'vitest';
import {
  jsonFields,
  missingFields,
  storedResult,
} from '../../scripts/compatibility/json-fields.ts';
import { temporaryFolder } from '../helpers/folder.ts';
import { query, until } from './clients.ts';
import { program, RESTART, replacement, start, tested } from './command.ts';

const WRITER = program('writer.mjs');

/** The name keeps leading to the former primary for a while after that is back as a standby. */
const LATE_DNS = [
  ...['haproxy=null', 'dns.db={ttl: 1s, update: 8s}', 'workload.clients.app.connect=dns.db'],
  ...['patroni.loop_wait=1', 'faults=[{at: 0s, switchover: {}}]'],
];

/** Returns the fields of a result that commit 74c2bd89 stored, but that `result` lacks. */
function lostFields(file, result) {
  const stored = storedResult('74c2bd89', file);
  // Whether there are delays and notes depends on the host's speed and its version of PostgreSQL.
  for (const list of ['delays', 'notes']) if (result[list]?.length === 0) stored[list] = [];
  // 0.7.0 named a cause for this correct application. `stranded.json` has the fields of one.
  if (file === 'served.json') stored.causes = [];
  return missingFields(jsonFields(stored), result);
}

describe.concurrent('a test of a command', () => {
  test('passes a correct application, and counts the commit that got no reply', async ({
    expect,
  }) => {
    const faults = 'faults=[{at: 0s, lost_commit_reply: pg1}]';
    const result = await tested('single', [faults], WRITER);
    const { status, commits, application, names } = result;
    expect([status, application.exit, application.isDown]).toEqual([0, null, false]);
    expect(commits).toMatchObject({ lost: 0, unacknowledged: 1 });
    expect(names).toEqual([]);
    expect(lostFields('served.json', result)).toEqual([]);
  });

  test.for([
    ['unhandled', 'application-unhandled-error', 'single', [RESTART]],
    ['once', 'application-no-reconnect', 'single', [RESTART]],
    ['once', 'application-no-reconnect', 'single', ['faults=[{at: 0s, lost_commit_reply: pg1}]']],
    ['sticky', 'application-read-only-connection', 'patroni', LATE_DNS],
  ])('fails the mistake %s as %s (%#)', async ([mistake, cause, design, set], { expect }) => {
    const result = await tested(design, set, [...WRITER, mistake]);
    const { status, names, checks } = result;
    // A host that is too busy for the real servers makes a failed process undecided.
    if (checks.some(({ reason }) => reason?.includes('repeat the test'))) expect(status).toBe(3);
    else expect([status, names[0]]).toEqual([1, cause]);
    if (mistake !== 'unhandled') return;
    // The other fields of this result depend on how soon the process ends.
    const { exit } = storedResult('74c2bd89', 'exited.json').application;
    expect(missingFields(jsonFields(exit), result.application.exit)).toEqual([]);
  });

  test.for([
    ['is undecided', [], 3],
    ['fails once TCP is declared to have no timeout', ['tcp_user_timeout=0s'], 1],
    ['passes with a declared timeout', ['tcp_user_timeout=2s'], 0],
  ])('a wait for a dead host %s', async ([, declared, expected], { expect }) => {
    const set = replacement('power_off', ...declared);
    const result = await tested('single', set, [...WRITER, 'patient']);
    const { status, application } = result;
    expect(status).toBe(expected);
    if (expected !== 0) expect(application.stranded[0]).toMatchObject({ state: 'dead host' });
    if (expected === 1) expect(lostFields('stranded.json', result)).toEqual([]);
  });

  test("counts a DNS cache as the application's downtime alone", async ({ expect }) => {
    const set = [...replacement('power_off'), 'dns.db.resolver_cache=1000h'];
    const { status, cluster, names } = await tested('single', set, WRITER);
    expect([status, cluster.downtime < 5]).toEqual([1, true]);
    expect(names).toContain('dns-resolver-cache');
  });

  test('needs no workload in the scenario', async ({ expect, onTestFinished }) => {
    const folder = temporaryFolder(onTestFinished);
    writeFileSync(join(folder, 'one.yaml'), 'servers: {pg1: {}}\nfaults: []\n');
    expect((await tested(join(folder, 'one.yaml'), [], WRITER)).status).toBe(0);
  });

  test('never passes a reader whose transactions all fail after a read', async ({ expect }) => {
    const failing = 'BEGIN; SELECT 1; INSERT INTO absent VALUES (1); ROLLBACK;';
    const script = `while true; do echo "${failing}"; sleep 0.2; done | psql -q >/dev/null 2>&1`;
    expect((await tested('single', ['faults=[]'], ['sh', '-c', script])).status).not.toBe(0);
  });

  test('gives an application its time from the moment when a reply is lost', async ({ expect }) => {
    const reads = 'yes "SELECT pg_sleep(0.2);" | head -n 45 | psql >/dev/null';
    const command = ['sh', '-c', `${reads}; exec "$@"`, 'sh', ...WRITER, 'once'];
    const faults = 'faults=[{at: 0s, lost_commit_reply: pg1}]';
    const { status, application } = await tested('single', [faults], command);
    expect(status).toBe(1);
    expect(application.downtime).toBeGreaterThan(6);
  });

  test('never passes a process that answers SIGTERM with an error', async ({ expect }) => {
    const { status, checks } = await tested('single', ['faults=[]'], [...WRITER, 'complaining']);
    expect([status, checks[1].reason]).toEqual([3, expect.stringContaining('exited with 7')]);
  });

  test('gives a process behind a shell its time to stop', async ({ expect }) => {
    const command = ['sh', '-c', '"$@"; exit $?', 'sh', ...WRITER, 'complaining'];
    const { out } = await start(['single', '--set', 'faults=[]', '--', ...command]).ended;
    expect(out).toContain('the data is wrong');
  });

  test('does not say that a process which ended in the outage works again', async ({ expect }) => {
    const set = ['patroni.loop_wait=1', 'faults=[{at: 0s, switchover: {}}]'];
    const { checks } = await tested('patroni', set, [...WRITER, 'fragile']);
    expect(checks[0]).toMatchObject({ text: 'the application works again', holds: false });
  });

  test('never passes a switchover that was refused', async ({ expect }) => {
    const faults = '{at: 0s, power_off: pg2}, {at: 0s, power_off: pg3}, {at: 0s, switchover: {}}';
    const set = ['patroni={ttl: 20, loop_wait: 1, retry_timeout: 3}', `faults=[${faults}]`];
    const brief = ['sh', '-c', 'yes "SELECT pg_sleep(0.2);" | head -n 50 | psql >/dev/null; true'];
    const { status, checks } = await tested('patroni', set, brief);
    expect([status, checks.at(-1).reason]).toEqual([3, expect.stringContaining('was refused')]);
  });

  test('never passes an application that sent nothing', async ({ expect }) => {
    const words = ['single', '--setup', 'psql -c "SELECT 1"', '--', 'true'];
    const { status, out } = await start(words, { PGHOSTADDR: 'unusable' }).ended;
    expect([status, out]).toEqual([3, expect.stringContaining('sent no request')]);
  });

  test('never passes an application whose every transaction fails', async ({ expect }) => {
    const failing = 'psql -c BEGIN -c "INSERT INTO absent VALUES (1)" -c ROLLBACK';
    const loop = `for i in $(seq 10); do ${failing}; sleep 0.2; done`;
    const { status, application } = await tested('single', ['faults=[]'], ['sh', '-c', loop]);
    expect([status, application.requests, application.errors[0].code]).toEqual([3, 0, '42P01']);
  });

  test("ends the children of the application's process", async ({ expect }) => {
    const { status, out } = await start(['single', '--', 'sh', '-c', 'sleep 600 & echo $!']).ended;
    const state = spawnSync('ps', ['-o', 'stat=', '-p', String(Number.parseInt(out, 10))]).stdout;
    expect([status, state.toString().trim().replace(/^Z.*/, '')]).toEqual([3, '']);
  });

  test('passes libpq, which waits for the dead host of its list each time', async ({ expect }) => {
    const set = [
      'servers.pg2={zone: a, hardware: db, standby_of: pg1}',
      'workload.clients.app.connect={hosts: all, connect_timeout: 2s, tcp_user_timeout: 10s}',
      'faults=[{at: 0s, power_off: pg1}, {at: 0s, promote: pg2}]',
    ];
    const loop = 'while true; do timeout 4 psql -Atc "SELECT 1"; sleep 0.2; done';
    expect((await tested('single', set, ['sh', '-c', loop])).status).toBe(0);
  });

  test.for([
    ['fails a conflict', '40001', 1],
    ['passes a timeout of the application', '57014', 0],
  ])('%s that recurs beside a healthy connection', async ([, code, expected], { expect }) => {
    const conflict = `BEGIN; SELECT 1; DO $$ BEGIN RAISE SQLSTATE '${code}'; END $$; ROLLBACK;`;
    const loop = 'while true; do echo "$1"; sleep 0.2; done';
    const script = `(${loop}) | psql -q >/dev/null 2>&1 & shift; "$@"`;
    const command = ['sh', '-c', script, 'sh', conflict, ...WRITER];
    expect((await tested('single', ['faults=[]'], command)).status).toBe(expected);
  });

  test('lets libpq pass over a server that is down', async ({ expect }) => {
    const set = [
      'servers.pg2={zone: a, hardware: db, standby_of: pg1}',
      'workload.clients.app.connect={hosts: all}',
      'faults=[{at: 0s, crash: pg1}]',
    ];
    const ask = 'psql -At -c "SELECT 1" -c "SHOW cluster_name"';
    const loop = `until ${ask} | grep -q pg2; do sleep 0.1; done`;
    expect((await tested('single', set, ['sh', '-c', loop])).application.exit.status).toBe(0);
  });
});

test.for([
  [['patroni+pooler', '--set', 'pgbouncer.writes.instances=2'], 'instances: is not reproduced'],
  [['patroni+pooler', '--set', 'faults=[{at: 1s, crash: pgbouncer.writes}]'], 'stop PgBouncer'],
  [['aurora-global'], 'aurora.global: is not reproduced'],
  [['single', '--set', 'faults=[{at: 1s, disk_full: pg1}]'], 'the fault disk_full is not'],
  [['patroni', '--set', 'faults=[{at: 1s, zone_outage: a}]'], 'would stop the application'],
  [['single', '--', 'no-such-program'], 'no such program'],
])('refuses %s', async ([words, message], { expect }) => {
  const { status, err } = await start(words).ended;
  expect([status, err]).toEqual([2, expect.stringContaining(message)]);
});

test('says how to install PostgreSQL', async ({ expect }) => {
  const { status, err } = await start(['single'], { PGHERD_PG_BIN: '/nowhere' }).ended;
  expect([status, err]).toEqual([2, expect.stringContaining('apt-get install postgresql')]);
});

describe.concurrent('at the prompt', () => {
  test.for(['quit', 'SIGINT', 'SIGKILL'])('%s leaves nothing behind', async (end, context) => {
    const { expect, onTestFinished } = context;
    const { child, seen, ended } = start(['patroni']);
    onTestFinished(() => child.kill());
    await until(() => seen.err.includes('Type a fault'));
    const [url] = /postgresql:\S+/.exec(seen.out);
    const [data] = await query(url, 'SHOW data_directory');
    const pid = Number.parseInt(readFileSync(`${data}/postmaster.pid`, 'utf8'), 10);
    await expect(query(url.replace(/:\w+@/, ':wrong@'), '')).rejects.toThrow('password');

    child.stdin.write('power_off: pg9\nswitchover\n');
    await until(() => seen.err.includes('requests a switchover'));
    expect(seen.err).toContain('not a valid fault target');
    if (end === 'quit') child.stdin.write('quit\n');
    else child.kill(end);
    expect((await ended).status).toBe({ quit: 0, SIGINT: 130, SIGKILL: null }[end]);

    await until(() => !existsSync(dirname(data)));
    const { stdout } = spawnSync('ps', ['-A', '-o', 'pid=,stat=,args='], { encoding: 'utf8' });
    const isLeft = (line) =>
      line.includes(`${dirname(data)}/`) || Number.parseInt(line, 10) === pid;
    expect(stdout.split('\n').filter((line) => isLeft(line) && !/ Z/.test(line))).toEqual([]);
  });
});
