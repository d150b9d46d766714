/** Turns the name of a metric without a row of its own into words. */

const SCOPES = /^(?:servers|clients|transactions)\.([^.]+)\.(?:tables\.([^.]+)\.)?(.+)$/;
const STATISTICS: Readonly<Record<string, string>> = { p50: 'median', p999: 'p99.9', end: 'final' };
const REWRITES: readonly (readonly [RegExp, string])[] = [
  [/^replication\./, ''],
  [/^latency\.count$/, 'completed transactions'],
  [/^(latency|throughput|availability)\.(read|write)\b/, '$2 $1'],
  [/^outage\.(read|write)\b/, '$1 downtime'],
  [/^throughput\.tps$/, 'throughput'],
];

/** Returns `median write latency of app` for `clients.app.latency.write.p50`. */
export function metricWords(metric: string): string {
  if (metric.startsWith('waits.')) return `time in ${metric.slice('waits.'.length)}`;
  const [, owner, table, rest = metric] = SCOPES.exec(metric) ?? [];
  const words = REWRITES.reduce((text, [pattern, by]) => text.replace(pattern, by), rest)
    .replace(
      /^(.*)\.(p\d+|mean|min|max|end)$/,
      (_, stem, last) => `${STATISTICS[last] ?? last} ${stem}`,
    )
    .replace(/_|\.(?!9 )/g, ' ')
    .replace(/\b(cpu|wal|iops|xid)\b/g, (word) => word.toUpperCase());
  if (table) return `${words} of ${table} on ${owner}`;
  return owner ? `${words} ${metric.startsWith('servers.') ? 'on' : 'of'} ${owner}` : words;
}
