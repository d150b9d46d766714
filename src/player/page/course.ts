/** The course: the list of lessons, and the lesson or form that the address's fragment names. */
import { h } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { prepareWorkers } from '../client.ts';
import type { Lesson, PlayerData } from '../protocol.ts';
import { DESIGNS_FRAGMENT, DesignsView } from './designs-view.ts';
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
  const form = fragment.split('/')[0] === DESIGNS_FRAGMENT ? data.designForm : undefined;
  useEffect(() => {
    const ofCourse = lesson ? `${lesson.title} · pgherd course` : 'pgherd course';
    document.title = form ? 'Compare designs · pgherd' : ofCourse;
    if (!lesson) prepareWorkers(2);
  }, [lesson, form]);
  if (form) return h(DesignsView, { data, form, fragment });
  if (!lesson) return lessonList(data, predictions);
  return h(LessonView, {
    key: lesson.id,
    data,
    lesson,
    prediction: predictions.get(lesson.id) ?? null,
    onPredict: (choice: number) => setPredictions(new Map(predictions).set(lesson.id, choice)),
  });
}

function lessonList({ lessons, designForm }: PlayerData, predictions: Predictions) {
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
    designForm &&
      h(
        'a',
        { href: DESIGNS_FRAGMENT, class: 'to-designs' },
        h('span', { class: 'number', 'aria-hidden': true }, '→'),
        h('b', null, 'Compare designs for your own load'),
        h('span', { class: 'why' }, 'Hardware, latency, downtime and cost of each, in one table.'),
      ),
    h('ol', null, lessons.map(item)),
  );
}
