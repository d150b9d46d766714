/** Divides the standbys under `rds` into those of the Multi-AZ deployment and read replicas. */

import { type Expansion, isMap } from '../../../scenario/expand/expansion.ts';
import type { Server } from '../../../scenario/model.ts';
import type { Context } from '../../../scenario/resolve/context.ts';
import { clustersIn, pathOf } from '../../managers/helpers.ts';
import type { ManagerResolving } from '../../managers/manager.ts';
import { isReadReplica } from '../read-replicas.ts';

export interface RdsRoles {
  /** The standbys that can take over. */
  readonly standbys: readonly string[];
  readonly readReplicas: readonly string[];
}

/** The number of standbys that belong to each kind of deployment. */
export const STANDBYS = { instance: 1, cluster: 2 } as const;

type Kind = keyof typeof STANDBYS;

/** Makes an instance Single-AZ if it states no deployment, and every standby is a read replica. */
export function inferSingleAz(expansion: Expansion): void {
  const section = expansion.get(['rds']);
  if (!isMap(section) || 'deployment' in section || !('read_replicas' in section)) return;
  const remote = [expansion.get(['remote_replica', 'servers'])].flat();
  const isListed = (name: string, copies: unknown) =>
    isReadReplica(section, name) ||
    [section['read_replicas']].flat().filter((each) => String(each).startsWith(`${name}-`))
      .length === copies;
  const standbys = expansion
    .entries(['servers'])
    .flatMap(([name, server]) =>
      isMap(server) && 'standby_of' in server && !remote.includes(name) ? { name, server } : [],
    );
  if (standbys.every(({ name, server }) => isListed(name, server['replicas'])))
    expansion.set(['rds', 'deployment'], 'single-az');
}

/** `named` is the value of `read_replicas`. Without it, the first standbys are the deployment's. */
export function resolveRoles(
  { context, servers, targets }: ManagerResolving,
  kind: Kind | 'single-az',
  named: readonly string[] | undefined,
): RdsRoles {
  const path = ['rds', 'read_replicas'];
  const given = named && targets.allServers(path, named);
  for (const name of given ?? []) {
    if (servers.get(name)?.standbyOf) continue;
    const why = `names ${name}, which is not a standby`;
    context.findings.problem(path, `${why}; give it standby_of, or remove it from the list`);
  }
  const own: Server[] = [];
  const replicas: Server[] = [];
  for (const { primary, standbys } of clustersIn(servers)) {
    if (kind === 'single-az') {
      replicas.push(...standbys);
      continue;
    }
    const isDirect = ({ standbyOf }: Server) => Number(standbyOf === primary.name);
    const chosen = given
      ? standbys.filter(({ name }) => !given.includes(name))
      : standbys.toSorted((a, b) => isDirect(b) - isDirect(a)).slice(0, STANDBYS[kind]);
    if (chosen.length === STANDBYS[kind]) checkUpstreams(context, kind, standbys, chosen);
    else refuseCount(context, kind, primary, chosen.length, given !== undefined);
    own.push(...chosen);
    replicas.push(...standbys.filter((each) => !chosen.includes(each)));
  }
  return { standbys: own.map(({ name }) => name), readReplicas: replicas.map(({ name }) => name) };
}

function refuseCount(
  { findings }: Context,
  kind: Kind,
  { name }: Server,
  found: number,
  hasList: boolean,
): void {
  const needs = `needs exactly ${STANDBYS[kind]} of its servers to have standby_of`;
  const besides = hasList ? ' for the cluster, besides read replicas' : '';
  const single = found === 0 ? ', or set deployment: single-az' : '';
  const fix =
    found < STANDBYS[kind]
      ? `add a server with standby_of: ${name}${single}`
      : `add the other standbys of ${name} to read_replicas`;
  const why = `a Multi-AZ DB ${kind} ${needs}; found ${found}${besides}; ${fix}`;
  findings.problem(['rds'], why, { atKey: true });
}

function checkUpstreams(
  { findings }: Context,
  kind: Kind,
  standbys: readonly Server[],
  own: readonly Server[],
): void {
  for (const server of standbys) {
    const upstream = standbys.find(({ name }) => name === server.standbyOf);
    if (upstream === undefined) continue;
    const path = [...pathOf(server), 'standby_of'];
    const fix = `set standby_of: ${server.primary}`;
    if (kind === 'instance' && own.includes(upstream))
      findings.problem(path, `names the Multi-AZ standby, which runs no Postgres; ${fix}`);
    else if (own.includes(server) && !own.includes(upstream))
      findings.problem(path, `names a read replica, which cannot feed a Multi-AZ standby; ${fix}`);
  }
}
