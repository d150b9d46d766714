/** Writes the report on latency at fixed rates. */
import { percent, table } from '../markdown.ts';
import { median } from '../statistics.ts';
import { PLACES, placeOf } from './point.ts';
import { BENCHMARKS } from './published.ts';
import type { Scored } from './record.ts';

export const REPORT: URL = new URL('../../../reports/fixed-rates.md', import.meta.url);

const METHOD = `# Latency at fixed rates

\`npm run validate:fixed-rates\` writes this report. It compares real latencies under
\`pgbench --rate\` with the range that pgherd states for the same load. A closed loop sends nothing
while its server stalls, so the [other benchmarks](fidelity.md#error-ranges) hide what these can
show.
Writes to large data have no upper limit because of the runs by Vondra, so those are no test.

- The published runs are replayed like the [cloud results](fidelity.md#published-cloud-results),
  for seconds at most, while the real ones took minutes or an hour.
- The [imported applications](fidelity.md#imported-applications) are simulated from their stored
  fits, for as long as each was measured: 20 s at the imported load, and 2 s at the others. Both
  figures are therefore noisy. Most loads are near the capacity of one core. The real latency is
  that of a whole script, which an import may have divided into several transactions.
  An application without a stored fit is left out.
- Where pgbench skipped late transactions, the real figure is only a lower bound (≥). Its place is
  _unknown_ if the true figure could be inside or outside the range. The medians leave it out.
- A range with _no upper limit_ tests only its lower end, so it is not counted as _inside_.
`;

export function reportOf(points: readonly Scored[]): string {
  const sources = BENCHMARKS.map(
    ({ publisher, title, source, assumed }) =>
      `- **${publisher}** (${title}): \`${source}\`. Assumed: ${assumed.join(' ')}\n`,
  );
  const head = ['Point', 'Metric', 'Simulated CPU', 'Real, ms', 'Simulated', 'Range', 'Place'];
  return [
    METHOD,
    summaryOf(points),
    '## Points\n',
    table(head, points.map(rowOf)),
    '## Sources\n',
    sources.join(''),
  ].join('\n');
}

/** Returns the table that counts the places of each source's real latencies. */
export function summaryOf(points: readonly Scored[]): string {
  const groups = [...Map.groupBy(points, ({ source }) => source), ['All', points] as const];
  const rows = groups.map(([source, own]) => {
    const ratios = own.filter((each) => !each.isLowerBound).map(({ ms, realMs }) => ms / realMs);
    const counts = PLACES.map(
      (place) => own.filter((each) => placeOf(each, each) === place).length,
    );
    return [source, own.length, median(ratios)?.toFixed(2) ?? '', ...counts].map(String);
  });
  const places = PLACES.map((place) => place.charAt(0).toUpperCase() + place.slice(1));
  return table(['Source', 'Points', 'Median of simulated ÷ real', ...places], rows);
}

function rowOf(point: Scored): string[] {
  const { name, metric, cpu, realMs, isLowerBound, ms, lowMs, highMs } = point;
  return [
    name,
    `\`${metric}\``,
    percent(cpu),
    `${isLowerBound ? '≥ ' : ''}${realMs.toPrecision(3)}`,
    String(ms),
    highMs === null ? `from ${lowMs}` : `${lowMs} to ${highMs}`,
    placeOf(point, point),
  ];
}
