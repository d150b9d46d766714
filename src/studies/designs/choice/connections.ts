/** Decides how many of an application's connections a design accepts, and makes room for them. */

import { serviceOf } from '../../../components/services/lookup.ts';
import { removeAssumedLimit } from '../../../components/wiring/connection-limit.ts';
import { removeSettings } from '../../../components/wiring/hosting.ts';
import type { Values } from '../../../components/wiring/values.ts';
import { mapAt } from '../../../components/wiring/values.ts';
import { MIB } from '../../../hardware/sizes.ts';
import { formatWhole } from '../../../kernel/format.ts';
import type { Scenario } from '../../../scenario/model.ts';
import { evaluated } from '../../../scenario/resolve/parameter-groups.ts';
import { firstPrimaryServer } from '../../../scenario/resolve/servers.ts';
import type { ScenarioFile } from '../../../scenario/schema/root.ts';
import { machineOf } from '../../../scenario/server-machine.ts';
import type { Shortfall } from '../../estimate/checks.ts';
import type { Topology } from '../../estimate/topology.ts';
import { primariesOf } from '../../values.ts';
import type { Basis } from '../basis/basis.ts';
import type { Appraisal, Need } from './appraisal.ts';

/**
 * A server without a vendor's limit needs this much memory for each connection, and has at most
 * this many. Both are about the defaults of RDS and Azure.
 */
const MEMORY_PER_CONNECTION = 10 * MIB;
const MOST_CONNECTIONS = 5000;
/** PostgreSQL's default of max_connections. */
const DEFAULT_SLOTS = 100;
/** The slots that stay free for superusers, monitoring and the HA manager. */
const RESERVED = 10;
/** Beyond the larger of these numbers of connections, a pooler is assumed to be worth its cost. */
const WITHOUT_POOLER = { onAnyHost: 500, perVcpu: 20 };
/**
 * The time in which a half-busy vCPU makes up for one connection to a worker. The new backend and
 * the handshakes of TLS and SCRAM take about half of it on either side.
 */
const CONNECTING_SECONDS = 0.012;

export function hasPooler({ routes }: Topology): boolean {
  return [...routes.values()].some(({ isPooled }) => isPooled);
}

/** Returns the connections of the question, and at least the workload's sessions; 0 without any. */
export function statedConnections({ connections, demands }: Basis): number {
  return connections === undefined ? 0 : Math.max(connections, demands.peaks[0].sessions);
}

/** Returns the application's connections that a self-managed host has the memory for. */
export function connectionsWithin(memoryBytes: number): number {
  return Math.min(MOST_CONNECTIONS, Math.floor(memoryBytes / MEMORY_PER_CONNECTION)) - RESERVED;
}

/** Returns the direct connections that every primary accepts. Citus passes each to every worker. */
function directLimit({ run }: Need, scenario: Scenario): number {
  const limits = primariesOf(scenario).map((server) => {
    const machine = machineOf(scenario, server.name);
    const service = serviceOf(scenario, server);
    const { max_connections } =
      service?.parameterGroup?.(server, machine, run.values as ScenarioFile) ?? {};
    if (max_connections === undefined) return connectionsWithin(machine.memoryBytes);
    const settings = evaluated({ max_connections }, server.version, machine);
    return Number(settings['max_connections']) - RESERVED;
  });
  return Math.min(...limits);
}

function acceptedBy(need: Need, scenario: Scenario): number {
  const { topology, parts } = need.outline;
  if (hasPooler(topology)) return parts.design.hosting.mostPooledConnections ?? Infinity;
  if (topology.connections) return directLimit(need, scenario);
  const primary = firstPrimaryServer(scenario.servers);
  return primary.settings.max_connections;
}

/** Says that the machines of `scenario` would reject some connections; null if they would not. */
export function connectionShortfall(need: Need, scenario: Scenario): Shortfall | null {
  const { connections } = need;
  const accepted = connections > 0 ? acceptedBy(need, scenario) : Infinity;
  if (connections <= accepted) return null;
  const [some, all] = [accepted, connections].map((each) => formatWhole(each));
  const text = `it accepts only ${some} of the ${all} connections`;
  return { kind: 'connections', factor: connections / accepted, text };
}

/** Whether machines that were chosen for the load alone would reject stated connections. */
export function needsPooler({ need, scenario }: Appraisal): boolean {
  return (need.outline.topology.connections ?? 0) > directLimit(need, scenario);
}

/** Whether the stated connections are more than such a machine usually gets without a pooler. */
export function hasManyConnections({ need, machine }: Appraisal): boolean {
  const usual = Math.max(WITHOUT_POOLER.onAnyHost, WITHOUT_POOLER.perVcpu * machine.cores);
  return (need.outline.topology.connections ?? 0) > usual;
}

/** Returns the warm-up in which each session connects to each worker; 0 without workers. */
export function workerConnectionSeconds({ busiest, scenario, machine }: Appraisal): number {
  const coordinator = busiest.servers.find(({ member }) => member.isCoordinator);
  if (coordinator === undefined) return 0;
  const { cores } = machineOf(scenario, coordinator.member.name);
  const perVcpu = Math.max((1 + busiest.situation.topology.shards) / cores, 1 / machine.cores);
  return CONNECTING_SECONDS * coordinator.sessions * perVcpu;
}

/** Gives every server a slot for each connection. A run opens only the busy sessions. */
export function allowConnections(values: Values, basis: Basis, connections: number): void {
  const least = basis.isBuiltIn ? DEFAULT_SLOTS : basis.current.primary.settings.max_connections;
  const slots = Math.min(MOST_CONNECTIONS, connections + RESERVED);
  removeAssumedLimit(values);
  removeSettings(values, 'max_connections');
  mapAt(values, 'postgresql')['max_connections'] = Math.max(least, slots);
}
