/**
 * Fits the share of the rows that keys come from. Applications mostly use recent rows, whose pages
 * are cached and already have their full-page image, so uniform keys read and log too much.
 */
import type { MeasuredStatement } from '../../scenario/measured-model.ts';
import type { Call } from './samples.ts';
import { FactorSearch, type SearchRange } from './search.ts';
import type { Trials } from './trials.ts';
import { hasParameters } from './work.ts';

const BY_WAL: SearchRange = { least: 0.001, most: 1, tolerance: 1.12, elasticity: 0.3 };
const BY_READS: SearchRange = { least: 0.0001, most: 1, tolerance: 1.5, elasticity: 1.2 };
/** A statement's excess of WAL is left alone below this share of all WAL. */
const LEAST_WAL_SHARE = 0.03;
/** Excess reads are left alone below this share of all buffer accesses. */
const LEAST_READ_SHARE = 0.005;

export class Locality {
  private readonly trials: Trials;
  /** One share for all statements, since they compete for the same buffers. */
  private readonly general = new FactorSearch(BY_READS);
  /** A further share of that, for each statement that writes. */
  private readonly writers = new Map<string, FactorSearch>();

  constructor(trials: Trials) {
    this.trials = trials;
  }

  get isDone(): boolean {
    return [this.general, ...this.writers.values()].every(({ isDone }) => isDone);
  }

  /** The shares other than 1, by statement. */
  get shares(): ReadonlyMap<string, number> {
    return new Map(
      [...this.trials.measured.statements.keys()].flatMap((key): [string, number][] => {
        const share = this.general.factor * (this.writers.get(key)?.factor ?? 1);
        return share < 1 && hasParameters(this.trials, key) ? [[key, share]] : [];
      }),
    );
  }

  /** Takes the outcome of a run with `shares`, and moves them on. */
  observe(calls: ReadonlyMap<string, Call>): void {
    const { statements, periodSeconds } = this.trials.measured;
    const sum = (of: (own: MeasuredStatement, call: Call) => number) =>
      [...statements].reduce((all, [key, own]) => {
        const call = calls.get(key);
        return call ? all + own.rate * of(own, call) : all;
      }, 0);
    const before = this.general.factor;
    const slack = LEAST_READ_SHARE * sum((_, call) => call.buffers);
    const [server, model] = [sum((own, call) => own.reads ?? call.reads), sum((_, c) => c.reads)];
    this.general.observe((model + slack) / (server + slack) || 1);
    // Without the real rate, the number of images per call means nothing.
    if (periodSeconds === null || this.general.factor !== before) return;
    const allWal = sum((own) => own.walBytes ?? 0);
    // An image goes to the first statement that changes its page, so one's excess may be another's
    // deficit.
    const allExcess = sum((own, call) => call.walBytes - (own.walBytes ?? call.walBytes));
    for (const [key, { rate, walBytes }] of statements) {
      const call = calls.get(key);
      if (!call || !walBytes || !hasParameters(this.trials, key)) continue;
      const excess = Math.min(call.walBytes - walBytes, allExcess / rate);
      const matters = rate * excess > LEAST_WAL_SHARE * allWal;
      if (matters && !this.writers.has(key)) this.writers.set(key, new FactorSearch(BY_WAL));
      this.writers.get(key)?.observe(1 + excess / walBytes);
    }
  }

  finish(): void {
    for (const search of [this.general, ...this.writers.values()]) search.finishAhead();
  }
}
