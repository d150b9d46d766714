import { describe, expect, it } from 'vitest';
import { type Answers, diagnose, fittest } from '../../src/ha/on-call/diagnosis.ts';

/**
 * `pg1: primary 10, pg2: -, pg3: standby 9 2`: role, position and timeline; `-` does not answer.
 */
function answers(text: string): Answers {
  return new Map(
    text.split(', ').map((each) => {
      const [name, said] = each.split(': ') as [string, string];
      const [role, lsn, timeline = '1'] = said.split(' ');
      const status = { role, lsn: Number(lsn), timeline: Number(timeline) };
      return [name, said === '-' ? null : status] as [string, never];
    }),
  );
}

describe('alert conditions', () => {
  it.each([
    ['pg1: primary 10, pg2: standby 9', null],
    ['pg1: primary 10, pg2: -', null],
    ['pg1: -, pg2: standby 9', 'no primary'],
    ['pg1: starting 10, pg2: standby 9', 'no primary'],
    ['pg1: standby 10, pg2: standby 9', 'no primary'],
    ['pg1: -, pg2: primary 9', 'no primary'],
    ['pg1: primary 10, pg2: primary 9', 'second primary'],
  ])('%s: %s', (text, trouble) => {
    expect(diagnose('pg1', answers(text))?.kind ?? null).toBe(trouble);
  });
});

describe('the choice of standby to promote', () => {
  it.each([
    ['pg1: -, pg2: standby 9, pg3: standby 10', 'pg3'],
    ['pg1: -, pg2: standby 10, pg3: standby 10', 'pg2'],
    ['pg1: -, pg2: standby 99 1, pg3: standby 10 2', 'pg3'],
    ['pg1: -, pg2: starting 99, pg3: standby 1', 'pg3'],
    ['pg1: -, pg2: -', null],
  ])('%s: %s', (text, chosen) => {
    expect(fittest(answers(text))).toBe(chosen);
  });
});
