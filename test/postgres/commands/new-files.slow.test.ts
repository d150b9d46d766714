/** Compares the tables and indexes that ALTER TABLE writes again with those of a real server. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { RealPostgres } from '../../../scripts/shared/real-postgres.ts';
import { MILLISECOND } from '../../../src/kernel/index.ts';
import type { Instance } from '../../../src/replication/instance.ts';
import { buildWorld } from '../../../src/run/build/world.ts';
import type { StatementCommand } from '../../../src/sql/script/program.ts';
import { FAILURES } from '../../../src/workload/events.ts';
import { parseWithDdl } from '../../helpers/ddl.ts';
import { planned } from '../../helpers/planned.ts';
import { planningServer } from '../../helpers/planning-server.ts';

const SCHEMA = `
CREATE EXTENSION citext;
CREATE SCHEMA other;
CREATE DOMAIN plain AS int;
CREATE DOMAIN positive AS int CHECK (VALUE > 0);
CREATE DOMAIN nested AS positive;
CREATE DOMAIN other."Small" AS plain CHECK (VALUE < 100);
CREATE DOMAIN required AS int NOT NULL;
CREATE DOMAIN filled AS required DEFAULT 1;
CREATE DOMAIN drawn AS float8 DEFAULT random();
CREATE DOMAIN stamped AS timestamptz DEFAULT now();
CREATE DOMAIN short AS varchar(20);
CREATE DOMAIN long AS varchar(40);
CREATE TABLE items (
  id int PRIMARY KEY, n int, amount positive, code short, name varchar(20), note varchar(20),
  at timestamp, tag varchar(20) CHECK (tag <> '')
);
CREATE INDEX by_name ON items (name);
CREATE INDEX by_lower ON items (lower(name));
CREATE INDEX by_mixed ON items (n, lower(note));
CREATE INDEX of_noted ON items (id) WHERE note <> '';
CREATE INDEX by_time ON items (at);
CREATE INDEX with_time ON items (id) INCLUDE (at, name);
CREATE TABLE parts (id int, name varchar(20), note varchar(20)) PARTITION BY RANGE (id);
CREATE TABLE part PARTITION OF parts DEFAULT;
CREATE INDEX ON parts (name);
CREATE TABLE casts (
  t text UNIQUE, v varchar(20) UNIQUE, ci citext UNIQUE, ch char(8) UNIQUE, x xml,
  net cidr UNIQUE, b bit(4) UNIQUE, i int UNIQUE, o oid UNIQUE
);`;
const ROWS = `INSERT INTO items VALUES (1, 1, 1, 'a', 'a', 'a', now(), 'a');
  INSERT INTO parts VALUES (1, 'a', 'a');`;

const add = (column: string) => `ALTER TABLE items ADD c ${column}`;
const retype = (column: string, type: string) => `ALTER TABLE items ALTER ${column} TYPE ${type}`;
const cast = (column: string) => (type: string) => `ALTER TABLE casts ALTER ${column} TYPE ${type}`;
const RENAME = 'ALTER DOMAIN positive RENAME TO counted';

const COMMANDS = [
  ...['plain', 'positive', 'public.nested', 'other."Small"', 'positive[]', 'short'].map(add),
  ...['filled', 'required DEFAULT 1', 'positive DEFAULT 1', 'plain DEFAULT 1'].map(add),
  ...['drawn', 'drawn DEFAULT 1', 'stamped'].map(add),
  `CREATE DOMAIN fresh AS int; ${add('fresh')}`,
  `CREATE DOMAIN fresh AS int CHECK (VALUE > 0); ${add('fresh')}`,
  `CREATE DOMAIN fresh AS nested; ${add('fresh')}`,
  `CREATE DOMAIN fresh AS drawn; ${add('fresh')}`,
  `ALTER DOMAIN plain ADD CHECK (VALUE > 0) NOT VALID; ${add('plain')}`,
  `ALTER DOMAIN plain SET NOT NULL; ${add('plain DEFAULT 1')}`,
  `ALTER DOMAIN positive DROP CONSTRAINT positive_check; ${add('nested')}`,
  `ALTER DOMAIN required DROP NOT NULL; ${add('required')}`,
  `ALTER DOMAIN drawn DROP DEFAULT; ${add('drawn')}`,
  ...['plain', 'positive', 'nested', 'required', 'int'].map((type) => retype('n', type)),
  ...['int', 'plain', 'positive', 'nested', 'bigint'].map((type) => retype('amount', type)),
  ...['text', 'varchar', 'varchar(40)', 'short', 'long'].map((type) => retype('code', type)),
  ...['text', 'varchar(30)', 'varchar(10)', 'short', 'long'].map((type) => retype('name', type)),
  ...[retype('name', 'text COLLATE "POSIX"'), retype('note', 'text'), retype('at', 'timestamptz')],
  ...[retype('tag', 'text'), `${retype('n', 'int')}, ALTER note TYPE text`],
  `DROP INDEX by_lower; ${retype('name', 'text')}`,
  `ALTER TABLE items ADD CHECK (code <> '') NOT VALID; ${retype('code', 'text')}`,
  ...['name', 'note'].map((column) => `ALTER TABLE parts ALTER ${column} TYPE text`),
  ...['citext', 'bpchar', 'char', 'char(30)', 'varchar'].map(cast('t')),
  ...['citext', 'bpchar'].map(cast('v')),
  ...['text', 'varchar', 'varchar(30)', 'bpchar'].map(cast('ci')),
  ...['bpchar', 'char(9)', 'text', 'citext'].map(cast('ch')),
  ...['text', 'varchar', 'bpchar'].map(cast('x')),
  ...['varbit', 'varbit(8)'].map(cast('b')),
  ...['int', 'regclass', 'bigint'].map(cast('o')),
  ...[cast('net')('inet'), cast('i')('oid'), retype('at', 'timestamp')],
  ...['counted', 'nested'].map((type) => `${RENAME}; ${add(type)}`),
  ...['counted', 'int'].map((type) => `${RENAME}; ${retype('amount', type)}`),
  `${RENAME}; CREATE DOMAIN positive AS int CHECK (VALUE > 0); ${retype('amount', 'positive')}`,
  `ALTER TYPE positive RENAME TO counted; ${add('counted')}`,
  `ALTER DOMAIN other."Small" RENAME TO tiny; ${add('other.tiny')}`,
  `ALTER DOMAIN other."Small" SET SCHEMA public; ${add('public."Small"')}`,
  `ALTER DOMAIN positive SET SCHEMA other; ${add('other.positive')}`,
  `ALTER DOMAIN positive SET SCHEMA other; ${retype('amount', 'other.positive')}`,
];
const FAILING = [add('required'), add('filled DEFAULT NULL')];

const postgres = planningServer();
let real: RealPostgres;
beforeAll(async () => {
  real = await RealPostgres.start({ fsync: 'off', autovacuum: 'off', timezone: 'UTC' });
  real.sql('postgres', SCHEMA + ROWS);
});
afterAll(() => real?.stop());

/** Starts each script 500 ms after the one before, and rolls it back 300 ms after it has run. */
async function worldOf(scripts: readonly string[]) {
  const named = scripts.map((sql, at) => ({ name: `t${1000 + at}`, sql, at: `${500 * at}ms` }));
  const scenario = {
    duration: '120s',
    servers: { main: { postgresql: { version: 15, autovacuum: 'off' } } },
    workload: {
      schema: SCHEMA,
      statistics: { items: { rows: 10 }, part: { rows: 10 }, casts: { rows: 10 } },
      transactions: Object.fromEntries(
        named.map(({ name, sql }) => [name, `BEGIN; ${sql};\n\\sleep 300 ms\nROLLBACK;`]),
      ),
      clients: Object.fromEntries(named.map(({ name, at }) => [name, { run: name, at }])),
    },
  };
  return buildWorld(await planned(postgres(), JSON.stringify(scenario)), 1);
}

test('a command gives new files to the same tables and indexes', async () => {
  const files = `SELECT relname, relfilenode FROM pg_class
    WHERE relnamespace = 'public'::regnamespace AND relkind IN ('r', 'i')`;
  const changed = `SELECT ':' || coalesce(string_agg(relname, ' ' ORDER BY relname), '')
    FROM (${files} EXCEPT TABLE before) new`;
  const script = COMMANDS.map((sql) => `BEGIN; ${sql}; ${changed}; ROLLBACK;`);
  const rows = real.sql('postgres', `CREATE TEMP TABLE before AS ${files}; ${script.join('\n')}`);

  const { sim, observed } = await worldOf(COMMANDS);
  const { storage } = (observed.instances[0] as Instance).server;
  const relations = () =>
    storage.tables.flatMap(({ definition, heap, indexes }) => [
      { name: definition.name, file: heap },
      ...indexes.map((file, at) => ({ name: definition.indexes[at]!.name, file })),
    ]);
  const before = new Set<object>(relations().map(({ file }) => file));
  const modelled = COMMANDS.map((sql, at) => {
    sim.run((500 * at + 250) * MILLISECOND);
    const names = relations().flatMap(({ name, file }) => (before.has(file) ? [] : name));
    return `${sql}:${names.sort().join(' ')}`;
  });
  expect(modelled).toEqual(rows.split('\n').map((row, at) => COMMANDS[at] + row));
});

test('a new column of a NOT NULL domain needs a default', async () => {
  const script = FAILING.map((sql) => `${sql};\n\\echo :SQLSTATE`);
  const states = real.sql('postgres', ['\\set ON_ERROR_STOP off', ...script].join('\n'));
  const { sim, observed } = await worldOf(FAILING);
  const failed: string[] = [];
  observed.workload.failed.observe((_at, _session, _t, failure) => failed.push(FAILURES[failure]!));
  sim.run(500 * FAILING.length * MILLISECOND);
  expect(failed).toEqual(states.split('\n'));
});

test.each(['', 'NOT VALID'])('a change of type scans for a CHECK %s on the column', (validity) => {
  const table = 'ALTER TABLE pgbench_tellers';
  const check = `${table} ADD CHECK (tbalance > 0) ${validity};`;
  const change = `${table} ALTER tbalance TYPE int;`;
  const count = "SELECT pg_stat_get_xact_numscans('pgbench_tellers'::regclass);";
  const script = `BEGIN; CREATE TABLE pgbench_tellers (tbalance int);
    ${check} ${count} ${change} ${count} ROLLBACK;`;
  const [before, after] = real.sql('postgres', script).split('\n').map(Number);
  const parsed = parseWithDdl(`${check}\n${change}`);
  if (!parsed.ok) throw new Error('the script is not valid');
  const { template } = parsed.program.commands.at(-1) as StatementCommand;
  const scans = template.details!.tableCommand!.steps.filter(({ kind }) => kind === 'scan');
  expect(scans).toHaveLength(after! - before!);
});
