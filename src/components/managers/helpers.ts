/** Building blocks that the definitions of several HA managers share. */

import { SECOND } from '../../kernel/time.ts';
import { REQUIRED_PARAMETERS } from '../../replication/required-parameters.ts';
import type { Expansion } from '../../scenario/expand/expansion.ts';
import type { PastedSetting } from '../../scenario/expand/pasted.ts';
import { settingsAt } from '../../scenario/expand/settings.ts';
import type { Overrides, Servers } from '../../scenario/manager-rules.ts';
import type { Scenario, Server } from '../../scenario/model.ts';
import type { Path } from '../../scenario/problem.ts';
import type { Context } from '../../scenario/resolve/context.ts';
import { name, optional } from '../../scenario/schema/values.ts';
import type { Delay, PhaseText } from '../outage-causes.ts';

/** The keys that say where a part of the manager runs. */
export const place = {
  zone: optional(name, 'the zone that it runs in; default the first zone'),
  hardware: optional(name, 'an entry of `hardware` for its host; default as for a server'),
  host: optional(name, 'an entry of `hosts` to run on; default a host of its own'),
};

/** Hints for server settings that other tools keep in their own configuration files. */
export const SERVERS_ELSEWHERE: Readonly<Record<string, string>> = {
  pg_hba: 'set servers.NAME.pg_hba',
};

/** Removes `postgresql.parameters` from a section, and returns its settings. */
export function takeParameters(expansion: Expansion, section: Path): PastedSetting[] {
  const path = [...section, 'postgresql', 'parameters'];
  if (expansion.get(path) === undefined) return [];
  const settings = settingsAt(expansion, path, 'nested');
  expansion.set(path, undefined);
  return settings;
}

/** Overrides synchronous_standby_names. `key` is the manager's own setting to use instead. */
export function standbyNamesBy(manager: string, key?: string): Overrides {
  const why = `${manager} manages synchronous replication${key ? `; set its ${key}` : ''}`;
  return { synchronous_standby_names: { value: '', why } };
}

/**
 * Starts each standby with the primary's value of a setting that hot standby requires, if its own
 * is lower. Managers read that value from pg_controldata.
 */
export function withPrimaryLimits(
  { findings }: Context,
  manager: string,
  servers: Servers,
): Servers {
  return mapServers(servers, (server) => {
    const primary = servers.get(server.primary)!.settings;
    const lower = REQUIRED_PARAMETERS.filter((name) => server.settings[name] < primary[name]);
    if (lower.length === 0) return server;
    const raised = lower.map((name) => [name, primary[name]] as const);
    const values = raised.map(([name, value]) => `${name} = ${value}`).join(', ');
    const why = `has lower settings than the primary, so ${manager} starts it with ${values}`;
    if (isFirstOfGroup(server))
      findings.warning('adjusted-value', pathOf(server), why, { atKey: true });
    return { ...server, settings: { ...server.settings, ...Object.fromEntries(raised) } };
  });
}

/** Attaches every standby to the primary. */
export function withoutCascades({ findings }: Context, manager: string, servers: Servers): Servers {
  return mapServers(servers, (server) => {
    const { standbyOf, primary } = server;
    if (standbyOf === null || standbyOf === primary) return server;
    const why = `${manager} has no cascading replication and makes it follow ${primary}`;
    if (isFirstOfGroup(server))
      findings.warning('adjusted-value', [...pathOf(server), 'standby_of'], why);
    return { ...server, standbyOf: primary };
  });
}

/** Groups servers by cluster, in file order. `standbys` includes cascading ones. */
export function clustersIn(servers: Servers): { primary: Server; standbys: Server[] }[] {
  const all = [...servers.values()];
  return all
    .filter(({ standbyOf }) => standbyOf === null)
    .map((primary) => ({
      primary,
      standbys: all.filter((each) => each !== primary && each.primary === primary.name),
    }));
}

function mapServers(servers: Servers, change: (server: Server) => Server): Servers {
  return new Map([...servers].map(([name, server]) => [name, change(server)]));
}

/** The path of a server's entry in the file. */
export function pathOf({ name, group }: Server): Path {
  return ['servers', group ?? name];
}

/** The replicas of one entry share a warning. */
function isFirstOfGroup({ name, group }: Server): boolean {
  return group === null || name === `${group}-1`;
}

/** The service manager's restart delay, plus crash recovery. */
export const RESTART_DELAY: Delay = { what: 'Postgres is started again', duration: 10 * SECOND };

/** The usual causes of the two phases of a switchover. */
export const OLD_PRIMARY_STOPS: PhaseText = {
  why: 'the old primary shuts down cleanly: it ends its sessions and sends all WAL to its standbys',
};
export const NEW_TIMELINE: PhaseText = { why: 'the new primary starts a new timeline' };

/** Returns the names of the other servers in the cluster of the server `name`. */
export function listPeers({ servers }: Scenario, name: string): string[] {
  const cluster = servers.get(name)?.primary;
  return [...servers.keys()].filter(
    (each) => each !== name && servers.get(each)!.primary === cluster,
  );
}
