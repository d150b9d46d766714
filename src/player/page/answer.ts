/** A lesson's answer, with its figures from the runs on the screen and an experiment to try. */
import { h } from 'preact';
import { useState } from 'preact/hooks';
import type { Lesson } from '../protocol.ts';
import { revealedFigures } from '../reveal.ts';
import type { Playback } from './playback.ts';
import { noResults, resultsOf, sideHeads } from './results.ts';
import { badge, button, problemList } from './widgets.ts';

interface AnswerProps {
  readonly playback: Playback;
  readonly lesson: Lesson;
  readonly prediction: number;
}

export function Answer({ playback, lesson, prediction }: AnswerProps) {
  const isRight = prediction === lesson.answer;
  return h(
    'div',
    { class: 'answer' },
    h(
      'p',
      { role: 'status' },
      h('b', { class: isRight ? 'good' : 'bad' }, isRight ? '✓ Correct: ' : '✗ The answer is: '),
      h('b', null, lesson.choices[lesson.answer]),
    ),
    figureTable(playback, lesson),
    h('p', null, lesson.explanation),
  );
}

/** The lesson's suggestion for a change, with a button that makes it. */
export function Experiment({ playback, lesson }: Omit<AnswerProps, 'prediction'>) {
  const [problems, setProblems] = useState<readonly string[]>([]);
  const { side, path, value, prompt } = lesson.experiment;
  const apply = () =>
    playback.apply(playback.sides[side]!, { kind: 'setting', path, value }).then(setProblems);
  return h(
    'div',
    { class: 'experiment' },
    h(
      'p',
      null,
      badge(side),
      prompt,
      ' ',
      button('Try it', apply, { title: `${path} = ${value}` }),
    ),
    problemList(problems),
  );
}

/** A figure that the user's changes have altered is followed by its original value. */
function figureTable(playback: Playback, lesson: Lesson) {
  const results = resultsOf(playback);
  if (!results) return noResults(playback);
  const { sides } = playback;
  const originals = revealedFigures(
    lesson,
    sides.map(({ original }, i) => original ?? results[i]!),
  );
  const rows = revealedFigures(lesson, results).map(({ label, values }, row) => {
    const cells = values.map((text, i) => {
      const before = originals[row]!.values[i];
      return h('td', null, before !== text && h('span', { class: 'why' }, `${before} → `), text);
    });
    return h('tr', null, h('th', { scope: 'row' }, label), cells);
  });
  return h(
    'table',
    { class: 'results' },
    sides.some(({ changes }) => changes.length > 0) &&
      h('caption', { class: 'why' }, 'These figures include your changes.'),
    sideHeads(playback),
    h('tbody', null, rows),
  );
}
