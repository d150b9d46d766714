import type { Remedy } from '../../components/causes/catalog.ts';
import type { ExplainedPhase, ExplainedPhases } from '../../components/outage-causes.ts';
import { theClients } from '../../measure/names.ts';
import { lengthOf } from '../../measure/outages/downtime.ts';
import { type Match, read } from '../../measure/reading.ts';
import type { Outage, RunResult } from '../../measure/result.ts';
import { LIMIT_STEPS } from '../../measure/waits/steps.ts';
import { heldWritesOf, lateLines, outageLines, phaseRows } from '../../report/terminal/outages.ts';
import { type Style, wrap } from '../../report/terminal/style.ts';
import type { Blockage } from '../../run/causes/blockages.ts';
import { StatedFigures } from '../../run/judge/stated.ts';

/** A period of downtime that `pgherd explain` reports. */
export interface Delay {
  lines(style: Style): string[];
  /** Settings that might shorten it; each gets a what-if run. */
  readonly remedies: readonly Remedy[];
  /** Those of `remedies` that are reported only if they end it or halve it. */
  readonly guesses?: readonly Remedy[];
  /** Returns its length in another run, in seconds, or null if it did not happen there. */
  lengthIn(run: RunResult): number | null;
  /** Returns a run's write downtime, if `lengthIn` counts from a fault instead. */
  downtimeIn?(run: RunResult): number | null;
  /** Returns the outages of another run that correspond to it. */
  outagesIn(run: RunResult): Outage[];
}

/** Phases shorter than this share of the outage get no what-if run. */
const LEAST_SHARE = 0.05;

const NO_SPACE: ExplainedPhase = {
  why: 'the disk is full, so the server panics again at each start until space is freed',
  remedies: [],
  instead: [],
};
const FULL_DISK: ExplainedPhases = { down: NO_SPACE, recovery: NO_SPACE };

/** Returns one delay per outage, with its phases and their causes. */
export function outageDelays(run: RunResult, usual: readonly ExplainedPhases[]): Delay[] {
  const causes = run.outages.map((each, i) => (lacksSpace(each, run) ? FULL_DISK : usual[i]!));
  const withoutWrites = new StatedFigures(run).value('outage.write');
  const delays = run.outages.map(
    (outage, i): Delay => ({
      lines: (style) =>
        outageLines(outage, causes[i]!, withoutWrites, style, heldWritesOf(run, outage)),
      remedies: [...remediesToTry(run, outage, causes[i]!), ...guessesIn(causes[i]!)],
      guesses: guessesIn(causes[i]!),
      lengthIn: (other) => totalOf(matching(other, run, i)),
      downtimeIn: writeDowntimeOf,
      outagesIn: (other) => matching(other, run, i),
    }),
  );
  return delays.filter((_, i) => !isRetirement(run.outages[i]!, run));
}

/** Returns the write downtime as the table states it; Infinity if it lasts to the end. */
function writeDowntimeOf(run: RunResult): number | null {
  if (read(run.metrics).exceeds('outage.write.ongoing')) return Infinity;
  return new StatedFigures(run).value('outage.write');
}

/** Whether a restart never ends because the server keeps panicking on a full disk. */
function lacksSpace(outage: Outage, { metrics }: RunResult): boolean {
  const panicsAgain = read(metrics).exceeds(`servers.${outage.from}.panics`, 1);
  return outage.kind === 'restart' && lengthOf(outage) === null && panicsAgain;
}

/** Returns the downtime of a client group that waits for a lock. */
export function blockedDelay({ group, blocker, remedies }: Blockage): Delay {
  return {
    lines: (style) => [
      style.strong(`  ${theClients(blocker)} block ${theClients(group)}`),
      ...remedies
        .flatMap(({ why }) => wrap(why, style.width - 4))
        .map((line) => style.faint(`    ${line}`)),
    ],
    remedies,
    lengthIn({ metrics }) {
      const own = read(metrics, `clients.${group}`);
      if (own.exceeds('outage.{read,write}.ongoing')) return Infinity;
      return own.ranked('outage.{read,write}')[0]?.value || null;
    },
    outagesIn: () => [],
  };
}

function guessesIn(causes: ExplainedPhases): Remedy[] {
  return Object.values(causes).flatMap(({ guesses = [] }) => guesses);
}

/** Whether a server was shut down for good, as in a cutover, and no client suffers from that. */
function isRetirement({ kind, shutDown, phases, from }: Outage, { diagnoses }: RunResult): boolean {
  if (kind !== 'restart' || !shutDown || phases[0]!.seconds !== null || !diagnoses) return false;
  return !diagnoses.some(({ cause, absent }) => absent === from || cause?.subject === from);
}

/** Returns the settings that control the long phases, or the phase that never ended. */
function remediesToTry(run: RunResult, outage: Outage, causes: ExplainedPhases): Remedy[] {
  const total = lengthOf(outage);
  const isLong = (seconds: number | null) =>
    total === null ? seconds === null : seconds! > total * LEAST_SHARE;
  const long = phaseRows(outage, heldWritesOf(run, outage)).filter(({ seconds }) =>
    isLong(seconds),
  );
  return long.flatMap(({ name }) => (name && causes[name]?.remedies) ?? []);
}

/**
 * Returns the outages of another run that correspond to outage number `place` of `first`: by index
 * if both runs have as many, otherwise by overlapping time.
 */
function matching({ outages }: RunResult, first: RunResult, place: number): Outage[] {
  if (outages.length === first.outages.length) return [outages[place]!];
  const wanted = first.outages[place]!;
  return outages.filter((each) => each.at < endOf(wanted) && endOf(each) > wanted.at);
}

/** Returns the total length in seconds; null if there is no outage. */
function totalOf(outages: readonly Outage[]): number | null {
  if (outages.length === 0) return null;
  return outages.reduce((sum, each) => sum + (lengthOf(each) ?? Infinity), 0);
}

const endOf = (outage: Outage) => outage.at + (lengthOf(outage) ?? Infinity);

const longestOf = ({ metrics }: RunResult, group: string) =>
  read(metrics).value(`clients.${group}.outage.write`);

/**
 * Returns the client groups whose write downtime exceeded every outage. An outage ends when the
 * first client writes again, but other groups may take minutes to find the new primary. A group
 * that was seen to wait at a limit, such as a lock, had no trouble finding it.
 */
export function lateGroups(run: RunResult): string[] {
  const known = run.outages.map((outage) => lengthOf(outage) ?? Infinity);
  const all = read(run.metrics);
  const overall = all.all('outage.write').map(({ value }) => value);
  const longest = known.length > 0 ? Math.max(...known, ...overall) : 0;
  const isLate = ({ value }: Match) => value > longest * (1 + LEAST_SHARE) + 1;
  return all
    .all('clients.<clients>.outage.write')
    .filter(isLate)
    .map(({ subject }) => subject)
    .filter((group) => !waitsAtLimit(run, group));
}

function waitsAtLimit({ diagnoses = [] }: RunResult, group: string): boolean {
  return diagnoses.some(
    ({ symptom, clients, cause }) =>
      symptom.kind === 'downtime' &&
      clients.includes(group) &&
      (cause?.blocker !== undefined || LIMIT_STEPS.some((kind) => kind === cause?.kind)),
  );
}

/** Returns one delay per late group, explaining how the group finds the primary. */
export function lateDelays(run: RunResult, causes: ReadonlyMap<string, ExplainedPhase>): Delay[] {
  return [...causes].map(([group, cause]) => ({
    lines: (style) => lateLines(group, longestOf(run, group)!, cause, style),
    remedies: cause.remedies,
    guesses: cause.guesses ?? [],
    lengthIn: (other) =>
      read(other.metrics).exceeds(`clients.${group}.outage.write.ongoing`)
        ? Infinity
        : longestOf(other, group),
    outagesIn: (other) => other.outages,
  }));
}
