/**
 * Public questions keep their answers, apart from the prices. In `public-questions.json`,
 * `acceptable` is the model-labelled right answer, and `design` is the one that pgherd recommends
 * or else calls the nearest. Check a change of `design` against `acceptable`.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { PGHERD } from '../../scripts/shared/program.ts';
import { sampleOf } from '../../scripts/tests/sample.ts';
import { expectBriefSummary } from '../report/summary-size.ts';

const QUESTIONS = JSON.parse(
  readFileSync(new URL('public-questions.json', import.meta.url), 'utf8'),
);

test.each(sampleOf(QUESTIONS, 10))('$source', ({ options, design, status }) => {
  const words = [PGHERD, 'compare', ...options, '--estimate', '--jobs', '1'];
  const ended = spawnSync(process.execPath, words, { encoding: 'utf8' });
  const text = ended.stdout.trim();

  expect([ended.status, /^How (\S+) recovers/m.exec(text)?.[1] ?? null]).toEqual([status, design]);
  expectBriefSummary(text);
});
