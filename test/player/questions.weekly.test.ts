import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { packSource } from '../../src/cli/play/lesson-file.ts';
import { checkQuestions } from '../../src/cli/play/questions.ts';
import { rehearse } from '../../src/player/lessons/rehearse.ts';
import { loadScenario } from '../../src/run/load.ts';
import { formatProblem } from '../../src/scenario/problem.ts';
import { play } from './play.ts';

const TEXT = readFileSync(new URL('question.yaml', import.meta.url), 'utf8');
const file = 'lesson.yaml';

function rehearsed(text: string) {
  const { scenario, lessons, problems } = packSource({ file, text });
  expect(problems).toEqual([]);
  return { scenario, ...rehearse(scenario, lessons[0]!) };
}

/** Replaces `from` by `to`, in which `^` marks the place that a problem must point at. */
async function expectProblem(from: string, to: string, message: string, simulates: boolean) {
  const [before = '', after] = TEXT.replace(from, to).split('^');
  const text = before + after;
  const loaded = loadScenario(text, { file });
  const { problems } = loaded.ok ? await checkQuestions({ file, text }, simulates) : loaded;
  const lines = before.split('\n');
  const place = `${file}:${lines.length}:${lines.at(-1)!.length + 1}:`;
  expect(problems.map(formatProblem)).toEqual([expect.stringMatching(`^${place}.*${message}`)]);
}

it('gives each of several untitled questions its own heading', () => {
  const question =
    '{ask: Lost?, choices: [{text: a, right_if: commits.lost > 0}, ' +
    '{text: b, right_if: commits.lost < 1}]}';
  const text = TEXT.replace(/questions:.*/s, `questions: {one: ${question}, two: ${question}}`);
  const { scenario, lessons } = packSource({ file, text });
  expect(lessons.map(({ title }) => title)).toEqual(
    ['one', 'two'].map((id) => `${scenario.title}: ${id}`),
  );
});

describe('the runs of a question', () => {
  it('decide which choice is right', () => {
    const rightIn = (text: string) => rehearsed(text).choices.map(({ isRight }) => isRight);
    expect(rightIn(TEXT)).toEqual([false, true]);
    expect(rightIn(`${TEXT}postgresql: {synchronous_commit: local}`)).toEqual([true, false]);
  });

  it('need no prefix on metrics if there is one side', () => {
    const choices =
      '[{text: a, right_if: commits.lost > 0}, {text: b, right_if: commits.lost < 1}]';
    const text = TEXT.replace(/sides:.*/s, `{sides: [sync], ask: Lost?, choices: ${choices}}`);
    expect(rehearsed(text).choices.map(({ isRight }) => isRight)).toEqual([false, true]);
  });

  it.each([
    ['at: 2s', 2],
    ['event: fault.began, count: 2', 6],
    ['event: fault.began, at: 5s', 5],
    ['event: fault.began, at: 1s', 3],
    ['when: commits.lost > 0', 7],
    ['when: servers.pg1.tables.pgbench_accounts.dead_tuples * commits.lost > 0', 7],
    ['when: [servers.pg1.xmin_horizon.age < 1h, servers.pg1.wal.size > 0, commits.lost > 0]', 7],
    ['when: servers.pg2.replication.replay_lag > 2s', 5],
  ])('pause at {%s} after %d s, and are otherwise unchanged', (condition, second) => {
    const text = TEXT.replace('when: commits.at_risk > 20', condition);
    const { scenario, pauses, results } = rehearsed(text);
    const { time } = pauses.find(({ moment }) => moment.variants.length === 1)!;
    // The lag starts with the first write after the cut, and writes are 50 ms apart on average.
    expect(time).toBeGreaterThanOrEqual(second);
    expect(time).toBeLessThan(second + 0.3);
    expect(results[0]).toEqual(play(scenario).result);
  });

  it('do not pause at a moment that is missing on one of its sides', () => {
    const { pauses } = rehearsed(TEXT.replace('side: async, ', ''));
    expect(pauses.map(({ time }) => Math.round(time))).toEqual([3, 7]);
  });
});

describe('a mistake in a question', () => {
  it.each([
    ['[async, sync]', '[async, ^synk]', 'is not a variant'],
    ['[async, sync]', '[async, ^base]', 'already the first side'],
    ['    setup:', '    ^answer:', 'is not a setting of a question'],
    ['[base.commits.lost', '[^commits.lost', 'start it with "base." or "variants.sync."'],
    ['[base.commits.lost', '[^base.commits.lots', 'base.commits.lost'],
    ['[base.commits.lost >', '[base.commits.lost ^=', 'not a comparison operator'],
    ['event: fault.began', 'event: ^fault.begun', 'fault.began'],
    ['event: fault.began', 'at: ^13s', 'after the end'],
    ['event: fault.began', 'at: 1s, count: ^2', 'without `event`'],
    ['{event: fault.began, ', '^{', 'needs `at`'],
    ['side: async', 'side: ^left', 'is not a side'],
    ['commits.at_risk > 20', '0 < ^failover.count', 'a moment needs a gauge'],
    ['commits.at_risk', '^servers.pg3.connections', 'pg3'],
    ['metric: commits.lost', 'metric: ^commits.lots', 'commits.lost'],
    [
      '    figures:',
      '    headline: {label: a, metric: ^commits.lots}\n    figures:',
      'commits.lost',
    ],
    ['    figures:', '    show: [lag, ^lsn]\n    figures:', 'wal_position'],
    ['    figures:', '    chart: ^latency.p51\n    figures:', 'is not a chart'],
    ['{postgresql.synchronous_commit: local}', '^{duration: soon}', 'duration'],
    ['{postgresql.synchronous_commit: local}', '^{}', 'exactly one change'],
    ['      prompt:', '      expect: [^commits.lots > 0]\n      prompt:', 'commits.lost'],
  ])('is located: %s as %s', (from, to, message) => expectProblem(from, to, message, false));

  it.each([
    ['{event: fault.began', '^{event: fault.ended', 'never happens in "async" or "sync"'],
    ['choices:', '^choices:\n      - {text: Any, right_if: base.commits.lost > 0}', '2 are right'],
    [
      '      prompt:',
      '      expect: ^[commits.lost == variants.sync.commits.lost]\n      prompt:',
      'does not end with',
    ],
  ])('is found by its runs: %s as %s', (from, to, message) =>
    expectProblem(from, to, message, true),
  );

  it('does not stop a run whose --set removes a side', () => {
    expect(loadScenario(TEXT, { set: ['variants=null'] }).ok).toBe(true);
  });
});
