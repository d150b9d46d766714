/** The replication step: read-only transactions move to standbys. */

import { metricsOf } from '../../scenario/checks/expression.ts';
import type { Server } from '../../scenario/model.ts';
import type { Run } from '../../scenario/variants.ts';
import type { ClientGroup } from '../../scenario/workload-model.ts';
import { isPooled } from './pool.ts';
import type { LadderStep, Proposal } from './step.ts';
import {
  connecting,
  primariesOf,
  readersOf,
  sectionOf,
  serverLike,
  targetName,
  unusedName,
  usualPoolSize,
} from './topology.ts';

const NEW_STANDBYS = [1, 2, 4, 8];

/** Clients with reads, by the name of the target that their writes go to. */
type Readers = ReadonlyMap<string, readonly ClientGroup[]>;

export const replicate: LadderStep = {
  name: 'replicate',
  propose(run) {
    const { scenario } = run;
    const [primary, ...others] = primariesOf(scenario);
    if (others.length > 0) return 'the data is spread over several primaries';
    const all = readersOf(scenario);
    if (all.length === 0) return 'there are no read-only transactions to offload';
    const readers = new Map<string, ClientGroup[]>();
    for (const { group, writes } of all) {
      const target = targetName(group.connect) ?? (writes ? null : primary!.name);
      if (target !== null) readers.set(target, [...(readers.get(target) ?? []), group]);
    }
    if (readers.size === 0) return 'the clients that read also write through a list of hosts';
    const senders = primary!.settings.max_wal_senders - (scenario.servers.size - 1);
    const counts = [...(usableStandbys(run, primary!).length > 0 ? [0] : []), ...NEW_STANDBYS];
    const possible = counts.filter((count) => count <= senders);
    if (possible.length === 0) return 'max_wal_senders allows no further standby';
    return [possible.map((count) => withStandbys(run, primary!, readers, count))];
  },
};

/** Returns the standbys in the primary's region that accept reads and replay without delay. */
function usableStandbys({ scenario }: Run, primary: Server): string[] {
  const regionOf = ({ zone }: Server) => scenario.network.zones.get(zone)?.region;
  return [...scenario.servers.values()]
    .filter((each) => each.standbyOf !== null && regionOf(each) === regionOf(primary))
    .filter(({ settings }) => settings.hot_standby && !settings.recovery_min_apply_delay)
    .map(({ name }) => name);
}

function withStandbys(run: Run, primary: Server, readers: Readers, count: number): Proposal {
  const changes: Record<string, unknown> = {};
  const reads = usableStandbys(run, primary);
  if (count > 0) {
    const name = unusedName(run, 'servers', 'reader');
    const entry = { ...serverLike(run, primary), standby_of: primary.name, replicas: count };
    changes[`servers.${name}`] = entry;
    reads.push(name);
  }
  const adds = ['stale reads', 'queries cancelled by recovery conflicts'];
  for (const [index, [target, groups]] of [...readers].entries()) {
    const [section, name] = target.split('.');
    const wanted = index === 0 ? 'split' : `split_${index + 1}`;
    if (name !== undefined && (section === 'routing' || section === 'proxysql')) {
      const own = sectionOf(run, section)[name]?.reads;
      if (own !== undefined) changes[`${target}.reads`] = [...new Set([own, reads].flat())];
    } else if (needsMultiplexing(run, primary, groups)) {
      const proxy = `proxysql.${unusedName(run, 'proxysql', wanted)}`;
      const pool = usualPoolSize(run.scenario, primary);
      const max_connections = Math.min(pool, Math.ceil(0.8 * primary.settings.max_connections));
      changes[proxy] = { zone: primary.zone, writes: target, reads, max_connections };
      Object.assign(changes, connecting(groups, proxy));
      adds.push('ProxySQL, to split the reads and pool connections to the standbys');
    } else {
      const route = `routing.${unusedName(run, 'routing', wanted)}`;
      const rule = needsOwnWrites(run, groups) && { read_your_writes: 'lsn' };
      changes[route] = { writes: target, reads, ...rule };
      Object.assign(changes, connecting(groups, route));
      adds.push('read/write splitting in the application');
    }
  }
  const added = `${count} new standby${count === 1 ? '' : 's'}`;
  const summary = `reads on ${count === 0 ? 'the existing standbys' : added}`;
  return { summary, changes, adds: [...new Set(adds)] };
}

/** Whether pooled clients are too many to connect to each standby directly. */
function needsMultiplexing(run: Run, primary: Server, groups: readonly ClientGroup[]): boolean {
  if (!groups.some((group) => isPooled(run.scenario, group))) return false;
  const sessions = groups.reduce((sum, { count }) => sum + count, 0);
  const reconnects = groups.some(({ connection }) => connection === 'per-transaction');
  return reconnects || sessions > 0.8 * primary.settings.max_connections;
}

function needsOwnWrites({ scenario }: Run, groups: readonly ClientGroup[]): boolean {
  const isRequired = scenario.slo
    .flatMap(metricsOf)
    .some(({ name }) => name.includes('reads.stale'));
  return isRequired || groups.some(({ reread }) => reread > 0);
}
