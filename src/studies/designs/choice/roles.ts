/** Sizes a design's coordinator and poolers, whose work does not depend on the other servers. */

import { poolerHosts, poolerInstance } from '../../../components/wiring/pooler.ts';
import type { Instance } from '../../../hardware/presets/instances.ts';
import { PAGE_BYTES } from '../../../hardware/sizes.ts';
import type { Scenario } from '../../../scenario/model.ts';
import { mapValues } from '../../baseline/scenario-copies.ts';
import { withHostType, withOffer } from '../../choose/machines.ts';
import type { Offer } from '../../choose/offers.ts';
import { offersOn } from '../../choose/offers.ts';
import type { Demand } from '../../estimate/demand.ts';
import { sumOf } from '../../estimate/demand.ts';
import { poolerUtilization, resourcesOf } from '../../estimate/estimate.ts';
import { behindCache } from '../../estimate/row-cache.ts';
import { estimateServer } from '../../estimate/server.ts';
import type { Member, Topology } from '../../estimate/topology.ts';
import { serverNamed } from '../../estimate/topology.ts';
import { estimateWal } from '../../estimate/wal.ts';
import { regionsOf } from '../../failover/region-loss.ts';
import { excessesOver } from '../../review/margin.ts';
import { holdingData } from '../limits.ts';
import type { Need } from './appraisal.ts';
import { cpuBound, hasLessCpu } from './bounds.ts';
import { connectionsWithin } from './connections.ts';

/** The hardware of the hosts that hold no shard and no copy of the data. */
export interface Roles {
  /** The Citus coordinator and its standby; default that of the workers. */
  readonly coordinator?: Offer;
  /** The processes of each pooler that the design adds, and the type that has a core for each. */
  readonly pooler?: { readonly processes: number; readonly instance: string };
}

/** `instance` and `disk` are those of the servers that hold the data. */
export type DesignOffer = Offer & Roles;

interface Sizing {
  readonly roles: Roles;
  /** Set if no coordinator has the margin, so that `roles` has the one that comes nearest. */
  readonly isCoordinatorShort: boolean;
}

/** A pooler gets enough processes to keep each this busy at most. */
const POOLER_UTILIZATION = 0.5;
/** An assumption. All clients log in to the spare at once, and a process has only one thread. */
const CONNECTIONS_PER_PROCESS = 10_000;
const MOST_POOLER_PROCESSES = 64;

const SIZINGS = new WeakMap<Need, Sizing>();

/** Returns the cheapest coordinator and poolers that have the margin. */
export function sizeRoles(need: Need): Sizing {
  const known = SIZINGS.get(need);
  if (known) return known;
  const [coordinator, pooler] = [coordinatorFor(need), poolerFor(need)];
  const sizing = {
    roles: { ...(coordinator && { coordinator: coordinator.offer }), ...(pooler && { pooler }) },
    isCoordinatorShort: (coordinator?.excess ?? 0) > 0,
  };
  SIZINGS.set(need, sizing);
  return sizing;
}

/** Returns a need's scenario with the machines of all roles. */
export function scenarioOn({ run, outline }: Need, offer: DesignOffer): Scenario {
  const scenario = withOffer(run, outline.parts.design.hosting, offer, offer.coordinator);
  if (offer.pooler === undefined) return scenario;
  return withHostType(scenario, poolerHosts(scenario), offer.pooler.instance);
}

/** Returns a need's topology with the processes of an offer's poolers. */
export function topologyOn({ outline: { topology } }: Need, { pooler }: Roles): Topology {
  if (pooler === undefined) return topology;
  const poolerProcesses = pooler.processes;
  const routes = mapValues(topology.routes, (route) => ({ ...route, poolerProcesses }));
  return { ...topology, routes };
}

/** Returns the peaks without the statements that a cache answers. */
function peaksSent({ demands, outline, run }: Need): Demand[] {
  return demands.peaks.map((each) => behindCache(each, outline.topology, run.scenario));
}

/**
 * Sizes the added poolers so that the busiest takes its load and all connections without its spare.
 * Returns null if the outline's suffice.
 */
function poolerFor(need: Need): Roles['pooler'] | null {
  const { outline, current, connections } = need;
  const { topology, run } = outline;
  const cores = Math.max(...peaksSent(need).map((each) => poolerUtilization(each, topology)));
  const needed = Math.max(cores / POOLER_UTILIZATION, connections / CONNECTIONS_PER_PROCESS);
  const processes = Math.min(MOST_POOLER_PROCESSES, Math.ceil(needed));
  if (processes <= 1 || poolerHosts(run.scenario).length === 0) return null;
  const [region = current.region] = regionsOf(run.scenario);
  return { processes, instance: poolerInstance(region, processes).name };
}

/** Returns a type with a disk for the coordinator's reference tables and WAL, if it has one. */
export function coordinatorOn(need: Need, instance: Instance): Offer | undefined {
  const { coordinatorTables, parts } = need.outline;
  const files = need.demands.mean.files.filter(({ table }) => coordinatorTables?.includes(table));
  const dataBytes = PAGE_BYTES * sumOf(files, ({ pages }) => pages);
  // The size and the speed that the scenario states for its disk are meant for the data.
  const { run, machine } = need.current;
  const volume = { ...machine.volume, iops: null, throughputBytesPerSecond: null };
  const unstated = { run: { ...run, values: {} }, machine: { ...machine, volume } };
  const own = { ...need.current, ...unstated, dataBytes, bytesPerDay: 0 };
  return holdingData(own, offersOn(instance, own, parts.design.hosting, {}, 0))[0];
}

interface Coordinator {
  readonly offer: Offer;
  /** The factor by which it exceeds the margin; 0 if it keeps the margin. */
  readonly excess: number;
}

function coordinatorFor(need: Need): Coordinator | null {
  const { topology, coordinatorTables } = need.outline;
  const member = topology.members.find(({ isCoordinator }) => isCoordinator);
  if (member === undefined || coordinatorTables === null) return null;
  const types = need.instances.flatMap((each) => each ?? []);
  const slotsOf = ({ memoryBytes }: Instance) => connectionsWithin(memoryBytes);
  const wanted = topology.connections ?? 0;
  const slots = Math.min(wanted, Math.max(...types.map(slotsOf)));
  const roomy = types.filter((each) => slotsOf(each) >= slots);
  const tried = (instance: Instance): Coordinator[] => {
    const offer = coordinatorOn(need, instance);
    return offer ? [{ offer, excess: excessOf(need, member, instance) }] : [];
  };
  const couldSuffice = cpuBound(need, [member]);
  for (const instance of roomy) {
    const [found] = couldSuffice(instance) ? tried(instance) : [];
    if (found?.excess === 0) return found;
  }
  const most = Math.max(...roomy.map(({ vcpus }) => vcpus));
  const large = roomy.filter(({ vcpus }) => 2 * vcpus >= most);
  const strongest = large.filter((one) => !large.some((other) => hasLessCpu(one, other)));
  return strongest.flatMap(tried).sort((a, b) => a.excess - b.excess)[0] ?? null;
}

function excessOf(need: Need, member: Member, instance: Instance): number {
  const { outline, correction, margin } = need;
  const { topology } = outline;
  // Without data, neither the coordinator's disk nor its buffers change its work.
  const { host } = serverNamed(need.run.scenario, member.name);
  const scenario = withHostType(need.run.scenario, [host], instance.name);
  const resources = peaksSent(need).flatMap((demand) => {
    const wal = estimateWal(demand, topology, scenario, member);
    const server = estimateServer({ demand, topology, scenario, correction }, member, wal);
    return resourcesOf(scenario, server);
  });
  return Math.max(0, ...excessesOver(margin, { resources }).map(({ factor }) => factor));
}
