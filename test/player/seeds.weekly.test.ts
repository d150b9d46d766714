/** Checks that no answer and no experiment of the course depends on its scenario's seed. */
import { expect, test } from 'vitest';
import { sampleOf } from '../../scripts/tests/sample.ts';
import { packSource } from '../../src/cli/play/lesson-file.ts';
import { judgeChoices, unmetExpectations } from '../../src/player/lessons/reveal.ts';
import { prepareRun } from '../../src/player/prepare.ts';
import type { SettingChange } from '../../src/player/protocol.ts';
import { simulate } from '../../src/run/simulate.ts';
import { COURSE } from '../helpers/course.ts';
import { bundled, questionOf } from './play.ts';

/** The index of each lesson's right choice. */
const ANSWERS: Record<string, number> = {
  durability: 1,
  'buffer-pool': 2,
  checkpoints: 1,
  'partition-pruning': 0,
  bloat: 1,
  connections: 0,
  pooling: 2,
  'stale-reads': 2,
  'recovery-conflicts': 0,
  retries: 2,
  'async-failover': 2,
  quorums: 0,
  'split-brain': 2,
  'separated-storage': 0,
  'fan-out': 1,
};

/** Null stands for the scenario's own seed. */
const SEEDS = [null, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10];
const CASES = COURSE.flatMap((name) => SEEDS.map((seed) => ({ name, seed })));

test.each(COURSE)('the experiment of %s states and explains its outcome', (name) => {
  expect(questionOf(name).experiment).toMatchObject({
    expect: expect.anything(),
    explanation: expect.any(String),
  });
});

test.each(sampleOf(CASES, 41))(
  'the answer and the experiment of $name hold on seed $seed',
  ({ name, seed }) => {
    const { scenario, lessons, problems } = packSource(bundled(name));
    expect(problems).toEqual([]);
    const lesson = lessons[0]!;
    const experiment = lesson.experiment!;
    const resultOf = (side: number, changes: SettingChange[] = []) => {
      const { variant } = lesson.sides[side]!;
      const prepared = prepareRun(scenario, { variant, seed, changes, faults: [] });
      if (!prepared.ok) throw new Error(prepared.problems.join('\n'));
      const result = simulate(prepared.run);
      if ('refused' in result) throw new Error(JSON.stringify(result.refused));
      return result;
    };
    const originals = [resultOf(0), resultOf(1)];
    const right = judgeChoices(lesson, originals).flatMap(({ isRight }, i) => (isRight ? i : []));
    expect(right).toEqual([ANSWERS[lesson.id]]);
    const unmet = unmetExpectations(lesson, originals, resultOf(experiment.side, [experiment]));
    expect(unmet.map(({ text }) => text)).toEqual([]);
  },
  300_000,
);
