/**
 * The diagram of a design. It marks the standbys that commits wait for, and shows the same hosts as
 * the purchase and the tables.
 */

import { managerOf } from '../../components/managers/catalog.ts';
import { formatWhole } from '../../kernel/format.ts';
import { parseStandbyNames, priorityOf } from '../../replication/standby-names.ts';
import type { Scenario, Server } from '../../scenario/model.ts';
import { machineOf } from '../../scenario/server-machine.ts';
import type { DesignFigures } from '../../studies/designs/result.ts';
import { isCoordinator } from '../../studies/experiments/instruments/transaction-meter.ts';
import { serverMachineName } from '../../studies/review/labels.ts';
import { type Topology, type TopologyNode, topologyOf } from '../topology/topology.ts';

/** The `sync_state` of pg_stat_replication: commits wait for this standby, or for any of some. */
type SyncState = 'sync' | 'quorum';

/** The figures by which the tables name a design's machines. */
type Machines = Pick<DesignFigures, 'machine' | 'coordinator' | 'sizes'>;

/** Without `machines`, each server is named by its own machine. */
export function diagramOf(scenario: Scenario, machines?: Machines): Topology {
  const topology = topologyOf(scenario);
  const states = findSyncStates(scenario);
  const nodes = topology.nodes.map((node) =>
    node.kind === 'server'
      ? {
          ...node,
          detail: describeRole(node, states),
          hardware: machines
            ? nameMachine(node, scenario, machines)
            : serverMachineName(scenario, node.id),
        }
      : { ...node, detail: describeHost(node, scenario) },
  );
  return { ...topology, nodes };
}

/** Relates the simulated clients to the stated connections, whose idle ones a run leaves out. */
export function withConnections(topology: Topology, scenario: Scenario, connections = 0): Topology {
  const nodes = topology.nodes.map((node) => {
    const group = node.kind === 'clients' && scenario.workload.clients.get(node.label);
    if (!group || group.count >= connections) return node;
    return { ...node, detail: `${formatWhole(group.count)} active of ${formatWhole(connections)}` };
  });
  return { ...topology, nodes };
}

function describeRole(
  { members, detail }: TopologyNode,
  states: ReadonlyMap<string, SyncState>,
): string {
  const marked = members.flatMap((name) => states.get(name) ?? []);
  const [state] = marked;
  if (state === undefined) return detail;
  if (members.length === 1) return `${state} standby`;
  const count = `${marked.length} ${state}`;
  return marked.length === members.length ? `${count} standbys` : `${detail}, ${count}`;
}

/** Names a server's machine as the tables do, unless an override has given it another one. */
function nameMachine(
  { id, hardware = '' }: TopologyNode,
  scenario: Scenario,
  { machine, coordinator, sizes }: Machines,
): string {
  const { primary } = scenario.servers.get(id)!;
  if (machineOf(scenario, id).name !== machineOf(scenario, primary).name) return hardware;
  if (coordinator && isCoordinator(scenario, primary)) return coordinator;
  return sizes ? `${sizes.least}–${sizes.most} ${sizes.unit}` : machine;
}

/** Tells a process on a server's host from one that needs a host of its own. */
function describeHost({ kind, hosts, detail }: TopologyNode, { servers }: Scenario): string {
  if (kind === 'clients' || hosts.length !== 1) return detail;
  const server = [...servers.values()].find(({ host }) => host === hosts[0]);
  if (server) return `on the host of ${server.name}`;
  return kind === 'dcs' ? 'on its own host' : detail;
}

/** Returns the state of each standby that commits wait for while all servers are healthy. */
function findSyncStates(scenario: Scenario): Map<string, SyncState> {
  const primaries = [...scenario.servers.values()].filter(({ standbyOf }) => standbyOf === null);
  return new Map(
    primaries.flatMap((primary) => {
      const { standbys, isQuorum } = findAwaited(scenario, primary);
      const state: SyncState = isQuorum && standbys.length > 1 ? 'quorum' : 'sync';
      return standbys.map(({ name }) => [name, state] as const);
    }),
  );
}

interface Awaited {
  readonly standbys: readonly Server[];
  /** Whether any of them may confirm a commit, so that none is waited for in particular. */
  readonly isQuorum: boolean;
}

const NONE: Awaited = { standbys: [], isQuorum: false };

function findAwaited(scenario: Scenario, primary: Server): Awaited {
  // On separated storage, commits wait for the storage and not for a standby.
  if (primary.storage.kind !== 'local') return NONE;
  const { manager, spec } = managerOf(scenario);
  const direct = [...scenario.servers.values()].filter((each) => each.standbyOf === primary.name);
  const mirrors = direct.filter(({ name }) => spec.idle?.includes(name));
  if (mirrors.length > 0) return { standbys: mirrors, isQuorum: false };
  if (['off', 'local'].includes(primary.settings.synchronous_commit)) return NONE;

  const isOn =
    manager?.hosting === 'service' || manager?.outline?.(spec, primary.name).synchronous?.isOn;
  if (!isOn) return findNamed(primary, direct);
  const standbys = direct.filter(
    ({ name, tags, isRemote, isUnmanaged }) =>
      !(tags.nosync || isRemote || isUnmanaged || spec.readReplicas?.includes(name)),
  );
  // Patroni picks its synchronous standbys. The other managers list all that can take over.
  const picking = scenario.patroni?.settings;
  if (picking?.synchronous_mode !== 'on') return { standbys, isQuorum: true };
  return { standbys: standbys.slice(0, picking.synchronous_node_count), isQuorum: false };
}

/** Returns the standbys that the primary's own `synchronous_standby_names` selects. */
function findNamed({ settings }: Server, direct: readonly Server[]): Awaited {
  const parsed = parseStandbyNames(settings.synchronous_standby_names);
  const names = parsed.ok ? parsed.value : null;
  if (names === null) return NONE;
  const rank = ({ applicationName }: Server): number => priorityOf(names, applicationName);
  const listed = direct.filter((each) => rank(each) > 0).sort((a, b) => rank(a) - rank(b));
  const isQuorum = names.method === 'any';
  return { standbys: isQuorum ? listed : listed.slice(0, names.count), isQuorum };
}
