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

const QUESTIONS = JSON.parse(
  readFileSync(new URL('public-questions.json', import.meta.url), 'utf8'),
);

test.each(sampleOf(QUESTIONS, 10))('$source', ({ options, design, status }) => {
  const words = [PGHERD, 'compare', ...options, '--estimate', '--jobs', '1'];
  const ended = spawnSync(process.execPath, words, { encoding: 'utf8' });
  const text = ended.stdout.trim();

  expect([ended.status, /^How (\S+) recovers/m.exec(text)?.[1] ?? null]).toEqual([status, design]);
  // The changes of several named designs stand in the second paragraph, and may fill the screen.
  const paragraphs = text.split('\n\n');
  const hasSeveral = (paragraphs[1]?.match(/^`\S+` (costs|has no price)/gm) ?? []).length > 1;
  const rest = paragraphs.toSpliced(1, Number(hasSeveral)).join('\n\n');
  expect(text.split('\n').length).toBeLessThanOrEqual(45);
  expect(rest.split('\n').length).toBeLessThanOrEqual(40);
  expect(rest.split(/\s+/).length).toBeLessThanOrEqual(350);
});
