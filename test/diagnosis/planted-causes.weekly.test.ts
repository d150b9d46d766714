import { describe, expect, test } from 'vitest';
import { gradeOf, ROWS, runCase, WORDS } from '../../scripts/diagnoses/plant.ts';
import { EXHAUSTIVE, sampleOf } from '../../scripts/tests/sample.ts';
import { FAULT_NAMES } from '../../src/run/index.ts';
import { type PlanningServer, startPglite } from '../../src/sql/planner/pglite.ts';
import { FAULTS, untracedHarms } from './direct-harms.ts';

const SEEDS = EXHAUSTIVE ? [1, 2, 3] : [1];

let postgres: Promise<PlanningServer> | undefined;
const planner = () => (postgres ??= startPglite());

test('every kind of fault has a row', () => {
  expect(FAULT_NAMES.filter((kind) => !ROWS.some(({ fault }) => fault === kind))).toEqual([]);
});

test('every cause has its words, and a row', () => {
  const causes = new Set(ROWS.flatMap(({ cause }) => cause ?? []));
  expect([...causes].sort()).toEqual(Object.keys(WORDS).sort());
});

describe('the first sentence of explain names the planted cause, and no other', () => {
  for (const row of sampleOf(ROWS, 4, ({ hasSchema }) => (hasSchema ? 8 : 1))) {
    test.each(SEEDS)(`${row.name}, seed %i`, async (seed) => {
      const { grade, sentence, text } = await runCase(row, seed, planner);
      expect(grade, `${sentence}\n${text}`).toBe('named');
      if (row.fault) expect(text).toContain(`"${row.fault}":`);
    });
  }
});

test.each(sampleOf(FAULTS, 24))('every harm is traced back to the fault {%s}', (fault) => {
  expect(untracedHarms(fault)).toEqual([]);
});

test.each([
  ['Writes stop because pg1 loses power at 5 s, after which pg1 is down.', 'named'],
  ['Writes stop because pg2 loses power at 5 s, after which pg1 is down.', 'wrong'],
  ['Writes stop because pg1 crashes at 5 s, after which pg1 loses power.', 'wrong'],
  ['Writes stop because pg1 loses power and pg1 crashes.', 'wrong'],
  ['Writes stop while pg1 loses power, and pgherd cannot tell why.', 'missed'],
  ['No client suffers from downtime, errors or waiting.', 'missed'],
])('for a power loss of pg1, "%s" counts as %s', (sentence, grade) => {
  const row = { name: '', cause: 'power loss', plant: () => undefined };
  expect(gradeOf(row, 'pg1', sentence)).toBe(grade);
});
