/** The pooling step: PgBouncer in transaction mode in front of each connection target. */
import { endpointsUsed } from '../../components/endpoints.ts';
import type { Scenario } from '../../scenario/model.ts';
import type { Run } from '../../scenario/variants.ts';
import type { ClientGroup } from '../../scenario/workload-model.ts';
import type { LadderStep, Proposal } from './step.ts';
import {
  byTarget,
  connecting,
  helperHost,
  primariesOf,
  unusedName,
  usualPoolSize,
} from './topology.ts';

export const pool: LadderStep = {
  name: 'pool',
  propose(run) {
    const { scenario } = run;
    const direct = [...scenario.workload.clients.values()].filter(
      (group) => !isPooled(scenario, group),
    );
    if (direct.length === 0) return 'the clients already connect through a pooler';
    const targets = byTarget(
      direct.filter(({ connect }) => !/^(routing|shards)/.test(connect.kind)),
    );
    if (targets.size === 0) return 'the clients choose among several servers themselves';
    const primary = primariesOf(scenario)[0]!;
    const limit = Math.max(1, Math.floor((0.8 * primary.settings.max_connections) / targets.size));
    const usual = Math.min(limit, usualPoolSize(scenario, primary));
    const groups = [...targets.values()].flat();
    const sessions = sessionsOf(groups);
    if (sessions <= usual && groups.every(({ connection }) => connection === 'session'))
      return `the clients keep only ${sessions} connections, which a pool would not reduce`;
    const larger = Math.min(limit, 4 * usual);
    const sizes = larger > usual && sessions > usual ? [usual, larger] : [usual];
    return [sizes.map((size) => pooled(run, targets, size))];
  },
};

/** Whether a group's connections pass through a pooler or a multiplexing proxy. */
export function isPooled(scenario: Scenario, { connect }: ClientGroup): boolean {
  const used = [...endpointsUsed(scenario, [connect])];
  return used.some((name) => /^(pgbouncer|odyssey|proxysql)\./.test(name));
}

function sessionsOf(groups: readonly ClientGroup[]): number {
  return groups.reduce((sum, { count }) => sum + count, 0);
}

function pooled(run: Run, targets: ReadonlyMap<string, ClientGroup[]>, size: number): Proposal {
  const host = helperHost(run, 'pooler', 'c7g.large');
  const changes: Record<string, unknown> = { ...host.changes };
  for (const [index, [server, groups]] of [...targets].entries()) {
    const wanted = index === 0 ? 'pool' : `pool_${index + 1}`;
    const name = `pgbouncer.${unusedName(run, 'pgbouncer', wanted)}`;
    const prepares = groups.some(({ protocol }) => protocol === 'prepared');
    changes[name] = {
      ...host.placement,
      server,
      pool_mode: 'transaction',
      default_pool_size: size,
      max_client_conn: Math.max(100, 2 * sessionsOf(groups)),
      ...(prepares && { max_prepared_statements: 200 }),
    };
    Object.assign(changes, connecting(groups, name));
  }
  return {
    summary: `PgBouncer with a pool of ${size}`,
    changes,
    adds: ['a pooler host and a network hop', 'no session state between transactions'],
  };
}
