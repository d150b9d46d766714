/** `pgherd calibrate` against a real server, as a role without special rights. */
import { type ChildProcess, spawn } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { parse } from 'yaml';
import { withoutProgress } from '../../scripts/shared/program.ts';
import { RealPostgres } from '../../scripts/shared/real-postgres.ts';
import { ROOT } from '../../scripts/shared/source.ts';
import { temporaryFolder } from '../helpers/folder.ts';

const PASSWORD = 'hunter2-secret';
const folder = temporaryFolder();
let server: RealPostgres;
let url: string;

const sql = (script: string) => server.sql('shop', script);

/** Runs the command without a terminal. `onStep` is called when the statements are measured. */
async function pgherd(words: string[], onStep?: (child: ChildProcess) => void) {
  const main = join(ROOT, 'dist/bin/main.js');
  const env = { XDG_CACHE_HOME: join(folder, '.cache') };
  const child = spawn(process.execPath, [main, ...words], { cwd: folder, env });
  let [out, err] = ['', ''];
  child.stdout.on('data', (text) => {
    out += text;
  });
  child.stderr.on('data', (text) => {
    err += text;
    if (String(text).includes('Measuring statements')) onStep?.(child);
  });
  const status = await new Promise((resolve) => child.on('close', resolve));
  expect(out + err).not.toContain(PASSWORD);
  expect(err).not.toMatch(/^\s+at /m);
  return { status, out, err };
}

beforeAll(async () => {
  server = await RealPostgres.start();
  server.sql(
    'postgres',
    `CREATE DATABASE shop; CREATE ROLE bench LOGIN PASSWORD '${PASSWORD}';
     GRANT CREATE ON DATABASE shop TO bench;`,
  );
  sql(`CREATE TABLE pgbench_accounts AS SELECT 1 AS aid, 7 AS abalance;
       GRANT ALL ON pgbench_accounts TO bench;`);
  url = server.url('shop', `bench:${PASSWORD}`);
});

afterEach(() => {
  expect(sql("SELECT nspname FROM pg_namespace WHERE nspname LIKE 'pgherd%'")).toBe('');
  expect(sql('TABLE pgbench_accounts')).toBe('1|7');
});

afterAll(() => server?.stop());

test('writes a profile that a scenario loads, with the error that it printed', async () => {
  const words = ['calibrate', url, '--yes', '--duration', '1s', '-o', 'db.yaml'];
  const { status, out, err } = await pgherd(words);
  expect(status, err).toBe(0);
  const text = readFileSync(join(folder, 'db.yaml'), 'utf8');
  expect(text).not.toMatch(new RegExp(`${PASSWORD}|bench|127\\.0\\.0\\.1`));
  const { calibration, disk } = parse(text);
  expect(sql('SHOW server_version')).toContain(calibration.server_version);
  expect(disk.fsync.samples.length).toBeGreaterThan(0);
  const errors = [...out.matchAll(/error [+-]([\d,]+)%/g)].map(([, percent]) =>
    Number(percent!.replaceAll(',', '')),
  );
  expect(errors).toHaveLength(2);
  expect(out.split('\n')[0].replaceAll(',', '')).toContain(`up to ${Math.max(...errors)}%`);
  expect(Math.abs(100 * calibration.check_error - Math.max(...errors))).toBeLessThan(0.6);
  writeFileSync(
    join(folder, 'scenario.yaml'),
    `hardware: {db: {profile: db.yaml}}
servers: {pg1: {}}
workload:
  transactions: {read: {builtin: select-only}}
  clients: {app: {count: 1, run: read, connect: pg1}}`,
  );
  expect((await pgherd(['check', 'scenario.yaml'])).status).toBe(0);
});

test('changes nothing without consent, in a dry run, or if the output exists', async () => {
  writeFileSync(join(folder, 'kept.yaml'), 'mine');
  const [unasked, dry, existing] = await Promise.all([
    pgherd(['calibrate', url]),
    pgherd(['calibrate', url, '--dry-run', '--yes', '-o', 'dry.yaml']),
    pgherd(['calibrate', url, '--yes', '-o', 'kept.yaml']),
  ]);
  expect(unasked).toMatchObject({ status: 2, err: expect.stringContaining('--yes') });
  expect(dry).toMatchObject({ status: 0, out: expect.stringContaining('create the schema') });
  expect(existing).toMatchObject({ status: 2, err: expect.stringContaining('--force') });
  expect(withoutProgress(dry.err)).toBe('');
  expect(readdirSync(folder)).not.toContain('dry.yaml');
  expect(readFileSync(join(folder, 'kept.yaml'), 'utf8')).toBe('mine');
});

test.each([
  ['Ctrl-C', 130, (child: ChildProcess) => child.kill('SIGINT')],
  ['SIGTERM', 130, (child: ChildProcess) => child.kill('SIGTERM')],
  [
    'a lost connection',
    2,
    () => sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'bench'"),
  ],
])('removes the schema and writes no file after %s', async (_, expected, disturb) => {
  const { status, err } = await pgherd(['calibrate', url, '--yes', '-o', 'cut.yaml'], disturb);
  expect(status, err).toBe(expected);
  expect(readdirSync(folder).join()).not.toContain('cut.yaml');
});

test('refuses a standby, a role without CREATE, and a database that publishes all', async () => {
  const standby = await server.startStandby('pg2');
  sql('CREATE PUBLICATION everything FOR ALL TABLES');
  try {
    const targets = [standby.url('shop'), server.url('postgres', `bench:${PASSWORD}`), url];
    const results = await Promise.all(targets.map((each) => pgherd(['calibrate', each, '--yes'])));
    expect(results).toMatchObject(
      ['is a standby', 'GRANT CREATE', 'FOR ALL TABLES'].map((cause) => ({
        status: 2,
        err: expect.stringContaining(cause),
      })),
    );
  } finally {
    standby.stop();
    sql('DROP PUBLICATION everything');
  }
});
