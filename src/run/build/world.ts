/** A complete simulated system, with all components running and the faults scheduled. */

import type { Cluster } from '../../components/component.ts';
import { clientTargets, endpointsRead, endpointsUsed } from '../../components/endpoints.ts';
import { definitionOf } from '../../components/faults/catalog.ts';
import { FaultEvents } from '../../faults/events.ts';
import { addFaults, type EndFault, injectFault, scheduleFaults } from '../../faults/schedule.ts';
import { HaEvents } from '../../ha/events.ts';
import type { Network } from '../../hardware/network.ts';
import { asActivity } from '../../kernel/activity.ts';
import { Simulation } from '../../kernel/index.ts';
import type { Observed } from '../../measure/observed.ts';
import { PostgresEvents } from '../../postgres/events.ts';
import type { PartialCycle } from '../../postgres/steady/window.ts';
import { History } from '../../postgres/wal/timeline.ts';
import { isAddress } from '../../routing/address.ts';
import type { Fault } from '../../scenario/catalog-types.ts';
import type { Scenario } from '../../scenario/model.ts';
import { groupVaries, isScheduled, loadVaries } from '../../scenario/offered-load.ts';
import { buildScripts } from '../../scenario/scripts.ts';
import type { ClientGroup } from '../../workload/clients.ts';
import { WorkloadEvents } from '../../workload/events.ts';
import { isRare } from '../../workload/job-weight.ts';
import type { Script } from '../../workload/script.ts';
import { chargesOf } from '../billing/charges.ts';
import { buildCluster } from './cluster.ts';
import { type BuiltComponents, buildComponents } from './components.ts';
import { faultVictims, faultWorld, scheduleOf } from './faults.ts';
import { knownDelays } from './known-delays.ts';
import { buildMachines } from './machines.ts';
import { recallPilot, undisturbed } from './pilot-memory.ts';
import { PastWork } from './pilot-work.ts';
import { reactionBound, recoveryBound, repairBound } from './recovery-bound.ts';
import { startAsAsked } from './steady-start.ts';
import { type PageUseOf, pageUseOf } from './warm-start.ts';
import { buildClients } from './workload.ts';

export interface World {
  readonly sim: Simulation;
  readonly observed: Observed;
  readonly cluster: Cluster;
  readonly network: Network;
  readonly groups: readonly ClientGroup[];
  readonly daemons: BuiltComponents['daemons'];
  readonly endpoints: BuiltComponents['endpoints'];
  readonly view: BuiltComponents['view'];
  /** The work of filling warm application caches, in estimated CPU seconds. */
  readonly pastWork: number;
  /** How the measured window of a steady start differs from whole cycles of write-back. */
  readonly partialCycles?: readonly PartialCycle[];
  /** The scenario's faults and those that were added. */
  readonly faults: readonly Fault[];
  /** Extends the schedule. The faults must not be of a kind that changes how a world is built. */
  addFaults(faults: readonly Fault[]): void;
  /** Injects the fault of a step now. */
  injectFault(fault: Fault): EndFault;
  /** Returns what would happen if a fault ended now. */
  describeEnd(fault: Fault): string;
}

/**
 * Builds a scenario's world. If given, `own` replaces the scenario's scripts, and the load of
 * `earlier` is the one that has warmed the caches. A steady start has the pilots of `pilotSeed`.
 */
export function buildWorld(
  scenario: Scenario,
  seed: number,
  own?: ReadonlyMap<string, Script>,
  earlier: Scenario = scenario,
  pilotSeed = seed,
): World {
  const pageUse = pageUseOf(earlier, assemble);
  return asActivity('preparing the servers', () =>
    startAsAsked(
      scenario,
      (each) => assemble(each, each === scenario ? seed : pilotSeed + 1, own, pageUse),
      (pilot, measure) =>
        own
          ? measure()
          : recallPilot([pilot, undisturbed(earlier)], ['steady', pilotSeed], measure),
    ),
  );
}

/** Whether a world, or what its observers see, depends on the length that its run will have. */
export function dependsOnDuration({ servers, workload }: Scenario): boolean {
  return (
    [...servers.values()].some(({ start }) => start.isSteady) ||
    [...workload.clients.values()].some((group) => isScheduled(group) || group.every)
  );
}

function assemble(
  scenario: Scenario,
  seed: number,
  own?: ReadonlyMap<string, Script>,
  pageUse?: PageUseOf,
): World {
  const sim = new Simulation(seed);
  const { network, hosts } = buildMachines(sim, scenario);
  const postgres = new PostgresEvents(sim.trace);
  const ha = new HaEvents(sim.trace);
  const workload = new WorkloadEvents(sim.trace);
  const faults = new FaultEvents(sim.trace);
  const history = new History();
  const servers = { sim, network, events: postgres, history };
  const cluster = buildCluster(servers, ha, scenario, hosts, pageUse);
  // A delay that is set during the run also applies to the commits that were written before.
  if (scenario.faults.some(setsApplyDelay)) {
    for (const { contents } of history.branches) contents.hasTimes = true;
  }
  const usedEndpoints = endpointsUsed(scenario, clientTargets(scenario));
  const readEndpoints = endpointsRead(scenario, clientTargets(scenario));
  const past = new PastWork();
  const countPastStatements = (count: number): void => past.add(count);
  const components = buildComponents(
    { ...servers, ha, hosts, cluster, usedEndpoints, readEndpoints, countPastStatements },
    scenario,
  );
  const scripts = own ?? buildScripts(scenario);
  const context = { sim, network, events: workload };
  const groups = buildClients(
    context,
    scenario,
    hosts,
    components.connect,
    scripts,
    components.caches,
  );
  const reach = faultWorld(scenario, { sim, network, hosts, cluster, components, groups });
  scheduleFaults(reach, faults, scenario.faults, definitionOf);
  const instances = [...cluster.instances.values()];
  const scheduled = [...scenario.faults];
  const [victims, schedule] = [faultVictims(scenario), scheduleOf(scenario)];
  const observed: Observed = {
    clock: sim,
    postgres,
    workload,
    ha,
    faults,
    components: components.measured,
    instances,
    clusterOf: clusterOf(scenario),
    branches: history.branches,
    groups,
    transactions: [...scripts.values()],
    hosts: [...hosts.values()],
    network,
    addresses: [...components.endpoints].flatMap(([name, each]) =>
      usedEndpoints.has(name) ? [each].flat().filter(isAddress) : [],
    ),
    isProxied: false,
    packets: network.packets,
    faultVictims: victims,
    schedule,
    initialLeader: -1,
    leaderTtl: null,
    leaderCycle: null,
    recoveryBound: recoveryBound(scenario),
    reactionBound: reactionBound(scenario),
    repairBound: repairBound(scenario),
    postgresVersion: scenario.postgresVersion,
    warmup: scenario.warmup,
    duration: scenario.duration,
    loadVaries: loadVaries(scenario),
    usualLoadVaries: [...scenario.workload.clients.values()].some(
      (group, i) =>
        !isRare(groups[i]!.jobWeight) && groupVaries(group, scenario.warmup, scenario.duration),
    ),
    delays: knownDelays(scenario, network, groups, instances),
    charges: chargesOf(
      scenario,
      network,
      instances.map(({ server }) => server),
      components.billing,
    ),
    ...components.observed,
  };
  const { daemons, endpoints, view } = components;
  return {
    sim,
    observed,
    cluster,
    network,
    groups,
    daemons,
    endpoints,
    view,
    faults: scheduled,
    addFaults(added) {
      scheduled.push(...added);
      victims.push(...faultVictims({ ...scenario, faults: added }));
      schedule.push(...scheduleOf({ ...scenario, faults: added }));
      addFaults(reach, faults, added, definitionOf);
    },
    injectFault: (fault) => injectFault(reach, faults, fault, definitionOf(fault)),
    describeEnd: (fault) => definitionOf(fault).ends?.(fault, reach) ?? `${fault.kind} ends`,
    pastWork: past.work,
  };
}

function setsApplyDelay(fault: Fault): boolean {
  return fault.kind === 'reload' && fault.settings?.['recovery_min_apply_delay'] !== undefined;
}

/** One cluster for each server without an upstream, numbered in file order. */
function clusterOf(scenario: Scenario): number[] {
  const servers = [...scenario.servers.values()];
  const primaries = servers.filter(({ standbyOf }) => standbyOf === null).map(({ name }) => name);
  return servers.map(({ primary }) => primaries.indexOf(primary));
}
