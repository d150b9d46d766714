import type { Nanoseconds } from '../../kernel/time.ts';
import { instant } from '../causes.ts';
import { Demand } from '../demand.ts';
import type { Observed } from '../observed.ts';
import { FaultTimes } from './fault-times.ts';
import type { InvariantDefinition } from './invariant.ts';

/** Tracks write attempts and successes over all clients. */
function demandForWrites({ workload, transactions, groups }: Observed): Demand {
  const demand = new Demand();
  const writes = transactions.map((transaction) => transaction.writes);
  workload.invoked.observe((at, _, transaction) => {
    if (writes[transaction]) demand.ask(at);
  });
  workload.acknowledged.observe((at, _, transaction, latency) => {
    if (writes[transaction]) demand.succeed(at, latency);
  });
  const fail = (at: Nanoseconds, _: number, transaction: number) => {
    if (writes[transaction]) demand.fail(at);
  };
  workload.failed.observe(fail);
  workload.unknown.observe(fail);
  const mixes = groups.flatMap(({ options }) => options.mix);
  if (mixes.some(({ script }) => script.writes)) {
    workload.connectionFailed.observe((at) => demand.miss(at));
  }
  return demand;
}

export const eventuallyWritable: InvariantDefinition = {
  name: 'eventuallyWritable',
  kind: 'eventually',
  doc:
    'After the last fault ends (or starts, if it is permanent), writes succeed again. Write ' +
    'downtime never exceeds the time allowed by the scenario’s leases, elections, promotions, ' +
    'health checks and connection timeouts.',
  limit: null,
  watch(run) {
    const demand = demandForWrites(run);
    const faults = new FaultTimes(run, () => demand.restart(run.clock.now));
    return () => {
      const { clock, recoveryBound: bound } = run;
      const missing = demand.longestOutage(clock.now);
      if (missing === null) return 'not observed';
      if (missing.lasted <= bound) return demand.acknowledged > 0 ? 'held' : 'not observed';
      return {
        at: missing.from + bound,
        who: 'all clients',
        why:
          `no write succeeded for ${instant(missing.lasted)} from ${instant(missing.from)}, ` +
          `${faults.words}; recovery should take at most ${instant(bound)}`,
      };
    };
  },
};
