/** The answer that `pgherd explain` begins with: what happened, and its main cause. */
import { formatSeconds } from '../../kernel/format.ts';
import { downtimesOf, isSlowedByFault, lengthOf } from '../../measure/outages/downtime.ts';
import { read } from '../../measure/reading.ts';
import type { Outage, RunEvent, RunResult } from '../../measure/result.ts';
import { busyShares } from '../../measure/utilization/busy-time.ts';
import { plainText } from '../html/markup.ts';
import { hasFullPool } from '../pool-notes.ts';
import { mainResultTable } from '../result-table.ts';
import { faultsOf } from '../terminal/events.ts';
import {
  begunPhases,
  idleInTransaction,
  meaningOf,
  phaseLabel,
  titleOf,
} from '../terminal/outages.ts';
import { formatValue } from '../units.ts';
import { findings } from './findings.ts';

/** A downtime counts from the last success, which may be this many seconds before its fault. */
const LAST_SUCCESS = 0.5;

/** `isMetastable` means that an overload outlasted the fault or surge that started it. */
export function explanation(run: RunResult, isMetastable: boolean): string {
  const found = findings(mainResultTable([run]), [run.variant], 'variant').slice(0, 1);
  return [...found.map(plainText), ...mainCause(run, isMetastable)].join(' ');
}

function mainCause(run: RunResult, isMetastable: boolean): string[] {
  if (isMetastable) return ['The overload sustains itself after its cause has ended.'];
  if (read(run.metrics).exceeds('split_brain.duration'))
    return ['A primary was not fenced, so two servers ran as primary at once.'];
  const [loss] = read(run.metrics).exceeds('commits.lost') ? run.losses : [];
  const causes = [...(loss ? [`Cause of the loss: ${loss.cause}.`] : []), ...downtimeCause(run)];
  return causes.length > 0 ? causes : latencyCause(run);
}

/** Explains the longest downtime by the outage that covers it, or else by the fault before it. */
function downtimeCause(run: RunResult): string[] {
  const { outages } = run;
  const seconds = (outage: Outage) => lengthOf(outage) ?? Number.MAX_VALUE;
  const [outage] = outages.toSorted((a, b) => seconds(b) - seconds(a));
  const [gap] = downtimesOf(run).toSorted((a, b) => b.until - b.from - (a.until - a.from));
  const hasEnded = !outage || lengthOf(outage) !== null;
  const isElsewhere =
    gap && (!outage || outage.at > gap.until || outage.at + seconds(outage) < gap.from);
  const isWait = outage?.kind === 'confirmation' || outage?.kind === 'storage';
  const fault =
    hasEnded && (isElsewhere || isWait) && faultBefore(run, isElsewhere ? gap.from : outage!.at);
  if (fault) {
    const subject = isElsewhere ? 'The longest downtime' : `The outage (${titleOf(outage!)})`;
    return [`${subject} follows this at ${formatSeconds(fault.t)}: ${fault.text}.`];
  }
  return outage ? [`The ${outages.length > 1 ? 'longest ' : ''}outage ${mainPhase(outage)}.`] : [];
}

/** Returns the last start or end of a fault by that second; of simultaneous ones, the first. */
function faultBefore(run: RunResult, second: number): RunEvent | undefined {
  const faults = faultsOf([run]);
  const last = faults.findLast(({ t }) => t <= second + LAST_SUCCESS);
  return faults.find(({ t }) => t === last?.t);
}

function latencyCause(run: RunResult): string[] {
  const normalUntil = isSlowedByFault(run) ? run.periods!.before!.until : Number.POSITIVE_INFINITY;
  const fault = faultsOf([run]).find(({ t }) => t >= normalUntil);
  const holding = !fault && hasFullPool(run) ? idleInTransaction(run.metrics) : [];
  if (holding.length > 0) return holding;
  const [wait] = busyShares(run.metrics);
  if (!wait) return [];
  const share = formatValue(wait.share, 'fraction');
  return [
    ...(fault ? [`Normal running ends at ${formatSeconds(fault.t)}: ${fault.text}.`] : []),
    `The main cost, at ${share} of the backends' busy time, is ${meaningOf(wait.event)}.`,
  ];
}

function mainPhase(outage: Outage): string {
  const [phases, total, title] = [begunPhases(outage), lengthOf(outage), titleOf(outage)];
  if (total === null)
    return `(${title}) is still in its ${phaseLabel(phases.at(-1)!.name)} phase at the end`;
  const { name, seconds } = phases.reduce((a, b) => (b.seconds! > a.seconds! ? b : a));
  const share = `${formatSeconds(seconds!)} of its ${formatSeconds(total)}`;
  return `(${title}) spends ${share} in the ${phaseLabel(name)} phase`;
}
