/** Builds HAProxy. Roles come from Patroni's REST API, or without Patroni from the scenario. */

import type { HaEvents } from '../../ha/events.ts';
import { parseCheck, type RestCheck } from '../../ha/patroni/rest.ts';
import type { Host } from '../../hardware/host.ts';
import type { Network } from '../../hardware/network.ts';
import { MICROSECOND } from '../../kernel/index.ts';
import type { Instance } from '../../replication/instance.ts';
import { Haproxy, type HaproxyServerOptions } from '../../routing/haproxy.ts';
import { HaproxyAgent } from '../../routing/haproxy-agent.ts';
import type { Scenario } from '../model.ts';
import { managedOnly } from '../resolve/managed-cluster.ts';
import type { Cluster } from './cluster.ts';
import { freeHostName } from './machines.ts';

/** The cost of relaying one message: two system calls. */
const RELAY_COST = 10 * MICROSECOND;

export function buildHaproxy(
  network: Network,
  events: HaEvents,
  scenario: Scenario,
  hosts: ReadonlyMap<string, Host>,
  cluster: Cluster,
): Haproxy | null {
  const { haproxy: spec } = scenario;
  if (!spec) return null;
  const host = hosts.get(spec.host ?? freeHostName('haproxy', spec.zone))!;
  const instances = [...managedOnly(scenario.servers, cluster.instances).values()];
  const isPrimary = ({ server }: Instance) => scenario.servers.get(server.name)!.standbyOf === null;
  const isBackup = ({ server }: Instance) => spec.backups.includes(server.name);
  const managed = cluster.agents.size > 0;
  // already validated when the scenario was loaded
  const forReplicas = parseCheck(spec.settings.httpchk!) as RestCheck;
  const line = (instance: Instance, inService: boolean): HaproxyServerOptions => ({
    name: instance.server.name,
    index: instance.server.index,
    target: { host: instance.server.host, listener: () => instance.server.listener },
    check: cluster.agents.get(instance.server.name)?.api.status ?? null,
    inService,
    backup: isBackup(instance),
    weight: spec.weights.get(instance.server.name) ?? 1,
  });
  const has = (role: (instance: Instance) => boolean) =>
    instances.filter((each) => managed || role(each) || isBackup(each));
  const primaries = has(isPrimary);
  const replicas = has((each) => !isPrimary(each));
  const { agentLine } = spec;
  const agentOf = ({ server: { name, host } }: Instance, line: string) =>
    [name, new HaproxyAgent(network.sim, host, line)] as const;
  const haproxy = new Haproxy(network, events, {
    host,
    settings: spec.settings,
    agents: new Map(agentLine === null ? [] : instances.map((each) => agentOf(each, agentLine))),
    relayCost: spec.host === null ? 0 : RELAY_COST,
    servers: {
      primary: primaries.map((each) => line(each, !managed || isPrimary(each))),
      replica: replicas.map((each) => ({
        ...line(each, !managed || !isPrimary(each)),
        check: cluster.agents.get(each.server.name)?.api.answersTo(forReplicas) ?? null,
      })),
    },
  });
  haproxy.beginInService();
  return haproxy;
}
