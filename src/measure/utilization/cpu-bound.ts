/** Finds the servers whose results depend mainly on CPU costs. */

import type { RunResult } from '../result.ts';
import { SATURATED } from './busiest.ts';

type Metrics = RunResult['metrics'];

/** Lightweight locks that are held during I/O, so that the disk decides their waits. */
const HELD_FOR_IO = /^waits\.LWLock\.(WALWrite|ControlFile|SubtransBuffer)$/;

/**
 * Returns those of `servers` whose CPUs, or whose single WAL replay process, are saturated with
 * CPU work. If there are none but backends mostly compute, as with one long query on a large host,
 * returns the server with the most active backends.
 */
export function cpuBoundServers(metrics: Metrics, servers: readonly string[]): string[] {
  const of = (server: string, name: string) => metrics[`servers.${server}.${name}`] ?? 0;
  const saturated = servers.filter(
    (server) =>
      Math.max(of(server, 'cpu.utilization'), of(server, 'startup.waits.CPU')) >= SATURATED,
  );
  if (saturated.length > 0 || !mostlyComputes(metrics)) return saturated;
  const active = (server: string) => of(server, 'connections.active');
  return [...servers].sort((a, b) => active(b) - active(a)).slice(0, 1);
}

/**
 * Whether backends spend most of their time, idle time included, on a CPU or contending for
 * lightweight locks. Heavyweight lock waits are left out: they last as long as the holder works.
 */
function mostlyComputes(metrics: Metrics): boolean {
  let [computing, other] = [0, 0];
  for (const name of Object.keys(metrics)) {
    if (!name.startsWith('waits.') || name.startsWith('waits.Lock.')) continue;
    const contends = name.startsWith('waits.LWLock.') && !HELD_FOR_IO.test(name);
    if (contends || name === 'waits.CPU') computing += metrics[name] ?? 0;
    else other += metrics[name] ?? 0;
  }
  return computing > other;
}
