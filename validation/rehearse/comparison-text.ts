/** Prints a real run beside the simulated ones. */
import { type Agreement, DOWNTIME_TOLERANCE_SECONDS, rangeText } from './agreement.ts';
import type { Measurement, Observation } from './lab/protocol.ts';

type Cell = (runs: readonly Observation[]) => string;

const alternatives =
  (of: (run: Observation) => string): Cell =>
  (runs) =>
    [...new Set(runs.map(of))].sort().join(', or ');
const names = (servers: readonly string[]) => servers.join(' and ') || 'none';

const lost: Cell = (runs) => {
  const counts = runs.flatMap(({ lostCommits }) => lostCommits ?? []);
  return counts.length === 0 ? 'unknown (no primary)' : rangeText(counts);
};

const ROWS: Readonly<Record<string, Cell>> = {
  'primary at the end': alternatives(({ primaries }) => names(primaries)),
  'standbys that follow': alternatives(({ followers }) => names(followers)),
  'time with two primaries': (runs) => `${rangeText(runs.map((run) => run.twoPrimariesSeconds))} s`,
  'lost commits': lost,
  'write downtime': (runs) => `${rangeText(runs.map((run) => run.downtimeSeconds))} s`,
  'writes at the end': alternatives(({ isDownAtEnd }) => (isDownAtEnd ? 'down' : 'working')),
};

export function comparisonText(
  real: Measurement,
  simulated: readonly Observation[],
  { isRight, isFalselySafe, isOnTime, missSeconds }: Agreement,
): string {
  const rows = [
    ['', 'real', `simulated, ${simulated.length} seeds`],
    ...Object.entries(ROWS).map(([label, cell]) => [label, cell([real]), cell(simulated)]),
  ];
  const widthOf = (column: number) => Math.max(...rows.map((row) => row[column]?.length ?? 0));
  const table = rows.map((row) =>
    row
      .map((cell, i) => `  ${cell.padEnd(widthOf(i))}`)
      .join('')
      .trimEnd(),
  );
  const side = missSeconds > 0 ? 'above' : 'below';
  return [
    isRight
      ? 'The real cluster had an outcome that the simulator predicts.'
      : 'No simulated run has the real outcome. Repeat the rehearsal to see if that is chance.',
    ...(isFalselySafe ? ['The real cluster was less safe than the simulated one.'] : []),
    isOnTime
      ? `Its downtime is within ${DOWNTIME_TOLERANCE_SECONDS} s of the simulated range.`
      : `Its downtime is ${Math.abs(missSeconds)} s ${side} the simulated range.`,
    ...(real.isDownAtEnd
      ? [
          'Writes had not resumed at the end, so the downtime is only a lower bound.',
          'Lengthen the run, and give the clients a socket_timeout if they have none.',
        ]
      : []),
    ...(real.stallSeconds > 1
      ? [`This machine was busy: it delayed the lab's timers by up to ${real.stallSeconds} s.`]
      : []),
    '',
    ...table,
  ].join('\n');
}
