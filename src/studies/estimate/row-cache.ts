/** Estimates the hits of a cache of rows, and the demand that is left for Postgres. */

import { entryBytesOf } from '../../components/catalog.ts';
import { toSeconds } from '../../kernel/time.ts';
import { cachedShare } from '../../postgres/steady/cached-pages.ts';
import type { Scenario } from '../../scenario/model.ts';
import { roundTripSeconds } from '../../scenario/resolve/network.ts';
import { retention } from './caches.ts';
import type { CpuDemand, Demand, KeyDemand, TransactionDemand } from './demand.ts';
import { perSecondOf, sumOf } from './demand.ts';
import { behindStatedCaches } from './stated-cache.ts';
import type { Topology } from './topology.ts';
import { routeFor } from './topology.ts';

/** Equally popular rows of one table. */
interface Rows {
  readonly table: string;
  /** Their share of the table's reads, and the memory for an entry of each. */
  readonly share: number;
  readonly bytes: number;
  /** For one row, per second. */
  readonly reads: number;
  readonly changes: number;
}

/** Returns the demand without the statements that a cache answers, and with the waits for it. */
export function behindCache(demand: Demand, topology: Topology, scenario: Scenario): Demand {
  const caches = [...scenario.caches.values()];
  if (caches.some(({ stated }) => stated)) return behindStatedCaches(demand, topology, scenario);
  const [cache] = caches;
  if (cache === undefined) return demand;
  const { ttl, memoryBytes } = cache.settings;
  const rows = rowsOf(demand);
  const bytesAt = (seconds: number) => sumOf(rows, (each) => each.bytes * hitRatio(each, seconds));
  const longest = ttl === null ? Number.MAX_SAFE_INTEGER : toSeconds(ttl);
  // Eviction is treated as a shorter lifetime, which errs low for popular rows.
  const lifetime = bytesAt(longest) <= memoryBytes ? longest : retention(memoryBytes, bytesAt);
  const hitsOf = ({ table, reads }: KeyDemand) =>
    sumOf(rows, (each) =>
      each.table === table ? reads * each.share * hitRatio(each, lifetime) : 0,
    );
  const transactions = demand.transactions.map((each) =>
    withoutHits(
      each,
      hitsOf,
      roundTripSeconds(scenario, routeFor(topology, each).zone, cache.zone),
    ),
  );
  return { ...demand, transactions };
}

/** A row is taken to be as popular as its page, for reads and for changes. */
function rowsOf(demand: Demand): Rows[] {
  const heaps = demand.files.filter(({ isIndex }) => !isIndex);
  return heaps.flatMap(({ table, accesses }) => {
    const useIn = ({ byKey }: TransactionDemand) => byKey?.find((each) => each.table === table);
    const use = demand.transactions.map(useIn).find(Boolean);
    if (use === undefined) return [];
    const reads = perSecondOf(demand, (each) => useIn(each)?.reads ?? 0);
    const changes = perSecondOf(demand, (each) => useIn(each)?.changes ?? 0);
    const shards = heaps.filter((each) => each.table === table).length;
    return accesses.spread.map(([pages, ofFile]) => {
      const [count, share] = [pages * use.rowsPerPage, ofFile / shards];
      const [bytes, ofOne] = [count * entryBytesOf(use.rowsPerPage), share / count];
      return { table, share, bytes, reads: ofOne * reads, changes: ofOne * changes };
    });
  });
}

/** Each miss is followed by hits, until the entry expires or a change deletes it. */
function hitRatio({ reads, changes }: Rows, lifetime: number): number {
  const hits = reads * (changes > 0 ? cachedShare(changes * lifetime) / changes : lifetime);
  return hits / (1 + hits);
}

/** A lookup's network bytes apart from its row: headers, the query and a description. */
const LOOKUP_BYTES = 350;

/** The page accesses stay, because a hit spares only pages that are in memory anyway. */
function withoutHits(
  transaction: TransactionDemand,
  hitsOf: (use: KeyDemand) => number,
  commandSeconds: number,
): TransactionDemand {
  const { byKey = [], roundTrips, shardRoundTrips, cpu, coordinatorCpu } = transaction;
  if (byKey.length === 0 || roundTrips === 0) return transaction;
  const hits = Math.min(roundTrips, sumOf(byKey, hitsOf));
  const saved = sumOf(byKey, (each) => hitsOf(each) * each.cpuSeconds);
  const savedBytes = sumOf(
    byKey,
    (each) => hitsOf(each) * (LOOKUP_BYTES + entryBytesOf(each.rowsPerPage)),
  );
  const leastBytes = Math.min(transaction.networkBytes, (roundTrips - hits) * LOOKUP_BYTES);
  // A miss takes a second command to store its row, and one command deletes all changed rows.
  const changes = sumOf(byKey, (each) => each.changes);
  const commands = 2 * sumOf(byKey, ({ reads }) => reads) - hits + Math.min(1, changes);
  return {
    ...transaction,
    cpu: withoutStatements(cpu, hits, saved),
    coordinatorCpu: withoutStatements(
      coordinatorCpu,
      hits,
      (coordinatorCpu.seconds * hits) / roundTrips,
    ),
    roundTrips: roundTrips - hits,
    shardRoundTrips: Math.max(0, shardRoundTrips - hits),
    networkBytes: Math.max(leastBytes, transaction.networkBytes - savedBytes),
    pauseSeconds: transaction.pauseSeconds + commands * commandSeconds,
  };
}

/** Takes `count` statements of `saved` seconds in all from the bursts that are short enough. */
function withoutStatements(cpu: CpuDemand, count: number, saved: number): CpuDemand {
  if (saved === 0) return cpu;
  const isShort = (seconds: number) => seconds <= (2 * saved) / count;
  const short = sumOf(cpu.bursts, ([number, each]) => (isShort(each) ? number * each : 0));
  const left = Math.max(0, 1 - saved / short);
  return {
    seconds: Math.max(0, cpu.seconds - saved),
    bursts: cpu.bursts.map(([number, ...rest]) => [
      isShort(rest[0]) ? left * number : number,
      ...rest,
    ]),
  };
}
