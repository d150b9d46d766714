/** The tables and sentences that the text and HTML forms of a sizing result share. */

import { formatBytes, formatCount, formatPercent } from '../kernel/format.ts';
import { STANDARD_FAILURE } from '../studies/size/failure.ts';
import type { SizedCandidate, Sizing, Winner } from '../studies/size/result.ts';
import { formatDollars, formatQuantity, formatUnitPrice } from './bill.ts';
import { formatValue } from './units.ts';
import { sides } from './verdicts.ts';

/** A header row and the rows below it. */
export type Rows = readonly (readonly string[])[];

const seconds = (value: number | null | undefined) => formatValue(value, 'seconds');

/** `+` marks a candidate of which only the fixed charges are known. */
export function costText({ load, fixedMonthly }: SizedCandidate): string {
  return load ? formatDollars(load.monthly) : `${formatDollars(fixedMonthly)}+`;
}

export function reasonText({ reason, checks }: SizedCandidate): string {
  const missed = checks.filter(({ holds }) => !holds);
  return missed.reduce(
    (text, check) => text.replace(check.text, () => `${check.text} (${sides(check)})`),
    reason ?? '',
  );
}

export function billRows({ bill, load }: Winner): Rows {
  return [
    ['item', 'quantity', 'unit price', 'a month'],
    ...bill.map((each) => [
      `${each.subject}: ${each.item}`,
      formatQuantity(each),
      formatUnitPrice(each),
      `${each.estimate ? '~' : ''}${formatDollars(each.monthly)}`,
    ]),
    ['total', '', '', formatDollars(load!.monthly)],
  ];
}

export function headroomLines({ load, busiest, cpuError, data }: Winner): string[] {
  const { cpu, disk } = load!;
  const [low, high] = [cpuError.low, cpuError.high].map((ratio) => formatPercent(cpu * ratio));
  const range = cpu < 0.01 ? '' : ` (${low} to ${high} within the model’s error)`;
  return [
    `utilization: CPU ${formatPercent(cpu)}${range}, disk I/O ${formatPercent(disk)}`,
    ...(busiest
      ? [
          `busiest: ${busiest.resource} at ${formatPercent(busiest.utilization)}; \`pgherd ` +
            'capacity` on the written scenario finds the highest load',
        ]
      : []),
    dataText(data),
  ];
}

function dataText({ bytes, bytesPerDay, daysUntilFull: days }: Winner['data']): string {
  const today = `data: ${formatBytes(bytes)}`;
  if (bytesPerDay === 0) return `${today}, not growing`;
  const growing = `${today}, growing by about ${formatBytes(bytesPerDay)} a day`;
  if (days === null) return `${growing}; the bill has only today’s storage`;
  return `${growing}; the disk lasts ${days > 3650 ? 'over 10 years' : `about ${days} days`}`;
}

export function frontierRows({ frontier, candidates }: Sizing): Rows {
  const signs: Record<string, string> = { winner: '★', passed: '✓' };
  return [
    ['  configuration', 'a month', 'p99', 'CPU', 'lost', 'downtime'],
    ...frontier.map((index) => {
      const { label, status, load, failure } = candidates[index]!;
      const mark = failure?.isShared ? '~' : '';
      const lost = failure?.lostCommits ?? null;
      return [
        `${signs[status] ?? '✗'} ${label}`,
        formatDollars(load!.monthly),
        seconds(load!.latencyP99),
        formatPercent(load!.cpu),
        lost === null ? '-' : `${mark}${formatCount(lost)}`,
        failure?.downtime == null ? '-' : `${mark}${seconds(failure.downtime)}`,
      ];
    }),
  ];
}

export function frontierNote({ failure }: Sizing): string {
  return (
    '★ winner, ✓ meets the requirements, ✗ misses one. Lost commits and downtime come from ' +
    `${failure === STANDARD_FAILURE ? 'a standard failure: ' : ''}${failure}. ` +
    '~ marks figures shared from the largest hardware of the same topology.'
  );
}

export function countsText({ counts, seconds: lengths, seed }: Sizing): string {
  const { candidates, unavailable, pruned, costlier, simulated, confirmed, failureRuns } = counts;
  return (
    `${candidates} candidate${candidates === 1 ? '' : 's'}: ${unavailable} unavailable, ` +
    `${pruned} pruned by bounds, ` +
    `${costlier} by cost, ${simulated} simulated for ${seconds(lengths.screening)}. Of these, ` +
    `${confirmed} ran for ${seconds(lengths.confirmation)} and ${failureRuns} with faults. ` +
    `All runs use seed ${seed}.`
  );
}

/** Returns the commonest reasons why candidates were not simulated, each with its count. */
export function exclusionLines({ candidates }: Sizing, statuses: readonly string[]): string[] {
  const counts = new Map<string, number>();
  for (const each of candidates.filter(({ status }) => statuses.includes(status)))
    counts.set(reasonText(each), (counts.get(reasonText(each)) ?? 0) + 1);
  const commonest = [...counts].sort((a, b) => b[1] - a[1]).slice(0, 3);
  return commonest.map(([reason, count]) => `${count} × ${reason}`);
}

export function currentText({ current }: Sizing): string {
  const cost =
    current.monthly === null ? 'no known price' : `${formatDollars(current.monthly)} a month`;
  return (
    `as written: ${cost}, p99 ${seconds(current.latencyP99)}, CPU ` +
    `${formatPercent(current.cpu)}`
  );
}

/** Returns one line for each check, with its sign, its value and where it comes from. */
export function checkLines({ requirements }: Sizing, { checks }: SizedCandidate): string[] {
  const notes = { slo: '', default: ' (default)', implied: ' (implied)' };
  return checks.map((check) => {
    const { origin = 'slo' } = requirements.find(({ text }) => text === check.text) ?? {};
    return `${check.holds ? '✓' : '✗'} ${check.text}${notes[origin]}: ${sides(check)}`;
  });
}
