/** Warnings as data. A program reads the code and the data; the text may be reworded. */

import type { Declared } from './uncertainty/gaps.ts';

/** The kinds of warning that say that something is left out. Each must declare its gap. */
export type OmissionCode =
  | 'ignored-key'
  | 'approximated-sql'
  | 'model-limit'
  | 'unreachable-rate'
  | 'outside-run'
  | 'ambiguous-rate';

/** The kinds of warning that loading a scenario gives. See docs/reference/warnings.md. */
export type ScenarioWarningCode =
  | OmissionCode
  | 'unused-definition'
  | 'adjusted-value'
  | 'assumed-value'
  | 'guessed-statistics'
  | 'minor-guesses'
  | 'failed-calibration'
  | 'likely-mistake'
  | 'pinned-endpoint'
  | 'unbalanced-readers'
  | 'not-sold'
  | 'unmeasured-metric'
  | 'set-conflict';

/** A warning's code with its data. Times are in seconds, and utilizations are fractions. */
export type WarningData = { gap?: Declared } & (
  | { code: OmissionCode; gap: Declared; subject?: string }
  | {
      code: Exclude<ScenarioWarningCode, OmissionCode>;
      subject?: string;
      count?: number;
      assumption?: string;
    }
  | {
      code: 'still-down';
      operation: string;
      clients: string | null;
      cause: string;
      rootCause?: string;
      seconds: number;
      unfinished: number;
    }
  | { code: 'unserved'; clients: string; unfinished: number; seconds: number }
  | { code: 'dead-connection'; clients: string; server: string; remedy: readonly string[] }
  | { code: 'shared-host'; members: readonly string[]; remedy: readonly string[] }
  | { code: 'connection-limit'; server: string; limit: number; refused: number }
  | { code: 'cold-cache'; cache: string; filling: number }
  | { code: 'full-cache'; cache: string; rejected: number }
  | { code: 'burst-credits'; server: string; resource: 'disk' | 'network'; runOutAt: number }
  | { code: 'before-checkpoint' | 'estimated-write-back'; server: string; demand: number }
  | { code: 'partial-cycle'; server: string; seconds: number }
  | { code: 'disk-full' | 'wraparound'; server: string }
  | { code: 'late-errors'; sqlstates: readonly string[] }
  | { code: 'missed-expectation'; check: string }
  | { code: 'session-limit'; clients: string; sessions: number }
  | { code: 'within-noise' | 'within-error'; check: string }
  | { code: 'seed-dependent'; checks: readonly string[] }
  | { code: 'untested-invariant'; invariants: readonly string[] }
  | { code: 'flat-check'; check: string }
  | { code: 'unconfirmed' | 'deciding-event' }
  | { code: 'inexact-match'; verdict: 'fair' | 'poor' }
  | { code: 'unsupported-question'; question: string }
  | { code: 'unverified'; assumption?: string }
  | { code: 'left-out' }
  | { code: 'other-databases'; share: number }
  | { code: 'unmeasured-reads'; share: number }
  | { code: 'few-transactions'; transactions: number }
  | { code: 'burstable-cpu'; instance: string }
  | { code: 'regional-price'; regions: readonly string[] }
  | { code: 'thin-margin'; cpu: number }
  | { code: 'outgrown'; days: number }
  | { code: 'inexact-cost' | 'inexact-estimate' | 'simulated-in-full' | 'undecided' }
  | { code: 'trade-off' | 'scenario-warnings' }
);

export type Warning = WarningData & { text: string };

/** The fields in which a result holds its warnings. */
export interface Warned {
  warnings: string[];
  /** The same warnings with their codes; absent if there are none. */
  codedWarnings?: Warning[];
  /** The names in `accept_gaps` of the warnings' subjects that are no keys. Not in the JSON. */
  gapNames?: Readonly<Record<string, string>>;
}

/** Returns the fields of a result that has these warnings. */
export function warningFields(all: Warning[]): Warned {
  const coded = all.map(withoutEmptyGap);
  return { warnings: all.map(({ text }) => text), ...(all.length > 0 && { codedWarnings: coded }) };
}

/** A result lists only the gaps that exist. */
function withoutEmptyGap(warning: Warning): Warning {
  const { gap, ...rest } = warning;
  return gap === 'none' ? (rest as Warning) : warning;
}

/** Returns a result's warnings with their codes. */
export function codedWarnings(result: Readonly<Warned>): Warning[] {
  return [...(result.codedWarnings ?? [])];
}

/** Returns the fields of a result with `first` before its other warnings, each text once. */
export function withFirstWarnings(first: readonly Warning[], result: Readonly<Warned>): Warned {
  const isOther = ({ text }: Warning) => first.every((each) => each.text !== text);
  return warningFields([...first, ...codedWarnings(result).filter(isOther)]);
}

/** Returns the warning in a list if `condition` is truthy, and otherwise an empty list. */
export function warnIf(condition: unknown, data: WarningData, text: string): Warning[] {
  return condition ? [{ ...data, text }] : [];
}
