/** Adds to a run's resources what only its scenario and its write-back estimate show. */
import { type Metrics, read } from '../../measure/reading.ts';
import type { RunResult } from '../../measure/result.ts';
import {
  limitingResource,
  type Resource,
  resourcesOf,
} from '../../measure/utilization/resources.ts';
import type { Run } from '../../scenario/variants.ts';

export { isDevice, type Resource, type ResourceKind } from '../../measure/utilization/resources.ts';

/** The parts of a result that utilizations are computed from. */
export type Measured = Pick<RunResult, 'metrics' | 'writeBack'>;

/**
 * Returns every resource that the run used, the busiest first. A disk's figure is that of its
 * tightest limit (IOPS, throughput or parallel requests), with the write-back that the run ended
 * too early to see.
 */
export function utilizations({ scenario }: Run, result: Measured): Resource[] {
  return resourcesOf(result.metrics, {
    disk: (server) => diskDemand(result, server),
    connections(server) {
      const most = read(result.metrics).value(`servers.${server}.connections.max`);
      const limit = scenario.servers.get(server)?.settings.max_connections;
      return most === null || limit === undefined ? null : most / limit;
    },
  });
}

/** Returns the resource that limits the run, or is nearest to doing so; null if all were idle. */
export function bottleneck(run: Run, result: Measured): Resource | null {
  return limitingResource(result.metrics, utilizations(run, result));
}

/**
 * Returns the utilization of a server's disk, including the write-back that the run ended too early
 * to see. Above 1, the disk cannot keep up.
 */
export function diskDemand({ metrics, writeBack }: Measured, server: string): number {
  const estimated = writeBack?.find((each) => each.server === server)?.demand ?? 0;
  return Math.max(estimated, read(metrics).amount(`servers.${server}.disk.utilization`));
}

/** Returns a run's metrics with `diskDemand`, at most 1, as the utilization of each disk. */
export function withWriteBack(result: Measured): Metrics {
  const demands = (result.writeBack ?? []).map(({ server }) => [
    `servers.${server}.disk.utilization`,
    Math.min(1, diskDemand(result, server)),
  ]);
  return { ...result.metrics, ...Object.fromEntries(demands) };
}

/** Returns the highest utilization among the resources that limit throughput when they are full. */
export function highestUtilization(resources: readonly Resource[]): number {
  const limiting = resources.filter(({ kind }) => kind !== 'wal-flush' && kind !== 'connections');
  return Math.max(0, ...limiting.map(({ utilization }) => utilization));
}
