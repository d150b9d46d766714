import { mkdirSync } from 'node:fs';
import { gzipSync, zstdCompressSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { readSources } from '../../src/cli/import/sources.ts';
import { Draft } from '../../src/import/draft.ts';
import { readLogs } from '../../src/import/log/reader.ts';
import { statementKey } from '../../src/import/log/template.ts';
import type { LoggedTransaction } from '../../src/import/log/transaction.ts';
import type { SourceFile } from '../../src/import/reader.ts';
import { readerFor } from '../../src/import/readers.ts';
import { Random } from '../../src/kernel/index.ts';
import { importTexts, Workspace } from './harness.ts';

const work = new Workspace();

interface Message {
  readonly pid: number;
  readonly message: string;
  readonly severity?: string;
  readonly detail?: string;
  readonly statement?: string;
  readonly database?: string;
}

const timed = (pid: number, sql: string, more: Partial<Message> = {}): Message => ({
  pid,
  message: `duration: 0.050 ms  statement: ${sql}`,
  ...more,
});
const queries = (pid: number, ...all: string[]) => all.map((sql) => timed(pid, sql));
const error = (pid: number, statement: string, message = 'failed'): Message => ({
  pid,
  severity: 'ERROR',
  message,
  statement,
});

/** The messages are 100 ms apart. */
const timeAt = (at: number) =>
  new Date(Date.UTC(2026, 0, 5) + 100 * at).toISOString().replace('T', ' ').replace('Z', ' UTC');
const sessionId = (pid: number) => `695b0000.${pid.toString(16)}`;
const USER = 'secret@example.com';

function stderr(messages: readonly Message[], prefix = '%m [%p] %u@%d ', from = 0): string {
  const lines = messages.flatMap((each, at) => {
    const { pid, message, severity = 'LOG', detail, statement, database = 'shop' } = each;
    const m = timeAt(from + at);
    const fields: Record<string, unknown> = {
      ...{ m, t: m.replace(/\.\d+/, ''), p: pid, c: sessionId(pid), l: at + 1 },
      ...{ u: USER, d: database, a: 'my app', h: '10.0.0.17', r: '10.0.0.17(40412)' },
    };
    const start = prefix.replace(/%(\w)/g, (_, name) => String(fields[name]));
    return Object.entries({ [severity]: message, DETAIL: detail, STATEMENT: statement }).flatMap(
      ([label, text]) => (text ? `${start}${label}:  ${text.replaceAll('\n', '\n\t')}\n` : []),
    );
  });
  return lines.join('');
}

function csvlog(messages: readonly Message[]): string {
  const quoted = (text?: string) => (text === undefined ? '' : `"${text.replaceAll('"', '""')}"`);
  const rows = messages.map(({ pid, message, severity = 'LOG', detail, statement }, at) => [
    ...[timeAt(at), quoted(USER), '"shop"', pid, '"[local]"', sessionId(pid), at, '"idle"'],
    ...[timeAt(0), '3/0', 0, severity, '00000', quoted(message), quoted(detail), '', '', '', ''],
    ...[quoted(statement), '', '', '"a,b"', '"client backend"', '', '0\n'],
  ]);
  return rows.map((row) => row.join()).join('');
}

function jsonlog(messages: readonly Message[]): string {
  const objects = messages.map(({ severity = 'LOG', ...rest }, at) => ({
    ...{ timestamp: timeAt(at), user: USER, dbname: 'shop', session_id: sessionId(rest.pid) },
    ...{ error_severity: severity, ...rest },
  }));
  return objects.map((each) => `${JSON.stringify(each)}\n`).join('');
}

async function read(source: string | SourceFile[], draft = new Draft()) {
  const files = typeof source === 'string' ? [{ name: 'log', text: source }] : source;
  const all: LoggedTransaction[] = [];
  const log = await readLogs(files, draft, () => ({ add: (each) => void all.push(each) }));
  const shown = all.map(({ ending, statements }) => {
    const texts = statements.map(({ text, values, hasFailed }) =>
      hasFailed ? 'failed' : [text, ...values].join('|'),
    );
    return `${ending}: ${texts.join('; ')}`;
  });
  const notes = draft.notes.all.map(({ text }) => text).join('\n');
  return { all, shown, notes, log, activity: draft.workload.activity };
}

const SELECT = 'SELECT *\nFROM "t" -- why?\nWHERE a = $2 AND b = $1 AND c = $3';
const PARAMETERS = `arameters: $1 = 'it''s\n, $2 = "x"', $2 = '7', $3 = 'long...'`;
const MIXED: Message[] = [
  timed(101, 'UPDATE t SET a = 1'),
  timed(102, 'begin isolation level serializable'),
  timed(101, 'COMMIT'),
  { pid: 102, message: `duration: 0.1 ms  parse <unnamed>: ${SELECT}` },
  { pid: 102, message: `duration: 0.1 ms  bind <unnamed>: ${SELECT}`, detail: `p${PARAMETERS}` },
  timed(101, "DELETE FROM t WHERE a IN (1, -2); SELECT ';';"),
  { pid: 102, message: `duration: 0.1 ms  execute <unnamed>: ${SELECT}`, detail: `P${PARAMETERS}` },
  { pid: 102, message: `duration: 0.1 ms  execute fetch from <unnamed>/C_1: ${SELECT}` },
  timed(102, 'SAVEPOINT sp_17'),
  error(102, 'SELECT\n1 / 0'),
  error(101, 'SELECT not_sampled'),
  ...queries(102, 'ROLLBACK TO sp_17', "SET LOCAL lock_timeout TO '2s'", 'END'),
  timed(101, 'EXECUTE p(now(), 5)', { detail: 'prepare: PREPARE p AS SELECT $2, 9, $1' }),
  ...queries(101, 'BEGIN'),
  error(101, 'COMMIT'),
  ...queries(101, 'BEGIN', 'SELECT 1'),
];
const EXPECTED = [
  'cut: UPDATE t SET a = $1|1; COMMIT',
  'commit: DELETE FROM t WHERE a IN ($1, $2)|1|-2; SELECT $1|;',
  'commit: BEGIN ISOLATION LEVEL SERIALIZABLE; ' +
    `SELECT * FROM "t" WHERE a = $1 AND b = $2 AND c = $3|7|it's\n, $2 = "x"|; SAVEPOINT s; ` +
    "failed; ROLLBACK TO SAVEPOINT s; SET LOCAL lock_timeout = '2s'|2s; COMMIT",
  'commit: SELECT $1, $2, $3|5|9|',
  'error: BEGIN; failed',
  'cut: BEGIN; SELECT $1|1',
];

describe('formats', () => {
  test.each([
    ['the default', '%m [%p] ', ''],
    ['Debian', '%m [%p] %u@%d ', 'shop'],
    ['RDS', '%t:%r:%u@%d:[%p]:', 'shop'],
    ['pgBadger', '%t [%p]: user=%u,db=%d,app=%a,client=%h ', 'shop'],
    ['Azure', '%t-%c-', ''],
    ['Cloud SQL', '%m [%p]: [%l-1] db=%d,user=%u ', 'shop'],
    ['a bare process id', '%m %h %p ', ''],
  ])('stderr with the prefix of %s', async (_, prefix, database) => {
    const { shown, all } = await read(stderr(MIXED, prefix));
    expect(shown).toEqual(EXPECTED);
    expect(all[2]).toMatchObject({ database, isolation: 'serializable', isExplicit: true });
  });

  test.each([stderr, csvlog, jsonlog])('%o, however it is stored', async (write) => {
    const text = write(MIXED);
    const stored = [
      text,
      gzipSync(text),
      zstdCompressSync(text),
      Buffer.concat([text.slice(0, 99), text.slice(99)].map((part) => zstdCompressSync(part))),
      `\uFEFF${text.replaceAll('\n', '\r\n')}`,
      Buffer.from(`\uFEFF${text}`, 'utf16le'),
      Buffer.concat([Buffer.from([0xe9, 0xff]), Buffer.from(`the end of a "line\n${text}`)]),
    ];
    for (const content of stored)
      expect((await read(readSources(work.write('any', content)))).shown).toEqual(EXPECTED);
  });

  test('rotated files are read oldest first, and a log in two formats once', async () => {
    mkdirSync(work.path('log'));
    work.write('log/pg.log', stderr(MIXED.slice(8), undefined, 8));
    work.write('log/pg.log.1.gz', gzipSync(stderr(MIXED.slice(0, 8))));
    expect((await read(readSources(work.path('log')))).shown).toEqual(EXPECTED);
    work.write('log/pg.csv', csvlog(MIXED));
    expect((await read(readSources(work.path('log')))).shown).toEqual(EXPECTED);
  });

  test.each([gzipSync, zstdCompressSync])('%o, cut off, is read in part', async (pack) => {
    const many = Array.from({ length: 6000 }, (_, at) => timed(7, `SELECT ${at}`));
    const cut = pack(stderr(many)).subarray(0, -100);
    const { all, notes } = await read(readSources(work.write('cut', cut)));
    expect(all.length).toBeGreaterThan(4000);
    expect(notes).toContain('could be read only in part');
  });

  test('a dump that quotes a log is a dump', () => {
    const text = `-- ${stderr(queries(1, 'SELECT 1'))}CREATE TABLE t (a int);\n`;
    expect(readerFor({ name: 'a', text }).kind).not.toContain('log');
  });

  test.each([
    ['Jan  5 00:00:00 db postgres[7]: [3-1] LOG:  statement: SELECT 1\n', 'syslog'],
    ['[\n  {\n    "textPayload": "[7]: LOG:  statement: SELECT 1"\n  }\n]', '--order=asc'],
  ])('a wrapped log gets advice', (text, advice) =>
    expect(importTexts({ log: text })).rejects.toThrow(advice),
  );
});

describe('sessions', () => {
  test('log_statement writes durations, errors and warnings after the statement', async () => {
    const log = (message: string): Message => ({ pid: 5, message });
    const { shown, all } = await read(
      stderr([
        ...['statement: BEGIN', 'statement: SELECT 1', 'duration: 2.500 ms'].map(log),
        log('statement: COMMIT'),
        error(5, 'COMMIT'),
        log('statement: ROLLBACK'),
        { pid: 5, severity: 'WARNING', message: 'there is no transaction in progress' },
        log('execute S_1: SELECT 2'),
      ]),
    );
    expect(shown).toEqual(['error: BEGIN; SELECT $1|1; failed', 'commit: SELECT $1|2']);
    expect(all[0]!.statements[1]!.duration).toBe(2.5);
    expect(all[1]!.statements[0]!.protocol).toBe('prepared');
  });

  test('a warning from a transaction that was not sampled changes nothing', async () => {
    const warning = { pid: 5, severity: 'WARNING', message: 'there is no transaction in progress' };
    const { shown } = await read(stderr([warning, ...queries(5, 'BEGIN', 'SELECT 1', 'COMMIT')]));
    expect(shown).toEqual(['commit: BEGIN; SELECT $1|1; COMMIT']);
  });

  test('a process id that is used again starts without the earlier state', async () => {
    const level = 'SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL REPEATABLE READ';
    const { all } = await read(
      stderr([
        ...queries(5, level, 'BEGIN', 'SELECT 1'),
        { pid: 5, message: 'connection authorized: user=a' },
        ...queries(5, 'SELECT 2'),
      ]),
    );
    expect(all.slice(1)).toMatchObject([
      { session: 0, ending: 'cut', isolation: 'repeatable read' },
      { session: 1, ending: 'commit', isolation: null, isExplicit: false },
    ]);
  });

  test('an endless transaction is handed over in pieces', async () => {
    const many = Array.from({ length: 25 }, () => timed(5, 'SELECT 1;'.repeat(1000)));
    const { all } = await read(stderr([timed(5, 'BEGIN'), ...many, timed(5, 'COMMIT')]));
    expect(all.map(({ ending }) => ending)).toEqual(['cut', 'cut']);
  });
});

/** On the right is a text under which pg_stat_statements may count the one on the left. */
test.each([
  ["select a from t where b = -1 and c = E'\\''", 'SELECT a\nFROM "t" WHERE b=$1 AND c=$2 /* x */'],
  ['select a from t where b in (1, 2, 3)', 'select a from t where b in ($1 /*, ... */)'],
  ["insert into t values (1, null), (2, $x$'$x$)", 'insert into t values ($1, $2)'],
  ['select extract(day from a), true limit all', 'select extract($1 from a), $2 limit $3'],
  [
    'select a - 1 from t where a = any(array[1,2])',
    'select a - $1 from t where a = any(array[$2])',
  ],
  ['select a from t where ((b in (1)) and c)', 'select a from t where b = $1 and c'],
  ['select a from t where b = 1', 'PREPARE p(int) AS select a from t where b = $1'],
])('%s has the key of its normalized text', (logged, normalized) => {
  expect(statementKey(logged)).toBe(statementKey(normalized));
});

test('different statements have different keys', () => {
  const texts = ['a - 1', 'a + 1', 'a is null', 'a is true', 'f(1)', 'f(1, 2)', 'a1', 'a2', '"A1"'];
  expect(new Set(texts.map((text) => statementKey(`select ${text}`))).size).toBe(texts.length);
});

const PAYMENTS = Array.from({ length: 40 }, (_, at) =>
  queries(5, 'BEGIN', `SELECT a FROM t WHERE id = ${at}`, `UPDATE t SET a = ${at}`, 'COMMIT'),
).flat();

describe('evidence', () => {
  const edited = (from: RegExp, to: string) => stderr(PAYMENTS).replace(from, to);
  const random = new Random('log');
  const writes = PAYMENTS.filter(({ message }) => message.includes('UPDATE'));
  test.each([
    ['only slow statements', edited(/0\.050/g, '250.1')],
    ['only parts of transactions', stderr(PAYMENTS.filter(() => random.chance(0.3)))],
    ['log_statement = mod', stderr(writes).replace(/duration.*ms {2}/g, '')],
    ['add [%p]', stderr(PAYMENTS, '%m ')],
    ['lc_messages', edited(/duration/g, 'Dauer')],
    ['newest lines first', stderr(PAYMENTS).split('\n').reverse().join('\n')],
  ])('a log is set aside: %s', async (why, text) => {
    const { log, notes, activity } = await read(text);
    expect([log, activity]).toEqual([null, null]);
    expect(notes).toContain(why);
  });

  test('a log alone gives calls and times, scaled by a known sample rate', async () => {
    const guessed = await read(stderr(PAYMENTS));
    expect(guessed.notes).toContain('as if the log held every transaction');
    const draft = new Draft();
    draft.setting('conf', 'log_transaction_sample_rate', '0.01');
    const { activity, notes } = await read(stderr(PAYMENTS), draft);
    expect(notes).not.toContain('as if');
    expect(activity!.seconds).toBeCloseTo(15.9);
    expect(activity!.statements[1]).toMatchObject({ calls: 4000, time: expect.closeTo(200) });
  });

  test('pg_stat_statements chooses the database and gives the rates', async () => {
    const other = PAYMENTS.map(() => timed(6, 'SELECT b FROM u', { database: 'other' }));
    const { scenario, notes } = await importTexts(
      {
        schema: 'CREATE TABLE t (id int PRIMARY KEY, a int);',
        counters: 'query,calls\nUPDATE t SET a = $1,700\n',
        log: stderr([...PAYMENTS, ...other]),
      },
      { periodSeconds: 100 },
    );
    expect(notes.map(({ text }) => text)).toContain('40 logged transactions over 32 s');
    expect(scenario).toContain('rate: 7/s');
  });
});

test.each([stderr, csvlog, jsonlog])('nothing of the data in %o is written', async (write) => {
  const once = (at: number): Message[] => [
    { pid: 5, message: 'connection authorized: user=secret database=secret' },
    ...queries(
      5,
      'SET ROLE secret',
      'SET search_path = secret, "secret"',
      'BEGIN /* secret */',
      "SET LOCAL app.user = 'secret'",
      'SET LOCAL app.tenant TO secret',
      'SET LOCAL app.id = 987654',
      "SET LOCAL work_mem = 'secret'",
      'SET LOCAL SESSION AUTHORIZATION secret',
      "SELECT set_config('app.user', 'secret', true)",
      'SAVEPOINT secret',
      `SELECT a /* secret /* secret */ secret */ FROM t WHERE id = 987654${at} -- secret`,
      "UPDATE t SET s = E'\\' secret' || $q$ secret $$ secret $q$ || U&'secret' WHERE id = -987654",
      "SELECT a FROM t WHERE s = 'a\nsecret''secret' ORDER BY a + 987654 LIMIT 987654",
      "NOTIFY secret, 'secret'",
    ),
    error(5, 'SELECT secret FROM t', 'column "secret" does not exist'),
    timed(5, 'ROLLBACK TO secret'),
    {
      pid: 5,
      message: 'duration: 0.1 ms  execute secret: DELETE FROM t WHERE s = $1 AND id = $2',
      detail: "parameters: $1 = 'secret', $2 = '987654'",
    },
    ...queries(5, 'COMMIT', "ALTER ROLE secret PASSWORD 'secret'", "SELECT 'secret"),
    timed(6, 'SELECT 1', { database: 'secret' }),
  ];
  const imported = await importTexts({
    schema: 'CREATE TABLE t (id int PRIMARY KEY, a int, s text);',
    log: write(Array.from({ length: 20 }, (_, at) => once(at)).flat()),
  });
  expect(imported.scenario).toContain('DELETE FROM t');
  expect(JSON.stringify(imported)).not.toMatch(/secret|987654/i);
});
