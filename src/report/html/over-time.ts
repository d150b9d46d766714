/** Time-series charts of every variant, with fault markers. */
import type { RunResult } from '../../measure/result.ts';
import type { SeriesPoints } from '../../measure/series.ts';
import { longestOf } from '../lengths.ts';
import { faultsOf } from '../story.ts';
import { unitOf } from '../units.ts';
import { type ChartLine, chart, legend } from './chart.ts';
import { html, type Markup } from './markup.ts';
import { COLOURS, type Shown } from './shown.ts';

/** A series with `*` is drawn per server or pool for one variant, else as each one's maximum. */
const CHARTS: readonly { series: string; title: string; highest?: string }[] = [
  { series: 'throughput.tps', title: 'transactions per second' },
  { series: 'offered.tps', title: 'offered load, transactions per second' },
  { series: 'latency.mean', title: 'mean latency' },
  { series: 'errors', title: 'errors per second' },
  {
    series: 'servers.*.cpu.utilization',
    title: 'CPU utilization',
    highest: 'busiest server',
  },
  {
    series: 'servers.*.disk.utilization',
    title: 'disk I/O utilization',
    highest: 'busiest server',
  },
  {
    series: '*.waiting',
    title: 'clients waiting for a server connection',
    highest: 'fullest pool',
  },
  { series: '*.servers', title: 'server connections of the pool', highest: 'largest pool' },
  { series: 'servers.*.wal.rate', title: 'WAL write rate', highest: 'busiest server' },
  {
    series: 'servers.*.replication.replay_lag.bytes',
    title: 'replay lag',
    highest: 'maximum over all standbys',
  },
];

export function overTime(shown: readonly Shown[]): Markup | null {
  const drawn = shown.filter(({ colour }) => colour !== null);
  const runs = drawn.map(({ run }) => run);
  const [faults, durationSeconds] = [faultsOf(runs), longestOf(runs)];
  const figures = CHARTS.flatMap(({ series, title, highest }) => {
    const unit = ['errors', 'offered.tps'].includes(series) ? 'per second' : unitOf(series);
    const lines = linesOf(drawn, series);
    if (lines.length === 0) return [];
    if (series === 'offered.tps' && drawn.length === 1) {
      const { run } = drawn[0]!;
      const both = [
        ...lineOf('offered', COLOURS[1]!, run.series[series], run),
        ...lineOf('acknowledged', COLOURS[0]!, run.series['throughput.tps'], run),
      ];
      return [chart({ title, hasLegend: true, unit, lines: both, faults, durationSeconds })];
    }
    const isOneForEach = highest === undefined || drawn.length === 1;
    const named = isOneForEach ? title : `${title}, ${highest}`;
    const hasLegend = highest !== undefined && drawn.length === 1;
    return [chart({ title: named, hasLegend, unit, lines, faults, durationSeconds })];
  });
  if (figures.length === 0) return null;
  const others = shown.length - drawn.length;
  const variants = drawn.map(({ name, colour }) => ({ name, colour: colour! }));
  return html`<h2>Over time</h2>
<p>${drawn.length > 1 ? legend(variants) : null}
${others > 0 ? `and ${others} more, not shown` : null}</p>
${figures}
<ol class="why">${faults.map(({ t, text }) => html`<li>${t.toFixed(3)} s: ${text}</li>`)}</ol>
`;
}

function linesOf(drawn: readonly Shown[], series: string): ChartLine[] {
  const [before, after] = series.split('*');
  if (after === undefined) {
    return drawn.flatMap(({ run, name, colour }) => lineOf(name, colour!, run.series[series], run));
  }
  const ofServers = ({ run }: { run: RunResult }) =>
    Object.entries(run.series).flatMap(([name, points]) =>
      name.startsWith(before!) && name.endsWith(after)
        ? [{ name: name.slice(before!.length, -after.length), points }]
        : [],
    );
  if (drawn.length > 1) {
    return drawn.flatMap((each) => {
      const points = highestOf(ofServers(each).map((server) => server.points));
      return lineOf(each.name, each.colour!, points, each.run);
    });
  }
  const servers = drawn.flatMap(ofServers).slice(0, COLOURS.length);
  return servers.flatMap(({ name, points }, i) => lineOf(name, COLOURS[i]!, points, drawn[0]!.run));
}

/** Returns no line if the series is missing or always zero. */
function lineOf(
  name: string,
  colour: string,
  points: SeriesPoints | undefined,
  { cost }: RunResult,
): ChartLine[] {
  return points?.v.some(Boolean)
    ? [{ name, colour, points, endSeconds: cost.simulatedSeconds }]
    : [];
}

function highestOf(all: readonly SeriesPoints[]): SeriesPoints | undefined {
  const [first] = all;
  if (first === undefined) return undefined;
  const v = first.t.map((_, i) => {
    const values = all.flatMap((points) => points.v[i] ?? []);
    return values.length > 0 ? Math.max(...values) : null;
  });
  return { t: first.t, v };
}
