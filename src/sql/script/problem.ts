import { declaring, type Effect, type Evidence, GAP_KINDS } from '../../unmodelled/effects.ts';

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

/** `none` is for a guess or an assumed value, or an error too small to decide a sensible limit. */
export const SQL_GAPS = ['none', ...GAP_KINDS] as const;

/**
 * How a run differs from Postgres where SQL is skipped, simplified or guessed. A requirement that
 * the gap could break is undecided.
 */
export type SqlGap = (typeof SQL_GAPS)[number];

/** A located warning: the script runs, but the model ignores or guesses something here. */
export interface ScriptWarning extends ScriptProblem {
  readonly gap: SqlGap;
  readonly evidence?: Evidence;
}

export function warningAt(
  at: { readonly offset: number; readonly text: string },
  why: string,
  gap: SqlGap | Effect,
): ScriptWarning {
  const declared = typeof gap === 'string' ? { gap } : declaring(gap);
  return { offset: at.offset, token: at.text, why, candidates: [], ...declared };
}
