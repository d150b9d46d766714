/** Guesses the metric meant by a name that is common elsewhere or lacks its prefix or suffix. */

/** Spellings of a name's parts, each with its replacement. They are applied in order. */
const REWRITES: readonly (readonly [RegExp, string])[] = [
  [/p99[._]9$/, 'p999'],
  [/\bmedian$/, 'p50'],
  [/\b(avg|average)$/, 'mean'],
  [/\b(maximum|peak)$/, 'max'],
  [/\bminimum$/, 'min'],
  [/\b(utilisation|usage|util)\b/, 'utilization'],
  [/\b(cpu|disk)$/, '$1.utilization'],
  [/\berror\b/, 'errors'],
  [/\b(read|write)[._]latency\b/, 'latency.$1'],
  [/(?<!throughput\.)\b(tps|qps|throughput)$/, 'throughput.tps'],
  [/^(rto|downtime|outage)$/, 'outage.write'],
  [/^(rpo|data_loss|lost_commits)$/, 'commits.lost'],
  [/^availability$/, 'availability.write'],
  [/^(cost|price)$/, 'cost.monthly'],
  [/^(failover|switchover)s?$/, '$1.count'],
  [/^split_brain$/, 'split_brain.duration'],
  [/(?<!subscriptions\..*)\b(replication[._]|replica[._])?lag\b/, 'replication.replay_lag'],
];

/** Returns the names that `wrong` may stand for, the likeliest first. Not all of them exist. */
export function guessesFor(wrong: string, servers: readonly string[]): string[] {
  const name = REWRITES.reduce((text, [pattern, by]) => text.replace(pattern, by), wrong);
  // The first server is usually the primary, which has no replication lag.
  const server = /replay_lag|replication|conflicts/.test(name) ? servers.at(-1) : servers[0];
  const ofServer = ['', 'replication.', 'buffers.', 'locks.'].map(
    (part) => `servers.${server}.${part}`,
  );
  const prefixes = ['', 'servers.', 'latency.', 'commits.', ...ofServer];
  const stems = [name, name.replace(/\.(total|count|all|sum)$/, '')];
  const forms = [...stems, `${name}.${name.includes('latency') ? 'p99' : 'max'}`];
  return forms.flatMap((form) => prefixes.map((prefix) => prefix + form));
}
