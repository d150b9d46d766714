import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { ROOT } from '../../scripts/shared/source.ts';
import { inputsFor } from '../../src/cli/claims/inputs.ts';
import { hashOf, RECORD_FILE, recordText } from '../../src/cli/claims/record.ts';
import type { ShownClaim } from '../../src/report/claims.ts';
import { temporaryFolder } from '../helpers/folder.ts';
import { BUNDLED, pgherdInProcess as pgherd } from '../helpers/in-process.ts';

const scratch = temporaryFolder();

const BASE = `name: tiny
duration: 1s
warmup: 100ms
hardware: {db: {cores: 2, memory: 2GB}}
servers: {main: {}}
workload:
  pgbench: {scale: 1}
  transactions: {look: {builtin: select-only}}
  clients: {app: {count: 1, think: 20ms, run: look, connect: main}}
variants:
  slow: {set: {workload.clients.app.think: 200ms}}
  unmet: {set: {seed: 2}, observe: [errors > 0]}
  unclaimed: {set: {seed: 3}}
`;

const TINY = `${BASE}claims:
  - {id: D10, says: A client is quick, source: a book, expect: throughput.tps > 20}
  - {id: D10-slow, says: A slow client is quick, variant: slow, expect: throughput.tps > 20}
  - {id: D9, says: Errors are rare, variant: unmet, expect: errors < 5}
  - {id: D100, says: It was May, not_simulated: history, fact: It was June, fact_source: a diary}
  - {id: view, says: A view has rows, command: pgherd at tiny 1s pg_stat_activity}
`;

function folderWith(files: Record<string, string>): string {
  const folder = mkdtempSync(join(scratch, 'case-'));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return folder;
}

async function listed(words: string[], bundled?: string) {
  const outcome = await pgherd(['claims', '--json', ...words], bundled);
  expect([outcome.status, outcome.err]).toEqual([0, '']);
  const claims: ShownClaim[] = JSON.parse(outcome.out).claims;
  return { claims, ids: claims.map(({ id }) => id), simulated: outcome.simulated };
}

describe("a user's scenarios", () => {
  const folder = folderWith({ 'tiny.yaml': TINY, 'compose.yml': 'services: {}' });
  const file = join(folder, 'tiny.yaml');

  it('get every kind of verdict, from only the variants that have claims', async () => {
    const { claims, simulated } = await listed([folder]);
    expect(claims.map(({ id, verdict }) => `${id} ${verdict}`)).toEqual([
      'D9 not observed',
      'D10 holds',
      'D10-slow contradicted',
      'D100 not simulated',
      'view demonstrated',
    ]);
    expect(simulated).toEqual(['tiny base', 'tiny slow', 'tiny unmet']);
  });

  it('have the figures of `run`, which reports only the measured claims', async () => {
    const run = await pgherd(['run', file, '--base-only', '--json', '-']);
    const { claims } = await listed([file, 'book']);
    expect(claims).toMatchObject(JSON.parse(run.out).runs[0].claims);
  });

  it('are printed with figures, reasons, facts and counts', async () => {
    const { out } = await pgherd(['claims', file]);
    expect(out).toMatch(/ {2}false +throughput\.tps > 20 \(observed [\d.]+/);
    expect(out).toContain('the precondition errors > 0 is false');
    expect(out).toContain('It was June (a diary)');
    expect(out).not.toContain('recorded');
    expect(out.split('\n')[0]).toBe(
      '5 claims: 1 confirmed, 1 contradicted, 1 not observed, 1 demonstrated, 1 not simulated',
    );
  });

  it.each([
    [['d10'], ['D10', 'D10-slow'], 2],
    [['D9', 'view'], ['D9', 'view'], 1],
    [['QUICK', 'slow'], ['D10-slow'], 1],
    [['tiny', 'june'], ['D100'], 0],
    [['--verdict', 'contradicted'], ['D10-slow'], 3],
    [['--verdict', 'not-simulated', '--verdict', 'demonstrated'], ['D100', 'view'], 0],
  ])('are filtered by %j', async (words, expected, runs) => {
    const { ids, simulated } = await listed([file, ...words]);
    expect([ids, simulated.length]).toEqual([expected, runs]);
  });

  it.each([
    [[file, 'D1'], 'no claim matches "D1"'],
    [['missing.yaml'], 'missing.yaml: no such file'],
    [[folderWith({})], 'found no claims'],
    [['--verdict', 'true'], 'Expected one of confirmed, by-construction, contradicted'],
    [['--jobs', '0'], 'at least 1'],
  ])('bad input exits 2: %#', async (words, message) => {
    const { status, out, err } = await pgherd(['claims', ...words]);
    expect([status, out]).toEqual([2, '']);
    expect(err).toContain(message);
  });

  it.each([
    ['', 'needs expect, or else command or not_simulated'],
    [', expect: errors == 0, not_simulated: x', 'cannot be combined with expect'],
    [', command: x, variant: slow', 'has no effect with command'],
    [', not_simulated: x, by_construction: y', 'has no effect with not_simulated'],
    [', expect: errors == 0, by_construction: ""', 'needs the reason'],
    [', command: x, fact_source: y', 'needs a fact'],
  ])('a claim with the keys "%s" is an error', async (keys, message) => {
    const wrong = folderWith({ 'a.yaml': `${BASE}claims: [{id: A, says: x${keys}}]\n` });
    const { status, err } = await pgherd(['claims', wrong]);
    expect(status).toBe(2);
    expect(err).toMatch(new RegExp(`a\\.yaml:14:\\d+: .*${message}`));
  });

  it('can use the example of docs/reference/claims.md', async () => {
    const [, example] = /```yaml\n([^`]+)```/.exec(
      readFileSync(`${ROOT}/docs/reference/claims.md`, 'utf8'),
    )!;
    const { ids } = await listed([folderWith({ 'my.yaml': BASE + example })]);
    expect(ids).toHaveLength(4);
  });
});

describe('a claim that is marked by_construction', () => {
  const MARKED = `${BASE}claims:
  - {id: test, says: Reads are quick, expect: latency.p50 < 1s}
  - {id: echo, says: It is slow, expect: throughput.tps < 51, by_construction: think is 20 ms}
  - {id: wrong, says: It is fast, expect: throughput.tps > 51, by_construction: one <client>}
  - {id: unmet, says: No errors, variant: unmet, expect: errors == 0, by_construction: no faults}
`;
  const folder = folderWith({ 'tiny.yaml': MARKED });

  it('never holds, and keeps any other verdict', async () => {
    const { claims, counts } = JSON.parse((await pgherd(['claims', folder, '--json'])).out);
    expect(claims.map((each: ShownClaim) => [each.id, each.verdict, each.byConstruction])).toEqual([
      ['echo', 'by construction', 'think is 20 ms'],
      ['test', 'holds', undefined],
      ['unmet', 'not observed', 'no faults'],
      ['wrong', 'contradicted', 'one <client>'],
    ]);
    expect(counts).toMatchObject({ holds: 1, 'by construction': 1, contradicted: 1 });
  });

  it('is selected by its own verdict only', async () => {
    expect((await listed([folder, '--verdict', 'by-construction'])).ids).toEqual(['echo']);
    for (const word of ['holds', 'confirmed'])
      expect((await listed([folder, '--verdict', word])).ids).toEqual(['test']);
  });

  it('is listed with its reason and counted apart', async () => {
    const { out } = await pgherd(['claims', folder]);
    expect(out).toMatch(/^ {2}no test +think is 20 ms$/m);
    expect([out.split('\n').at(-2), out.split('\n')[0]]).toEqual([
      'An input or a rule of the model contradicts 1 of them, without a test.',
      '4 claims: 1 confirmed, 1 by construction, 1 contradicted, 1 not observed',
    ]);
  });

  it('has its reason in the text, HTML and JSON of a run, which it does not fail', async () => {
    const [page, json] = [join(scratch, 'marked.html'), join(scratch, 'marked.json')];
    const file = join(folder, 'tiny.yaml');
    const outputs = ['--verbose', '--html', page, '--json', json];
    const run = await pgherd(['run', file, '--base-only', ...outputs]);
    expect(run.status).toBe(0);
    expect(run.out).toMatch(
      /echo by construction: It is slow.*; the run does not test this: think is\s+20 ms/s,
    );
    expect(readFileSync(page, 'utf8')).toContain('(no test: one &lt;client&gt;)');
    expect(JSON.parse(readFileSync(json, 'utf8')).runs[0].claims[1]).toMatchObject({
      verdict: 'by construction',
      byConstruction: 'think is 20 ms',
    });
  });

  it('keeps its reason in the record', async () => {
    const { claims } = await listed([folder]);
    const record = recordText([{ name: 'tiny', hash: hashOf(MARKED), claims }]);
    const read = await listed([], folderWith({ 'tiny.yaml': MARKED, [RECORD_FILE]: record }));
    expect(read.claims).toEqual(claims.map((claim) => ({ ...claim, recorded: true })));
  });
});

it.each([
  ['a vendor, https://example.com/post', 1],
  ['Patroni manual, Dynamic Configuration Settings', 1],
  ['Verbitski et al., SIGMOD 2017, section 3', 1],
  ['common advice, which cites GitHub', 0],
  ['vendor claim', 0],
  ['', 0],
])('the source "%s" counts as %i that a reader can open', async (source, cited) => {
  const claims = `claims: [{id: A, says: x, not_simulated: y, source: "${source}"}]\n`;
  const folder = folderWith({ 'a.yaml': BASE + claims });
  expect(JSON.parse((await pgherd(['claims', folder, '--json'])).out).cited).toBe(cited);
  expect((await pgherd(['claims', folder])).out).toContain(`can open: ${cited} of 1.`);
});

describe('the record', () => {
  async function recorded(text: string, damage = (record: string) => record) {
    const { claims } = await listed([folderWith({ 'tiny.yaml': TINY })]);
    const record = damage(recordText([{ name: 'tiny', hash: hashOf(TINY), claims }]));
    return { claims, bundled: folderWith({ 'tiny.yaml': text, [RECORD_FILE]: record }) };
  }

  it('answers without simulating and says so, unless --run is given', async () => {
    const { claims, bundled } = await recorded(TINY);
    const read = await listed([], bundled);
    expect(read.simulated).toEqual([]);
    expect(read.claims).toEqual(claims.map((claim) => ({ ...claim, recorded: true })));
    expect((await pgherd(['claims'], bundled)).out).toContain('recorded from an earlier run');
    expect((await listed(['--run'], bundled)).claims).toEqual(claims);
  });

  it('is not used for a scenario that has changed', async () => {
    const { bundled } = await recorded(TINY.replace('think: 20ms', 'think: 100ms'));
    const { claims } = await listed(['book'], bundled);
    expect(claims).toMatchObject([{ id: 'D10', verdict: 'contradicted', recorded: false }]);
  });

  it.each([
    (record: string) => record.slice(0, 200),
    (record: string) => record.replace('"verdict":"holds"', '"verdict":"yes"'),
  ])('is not used where it is damaged: %#', async (damage) => {
    const { bundled } = await recorded(TINY, damage);
    expect((await listed(['book'], bundled)).simulated).toEqual(['tiny base']);
  });
});

it('the bundled scenarios list D225 to D231, D240 to D254 and X1 to X24', async () => {
  const range = (letter: string, first: number, last: number) =>
    Array.from({ length: last - first + 1 }, (_, i) => `${letter}${first + i}`);
  const wanted = [...range('D', 225, 231), ...range('D', 240, 254), ...range('X', 1, 24)];
  const ids = (await inputsFor([], BUNDLED)).inputs.flatMap(({ stated }) =>
    stated!.map(({ id }) => id),
  );
  expect(wanted.filter((id) => !ids.includes(id))).toEqual([]);
});
