/** The course: the list of lessons, and the lesson that the address's fragment names. */
import { h } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { prepareWorkers } from '../client.ts';
import type { Lesson, PlayerData } from '../protocol.ts';
import { LessonView } from './lesson-view.ts';

/** The index of the choice that the student made, by lesson id. */
type Predictions = ReadonlyMap<string, number>;

export function Course({ data }: { readonly data: PlayerData }) {
  const [fragment, setFragment] = useState(location.hash);
  const [predictions, setPredictions] = useState<Predictions>(new Map());
  useEffect(() => {
    const onChange = () => setFragment(location.hash);
    addEventListener('hashchange', onChange);
    onChange();
    return () => removeEventListener('hashchange', onChange);
  }, []);
  const lesson = data.lessons.find(({ id }) => `#${id}` === fragment);
  useEffect(() => {
    document.title = lesson ? `${lesson.title} · pgherd course` : 'pgherd course';
    if (!lesson) prepareWorkers(2);
  }, [lesson]);
  if (!lesson) return lessonList(data.lessons, predictions);
  return h(LessonView, {
    key: lesson.id,
    data,
    lesson,
    prediction: predictions.get(lesson.id) ?? null,
    onPredict: (choice: number) => setPredictions(new Map(predictions).set(lesson.id, choice)),
  });
}

function lessonList(lessons: readonly Lesson[], predictions: Predictions) {
  const item = ({ id, title, question }: Lesson, index: number) =>
    h(
      'li',
      null,
      h(
        'a',
        { href: `#${id}` },
        h('span', { class: 'number' }, index + 1),
        h('b', null, title, predictions.has(id) && h('small', null, ' · predicted')),
        h('span', { class: 'why' }, question),
      ),
    );
  return h(
    'main',
    { class: 'course' },
    h('h1', null, 'Distributed PostgreSQL: predict, then watch'),
    h(
      'p',
      { class: 'why' },
      'Each lesson asks a question. Choose an answer, watch two simulated clusters side by side, ',
      'then change a setting or crash a server yourself.',
    ),
    h('ol', null, lessons.map(item)),
  );
}
