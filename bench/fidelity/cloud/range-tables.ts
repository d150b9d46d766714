/** The report's tables of the ranges and margins that results state, with their coverage. */
import { type PublishedRange, REGIMES } from '../../../src/measure/regimes.ts';
import { percent, table } from '../markdown.ts';
import {
  ALL_REGIMES,
  CHANGES,
  coveredWhenLeftOut,
  LEAST_OWN_POINTS,
  LEAST_SAMPLES,
  publishedErrors,
  regimeRange,
  tailRange,
} from './intervals.ts';
import { byTail, heldOut, medianError, medianFactor, type Scored } from './score.ts';

const RANGES = `### Error ranges

Results state these ranges. Each is a 90% prediction interval (Student's t) for the logarithm of the
ratio, from the held-out points of its regime and centred on their mean. A regime with fewer than
${LEAST_OWN_POINTS} of them takes its variance from all regimes, and one with none takes
the interval of all held-out points.
A range is then widened to contain every point of its regime, fitted or not.
**Inside** counts the held-out points that lie in the range derived without them. Points of one
source have similar errors, so a result from a new source is less likely to be inside.
`;

const MARGINS = `### Margins of a comparison

Two simulated figures are in the right order nine times in ten if they differ by these factors. They
come from the differences between the log ratios of two points, at least one of them held out, so
errors that both share cancel. The two points have the same regime and hardware, the same regime,
script and source, or only the same script. A regime with fewer than ${LEAST_SAMPLES} such pairs
takes those of the regimes up to 32 vCPUs.
`;

const NONE = 'no measurement';

export function rangeTables(points: readonly Scored[]): string {
  const { throughput, tail, margins, tailMargin } = publishedErrors(points);
  const tails = byTail(points);
  const inside = coveredWhenLeftOut(points, regimeRange);
  const rows = ALL_REGIMES.map((regime) => {
    const own = (some: readonly Scored[]) => some.filter((point) => point.regime === regime);
    return rowOf(
      `Throughput with ${REGIMES[regime]}`,
      own(points),
      throughput[regime],
      own(inside),
    );
  });
  const factor = (margin: number | null) => margin?.toFixed(2) ?? NONE;
  return [
    RANGES,
    table(
      [
        ...['Figure', 'Points', 'Held out', 'Simulated ÷ real'],
        ...['Median error, held out', 'Median factor, held out', 'Inside'],
      ],
      [
        ...rows,
        rowOf('Throughput in all', points, undefined, inside),
        rowOf('p99 latency', tails, tail, coveredWhenLeftOut(tails, tailRange)),
      ],
    ),
    MARGINS,
    table(
      ['Throughput with', 'Other settings', 'Other hardware', 'Other regime'],
      ALL_REGIMES.map((regime) => [
        REGIMES[regime],
        ...CHANGES.map((change) =>
          factor(throughput[regime].points > 0 ? margins[regime][change] : null),
        ),
      ]),
    ),
    `The margin of p99 latency is the larger of these and its own: ${factor(tailMargin)}.\n`,
  ].join('\n');
}

/** `range` is undefined for a row that sums up other rows. */
function rowOf(
  name: string,
  points: readonly Scored[],
  range: PublishedRange | null | undefined,
  inside: readonly Scored[],
): string[] {
  const unseen = heldOut(points);
  const bounds = range?.points ? `${range.low.toFixed(2)} to ${range.high.toFixed(2)}` : NONE;
  const errors =
    unseen.length === 0
      ? ['', '', '']
      : [
          percent(medianError(unseen)),
          medianFactor(unseen).toFixed(2),
          `${inside.length} of ${unseen.length}`,
        ];
  const counts = [points, unseen].map(({ length }) => String(length));
  return [name, ...counts, range === undefined ? '' : bounds, ...errors];
}
