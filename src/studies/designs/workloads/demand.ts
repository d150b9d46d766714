/** Scales the shipped profile of a built-in workload to an application. */

import type { WorkloadName } from '../../../components/workloads/catalog.ts';
import { LARGEST_TABLE } from '../../../components/workloads/large-tables.ts';
import { sessionsOf } from '../../../components/workloads/sessions.ts';
import { ACTIVE_SHARE } from '../../../components/workloads/values.ts';
import { type Mix, scoreSecondsOf } from '../../../components/workloads/weight.ts';
import { TICK } from '../../../hardware/cores/run-queue.ts';
import { toSeconds } from '../../../kernel/time.ts';
import { STARTUP_SLICE } from '../../../postgres/executor/statement-costs.ts';
import { type Demand, sumOf, type TransactionDemand, withData } from '../../estimate/demand.ts';
import type { Application } from '../application.ts';
import demands from './demands.json' with { type: 'json' };

/** What the simulator has measured of a kind of workload, with no score and all data in use. */
export interface WorkloadProfile {
  readonly demand: Demand;
  /** The same transactions behind a coordinator. */
  readonly shardedTransactions: Demand['transactions'];
  /** The tables whose size does not follow that of the data. */
  readonly fixedTables: readonly string[];
}

/** `npm run generate:profiles` writes these. The type of JSON has no tuples, hence the cast. */
export const PROFILES = demands as unknown as Readonly<Record<WorkloadName, WorkloadProfile>>;

/** Returns the mean number of statements in a transaction, with BEGIN and COMMIT. */
export function statementsOf({ transactions }: Pick<Demand, 'transactions'>): number {
  const statements = sumOf(transactions, (each) => each.perSecond * each.roundTrips);
  return statements / sumOf(transactions, (each) => each.perSecond) || 0;
}

/** Returns the demand at the peak. `isSharded` puts a coordinator in front of the data. */
export function applicationDemand(application: Application, isSharded = false): Demand {
  const { workload = 'shop', load, reads, dataBytes, workingSet = ACTIVE_SHARE } = application;
  const { demand, shardedTransactions, fixedTables } = PROFILES[workload];
  const liveBytes = Math.min(dataBytes, LARGEST_TABLE);
  const activeBytes = Math.min(liveBytes, workingSet * dataBytes);
  const [live, active] = [liveBytes / demand.dataBytes, activeBytes / demand.dataBytes];
  const transactions = (isSharded ? shardedTransactions : demand.transactions).map((each) => ({
    ...weightedDemand(application, each),
    perSecond: load * (each.writes ? 1 - reads : reads),
  }));
  const { files } = withData(demand, live, active, fixedTables);
  return { transactions, files, dataBytes, sessions: sessionsOf(application) };
}

/** Adds the score to a profiled transaction, in the slices in which a backend runs it. */
function weightedDemand(mix: Mix, transaction: TransactionDemand): TransactionDemand {
  const { cpu, tailRatio, writes } = transaction;
  const score = scoreSecondsOf(mix, writes);
  if (score === 0) return transaction;
  const first = Math.min(score, toSeconds(STARTUP_SLICE));
  const further = Math.ceil(score / first) - 1;
  // The first slice lengthens a statement's own burst, and so costs no further context switch.
  const usual = cpu.bursts.reduce((a, b) => (b[0] * b[1] > a[0] * a[1] ? b : a));
  // A backend that keeps computing is switched out only at a clock tick.
  const switches = Math.floor(score / toSeconds(TICK));
  const bursts: TransactionDemand['cpu']['bursts'] = [
    ...cpu.bursts.filter((each) => each !== usual),
    [usual[0] - 1, usual[1]],
    [1, usual[1] + first],
    [further, (score - first) / further, switches / further],
  ];
  const seconds = cpu.seconds + score;
  return {
    ...transaction,
    cpu: { seconds, bursts: bursts.filter(([count]) => count > 0) },
    tailRatio: (tailRatio * cpu.seconds + score) / seconds,
  };
}
