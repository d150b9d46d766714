/** Runs as OpenMetrics text with timestamps, which `promtool` can backfill into Prometheus. */
import { escapeControls } from '../control-characters.ts';
import type { Report } from '../report.ts';
import { FAMILIES, type FamilyName } from './metric-families.ts';
import type { RecordedRun } from './recording.ts';
import type { Labels, ScrapedSeries } from './scraper.ts';

/** The time of simulated second 0 unless the user chooses one: 2025-01-01T00:00:00Z. */
export const DEFAULT_START_SECONDS = 1_735_689_600;

/** `startSeconds` is the Unix time of simulated second 0. */
export function renderOpenMetrics(report: Report, startSeconds = DEFAULT_START_SECONDS): string {
  const byFamily = new Map<FamilyName, string[]>();
  for (const run of report.runs as RecordedRun[]) {
    const shared = {
      job: 'pgherd',
      scenario: report.scenario.name,
      variant: run.variant,
      seed: String(run.seed),
      ...(run.estimated ? { estimated: 'true' } : {}),
    };
    for (const series of [...(run.recording?.scrapes ?? []), ...chartedSeries(run)]) {
      byFamily.getOrInsert(series.name, []).push(samplesOf(series, shared, startSeconds));
    }
  }
  const names = [...byFamily.keys()].sort();
  return `${names.map((name) => headerOf(name) + byFamily.get(name)!.join('')).join('')}# EOF\n`;
}

/**
 * OpenMetrics names a counter's family without `_total`. Counters that lack the suffix keep
 * postgres_exporter's name, and so must have the type `unknown`.
 */
function headerOf(name: FamilyName): string {
  const [type, help] = FAMILIES[name];
  const family = name.replace(/_total$/, '');
  const declared = type === 'counter' && family === name ? 'unknown' : type;
  return `# HELP ${family} ${help}\n# TYPE ${family} ${declared}\n`;
}

/** Prometheus stores milliseconds, so only the last sample of each millisecond is written. */
function samplesOf({ name, labels, t, v }: ScrapedSeries, shared: Labels, start: number): string {
  const pairs = Object.entries({ ...shared, ...labels })
    .filter(([, value]) => value !== '')
    .map(([key, value]) => `${key}="${escaped(value)}"`);
  const head = `${name}{${pairs.join(',')}}`;
  const times = t.map((seconds) => (start + seconds).toFixed(3));
  const line = (time: string, i: number) => `${head} ${v[i] ?? 'NaN'} ${time}\n`;
  return times.map((time, i) => (time === times[i + 1] ? '' : line(time, i))).join('');
}

function escaped(text: string): string {
  return escapeControls(text)
    .replace(/\r\n/g, '\n')
    .replace(/[\\"]/g, '\\$&')
    .replace(/\n/g, '\\n');
}

const SERIES_FAMILIES: readonly [RegExp, FamilyName][] = [
  [/^throughput\.tps$/, 'pgherd_transactions_per_second'],
  [/^offered\.tps$/, 'pgherd_offered_transactions_per_second'],
  [/^errors$/, 'pgherd_errors_per_second'],
  [/^latency\.(?<statistic>\w+)$/, 'pgherd_latency_seconds'],
  [/^active_sessions\.(?<wait_event>.+)$/, 'pgherd_active_sessions'],
  [/^servers\.(?<instance>.+)\.cpu\.utilization$/, 'pgherd_cpu_utilization_ratio'],
  [/^servers\.(?<instance>.+)\.disk\.utilization$/, 'pgherd_disk_utilization_ratio'],
  [/^servers\.(?<instance>.+)\.wal\.rate$/, 'pgherd_wal_bytes_per_second'],
  [/^servers\.(?<instance>.+)\.replication\.replay_lag\.bytes$/, 'pgherd_replay_lag_bytes'],
  [/^servers\.(?<instance>.+)\.replication\.replay_lag$/, 'pgherd_replay_lag_seconds'],
  [/^(?<instance>.+)\.waiting$/, 'pgherd_pooler_waiting_clients'],
  [/^(?<instance>.+)\.servers$/, 'pgherd_pooler_server_connections'],
  [/^(?<series>.*)$/s, 'pgherd_series'],
];

/** Returns the series of the JSON result, which have no counterpart in postgres_exporter. */
function chartedSeries({ series }: RecordedRun): ScrapedSeries[] {
  return Object.keys(series)
    .sort()
    .map((key) => {
      const [pattern, name] = SERIES_FAMILIES.find(([each]) => each.test(key))!;
      return { name, labels: { ...pattern.exec(key)!.groups }, ...series[key]! };
    });
}
