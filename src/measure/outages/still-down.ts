/** Describes outages that lasted to the end of a run. */

import { formatFixedSeconds } from '../../kernel/format.ts';
import { conditionText } from '../../postgres/protocol/sqlstates.ts';
import { type Metrics, type Reading, read } from '../reading.ts';
import type { Outage } from '../result.ts';
import { busyShares } from '../utilization/busy-time.ts';
import { poolLoads } from '../utilization/pool-load.ts';
import type { Warning } from '../warnings.ts';

/** Returns a warning for reads and for writes, or else for each client group, that stayed down. */
export function stillDownWarnings(metrics: Metrics, outages: readonly Outage[]): Warning[] {
  const all = read(metrics);
  const down = [
    ...all.all('outage.{read,write}.ongoing'),
    ...all.all('clients.<clients>.outage.{read,write}.ongoing'),
  ];
  return down.flatMap(({ parts, value: seconds }): Warning | [] => {
    const [kind, group] = [parts.at(-1)!, parts.at(-2)];
    if (seconds === 0 || (group !== undefined && all.exceeds(`outage.${kind}.ongoing`))) return [];
    const own = group === undefined ? all : read(metrics, `clients.${group}`);
    const outage = outageCause(outages, kind);
    // A single transaction, whether it is still open or was cancelled, is not an outage.
    if (
      !outage &&
      !own.exceeds(`latency.${kind}.count`) &&
      failedAttempts(metrics, group, kind) <= 1
    )
      return [];
    const whose = group === undefined ? `${kind}s` : `${kind}s of the clients ${group}`;
    const unfinished = own.amount('unfinished');
    const left =
      unfinished === 0
        ? 'Latency covers only the transactions that succeeded'
        : `${unfinished} unfinished ${unfinished === 1 ? 'transaction is' : 'transactions are'} ` +
          'missing from the latency metrics';
    const cause = outage ?? symptom(metrics, own, kind);
    const text =
      `${whose} were still down at the end of the run, after ${formatFixedSeconds(seconds, 1)}: ` +
      `${cause}. ${left}, and the downtime is a lower bound`;
    const clients = group ?? null;
    return { code: 'still-down', operation: kind, clients, cause, seconds, unfinished, text };
  });
}

/** Counts the errors and unfinished transactions of `group`, or of all groups that are down. */
function failedAttempts(metrics: Metrics, group: string | undefined, kind: string): number {
  const down = read(metrics).ranked(`clients.<clients>.outage.${kind}.ongoing`);
  const groups = group === undefined ? down.map(({ subject }) => subject) : [group];
  const scopes = groups.length > 0 ? groups.map((each) => `clients.${each}`) : [''];
  return scopes.reduce((sum, scope) => sum + read(metrics, scope).total('{errors,unfinished}'), 0);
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
function symptom(metrics: Metrics, clients: Reading, kind: string): string {
  const [commonest] = clients.ranked('errors.<sqlstate>');
  const [main] = busyShares(metrics);
  // Reads never wait for a synchronous standby.
  const wait = kind === 'read' && main?.event === 'IPC.SyncRep' ? undefined : main;
  const pool = poolLoads(metrics).find(({ name }) => read(metrics, name).exceeds('waiting.end'));
  const facts = [
    ...(commonest ? [`the commonest error was ${conditionText(commonest.subject)}`] : []),
    ...(pool ? [`clients were waiting for a server connection in ${pool.name}`] : []),
    // CPU is no explanation: clients that hang on a dead connection cause no wait on any server.
    ...(wait && wait.event !== 'CPU' && !pool && clients.exceeds('unfinished')
      ? [`the servers' main wait event was ${wait.event}`]
      : []),
  ];
  return facts.join(' and ') || 'no server answered';
}
