import { formatCount, formatFixedSeconds, formatSeconds } from '../../kernel/format.ts';
import { quotedName } from '../../measure/names.ts';
import { downtimeOf, downtimesOf } from '../../measure/outages/downtime.ts';
import { read } from '../../measure/reading.ts';
import type { RunEvent, RunResult } from '../../measure/result.ts';
import { formatValue } from '../../scenario/checks/display.ts';
import { haveDifferentLoads } from '../answer/loads.ts';
import { verdictName } from '../claim-verdicts.ts';
import { longestOf } from '../lengths.ts';
import { runWarnings } from '../warnings.ts';
import { marks, scale, sparkline } from './plot.ts';
import { paragraph, type Style, shorten, wrap } from './style.ts';
import { pointNames } from './tables.ts';

const THROUGHPUT = 'throughput.tps';
const OFFERED = 'offered.tps';
const OFFERED_LABEL = '  offered';
const MOST_PLOTS = 12;
const MOST_EVENTS = 14;
const MOST_LOSSES = 5;
const MOST_REPEATED = 3;
/** Random arrivals almost never leave a gap in which this many transactions were due. */
const MISSING_IN_A_GAP = 12;

/** Plots throughput over time: one line per run on a shared scale, with fault markers. */
export function throughputPlot(runs: readonly RunResult[], style: Style): string[] {
  const plotted = runs.filter((run) => run.series[THROUGHPUT]).slice(0, MOST_PLOTS);
  if (plotted.length === 0) return [];
  const { top, peak } = scale(
    plotted.flatMap(({ series }) => [series[THROUGHPUT]!, series[OFFERED] ?? []].flat()),
  );
  const durationSeconds = longestOf(plotted);
  const names = pointNames(plotted.map((run) => run.variant));
  const labels = plotted.some((run) => run.series[OFFERED]) ? [...names, OFFERED_LABEL] : names;
  const label = Math.min(28, Math.max(...labels.map((name) => name.length)));
  const columns = Math.min(72, style.width - label - 4);
  const burst = peak > top ? ` (peaks of up to ${formatCount(peak)} are clipped)` : '';
  const variants = plotted.map((run) => ({ runs: [run] }));
  const loads = haveDifferentLoads(THROUGHPUT, variants) ? ' under different loads' : '';
  const title = `transactions per second${loads}, on a scale of 0 to ${formatCount(top)}${burst}`;
  const lines = paragraph(title, style, style.strong);
  plotted.forEach((run, index) => {
    const name = shorten(names[index]!, label).padEnd(label);
    const own = Math.ceil((columns * run.cost.simulatedSeconds) / durationSeconds);
    lines.push(`  ${name}  ${sparkline(run.series[THROUGHPUT]!, own, top, downPoints(run))}`);
    const offered = run.series[OFFERED];
    if (offered)
      lines.push(style.faint(`  ${OFFERED_LABEL.padEnd(label)}  ${sparkline(offered, own, top)}`));
  });
  const faults = faultsOf(plotted);
  const under = marks(
    faults.map(({ t }) => t),
    durationSeconds,
    columns,
  );
  const margin = ' '.repeat(label + 4);
  if (under) lines.push(margin + style.doubtful(under));
  const end = formatSeconds(durationSeconds);
  const legend = under ? '▲ fault starts or ends' : '';
  lines.push(margin + style.faint(`0 s${beside(legend, end, columns - 3)}`));
  return lines;
}

/**
 * Returns for each point of the throughput whether it lies in downtime. A run records only its
 * longest gap, so other gaps count if they are too long to be chance. So do all gaps while some
 * clients are still served.
 */
function downPoints(run: RunResult): boolean[] {
  const downtimes = downtimesOf(run);
  if (downtimes.length === 0) return [];
  const { t, v } = run.series[THROUGHPUT]!;
  const step = run.cost.simulatedSeconds / t.length;
  const perPoint = read(run.metrics).amount(THROUGHPUT) * step;
  const total = stopsAllClients(run) ? downtimes : [];
  return t.map((at, i) => {
    if (total.some(({ from, until }) => from < at + step && at < until)) return true;
    if (v[i] !== 0 || run.series[OFFERED]?.v[i] === 0) return false;
    let [first, last] = [i, i];
    while (v[first - 1] === 0) first--;
    while (v[last + 1] === 0) last++;
    return (last - first + 1) * perPoint >= MISSING_IN_A_GAP;
  });
}

/** Whether all reads and all writes stopped for at least half of their worst group's downtime. */
function stopsAllClients(run: RunResult): boolean {
  return (['read', 'write'] as const).every((operation) => {
    const gap = read(run.metrics).value(`outage.${operation}`);
    const worst = downtimeOf(run, operation);
    return !gap || (worst !== null && 2 * gap >= worst.until - worst.from);
  });
}

/** Right-aligns `end` in `width` columns, and centres `middle` if it fits. */
function beside(middle: string, end: string, width: number): string {
  const left = Math.floor((width - middle.length) / 2);
  if (left < 2 || left + middle.length + 2 + end.length > width) return end.padStart(width);
  return (' '.repeat(left) + middle).padEnd(width - end.length) + end;
}

/** Returns the distinct fault events of all runs, in time order. */
export function faultsOf(runs: readonly RunResult[]): RunEvent[] {
  const seen = new Map<string, RunEvent>();
  for (const run of runs) {
    for (const event of run.events) {
      if (event.kind.startsWith('fault')) seen.set(`${event.t} ${event.text}`, event);
    }
  }
  return [...seen.values()].sort((a, b) => a.t - b.t);
}

/** Renders a run's event log. */
export function eventLines(run: RunResult, style: Style): string[] {
  if (run.events.length === 0) return [];
  const events = withoutRepetitions(run.events);
  const shown = mostTelling(events);
  const times = shown.map(({ t }) => formatFixedSeconds(t));
  const width = Math.max(...times.map((time) => time.length));
  const lines = [style.strong(`  events in ${quotedName(run.variant)}`)];
  shown.forEach((event, index) => {
    const indent = width + 4;
    const [first, ...rest] = wrap(event.text, style.width - indent);
    lines.push(`  ${times[index]!.padStart(width)}  ${first}`);
    lines.push(...rest.map((line) => ' '.repeat(indent) + line));
  });
  return [...lines, ...andMore(events.length, shown.length, width + 4)];
}

/** Collapses a frequently repeated event into its first occurrence and a count. */
export function withoutRepetitions(events: readonly RunEvent[]): readonly RunEvent[] {
  const alike = Map.groupBy(events, ({ text }) => text);
  return events.flatMap((event) => {
    const same = alike.get(event.text)!;
    if (same.length <= MOST_REPEATED || event.kind.startsWith('fault')) return [event];
    if (event !== same[0]) return [];
    const until = formatFixedSeconds(same.at(-1)!.t);
    return [{ ...event, text: `${event.text} (${formatCount(same.length)} times until ${until})` }];
  });
}

/** Picks at most MOST_EVENTS events, dropping vacuums and checkpoints first. */
function mostTelling(events: readonly RunEvent[]): readonly RunEvent[] {
  const isDaily = ({ kind }: RunEvent) => kind === 'vacuum' || kind === 'checkpoint';
  const telling = events.filter((event) => !isDaily(event)).slice(0, MOST_EVENTS);
  const daily = events.filter(isDaily).slice(0, MOST_EVENTS - telling.length);
  const shown = new Set([...telling, ...daily]);
  return events.filter((event) => shown.has(event));
}

/** Renders the first few lost commits, grouped by cause. */
export function lossLines(run: RunResult, style: Style): string[] {
  const lost = read(run.metrics).amount('commits.lost');
  if (run.losses.length === 0 || lost === 0) return [];
  const shown = run.losses.slice(0, MOST_LOSSES);
  const session = Math.max(...shown.map((loss) => loss.session.length));
  const lsn = Math.max(...shown.map((loss) => loss.lsn.length));
  const noun = lost === 1 ? 'acknowledged commit' : 'acknowledged commits';
  const title = `${formatCount(lost)} ${noun} lost in ${quotedName(run.variant)}`;
  const lines = [style.strong(`  ${title}`)];
  let cause: string | null = null;
  for (const loss of shown) {
    if (loss.cause !== cause) lines.push(...wrap(loss.cause, style.width - 2).map((l) => `  ${l}`));
    cause = loss.cause;
    const at = `acknowledged at ${formatFixedSeconds(loss.acknowledgedAt)}`;
    lines.push(`    ${loss.session.padEnd(session)}  ${loss.lsn.padEnd(lsn)}  ${at}`);
  }
  return [...lines, ...andMore(lost, shown.length, 4)];
}

/** Renders each claim with its verdict and source. */
export function claimLines(run: RunResult, style: Style): string[] {
  return run.claims.flatMap((claim) => {
    const mark = claim.byConstruction
      ? `; the run does not test this: ${claim.byConstruction}`
      : '';
    const verdict = verdictName(claim.verdict);
    const text = `${claim.id} ${verdict}: ${claim.says} (${claim.source})${mark}`;
    const paint =
      claim.verdict === 'holds'
        ? style.good
        : claim.verdict === 'contradicted'
          ? style.bad
          : style.doubtful;
    return wrap(text, style.width - 2, 4).map((line) => `  ${paint(line)}`);
  });
}

/** Renders the hit ratio and its error for servers whose buffer cache was sampled. */
export function sampleLines(runs: readonly RunResult[], style: Style): string[] {
  return runs.flatMap(({ variant, metrics }) =>
    read(metrics)
      .all('servers.<server>.buffers.sampled_one_of')
      .flatMap(({ subject: server, value: oneOf }) => {
        if (oneOf <= 1) return [];
        const buffers = read(metrics, `servers.${server}.buffers`);
        const [ratio, error] = [buffers.value('hit_ratio'), buffers.value('hit_ratio.error')];
        const where = runs.length > 1 ? `${server} in ${quotedName(variant)}` : server;
        const known =
          ratio === null || error === null
            ? 'no buffer accesses'
            : `buffer hit ratio ${formatValue(ratio, 'fraction')} ± ` +
              formatValue(error, 'fraction');
        const text = `${where}: ${known} (estimated by sampling 1 page in ${formatCount(oneOf)})`;
        return wrap(text, style.width - 2, 4).map((line) => `  ${line}`);
      }),
  );
}

/** Renders the warnings of `runWarnings`. */
export function warningLines(
  runs: readonly RunResult[],
  style: Style,
  known: readonly string[] = [],
): string[] {
  return runWarnings(runs, known).flatMap(({ text }) =>
    wrap(`warning: ${text}`, style.width - 2, 4).map((line) => style.doubtful(`  ${line}`)),
  );
}

function andMore(all: number, shown: number, indent: number): string[] {
  return all > shown ? [`${' '.repeat(indent)}and ${formatCount(all - shown)} more`] : [];
}
