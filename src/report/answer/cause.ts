/** The answer that `pgherd explain` begins with: what happened, and its main cause. */
import { formatSeconds } from '../../kernel/format.ts';
import { downtimesOf, lengthOf } from '../../measure/outages/downtime.ts';
import { read } from '../../measure/reading.ts';
import type { Outage, RunResult } from '../../measure/result.ts';
import { busyShares } from '../../measure/utilization/busy-time.ts';
import { plainText } from '../html/markup.ts';
import { mainResultTable } from '../result-table.ts';
import { faultsOf } from '../terminal/events.ts';
import { begunPhases, meaningOf, titleOf } from '../terminal/outages.ts';
import { formatValue } from '../units.ts';
import { findings } from './findings.ts';

/** `isMetastable` means that an overload outlasted the fault or surge that started it. */
export function explanation(run: RunResult, isMetastable: boolean): string {
  const found = findings(mainResultTable([run]), [run.variant], 'variant').slice(0, 1);
  return [...found.map(plainText), ...mainCause(run, isMetastable)].join(' ');
}

function mainCause(run: RunResult, isMetastable: boolean): string[] {
  const { outages, metrics } = run;
  if (isMetastable) return ['The overload sustains itself after its cause has ended.'];
  if (read(metrics).exceeds('split_brain.duration'))
    return ['A primary was not fenced, so two servers ran as primary at once.'];
  const seconds = (outage: Outage) => lengthOf(outage) ?? Number.MAX_VALUE;
  const [longest] = outages.toSorted((a, b) => seconds(b) - seconds(a));
  if (longest) return [`The ${outages.length > 1 ? 'longest ' : ''}outage ${mainPhase(longest)}.`];
  // After a fault, the waits of the servers that still work do not explain a downtime.
  const faults = faultsOf([run]);
  if (faults.length > 0 && downtimesOf(run).length > 0) {
    const { t, text } = faults[0]!;
    return [`The first fault is at ${formatSeconds(t)}: ${text}.`];
  }
  const [wait] = busyShares(metrics);
  if (!wait) return [];
  const share = formatValue(wait.share, 'fraction');
  return [`The main cost, at ${share} of the backends' busy time, is ${meaningOf(wait.event)}.`];
}

function mainPhase(outage: Outage): string {
  const [phases, total, title] = [begunPhases(outage), lengthOf(outage), titleOf(outage)];
  if (total === null) return `(${title}) is still in its ${phases.at(-1)!.name} phase at the end`;
  const { name, seconds } = phases.reduce((a, b) => (b.seconds! > a.seconds! ? b : a));
  const share = `${formatSeconds(seconds!)} of its ${formatSeconds(total)}`;
  return `(${title}) spends ${share} in the ${name} phase`;
}
