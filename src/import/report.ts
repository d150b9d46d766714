import type { Note, NoteKind } from './notes.ts';
import { printable } from './secrets.ts';

const HEADINGS: Readonly<Record<NoteKind, string>> = {
  mapped: 'Mapped',
  guessed: 'Guessed',
  ignored: 'Ignored',
  warning: 'Warnings',
};

/** The notes of an import by kind, as text for a terminal. */
export function renderNotes(notes: readonly Note[]): string {
  const sources = new Set(notes.map(({ source }) => source).filter(Boolean));
  const sections = Object.entries(HEADINGS).flatMap(([kind, heading]) => {
    const lines = notes
      .filter((note) => note.kind === kind)
      .map(({ source, text }) => (source && sources.size > 1 ? `${source}: ${text}` : text))
      .map((line) => `  - ${printable(line)}\n`);
    return lines.length > 0 ? [`${heading}\n${lines.join('')}\n`] : [];
  });
  return sections.join('');
}
