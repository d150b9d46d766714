/** The part of reports/fidelity.md that covers the published cloud results. */
import { LIMITS } from '../../../src/measure/utilization/limit.ts';
import { percent, table } from '../markdown.ts';
import { rangeTables } from './range-tables.ts';
import { PGBENCH_US } from './scenario.ts';
import { medianError, nameOf, rankedPairs, type Scored, worstFactor } from './score.ts';

/** The section is the last of the report, and starts with this line. */
export const CLOUD_HEADING = '## Published cloud results\n';

const METHOD = `\`npm run validate:fidelity -- --cloud\` rewrites this section alone. It replays
published benchmarks with the default costs and scheduler, one seed each, and generates
\`src/measure/published-errors.json\`. A point that has not been recorded yet is left out.
A publisher is **fitted** if any of its results guided the model, and **held out** otherwise. The
held-out points and their assumptions were chosen before they were simulated.

The sources omit parts of their set-ups, so every replay assumes the following:

- The round-trip time is a lone client's published latency per statement, less 20 µs. Runs without
  such a figure or a measured round trip use the default.
- A local pgbench uses ${PGBENCH_US} µs of the reference CPU per round trip.
  A remote client is never the limit.
- Connections are open at the start. A run covers about 50,000 statements, not the source's minutes,
  and starts with no full-page images due. Runs in which write-back matters start in the steady
  state instead.

[The sources](#sources) list each benchmark's own assumptions.
`;

export function cloudSection(points: readonly Scored[]): string {
  return [
    CLOUD_HEADING,
    METHOD,
    table(['Half', 'Points', 'Median error', 'Worst factor'], halves(points)),
    ranking(points),
    rangeTables(points),
    '### Points\n',
    table(
      [
        ...['Publisher', 'Benchmark', 'Machine', 'Scale', 'Clients', 'Half', 'Limit'],
        ...['Published tps', 'Simulated', 'Ratio', 'Tail ratio'],
      ],
      points.map(rowOf),
    ),
    '### Sources\n',
    '`validation/fidelity/cloud/sources/` has the version, query mode, disk and settings of each.',
    'The Spare Cores inspector data is licensed CC BY-SA 4.0.\n',
    sources(points),
  ].join('\n');
}

function sources(points: readonly Scored[]): string {
  const publishers = Map.groupBy(points, ({ benchmark }) => benchmark.publisher);
  const items = [...publishers].map(([publisher, own]) => {
    const cited = new Set(own.map(({ benchmark }) => benchmark.source));
    const assumed = new Set(own.flatMap(({ benchmark }) => benchmark.assumed));
    const assumptions = assumed.size > 0 ? ` Assumed: ${[...assumed].join(' ')}` : '';
    return `- **${publisher}** (${own[0]!.half}): ${[...cited].join('; ')}.${assumptions}\n`;
  });
  return items.join('');
}

function halves(all: readonly Scored[]): string[][] {
  return (['held-out', 'fitted'] as const).map((half) => {
    const points = all.filter((point) => point.half === half);
    const [error, factor] = [medianError(points), worstFactor(points)];
    return [half, String(points.length), percent(error), factor.toFixed(2)];
  });
}

function ranking(points: readonly Scored[]): string {
  const pairs = rankedPairs(points);
  const wrong = pairs.filter(([faster, slower]) => faster.simulated <= slower.simulated);
  const reversed = wrong.map(
    ([faster, slower]) =>
      `- Reversed in ${faster.benchmark.title}: ${nameOf(faster)} should beat ${nameOf(slower)}.\n`,
  );
  return (
    `Of the ${pairs.length} pairs of instances in one benchmark whose published results differ ` +
    `by more than 15%,\n${pairs.length - wrong.length} are simulated in the published order. ` +
    `Most pairs differ in size, not only in CPU.\n` +
    `${wrong.length > 0 ? '\n' : ''}${reversed.join('')}`
  );
}

function rowOf(point: Scored): string[] {
  const { benchmark, scale, clients, half, limit, tps, simulated, ratio, tailRatio } = point;
  const count = (value: number) => value.toLocaleString('en-US');
  return [
    ...[benchmark.publisher, benchmark.title, nameOf(point), count(scale), count(clients), half],
    limit ? LIMITS[limit] : '',
    ...[count(tps), count(simulated), ratio.toFixed(2), tailRatio?.toFixed(2) ?? ''],
  ];
}
