/** Says when a connection pooler limits a run, and whether a larger pool would help. */

import type { Metrics } from '../measure/reading.ts';
import type { RunResult } from '../measure/result.ts';
import { busiestDevice } from '../measure/utilization/busiest.ts';
import { busyShares } from '../measure/utilization/busy-time.ts';
import { type PoolLoad, poolLoads } from '../measure/utilization/pool-load.ts';
import { SATURATED } from '../measure/utilization/resources.ts';
import { type Style, wrap } from './terminal/style.ts';
import { formatValue } from './units.ts';

/** A pool is full only if at least this many clients wait on average. */
const LEAST_WAITING = 1;

/** Returns one note for each full pool and for each pooler that has run out of CPU. */
export function poolNotes(runs: readonly RunResult[]): string[] {
  return runs.flatMap(({ variant, metrics }) =>
    poolLoads(metrics).flatMap((pool) => {
      const note = noteOn(pool, metrics);
      return note === null ? [] : `${runs.length > 1 ? `${variant}, ` : ''}${pool.name}: ${note}`;
    }),
  );
}

export function poolLines(runs: readonly RunResult[], style: Style): string[] {
  return poolNotes(runs).flatMap((note) =>
    wrap(note, style.width - 2, 4).map((line) => style.doubtful(`  ${line}`)),
  );
}

export function hasFullPool({ metrics }: RunResult): boolean {
  return poolLoads(metrics).some(isFull);
}

function isFull({ utilization, waiting }: PoolLoad): boolean {
  return utilization !== null && utilization >= SATURATED && waiting >= LEAST_WAITING;
}

function noteOn(pool: PoolLoad, metrics: Metrics): string | null {
  const { cpu, waiting, wait } = pool;
  if (cpu >= SATURATED) {
    const busy = formatValue(cpu, 'fraction');
    return `its busiest process or thread uses ${busy} of one core; add processes or workers`;
  }
  if (!isFull(pool)) return null;
  const served = wait === null ? '' : `, and those served waited ${formatValue(wait, 'seconds')}`;
  return (
    `the pool is full. On average ${formatValue(Math.round(waiting), 'count')} clients were ` +
    `waiting for a server connection${served}. ${adviceFor(metrics)}`
  );
}

/** Names the limit behind the pool, if there is one. */
function adviceFor(metrics: Metrics): string {
  const device = busiestDevice(metrics);
  if (device && device.utilization >= SATURATED) {
    const busy = formatValue(device.utilization, 'fraction');
    return `${device.resource} is ${busy} busy, so a larger pool would only move the queue`;
  }
  const inLocks = busyShares(metrics)
    .filter(({ event }) => event.startsWith('Lock.'))
    .reduce((sum, { share }) => sum + share, 0);
  if (inLocks >= 0.5) {
    const share = formatValue(inLocks, 'fraction');
    return `Backends spent ${share} of their busy time waiting for locks; reduce that first`;
  }
  return 'The servers have CPU and disk to spare: enlarge the pool, or release connections sooner';
}
