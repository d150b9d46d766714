/** A lesson's terms and SQL, and what a real server would show. */

import { type ComponentChildren, h } from 'preact';
import type { Frame } from '../../frame-model.ts';
import type { ClientScript, Lesson } from '../../lessons/model.ts';
import type { Playback } from '../playback.ts';
import { badge } from '../widgets.ts';

/** About this many characters of large SQL fit on one line of a slide. */
const SLIDE_COLUMNS = 50;

interface ListedScript extends ClientScript {
  /** The sides that run it. */
  readonly own: ReadonlySet<number>;
  /** The indexes of the lines without which the other side runs it too. */
  readonly added?: ReadonlySet<number>;
}

export function termList({ terms }: Lesson): ComponentChildren {
  const entries = terms.map(([term, meaning]) =>
    h('div', null, h('dt', null, `${term}: `), h('dd', null, meaning)),
  );
  return entries.length > 0 && h('dl', { class: 'terms' }, entries);
}

/** Marks an author's text, which describes the unchanged runs, once the user has changed one. */
export function qualifyText({ isChanged }: Playback, text: string | undefined): ComponentChildren {
  return text && [isChanged && h('b', null, 'Without your changes: '), text];
}

/** Shows the SQL that the clients run. A script that only one side runs has that side's letter. */
export function scriptList({ sides }: Playback, lesson: Lesson): ComponentChildren {
  const scripts = new Map<string, ListedScript>();
  for (const [side, { recording }] of sides.entries()) {
    for (const script of recording?.start.scripts ?? lesson.sides[side]!.scripts) {
      const key = JSON.stringify(script);
      scripts.set(key, { ...script, own: new Set(scripts.get(key)?.own).add(side) });
    }
  }
  const listed = mergeExtensions([...scripts.values()]);
  const rows = listed.map(({ name, lines, own, added }) => {
    const badges = own.size < sides.length && [...own].map(badge);
    const code = (line: string, index: number): ComponentChildren =>
      added?.has(index)
        ? h('code', { class: 'added' }, `${line} `)
        : h('code', { class: added || /^(\\s|--)/.test(line) ? 'why' : '' }, `${line} `);
    const key = added && h('span', { class: 'added-key' }, badges, 'adds the marked lines. ');
    return [h('b', null, !added && badges, name), h('span', null, key, lines.map(code))];
  });
  const attributes = { class: 'scripts', 'aria-label': 'The SQL that clients run', tabIndex: 0 };
  const lines = listed.flatMap((script) => script.lines);
  const height = lines.reduce((sum, { length }) => sum + Math.ceil(length / SLIDE_COLUMNS), 0);
  const style = { '--lines': String(height + rows.length) };
  return rows.length > 0 && h('section', { ...attributes, style }, rows);
}

/** Lists a script once if one side only adds lines to the other's, so that those stand out. */
function mergeExtensions(scripts: readonly ListedScript[]): ListedScript[] {
  const merged = new Map(scripts.map((script) => [script, script]));
  for (const longer of scripts) {
    const shorter = scripts.find(
      ({ name, own }) => name === longer.name && own.isDisjointFrom(longer.own),
    );
    if (!shorter) continue;

    const added = new Set<number>();
    for (const [index, line] of longer.lines.entries())
      if (line !== shorter.lines[index - added.size]) added.add(index);
    if (longer.lines.length - added.size < shorter.lines.length) continue;

    merged.set(longer, { ...longer, added }).delete(shorter);
  }
  return [...merged.values()];
}

/** Shows the lesson's message on a side, once that side's run has produced it. */
export function printedMessage({ message }: Lesson, frame: Frame | null): ComponentChildren {
  if (!message || !frame?.message) return null;
  const source = h('span', { class: 'why' }, `${message.source}: `);
  return h('p', { class: 'printed' }, source, h('samp', null, frame.message));
}

/** Shows the lesson's message and its query. */
export function realServer({ message, query }: Lesson, playback: Playback): ComponentChildren {
  const printed = playback.recordings.flatMap(({ frames }) => frames.at(-1)?.message ?? []);
  const text = message?.text ?? printed[0];
  const origin = message?.text ? 'an example, not from this run' : 'from this run';
  return h(
    'div',
    { class: 'real-server' },
    text && [h('b', null, `${message?.source} (${origin})`), h('pre', null, text)],
    query && [h('b', null, 'To see the same on a real server'), h('pre', null, query)],
  );
}
