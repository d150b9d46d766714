/** The record of what an import mapped, guessed and ignored. */

/**
 * `mapped`: taken from the source as it is. `guessed`: the source does not say, so the user should
 * check it. `ignored`: in the source, but not in the scenario. `warning`: a source could be read
 * only in part.
 */
export type NoteKind = 'mapped' | 'guessed' | 'ignored' | 'warning';

/**
 * The marks that begin the comment on a value in an imported scenario. They are part of the file
 * format, because `size` and `capacity` read them from stored files: never reword them.
 */
export const MARKS = { guessed: 'guessed', mean: 'the mean over' } as const;

export interface Note {
  readonly kind: NoteKind;
  /** The file or server that the note is about; empty if it is about the whole import. */
  readonly source: string;
  /** Printed as it is, so it never contains a password or a column value. */
  readonly text: string;
}

/** Collects notes in order, each distinct note once. */
export class Notes {
  readonly all: Note[] = [];

  mapped(source: string, text: string): void {
    this.add({ kind: 'mapped', source, text });
  }

  guessed(source: string, text: string): void {
    this.add({ kind: 'guessed', source, text });
  }

  ignored(source: string, text: string): void {
    this.add({ kind: 'ignored', source, text });
  }

  warning(source: string, text: string): void {
    this.add({ kind: 'warning', source, text });
  }

  private add(note: Note): void {
    const { kind, source, text } = note;
    const isKnown = this.all.some(
      (each) => each.kind === kind && each.source === source && each.text === text,
    );
    if (!isKnown) this.all.push(note);
  }
}

/** Joins at most `limit` names with commas and counts the rest: `a, b and 3 more`. */
export function listOf(names: readonly string[], limit = 6): string {
  const shown = names.slice(0, limit).join(', ');
  return names.length > limit ? `${shown} and ${names.length - limit} more` : shown;
}
