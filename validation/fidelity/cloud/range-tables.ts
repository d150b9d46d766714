/** The report's account of the factors and the margin that results state, with their tests. */
import { table } from '../markdown.ts';
import { median } from '../statistics.ts';
import { pairsOf, publishedErrors, samplesOf, tested } from './factors.ts';
import { heldOut, type Scored } from './score.ts';

const RANGES = `### Error ranges

A result takes the times that a scenario gives as exact, and multiplies and divides all other time
by one factor. With each held-out publisher left out in turn, the smallest factor is found whose
ranges contain nine in ten of the other results. The largest of these is the stated factor. A result
that even a factor of 10 would miss has its error in the given times, and does not count towards it.

The table tests all results against a factor that was derived without their publisher. The width
of a range is its upper end divided by its lower one. The errors are blind, but the rule was chosen
after they were known, so the coverage is somewhat optimistic.
`;

export function rangeTables(points: readonly Scored[]): string {
  const errors = publishedErrors(points);
  const samples = samplesOf(points);
  const row = (name: string, figure: keyof typeof samples) => {
    const tests = tested(samples[figure]);
    const inside = `${tests.filter(({ isInside }) => isInside).length} of ${tests.length}`;
    return [
      name,
      errors[figure].toFixed(2),
      inside,
      median(tests.map((each) => each.width))!.toFixed(2),
    ];
  };
  const pairs = pairsOf(heldOut(points));
  const apart = pairs.filter(
    ([a, b]) => Math.max(a.simulated / b.simulated, b.simulated / a.simulated) >= errors.margin,
  );
  const reversed = apart.filter(([a, b]) => a.simulated > b.simulated !== a.tps > b.tps);
  return [
    RANGES,
    table(
      ['Figure', 'Factor', 'Inside the range', 'Median width'],
      [row('Throughput', 'throughput'), row('p95 or p99 latency', 'tail')],
    ),
    `### Margins of a comparison

The margin is ${errors.margin.toFixed(2)}.
Among one held-out publisher's runs of one workload, the ratio of two throughputs or of two tail
latencies is wrong by more than this factor, in a given direction, for one pair in ten.
Of ${pairs.length} pairs of throughputs, ${apart.length} are simulated at least that far apart,
and ${reversed.length} of those are in the wrong order.
`,
  ].join('\n');
}
