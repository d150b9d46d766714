/** The model and the kit read one description of the parameters, so they must do the same work. */
import { spawnSync } from 'node:child_process';
import { delimiter } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { PGHERD } from '../../scripts/shared/program.ts';
import { RealPostgres } from '../../scripts/shared/real-postgres.ts';

const SCHEMA = `CREATE TYPE phase AS ENUM ('created', 'active', 'done');
  CREATE TABLE folders (id int PRIMARY KEY);
  CREATE TABLE files (id serial PRIMARY KEY, folder int REFERENCES folders, name text);
  CREATE INDEX ON files (name);
  CREATE TABLE pages (id serial PRIMARY KEY, slug text UNIQUE, title text) WITH (fillfactor = 50);
  CREATE TABLE users (id int PRIMARY KEY, email text UNIQUE, token text UNIQUE, version int)
    WITH (fillfactor = 50);
  CREATE TABLE tags (folder int REFERENCES folders, name text, PRIMARY KEY (folder, name));
  CREATE TABLE teams (id int PRIMARY KEY);
  CREATE TABLE notes (id serial PRIMARY KEY, team int REFERENCES teams, body text, due timestamptz);
  CREATE TABLE jobs (id serial PRIMARY KEY, queue text, state phase, owner text, due timestamptz,
    tries int, most int);
  CREATE TABLE debts (id int PRIMARY KEY, sum int CHECK (sum BETWEEN -90 AND -10),
    rate int CHECK (rate BETWEEN 100 AND 110), due timestamptz, place point);
  CREATE TABLE tasks (id uuid PRIMARY KEY, state text);
  CREATE TABLE records (folder int REFERENCES folders, name text, body text);
  CREATE TABLE drafts (folder int);
  CREATE FUNCTION drop_drafts() RETURNS trigger LANGUAGE plpgsql
    AS 'BEGIN DELETE FROM drafts WHERE folder = OLD.folder; RETURN NULL; END';
  CREATE TRIGGER drop_drafts AFTER DELETE ON records FOR EACH ROW EXECUTE FUNCTION drop_drafts();
  CREATE TABLE timers (id uuid PRIMARY KEY, version int);
  CREATE TABLE visits (host text, site text, name text);
  CREATE INDEX ON visits (host, site, name);
  CREATE TABLE letters (id serial PRIMARY KEY, sender text, receiver text);
  CREATE INDEX ON letters (sender, receiver);
  CREATE TABLE mails (id serial PRIMARY KEY, body text);`;

/** Each statement, with the rows of a call in the program that it stands for. */
const STATEMENTS: Record<string, [string, number]> = {
  owner_and_name: ['SELECT id FROM files WHERE folder = :folder AND name = $1', 1],
  pattern_of_row: ['SELECT 1 FROM visits WHERE host = $1 AND site = $2 AND name LIKE $3', 1],
  pattern_of_variable: ['SELECT 1 FROM visits WHERE host = :folder AND name LIKE $1', 1],
  delete_by_pattern: ['DELETE FROM visits WHERE host = $1 AND site = $2 AND name LIKE $3', 1],
  // Independent columns would give 4,000 / 100 / 100 rows, and the factor is 20.
  related_columns: ['SELECT id FROM letters WHERE sender = $1 AND receiver = $2', 8],
  upsert_sets_key: [
    `INSERT INTO pages VALUES ($1, $2, $3)
      ON CONFLICT (id) DO UPDATE SET id = $4, slug = $5, title = $6`,
    1,
  ],
  update_sets_key: ['UPDATE pages SET id = $1, title = $2 WHERE id = $3', 1],
  optimistic_lock: ['UPDATE users SET email = $1, version = $2 WHERE id = $3 AND version = $4', 1],
  by_kept_column: ['SELECT id FROM users WHERE email = $1', 1],
  new_token: ['UPDATE users SET token = $1 WHERE id = $2', 1],
  bounds: ['SELECT id FROM debts WHERE id = $1 AND sum > $2 AND rate < $3', 1],
  negated_bound: ['SELECT id FROM debts WHERE id = $1 AND NOT due < $2', 1],
  excluded_list: ['SELECT id FROM files WHERE id = $1 AND name <> ALL($2)', 1],
  no_equality: ['UPDATE debts SET place = $1 WHERE id = $2 AND (place IS NULL OR true)', 1],
  some_new_keys: ['INSERT INTO tags VALUES (:folder, $1) ON CONFLICT DO NOTHING', 0.3],
  some_misses: ['SELECT id FROM pages WHERE slug = $1', 0.3],
  null_reference: ['INSERT INTO notes (team, body) VALUES ($1, $2)', 1],
  omitted_option: [
    `INSERT INTO notes (due) VALUES (CASE WHEN right($1, $2) = $3 THEN $1::timestamptz
      ELSE now() + coalesce($1, $4)::interval END)`,
    1,
  ],
  add_timer: ['INSERT INTO timers VALUES ($1, $2)', 1],
  add_mail: ['INSERT INTO mails (body) VALUES ($1)', 1],
  enqueue: [
    `INSERT INTO jobs (queue, state, owner, due, tries, most)
      VALUES ($1, $2, $3, now() + $4::interval * $7, $5, $6)`,
    1,
  ],
  claim: [
    `UPDATE jobs SET state = $1, owner = $2 WHERE queue = $3 AND id = (SELECT id FROM jobs
      WHERE queue = $4 AND state = $5 AND owner IS NULL AND due <= $6 AND tries < most
      AND due <= now() AND id = coalesce($7, id)
      ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED)`,
    1,
  ],
  optional_state: ['SELECT count(*) FROM jobs WHERE state = ANY($1) OR $1 IS NULL', 1],
  add_task: ['INSERT INTO tasks VALUES ($1, $2)', 1],
  // This would also return every task that the next statement has left waiting.
  lock_tasks: ['SELECT id FROM tasks WHERE state = $1 LIMIT 5 FOR UPDATE SKIP LOCKED', 1],
  start_tasks: ['UPDATE tasks SET state = $1 WHERE id = ANY($2::uuid[]) AND state = $3', 1],
  // Only the INSERTs keep these tables of three rows filled.
  remove_timer: ['DELETE FROM timers WHERE id = $1 AND version = $2', 1],
  remove_mail: ['DELETE FROM mails WHERE id = $1', 1],
};
const FITS = {
  related_columns: { selectivity_factor: 20 },
  optimistic_lock: { unchanged_columns: ['email'] },
  some_new_keys: { new_key_share: 0.3 },
  some_misses: { found_share: 0.3 },
  lock_tasks: { pending_rows: 1 },
  start_tasks: { selectivity_factor: 0.1 },
  claim: { pending_rows: 1 },
};
const SCRIPT = Object.entries(STATEMENTS).map(([name, [sql]]) => `-- name: ${name}\n${sql};`);
const REPLACEMENT = `\\set hot random(1, 5)
  -- name: replace_records
  DELETE FROM records WHERE folder = :hot AND name = $1;
  INSERT INTO records VALUES (:hot, $1, $2);`;
const SCENARIO = {
  servers: { pg1: {} },
  workload: {
    schema: SCHEMA,
    statistics: {
      folders: { rows: 200 },
      files: { rows: 4000, columns: { name: { distinct: -0.7 } } },
      pages: { rows: 2000 },
      users: { rows: 50, columns: { version: { distinct: 20 } } },
      tags: { rows: 2000, columns: { name: { distinct: 500, width: 20 } } },
      teams: { rows: 0 },
      notes: { rows: 100, columns: { team: { null_fraction: 1 } } },
      jobs: {
        rows: 300,
        columns: {
          queue: { distinct: 2 },
          state: { distinct: 1 },
          owner: { null_fraction: 0 },
          tries: { distinct: 1 },
          most: { distinct: 1 },
        },
      },
      debts: { rows: 500 },
      drafts: { rows: 10 },
      tasks: { rows: 2000, columns: { state: { distinct: 2 } } },
      records: { rows: 200, columns: { folder: { distinct: 200 }, name: { distinct: 200 } } },
      visits: {
        rows: 20000,
        columns: { host: { distinct: -1 }, site: { distinct: -1 }, name: { distinct: 30 } },
      },
      letters: { rows: 4000, columns: { sender: { distinct: 100 }, receiver: { distinct: 100 } } },
      timers: { rows: 3 },
      mails: { rows: 3 },
    },
    transactions: { work: ['\\set folder random(1, 200)', ...SCRIPT, REPLACEMENT].join('\n') },
    statements: FITS,
    clients: { app: { count: 1, rate: '100/s', run: 'work', protocol: 'prepared' } },
  },
};

let server: RealPostgres;
let sides: Record<string, { rows: number; walRecords: number }>[];

beforeAll(async () => {
  server = await RealPostgres.start({
    shared_preload_libraries: 'pg_stat_statements',
    fsync: 'off',
  });
  const file = server.file('program.yaml', JSON.stringify(SCENARIO));
  const words = [file, server.url('postgres'), '--yes', '--duration', '4s', '--json', '-'];
  const { stdout, stderr } = spawnSync(process.execPath, [PGHERD, 'benchmark', ...words], {
    env: { ...process.env, PATH: server.binaries + delimiter + process.env['PATH'] },
    encoding: 'utf8',
  });
  expect(stdout, stderr).not.toBe('');
  const { real, predicted } = JSON.parse(stdout);
  sides = [real.statements, predicted.statements];
}, 180_000);
afterAll(() => server?.stop());

test.each(Object.entries(STATEMENTS))('both find the rows of %s', (name, [, rows]) => {
  // A share among 200 calls has a standard error of at most 0.035.
  const isNear = expect.toSatisfy((found: number) => Math.abs(found - rows) < 0.2);
  expect(sides.map((each) => each[name]?.rows)).toEqual([isNear, isNear]);
});

test.each(['upsert_sets_key', 'update_sets_key', 'optimistic_lock', 'new_token'])(
  'both write the same index entries for %s',
  (name) => {
    const [real, predicted] = sides.map((each) => each[name]!.walRecords);
    expect(Math.abs(real! - predicted!)).toBeLessThan(1);
  },
);

test('both put back the rows that a script replaces', () => {
  expect(sides.map((each) => each['replace_records']?.rows)).toEqual([1, 1]);
});
