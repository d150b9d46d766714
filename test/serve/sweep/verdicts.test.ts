/** A batch is judged at once, and only a harm that no token explains leads to replays. */
import { expect, test } from 'vitest';
import { SECOND } from '../../../src/kernel/time.ts';
import { notChecked } from '../../../src/serve/requests/data-check.ts';
import { judgeBatch, judgeSweep } from '../../../src/serve/sweep/verdicts.ts';

const ROWS = ['a', 'b', 'c', 'd', 'e', 'f'].map((id) => ({
  ...{ id, title: `row ${id}`, obstacle: null },
  faults: [{ kind: 'statement', title: `fault ${id}` }],
}));

/**
 * Sweeps a made-up application. Each row takes a second, and hits the request with its ID as the
 * token. `doubles` lists the requests that it then stores twice, and `dies` sees the faults so far.
 */
function batchOf(rows, { doubles = [], dies = () => false, misses = [] }) {
  const turns = [];
  const isDead = () => dies(turns.map(({ row }) => row.id));
  for (const [i, row] of rows.entries()) {
    const hits = new Map(misses.includes(row.id) ? [] : [[row.id, row.faults[0]]]);
    if (!isDead()) turns.push({ row, from: i * SECOND, hits });
  }
  const sent = turns.map(({ row, from }) => {
    return { token: row.id, at: from, endedAt: from, outcome: 'succeeded' };
  });
  const duplicated = sent.filter(({ token }) => doubles.includes(token));
  const resultOf = ({ data }) => ({
    verdict: isDead() || data.duplicated.length > 0 ? 'failed' : 'held',
    ...{ data, checks: [], events: [], commits: {}, notes: [], application: { isDown: isDead() } },
  });
  const sweeper = { turns, isHealed: !isDead(), endAt: turns.length * SECOND };
  const evidence = { sent, data: { ...notChecked(''), duplicated } };
  const outputs = new Map(turns.map(({ row }) => [row, [`output of ${row.id}`]]));
  const output = [...outputs.values()].flat();
  return { ...judgeBatch(sweeper, evidence, resultOf), output, outputs };
}

async function sweep(application, change = (batch) => batch) {
  const replays = [];
  let batches = 0;
  const replay = async (rows, mayEndEarly) => {
    if (batches++ === 0) return batchOf(rows, application);
    replays.push(rows.map(({ id }) => id).join(''));
    return change(batchOf(rows, application), mayEndEarly);
  };
  const rows = new Map();
  for await (const row of judgeSweep(ROWS, replay, (id) => id)) rows.set(row.id, row);
  const idsOf = (wanted) =>
    [...rows.values()]
      .flatMap(({ id, outcome }) => (outcome === wanted ? id : []))
      .sort()
      .join('');
  return { rows, replays, idsOf };
}

test('a correct application needs one batch', async () => {
  const { replays, idsOf } = await sweep({});
  expect([idsOf('passed'), replays]).toEqual(['abcdef', []]);
});

test('harm to a request that met a fault names that fault without a replay', async () => {
  const { rows, replays, idsOf } = await sweep({ doubles: ['b', 'e'] });
  expect([idsOf('failed'), idsOf('passed'), replays]).toEqual(['be', 'acdf', []]);
  expect([rows.get('b').title, rows.get('a').title]).toEqual(['fault b', 'row a']);
});

test('a row has the output of its own turn, and not that of its batch', async () => {
  const { rows } = await sweep({ doubles: ['b'] });
  expect(rows.get('b').output).toEqual(['output of b']);
});

test('a fault that met nothing does not pass', async () => {
  const { idsOf } = await sweep({ misses: ['c'] });
  expect([idsOf('untouched'), idsOf('passed')]).toEqual(['c', 'abdef']);
});

test('an exit is replayed back to its fault, and the other rows form a new batch', async () => {
  // The process outlives the fault by one more row.
  const dies = (met) => (met.length === 1 ? met : met.slice(0, -1)).includes('c');
  const { replays, idsOf } = await sweep({ dies });
  expect([idsOf('failed'), idsOf('passed')]).toEqual(['c', 'abdef']);
  expect(replays).toEqual(['d', 'c', 'abef']);
});

test('harm that needs two faults fails the sweep as a whole', async () => {
  const { idsOf } = await sweep({ dies: (met) => met.includes('a') && met.includes('b') });
  expect(idsOf('failed')).toBe('sweep');
});

test('an application that every fault stops leaves rows without a verdict', async () => {
  const { rows, idsOf } = await sweep({ dies: (met) => met.length > 0 });
  expect([idsOf('failed'), rows.size]).toEqual(['abcd', 4]);
});

test.for([
  ['is undecided', (batch) => ({ ...batch, whole: { verdict: 'inconclusive' }, shares: [] })],
  ['is interrupted', () => null],
])('a failed batch stays failed if its replay %s', async ([, change]) => {
  const { rows, idsOf } = await sweep({ dies: (met) => met.includes('c') }, change);
  expect(idsOf('failed')).toBe('sweep');
  expect(rows.get('sweep').harm).toContain('no replay could name the fault');
});

test('a batch that repeats a harm needs no replay, and its last row is undecided', async () => {
  const dies = (met) => met.includes('b') || met.includes('e');
  const endEarly = (batch, mayEndEarly) =>
    mayEndEarly && batch.suspects.length > 0 ? { ...batch, repeats: 'b' } : batch;
  const { rows, replays, idsOf } = await sweep({ dies }, endEarly);
  expect([idsOf('failed'), idsOf('undecided'), idsOf('passed')]).toEqual(['b', 'e', 'acdf']);
  expect([replays, rows.get('e').repeats]).toEqual([['b', 'acdef', 'acdf'], 'b']);
});
