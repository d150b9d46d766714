/**
 * Compares a simulated value with a published one. `npm run validate:published` collects the
 * comparisons in reports/published.md, so the table shows exactly what the tests assert.
 */
import { appendFileSync } from 'node:fs';
import { expect } from 'vitest';
import { type PublishedRow, ROWS_VARIABLE } from '../../validation/published/table.ts';

export interface Tolerance {
  readonly text: string;
  accepts(simulated: number, published: number): boolean;
}

/** A relative error below `percent`. */
export const within = (percent: number): Tolerance => ({
  text: `±${percent}%`,
  accepts: (simulated, published) => Math.abs(simulated / published - 1) < percent / 100,
});

/** A difference below `amount`, in the quantity's unit. */
export const plusMinus = (amount: number): Tolerance => ({
  text: `±${amount}`,
  accepts: (simulated, published) => Math.abs(simulated - published) < amount,
});

export const between = (low: number, high: number): Tolerance => ({
  text: `${low} to ${high}`,
  accepts: (simulated) => simulated > low && simulated < high,
});

export const above = (low: number): Tolerance => ({
  text: `above ${low}`,
  accepts: (simulated) => simulated > low,
});

export const below = (high: number): Tolerance => ({
  text: `below ${high}`,
  accepts: (simulated) => simulated < high,
});

interface Notes {
  /** A value of the scenario or the model was chosen to give this figure. */
  readonly calibrated?: boolean;
  /** The cause of a known miss, which is reported but does not fail the test. */
  readonly knownMiss?: string;
}

/** Returns the comparison function for one source, given as Markdown. */
export function publishedIn(source: string) {
  return (
    quantity: string,
    simulated: number,
    published: number,
    tolerance: Tolerance,
    { calibrated = false, knownMiss }: Notes = {},
  ): void => {
    const met = tolerance.accepts(simulated, published);
    const row: PublishedRow = {
      ...{ source, quantity, published, simulated, tolerance: tolerance.text, calibrated, met },
      cause: knownMiss ?? null,
    };
    const file = process.env[ROWS_VARIABLE];
    if (file) appendFileSync(file, `${JSON.stringify(row)}\n`);
    const values = `simulated ${simulated}, published ${published}, allowed ${tolerance.text}`;
    expect(Number.isFinite(simulated), `${quantity}: ${values}`).toBe(true);
    if (knownMiss === undefined) expect(met, `${quantity}: ${values}`).toBe(true);
  };
}
