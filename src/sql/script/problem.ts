/** An error in a script, with its location. */
export interface ScriptProblem {
  /** The character offset in the script. */
  readonly offset: number;
  /** The offending token. */
  readonly token: string;
  readonly why: string;
  /** Valid words from which to suggest the closest. */
  readonly candidates: readonly string[];
}

/**
 * Thrown at the first error in a command. `parse.ts` catches it and continues with the next
 * command, so callers of the parser never see it.
 */
export class Refusal extends Error implements ScriptProblem {
  readonly offset: number;
  readonly token: string;
  readonly why: string;
  readonly candidates: readonly string[];

  constructor(
    at: { readonly offset: number; readonly text: string },
    why: string,
    candidates: readonly string[] = [],
  ) {
    super(why);
    this.offset = at.offset;
    this.token = at.text;
    this.why = why;
    this.candidates = candidates;
  }
}

/** A located warning: the script runs, but the model ignores or guesses something here. */
export function warningAt(
  at: { readonly offset: number; readonly text: string },
  why: string,
): ScriptProblem {
  return { offset: at.offset, token: at.text, why, candidates: [] };
}
