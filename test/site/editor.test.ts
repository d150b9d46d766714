/** The editor's checks and completions. `pgherd check` is the oracle for every remark. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { scenarioJsonSchema } from '../../src/run/json-schema.ts';
import { checkDraft } from '../../src/site/editor/check.ts';
import { offersAfter } from '../../src/site/editor/completion.ts';
import { EXAMPLE } from '../../src/site/editor/example.ts';
import { opensPlayer } from '../../src/site/editor/link.ts';
import { asSentence } from '../../src/site/editor/summary.ts';
import { temporaryFolder } from '../helpers/folder.ts';
import { pgherdInProcess } from '../helpers/in-process.ts';

const folder = temporaryFolder();

const check = (text, more = {}) =>
  checkDraft({ file: 'own.yaml', text, files: {}, plans: [], ...more });

const PLAIN = 'servers: { pg1: {} }\nworkload:\n  clients: { app: { count: 2, rate: 5/s } }\n';

const QUESTION = readFileSync(new URL('../player/question.yaml', import.meta.url), 'utf8');

const SPARE = '{ host: { cores: 2 }, spare: { cores: 4 } }';

it.each([
  ['the example', EXAMPLE, ''],
  ['no text', '', 'error'],
  ['broken YAML', 'servers: {\n', 'error'],
  ['two misspellings', `${PLAIN}postgresql: { work_mme: 8MB, fsnc: on }`, 'error'],
  ['a mistake in a variant', `${PLAIN}variants:\n  v: { set: { duration: soon } }`, 'error'],
  ['a run that cannot start', `${PLAIN}postgresql: { shared_buffers: 4TB }`, 'error'],
  ['a mistake in a question', QUESTION.replace('[async, sync]', '[async, snyc]'), 'error'],
  ['a warning', `${PLAIN}hardware: ${SPARE}`, 'warning'],
  ["a variant's warning", `${PLAIN}variants:\n  v: { set: { hardware: ${SPARE} } }`, 'warning'],
])('the remarks are the lines of pgherd check: %s', async (_, text, kind) => {
  const file = join(folder, 'own.yaml');
  writeFileSync(file, text);
  const { status, err } = await pgherdInProcess(['check', file, '--no-estimate']);
  const { remarks, playable } = check(text, { file });
  const lines = remarks.map(({ severity, place: { line, column }, message }) => {
    return `${severity === 'warning' ? 'warning: ' : ''}${file}:${line}:${column}: ${message}\n`;
  });
  expect(lines.join('')).toBe(err);
  expect([...new Set(remarks.map(({ severity }) => severity))].join()).toBe(kind);
  expect(playable !== null).toBe(status === 0);
});

describe('what the page cannot run is marked, with the command that can', () => {
  it.each([
    [`${PLAIN}postgresql: { file: my.conf }`, 4, 'cannot read files'],
    [`${PLAIN}agents: { mine: {} }`, 4, '--agent FILE'],
  ])('%#', (text, line, words) => {
    const { remarks, playable } = check(text);
    expect(playable).toBeNull();
    expect(remarks[0]).toMatchObject({ severity: 'limit', place: { line } });
    expect(remarks[0].message).toContain(words);
    expect(remarks[0].message).toContain('`pgherd run own.yaml');
  });

  it('a diagram that is too large to draw', () => {
    const servers = Array.from({ length: 410 }, (_, i) => `pg${i}x: {}`);
    const workload = 'workload: { clients: { app: { count: 1, connect: pg0x } } }';
    const text = `servers: { ${servers.join(', ')} }\n${workload}`;
    const { remarks, playable } = check(text);
    expect(playable).toBeNull();
    expect(remarks[0].message).toContain('the player draws at most');
  });

  it('but not a file that came with the scenario', () => {
    const files = { 'my.conf': 'work_mem = 8MB\n' };
    expect(check(`${PLAIN}postgresql: { file: my.conf }`, { files }).remarks).toEqual([]);
  });
});

describe('the planner is asked only for SQL that needs a plan', () => {
  const sql = (statement) => `${PLAIN}  transactions:\n    own: ${statement}\n`;
  const joined = 'SELECT count(*) FROM pgbench_tellers JOIN pgbench_branches USING (bid);';
  const variant = `variants:\n  more: { set: { workload.transactions.own: "${joined}" } }`;

  it.each([
    [`${sql('SELECT a FROM t;')}  schema: CREATE TABLE t (a int);`, 1],
    [sql(joined), 1],
    [sql('SELECT 1;') + variant, 1],
    [sql('SELECT 1;'), undefined],
  ])('%#', (text, requests) => {
    const { missingPlans, playable } = check(text);
    expect(missingPlans?.size).toBe(requests);
    expect(playable !== null).toBe(requests === undefined);
  });
});

describe('completion', () => {
  const schema = scenarioJsonSchema();
  const offers = (before) => offersAfter(before, schema).map(({ apply }) => apply);

  it.each([
    ['title: a\n', 'servers: '],
    ['servers:\n  pg1:\n    zone: a\n\n    # a comment\n    ', 'standby_of: '],
    ['servers:\n  pg1: { zone: a }\n  pg2: { zone: b,\n    ', 'standby_of: '],
    ['faults:\n- { at: 1s, partition: [[a], [b]] }\n- at: 2s\n  ', 'power_off: '],
    ['lesson: |\n  a: {\nworkload:\n  clients:\n    app: { protocol: ', 'extended'],
    ['variants:\n  v:\n    set: { workload.clients.app.', 'rate: '],
    ['variants:\n  v:\n    set:\n      workload.clients.app.protocol: ', 'extended'],
    ['sweep:\n  workload.clients.app.protocol: [simple, ', 'extended'],
  ])('after %j offers %j', (before, wanted) => expect(offers(before)).toContain(wanted));

  it.each(['# ', 'lesson: |\n  ', 'title: A ', 'servers:\n  ', 'unknown:\n  ', 'toString: '])(
    'offers nothing after %j',
    (before) => expect(offers(before)).toEqual([]),
  );
});

it('offers to play a link that was copied in the player, and shows the text of any other', () => {
  const copied = ['#text=1.a&t=0', '#scenario=a&view=1.a&t=2&show=wal', '#text=1.a&question=q'];
  expect(copied.filter(opensPlayer)).toEqual(copied);
  expect(['', '#text=1.a', '#scenario=a'].filter(opensPlayer)).toEqual([]);
});

it('words a warning as a sentence, without changing a name', () => {
  const notes = ['writes were down', 'main is full', 'work_mem is ignored', 'It is slow.'];
  expect(notes.map((note) => asSentence(note, ['main']))).toEqual([
    'Writes were down.',
    'main is full.',
    'work_mem is ignored.',
    'It is slow.',
  ]);
});
