import {
  AUTO_FAILOVER_FACTS,
  AUTO_FAILOVER_UNUSED,
  type AutoFailoverSettings,
} from '../../ha/pg-auto-failover/settings.ts';
import { MINUTE, SECOND } from '../../kernel/time.ts';
import type {
  AutoFailoverSpec,
  HaManagerSpec,
  NodeSettings,
  OnCallSpec,
} from '../ha-manager-model.ts';
import type { Server } from '../model.ts';
import type { ScenarioFile } from '../schema/root.ts';
import { warnUnused, withDefaults } from './availability.ts';
import { resolveAurora, resolveRds } from './aws.ts';
import { resolveCloudNativePg } from './cloudnative-pg.ts';
import { type Context, unknownName } from './context.ts';
import type { Hosts } from './hosts.ts';
import { resolveRepmgr } from './repmgr.ts';

/** The inputs needed to resolve an HA manager's section. */
export interface Ground {
  readonly context: Context;
  readonly servers: ReadonlyMap<string, Server>;
  readonly hosts: Hosts;
  /** The network's zones. */
  readonly zones: Iterable<string>;
}

type Kind = HaManagerSpec['kind'];
export type Given<K extends Kind> = NonNullable<ScenarioFile[K]>;

/** The resolver for each section. */
const RESOLVERS: { readonly [K in Kind]: (ground: Ground, given: Given<K>) => HaManagerSpec } = {
  on_call: resolveOnCall,
  pg_auto_failover: resolveAutoFailover,
  cloudnative_pg: resolveCloudNativePg,
  repmgr: resolveRepmgr,
  rds: resolveRds,
  aurora: resolveAurora,
};

/** Resolves the HA manager, unless it is Patroni. A scenario may configure at most one. */
export function resolveHaManager(ground: Ground): HaManagerSpec | null {
  const { file, findings } = ground.context;
  const kinds = Object.keys(RESOLVERS) as Kind[];
  const given = (['patroni', ...kinds] as const).filter((kind) => file[kind] !== undefined);
  const [first, second] = given;
  if (second !== undefined) {
    const why = `a cluster can have only one HA manager, and this one already has ${first}`;
    findings.problem([second], why, { atKey: true });
  }
  if (first === undefined || first === 'patroni') return null;
  return resolveOf(first, ground);
}

function resolveOf<K extends Kind>(kind: K, ground: Ground): HaManagerSpec {
  return RESOLVERS[kind](ground, ground.context.file[kind]!);
}

/** The default response time of an operator who is paged at night. */
const RESPONSE = { kind: 'uniform', min: 10 * MINUTE, max: 30 * MINUTE } as const;

function resolveOnCall({ hosts }: Ground, given: Given<'on_call'>): OnCallSpec {
  const { interval = 15 * SECOND, for: holdsFor = MINUTE, response = RESPONSE } = given;
  const zone = hosts.zone(['on_call'], given.zone);
  const machines = [{ use: 'monitoring', zone }];
  return { kind: 'on_call', machines, zone, interval, holdsFor, response };
}

/** The default of `pg_autoctl create postgres`. */
const CANDIDATE_PRIORITY = 50;

/** The monitor gets a dedicated host unless the file names one. */
function resolveAutoFailover(
  { context, servers, hosts }: Ground,
  given: Given<'pg_auto_failover'>,
): AutoFailoverSpec {
  const path = ['pg_auto_failover'];
  warnUnused(context, path, given, AUTO_FAILOVER_UNUSED);
  const monitor = hosts.place([...path, 'monitor'], given.monitor ?? {}, 'monitor').name;
  for (const name of Object.keys(given.nodes ?? {})) {
    const at = [...path, 'nodes', name];
    if (!servers.has(name)) unknownName(context, at, name, 'a server', servers.keys());
  }
  const nodes = [...servers.keys()].map((name): [string, NodeSettings] => {
    const { candidate_priority, replication_quorum } = given.nodes?.[name] ?? {};
    const candidatePriority = candidate_priority ?? CANDIDATE_PRIORITY;
    return [name, { candidatePriority, replicationQuorum: replication_quorum ?? true }];
  });
  const standbys = nodes.filter(
    ([name, node]) => node.replicationQuorum && servers.get(name)!.standbyOf !== null,
  ).length;
  const defaults = { number_sync_standbys: standbys > 1 ? 1 : 0 };
  const settings = withDefaults<AutoFailoverSettings>(AUTO_FAILOVER_FACTS, given, defaults);
  const { number_sync_standbys: sync } = settings;
  if (sync > 0 && sync >= standbys) {
    const why = `needs ${sync + 1} standbys with replication_quorum, but there are ${standbys}`;
    context.findings.problem([...path, 'number_sync_standbys'], why);
  }
  const program = { agent: 'pg_autoctl', switchesOver: true };
  return { kind: 'pg_auto_failover', ...program, monitor, settings, nodes: new Map(nodes) };
}
