/** Reads latencies from runs, and compares them with an estimate. */

import { read } from '../../measure/reading.ts';
import { estimatedLatencies } from '../estimate/checks.ts';
import type { Estimate } from '../estimate/estimate.ts';
import type { Sample } from '../simulator.ts';
import type { Latency } from './result.ts';

export type LatencyKind = 'read' | 'write' | 'all';

/** Names the distribution of a latency, of all clients or of one group. */
export function latencyMetric(kind: LatencyKind, group?: string): string {
  const scope = group === undefined ? '' : `clients.${group}.`;
  return kind === 'all' ? `${scope}latency` : `${scope}latency.${kind}`;
}

/** Returns the latency at the peak where its tail is longest, of all clients or of one group. */
export function latencyOf(
  windows: readonly Sample[],
  kind: LatencyKind,
  group?: string,
): Latency | null {
  const all = windows.flatMap(({ result }) => {
    const [p50, p99] = ['p50', 'p99'].map((p) =>
      read(result.metrics).value(`${latencyMetric(kind, group)}.${p}`),
    );
    return p50 === null ? [] : [{ p50: p50!, p99: p99! }];
  });
  return all.sort((a, b) => b.p99 - a.p99)[0] ?? null;
}

export function p99Of(samples: readonly Sample[]): number | null {
  const all = samples.flatMap(({ result }) => read(result.metrics).value('latency.p99') ?? []);
  return all.length > 0 ? Math.max(...all) : null;
}

/** After a miss, the next offer must be expected to pass by this factor. */
const LATENCY_RESERVE = 1.05;

/** Returns by metric the factor by which the latency of the runs exceeds an estimate. */
export function latencyFactorsOf(
  samples: readonly Sample[],
  found: Estimate,
  hasMissed: boolean,
): Map<string, number> {
  const factors = [...estimatedLatencies(found)].flatMap(([name, seconds]) => {
    const measured = samples.flatMap(({ result }) => read(result.metrics).value(name) ?? []);
    const factor = Math.max(0, ...measured) / seconds;
    return factor > 0 ? [[name, hasMissed ? LATENCY_RESERVE * factor : factor] as const] : [];
  });
  return new Map(factors);
}
