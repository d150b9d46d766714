/** Compares an estimate with a run of the same machines, and corrects later estimates by it. */

import { read } from '../../measure/reading.ts';
import { SATURATED } from '../../measure/utilization/resources.ts';
import { isCoordinator } from '../experiments/instruments/transaction-meter.ts';
import type { Sample } from '../simulator.ts';
import { diskDemand } from '../verdicts/utilization.ts';
import { atLoad, loadOf } from './demand.ts';
import type { Estimate } from './estimate.ts';
import { estimate, UNCORRECTED } from './estimate.ts';
import type { Correction } from './server.ts';

/** What a run has measured of the estimated quantities. */
export interface Simulated {
  readonly tps: number;
  /** The utilization of the busiest server's CPU and of the busiest disk. */
  readonly cpu: number;
  readonly disk: number;
  readonly p99: number | null;
  /** In a sharded design, the utilization of the busiest CPU of each role. */
  readonly cpuByRole?: { readonly coordinator: number; readonly workers: number };
}

/** Below this utilization, a host's own background work hides that of the load. */
export const TELLING_UTILIZATION = 0.03;

/** A disk's figure includes the write-back that the run ended too early to see. */
export function simulatedIn({ run, result }: Sample): Simulated {
  const all = read(result.metrics);
  const servers = [...run.scenario.servers.values()];
  const withDisks = servers.filter(({ storage }) => storage.kind === 'local');
  const cpuOf = (some: typeof servers) =>
    Math.max(...some.map(({ name }) => all.amount(`servers.${name}.cpu.utilization`)));
  const front = servers.filter(({ name }) => isCoordinator(run.scenario, name));
  const workers = cpuOf(servers.filter((each) => !front.includes(each)));
  return {
    tps: all.amount('throughput.tps'),
    cpu: cpuOf(servers),
    ...(front.length > 0 && { cpuByRole: { coordinator: cpuOf(front), workers } }),
    disk: Math.max(0, ...withDisks.map(({ name }) => diskDemand(result, name))),
    p99: all.value('latency.p99'),
  };
}

/**
 * Returns the utilization of the busiest CPU if the standbys had shared their reads as estimated.
 * A short run opens all connections at once, so a DNS reader endpoint gives them to one standby.
 * That says nothing about the cost of a read.
 */
export function balancedCpu({ result }: Sample, { servers }: Estimate): number {
  const all = read(result.metrics);
  const loads = servers.map(({ member, cpu }) => ({
    isReader: member.role === 'standby' && member.standbyShare > 0,
    estimated: cpu.utilization,
    measured: all.amount(`servers.${member.name}.cpu.utilization`),
  }));

  const readers = loads.filter(({ isReader }) => isReader);
  const measured = readers.reduce((total, each) => total + each.measured, 0);
  const estimated = readers.reduce((total, each) => total + each.estimated, 0);
  return Math.max(
    ...loads.map((each) =>
      each.isReader && estimated > 0 ? measured * (each.estimated / estimated) : each.measured,
    ),
  );
}

/**
 * Returns the correction with which `found` would have given the figures of a run, at the
 * throughput that the run reached. It holds for other machines and loads of the same topology.
 */
export function correctionBy(found: Estimate, simulated: Simulated): Correction {
  const { demand, topology, scenario } = found.situation;
  if (!(simulated.tps > 0 && loadOf(demand) > 0)) return found.situation.correction;
  const reached = atLoad(demand, simulated.tps / loadOf(demand));
  const ratio = (measured: number, estimated: number) =>
    Math.max(measured, estimated) > TELLING_UTILIZATION && measured * estimated > 0
      ? measured / estimated
      : 1;
  let correction = UNCORRECTED;
  let latest = estimate(reached, topology, scenario);
  const { coordinator, workers = simulated.cpu } = simulated.cpuByRole ?? {};
  const stepTo = (measured: number, ofCoordinator: boolean): number => {
    const own = latest.servers.filter(({ member }) => member.isCoordinator === ofCoordinator);
    return Math.sqrt(ratio(measured, Math.max(...own.map(({ cpu }) => cpu.utilization))));
  };
  // On hyperthreads the utilization grows faster than the work, so this takes damped steps.
  for (let step = 0; step < 8; step++) {
    const { cpu, coordinatorCpu = 1, disk } = correction;
    correction = {
      cpu: cpu * stepTo(workers, false),
      ...(coordinator !== undefined && {
        coordinatorCpu: coordinatorCpu * stepTo(coordinator, true),
      }),
      disk: disk * ratio(simulated.disk, latest.disk),
      latency: 1,
    };
    latest = estimate(reached, topology, scenario, correction);
  }
  // The tail of a saturated run depends on its length, and says nothing about other machines.
  const isTelling = Math.max(simulated.cpu, simulated.disk) < SATURATED;
  const latency = (simulated.p99 ?? 0) / (latest.latency.all?.p99 ?? Infinity);
  return { ...correction, latency: isTelling && latency > 0 ? latency : 1 };
}
