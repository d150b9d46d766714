import { formatInstant } from '../../kernel/format.ts';

/** A consistency check that must hold in every run. A failure is an internal error. */
export interface ConsistencyCheck {
  /** Checks state that is too costly to check on every event. Called about 200 times per run. */
  sample?(): void;
  /** Returns one message per kind of violation. Called when the run is over. */
  violations(): string[];
}

/** Keeps the first violation of each kind and counts the rest. */
export class Violations {
  private readonly first = new Map<string, { text: string; more: number }>();

  /** Records a violation. `text` is called only for the first of each kind. */
  add(at: number, kind: string, text: () => string): void {
    const known = this.first.get(kind);
    if (known) known.more++;
    else this.first.set(kind, { text: `${text()} at ${formatInstant(at)} (${at} ns)`, more: 0 });
  }

  messages(): string[] {
    return [...this.first.values()].map(({ text, more }) =>
      more > 0 ? `${text}, and ${more} more times` : text,
    );
  }
}

/** Equal within a relative error of 1e-9, which allows for rounding in long sums. */
export function isClose(a: number, b: number): boolean {
  return Math.abs(a - b) <= 1e-9 * Math.max(Math.abs(a), Math.abs(b), 1);
}
