/** Builds the DCS and one Patroni agent per server. Each primary's agent starts with its key. */
import { fencingBefore } from '../../../ha/fencing/fence-agent.ts';
import { PatroniAgent } from '../../../ha/patroni/agent.ts';
import type { InitialCluster, InitialMember } from '../../../ha/patroni/bootstrap.ts';
import {
  isNofailover,
  isNosync,
  type SyncState,
  syncPriority,
  type Tags,
} from '../../../ha/patroni/cluster.ts';
import { Interpreter } from '../../../ha/patroni/interpreter.ts';
import type { StatusData } from '../../../ha/patroni/keys.ts';
import { slotNameOf } from '../../../ha/patroni/member-slots.ts';
import { type PatronictlCommand, patronictl } from '../../../ha/patroni/patronictl.ts';
import { PatroniPods, SELECTORS } from '../../../ha/patroni/pods.ts';
import { formatStandbyNames } from '../../../ha/patroni/standby-names.ts';
import { type Behaviour, behaviourOf } from '../../../ha/patroni/versions.ts';
import type { PatroniTags } from '../../../ha/patroni-settings.ts';
import type { Store } from '../../../ha/stores/store.ts';
import { FIRST_LSN } from '../../../postgres/lsn.ts';
import type { Instance } from '../../../replication/instance.ts';
import type { Scenario, Server } from '../../../scenario/model.ts';
import { buildWatchdogs } from '../../fencing/build.ts';
import { storeKind } from '../../stores/catalog.ts';
import type { ManagerSite, RunningManager } from '../manager.ts';
import { buildServices } from '../services.ts';
import type { Patroni } from './resolve.ts';

export function buildPatroni(
  sites: readonly ManagerSite[],
  spec: Patroni,
  scenario: Scenario,
): RunningManager {
  const { network, events, hosts } = sites[0]!;
  const instances = new Map(sites.flatMap((site) => [...site.instances]));
  const clusters = sites.map((site) => initialCluster(scenario, site.instances, sites.length > 1));
  const { name, version, settings, members } = scenario.store!;
  const dcs = storeKind(name).build({
    network,
    events,
    clusters,
    version,
    settings,
    indexOf: (server) => instances.get(server)?.server.index ?? -1,
    patroni: spec.settings,
    behaviour: behaviourOf(spec.version),
    members: members.map((member) => ({ name: member.name, host: hosts.get(member.host)! })),
  });
  const watchdogs = buildWatchdogs(network.sim, events, scenario, instances);
  const scopes = sites.map((site, i) => buildAgents(site, scenario, dcs, clusters[i]!, watchdogs));
  const agents = new Map(scopes.flatMap((scope) => [...scope]));
  const services = (name === 'kubernetes' ? sites : []).flatMap((site) => {
    const pods = new PatroniPods({ ...site, dcs, isRunning: (pod) => agents.get(pod)!.alive });
    return [...buildServices(site, 'patroni', SELECTORS, pods)];
  });
  return {
    startsServers: true,
    endpoints: new Map(services),
    dcs,
    agents,
    restartAgent: (server) => agents.get(server)!.restart(),
    roleApis: new Map([...agents].map(([server, { api }]) => [server, api])),
    controls: {
      patronictl: (command) => {
        for (const scope of scopesFor(command, scopes)) patronictl(scope, command);
      },
      restartsPostgres: (server) => agents.has(server),
    },
  };
}

type Scope = ReadonlyMap<string, PatroniAgent>;

/** Returns the cluster of the server that a command names. Pause and resume go to all clusters. */
function scopesFor(given: PatronictlCommand, scopes: readonly Scope[]): readonly Scope[] {
  if ('member' in given) return scopes.filter((scope) => scope.has(given.member));
  if (!('candidate' in given)) return scopes;
  const named = given.candidate ?? ('leader' in given ? given.leader : null);
  return named === null ? scopes.slice(0, 1) : scopes.filter((scope) => scope.has(named));
}

function buildAgents(
  { network, events, instances, fenceAgents }: ManagerSite,
  scenario: Scenario,
  store: Store,
  cluster: InitialCluster,
  watchdogs: ReturnType<typeof buildWatchdogs>,
): Map<string, PatroniAgent> {
  const { settings, version, watchdog } = scenario.patroni!;
  const behaviour = behaviourOf(version);
  const prePromote = fencingBefore(fenceAgents);
  const agents = new Map<string, PatroniAgent>();
  for (const { name, data } of cluster.members) {
    const instance = instances.get(name)!;
    const { host, index } = instance.server;
    const group = host.newGroup();
    const random = network.sim.random(`servers/${name}/patroni`);
    const python = new Interpreter(network.sim, host);
    const dcs = store.connect({ name, cluster, host, python, group, random });
    const options = {
      python,
      demotesItself: scenario.fencing.includes('lease'),
      watchdog,
      watchdogDevice: watchdogs.get(host) ?? null,
      ...{ name, index, host, group, instance, settings, behaviour, tags: data.tags, prePromote },
    };
    agents.set(name, new PatroniAgent(network, events, dcs, random, options));
  }
  for (const agent of agents.values()) {
    agent.peers = agents;
    agent.beginInService(agent.name === cluster.leader);
  }
  return agents;
}

/** Returns the cluster state that is already in the DCS when the run starts. */
function initialCluster(
  scenario: Scenario,
  instances: ReadonlyMap<string, Instance>,
  isShared: boolean,
): InitialCluster {
  const members = [...instances.values()].map((each) => initialMember(scenario, each));
  const leader = members.find(({ name }) => scenario.servers.get(name)!.standbyOf === null)!.name;
  const sync = initialSync(scenario, instances, leader);
  const prefix = isShared ? `/service/${leader}/` : '';
  const status = initialStatus(scenario, members, leader);
  return { prefix, members, leader, status, sync, isPaused: scenario.patroni!.settings.pause };
}

/** Returns the initial status key, including the slots that the next leader must retain. */
function initialStatus(
  scenario: Scenario,
  members: readonly InitialMember[],
  leader: string,
): StatusData {
  const { settings, version } = scenario.patroni!;
  const { keepsMemberSlots, keepsFormerLeadersSlot } = behaviourOf(version);
  if (!settings.use_slots || !keepsMemberSlots) return { optime: FIRST_LSN };
  const retained = members.filter(
    ({ name, data }) => !data.tags.nostream && (name !== leader || keepsFormerLeadersSlot),
  );
  return { optime: FIRST_LSN, retain_slots: retained.map(({ name }) => slotNameOf(name)).sort() };
}

function initialMember(scenario: Scenario, { server }: Instance): InitialMember {
  const behaviour = behaviourOf(scenario.patroni!.version);
  const data: InitialMember['data'] = {
    state: 'running',
    role: server.inRecovery ? 'replica' : 'primary',
    lsn: FIRST_LSN,
    timeline: 1,
    tags: publishedTags(scenario.servers.get(server.name)!.tags, behaviour),
    apiHost: server.name,
    checkpointAfterPromote: true,
  };
  return { name: server.name, data };
}

/**
 * Returns the tags for a member key: those that are set and that this Patroni version supports. An
 * unset priority differs from an explicit one.
 */
export function publishedTags(tags: PatroniTags, behaviour: Behaviour): Tags {
  const { hasFailoverPriority, hasSyncPriority } = behaviour;
  const { nofailover, noloadbalance, nosync, nostream, clonefrom, replicatefrom } = tags;
  const { failover_priority, sync_priority } = tags;
  return {
    ...(nofailover ? { nofailover } : hasFailoverPriority ? { failover_priority } : {}),
    ...(nosync ? { nosync } : hasSyncPriority ? { sync_priority } : {}),
    ...(nostream ? { nostream } : {}),
    ...(clonefrom ? { clonefrom } : {}),
    ...(replicatefrom === null ? {} : { replicatefrom }),
    noloadbalance,
  };
}

/** Returns the standbys that may be synchronous, in sets of equal preference, best first. */
export function rankForSync(standbys: readonly Server[], behaviour: Behaviour): Server[][] {
  const ranked = standbys
    .map((server) => ({ server, tags: publishedTags(server.tags, behaviour) }))
    .filter(({ tags }) => !isNosync(tags))
    .map(({ server, tags }) => ({ server, last: isNofailover(tags), priority: syncPriority(tags) }))
    .sort((a, b) => Number(a.last) - Number(b.last) || b.priority - a.priority);
  const sets = Map.groupBy(ranked, ({ last, priority }) => `${last} ${priority}`);
  return [...sets.values()].map((set) => set.map(({ server }) => server));
}

/** In synchronous mode, the preferred standbys start out synchronous, and of equals the first. */
function initialSync(
  scenario: Scenario,
  instances: ReadonlyMap<string, Instance>,
  leader: string,
): SyncState | null {
  const { settings, version } = scenario.patroni!;
  if (settings.synchronous_mode === 'off') return null;
  const quorum = settings.synchronous_mode === 'quorum';
  const direct = [...scenario.servers.values()].filter(({ standbyOf }) => standbyOf === leader);
  const ranked = rankForSync(direct, behaviourOf(version)).flat();
  const candidates = quorum ? direct.filter((each) => ranked.includes(each)) : ranked;
  const wanted = Math.min(settings.synchronous_node_count, candidates.length);
  const names = candidates.map(({ applicationName }) => applicationName);
  const standbys = quorum ? names : names.slice(0, wanted);
  const setting = formatStandbyNames(standbys, quorum ? wanted : null, quorum);
  instances.get(leader)!.syncRep.configure(setting);
  return { leader, standbys, quorum: quorum ? Math.max(0, names.length - wanted) : 0 };
}
