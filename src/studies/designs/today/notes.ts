/** States what was derived from today's server, and where the workload does not fit it. */
import { formatBytes, formatNumber, formatPercent, significant } from '../../../kernel/format.ts';
import { writeShare } from '../../../scenario/units.ts';
import type { TodaysServer } from '../options.ts';
import { demandFactorAt } from '../target.ts';

/** A workload's estimated figures on today's server. */
export interface Fit {
  /** The transactions per second, or if the user has stated them, the CPU seconds of each. */
  readonly value: number;
  readonly cpu: number;
  readonly iops: number;
  /** Whether no disk that is sold with that server would keep up. */
  readonly saturatesDisk: boolean;
}

/** A figure within this share of today's counts as equal. */
export const TOLERANCE = 0.1;
/** A smaller difference in CPU utilization or in IOPS decides no purchase. */
const NEGLIGIBLE = { cpu: 0.01, iops: 300 };

const roughly = (value: number): string => formatNumber(significant(value, 2));

/** Returns 1 or -1 if an estimate is clearly above or below the user's figure; otherwise 0. */
function deviation(figure: 'cpu' | 'iops', today: TodaysServer, fit: Fit): number {
  const measured = today[figure] ?? fit[figure];
  const excess = fit[figure] - measured;
  const isClear = Math.abs(excess) > Math.max(NEGLIGIBLE[figure], TOLERANCE * measured);
  return isClear ? Math.sign(excess) : 0;
}

/** Says which figure the workload cannot reproduce, and what to do; null if it fits them all. */
export function misfitOf(today: TodaysServer, fit: Fit, isOfScenario: boolean): string | null {
  const { server, cpu, iops = 0, load } = today;
  const [ofCpu, ofIops] = [deviation('cpu', today, fit), deviation('iops', today, fit)];
  const misfit = (finding: string, remedy: string): string =>
    `This workload does not fit your figures: ${finding}. ` +
    `${isOfScenario ? 'Check the scenario’s transactions and table sizes' : remedy}.`;
  if (ofCpu !== 0) {
    const state = fit.cpu < 1 ? `${formatPercent(fit.cpu)} busy` : 'saturated';
    return misfit(
      `at ${formatNumber(load ?? fit.value)}/s, the CPU of ${server.name} would be ${state}, ` +
        `where you measured ${formatPercent(cpu)}, so the machines shown are too ` +
        (ofCpu > 0 ? 'large' : 'small'),
      load
        ? 'Check that the load counts transactions and not statements, or choose another workload'
        : 'Choose a lighter workload',
    );
  }
  if (ofIops < 0) {
    return misfit(
      `it causes only ${roughly(fit.iops)} of your ${formatNumber(iops)} IOPS. The disks ` +
        'are sized for all of them, but latencies and charges for I/O requests may be too low',
      'Check the data size, or lower the read share',
    );
  }
  if (ofIops === 0 && (iops > 0 || !fit.saturatesDisk)) return null;
  const limit = iops
    ? `where you measured ${formatNumber(iops)}`
    : `which no disk of ${server.name} sustains`;
  return misfit(
    `it causes ${roughly(fit.iops)} IOPS, ${limit}, so you may need less hardware than is shown`,
    `Raise the read share, or ${load ? 'choose another workload' : 'give the load too'}`,
  );
}

/** States the derived rate or weight, and the service if the user has not named it. */
export function notesOn(today: TodaysServer, fit: Fit): string[] {
  const { server, service, cpu, load } = today;
  const like = server.assumedCpu ? `, if its CPU is like that of ${server.assumedCpu}` : '';
  const bound =
    demandFactorAt(cpu) > 1
      ? '; the server is at or near saturation, so the demand may be higher'
      : '';
  const derived = load
    ? `at ${formatNumber(load)}/s corresponds to ${roughly(1000 * fit.value)} ms of CPU time a ` +
      'transaction on a fast core'
    : `corresponds to ${formatNumber(fit.value)} such transactions a second`;
  const work = `${formatPercent(cpu)} CPU on ${server.name} ${derived}${like}${bound}.`;
  const assumed = `Today’s service is assumed to be ${service.name}; if not, give yours.`;
  return [
    ...(deviation('cpu', today, fit) === 0 ? [work] : []),
    ...(today.isServiceAssumed ? [assumed] : []),
  ];
}

/** States the working set `share`. `usual` is the share that is assumed without any IOPS. */
export function workingSetNote(
  { iops }: TodaysServer,
  fit: Fit,
  { share, usual, dataBytes }: Readonly<Record<'share' | 'usual' | 'dataBytes', number>>,
): string {
  const kept = 'Each design keeps at least today’s memory, or enough for all the data';
  if (iops === undefined)
    return `${kept}. The working set is assumed to fit in it; give the working set to allow less.`;
  const size = `${formatBytes(share * dataBytes)} (${writeShare(share, 2)})`;
  const suggested =
    share > usual
      ? `a working set of ${size}`
      : `that the working set fits in memory; ${size} is assumed`;
  return (
    `Today’s ${formatNumber(iops)} IOPS suggest ${suggested}, with which the simulated workload ` +
    `causes ${roughly(fit.iops)} IOPS. ${kept}.`
  );
}
