/** Describes outages that lasted to the end of a run. */

import { formatFixedSeconds } from '../../kernel/format.ts';
import type { Outage, RunResult } from '../result.ts';
import { busyShares } from '../utilization/busy-time.ts';
import { poolLoads } from '../utilization/pool-load.ts';
import type { Warning } from '../warnings.ts';

type Metrics = RunResult['metrics'];

const ONGOING = /^(?:clients\.([^.]+)\.)?outage\.(read|write)\.ongoing$/;

/** Returns a warning for reads and for writes, or else for each client group, that stayed down. */
export function stillDownWarnings(metrics: Metrics, outages: readonly Outage[]): Warning[] {
  return Object.keys(metrics).flatMap((name): Warning | [] => {
    const seconds = name.endsWith('.ongoing') ? metrics[name] : null;
    const [, group, kind] = (seconds && ONGOING.exec(name)) || [];
    if (!seconds || kind === undefined) return [];
    if (group !== undefined && metrics[`outage.${kind}.ongoing`]) return [];
    const prefix = group === undefined ? '' : `clients.${group}.`;
    const of = (metric: string) => metrics[prefix + metric] ?? 0;
    const outage = outageCause(outages, kind);
    // A single transaction, whether it is still open or was cancelled, is not an outage.
    if (!outage && !of(`latency.${kind}.count`) && failedAttempts(metrics, prefix, kind) <= 1)
      return [];
    const whose = group === undefined ? `${kind}s` : `${kind}s of the clients ${group}`;
    const unfinished = of('unfinished');
    const left =
      unfinished === 0
        ? 'Latency covers only the transactions that succeeded'
        : `${unfinished} unfinished ${unfinished === 1 ? 'transaction is' : 'transactions are'} ` +
          'missing from the latency metrics';
    const cause = outage ?? symptom(metrics, prefix);
    const text =
      `${whose} were still down at the end of the run, after ${formatFixedSeconds(seconds, 1)}: ` +
      `${cause}. ${left}, and the downtime is a lower bound`;
    const clients = group ?? null;
    return { code: 'still-down', operation: kind, clients, cause, seconds, unfinished, text };
  });
}

/** Counts the errors and unfinished transactions of the groups under `prefix` that are down. */
function failedAttempts(metrics: Metrics, prefix: string, kind: string): number {
  const suffix = `outage.${kind}.ongoing`;
  const down = Object.keys(metrics)
    .filter((name) => name.startsWith(prefix || 'clients.') && name.endsWith(suffix))
    .flatMap((name) => (metrics[name] ? [name.slice(0, -suffix.length)] : []));
  return (down.length > 0 ? down : [prefix]).reduce(
    (sum, each) => sum + (metrics[`${each}errors`] ?? 0) + (metrics[`${each}unfinished`] ?? 0),
    0,
  );
}

/** Explains the latest outage that has not ended; null if there is none. */
function outageCause(outages: readonly Outage[], kind: string): string | null {
  const open = outages.filter(({ phases }) => phases.some(({ seconds }) => seconds === null));
  const stopsReads = (each: Outage) => each.kind !== 'confirmation' && each.kind !== 'storage';
  const outage = open.findLast((each) => kind === 'write' || stopsReads(each));
  if (outage === undefined) return null;
  const { from, to } = outage;
  if (outage.kind === 'confirmation')
    return `commits on ${from} wait for a synchronous standby that does not reply`;
  if (outage.kind === 'storage') return `commits on ${from} wait for a quorum of storage nodes`;
  const phase = outage.phases.find(({ seconds }) => seconds === null)!.name;
  if (phase === 'routing') return `${to} is primary, but clients are not routed to it`;
  if (phase === 'reconnect') return `${to} is primary, but no client has written to it`;
  if (phase === 'promotion') return `the promotion of ${to} has not finished`;
  if (phase === 'recovery') return `${from} is still in recovery`;
  return `${from} is no longer primary, and no server has taken over`;
}

/** Names the commonest error and the main wait, when no server change explains an outage. */
function symptom(metrics: Metrics, prefix: string): string {
  const head = `${prefix}errors.`;
  const [commonest] = Object.keys(metrics)
    .filter((name) => name.startsWith(head) && metrics[name])
    .sort((a, b) => metrics[b]! - metrics[a]!);
  const [wait] = busyShares(metrics);
  const pool = poolLoads(metrics).find(({ name }) => metrics[`${name}.waiting.end`]);
  const facts = [
    ...(commonest ? [`the commonest error was SQLSTATE ${commonest.slice(head.length)}`] : []),
    ...(pool ? [`clients were waiting for a server connection in ${pool.name}`] : []),
    // CPU is no explanation: clients that hang on a dead connection cause no wait on any server.
    ...(wait && wait.event !== 'CPU' && !pool && metrics[`${prefix}unfinished`]
      ? [`the servers' main wait event was ${wait.event}`]
      : []),
  ];
  return facts.join(' and ') || 'no server answered';
}
