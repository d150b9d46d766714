/** Names the fault, or the lasting cause, that goes with a finding. */
import type { RootCause, Symptom } from '../../measure/diagnosis.ts';
import type { RunResult } from '../../measure/result.ts';
import { html, type Markup } from '../html/markup.ts';
import type { Column } from '../result-table.ts';
import { withQuotes } from './sentences.ts';

/** The faults of a run are named without a diagnosis only if there are at most this many. */
const MOST_FAULTS = 2;

/** The words that say what happened. */
export interface Occasion {
  /** Begins the sentence, if the same happens in every variant. */
  readonly opening?: Markup;
  /** Otherwise follows the name of the variant in which it happens. */
  readonly ending?: Markup;
  /** The diagnosed cause, by which an answer knows that it has stated it. */
  readonly cause?: string;
}

/** What some variants suffer, by which their diagnosis is found. */
export interface Suffering {
  /** The variants that suffer most. */
  readonly columns: readonly Column[];
  /** By preference. */
  readonly symptoms: readonly Symptom['kind'][];
  /** The client group that suffers most, if that is known. */
  readonly group?: string | undefined;
}

/**
 * Returns the diagnosed cause of a harm. If it `mayOpen` the sentence, the faults that all variants
 * have take the place of an unknown cause.
 */
export function occasionOf(
  suffering: Suffering,
  columns: readonly Column[],
  mayOpen: boolean,
): Occasion {
  const runs = columns.map((each) => each.runs[0]!);
  const [causes = [], ...others] = suffering.columns.map((each) => causesOf(each, suffering));
  const [first] = causes;
  if (first === undefined) {
    const faults = mayOpen && sharedFaults(runs);
    const where = runs.length === 1 ? 'a run' : 'runs';
    return faults ? { opening: html`in ${where} in which ${faults}, ` } : {};
  }

  const latestFirst = causes.toSorted((a, b) => b.at! - a.at!);
  const link = latestFirst[0]!.at === latestFirst.at(-1)!.at ? ' and ' : ' after ';
  // A fault that only prepares the harm needs no details.
  const texts = latestFirst.map(({ kind, text }, i) =>
    i > 0 && link === ' after ' && kind === 'partition' ? 'a network partition' : text,
  );
  const events = withQuotes(texts.join(link));
  // A cause can name the fault behind it, and one sentence should not have "when" twice.
  const conjunction = causes.some((each) => each.namesFault) ? 'because' : 'when';
  const isShared = columns.every((column) =>
    column.runs.some((run) => causes.every((cause) => hasEvent(run, cause))),
  );
  const cause = first.text;
  if (first.at !== undefined && isShared && mayOpen)
    return { cause, opening: html`${conjunction} ${events}, ` };
  if (others.some(([other]) => other?.text !== cause)) return {};
  if (first.at === undefined)
    return { cause, ending: html`, because ${withQuotes(first.standalone ?? cause)}` };
  return { cause, ending: html`${conjunction === 'when' ? '' : ','} ${conjunction} ${events}` };
}

/** States the faults of the runs, if they are few and the same in each. */
export function sharedFaults(runs: readonly RunResult[]): Markup | null {
  const [text, ...others] = new Set(
    runs.map(({ namedFaults = [] }) =>
      namedFaults.length > MOST_FAULTS ? '' : namedFaults.map((each) => each.text).join(' and '),
    ),
  );
  return text && others.length === 0 ? withQuotes(text) : null;
}

/** Returns the causes in the first of a variant's seeds that has any. */
function causesOf({ runs }: Column, suffering: Suffering): RootCause[] {
  return runs.map((run) => causesIn(run, suffering)).find(({ length }) => length > 0) ?? [];
}

/** Lost commits need a fault that holds WAL back and one that ends the primary, so both count. */
function causesIn(run: RunResult, { symptoms, group }: Suffering): RootCause[] {
  const { diagnoses = [], namedFaults = [] } = run;
  const own = symptoms
    .flatMap((kind) => diagnoses.filter(({ symptom }) => symptom.kind === kind))
    .find(({ clients }) => group === undefined || clients.includes(group));
  if (!own?.cause) return [];
  const { at, text } = own.cause;
  if (at === undefined || own.symptom.kind !== 'loss') return [own.cause];
  const isBlamed = (fault: RootCause) => diagnoses.some(({ cause }) => cause?.text === fault.text);
  const later = namedFaults.find((each) => each.at! >= at && each.text !== text && isBlamed(each));
  return later ? [own.cause, later] : [own.cause];
}

function hasEvent({ namedFaults = [], diagnoses = [] }: RunResult, { text }: RootCause): boolean {
  return [...namedFaults, ...diagnoses.map(({ cause }) => cause)].some(
    (each) => each?.text === text,
  );
}
