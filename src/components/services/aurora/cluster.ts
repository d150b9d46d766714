/** Builds the volumes of an Aurora cluster, connects its servers to them, and bills them. */

import { MIB } from '../../../hardware/sizes.ts';
import { toSeconds } from '../../../kernel/time.ts';
import type { Billing } from '../../../measure/charges.ts';
import { auroraFamily } from '../../../measure/metrics/services/aurora.ts';
import type { Scenario } from '../../../scenario/model.ts';
import { machineOf } from '../../../scenario/server-machine.ts';
import { CapacityMeter } from '../../../serverless/capacity.ts';
import { GlobalVolumes } from '../../../storage/aurora/global.ts';
import { AuroraVolume } from '../../../storage/aurora/volume.ts';
import type { StorageTraits } from '../../../storage/backend.ts';
import type { Site } from '../../component.ts';
import type { RunningVolume, StorageSite, Volume } from '../../storage/kind.ts';
import { auroraBilling } from './billing.ts';
import { tieredCacheBytes } from './estimates.ts';
import type { AuroraStorageSpec } from './storage-spec.ts';

export interface RunningAuroraVolume extends RunningVolume {
  /** Has one volume unless the cluster is a global database. */
  readonly global: GlobalVolumes;
  volumeOf(server: string): AuroraVolume;
}

/** A smaller database fits into the least capacity, so its working set need not be measured. */
const SMALL_DATABASE = 256 * MIB;

export function buildCluster(
  { network, hosts, databaseBytes: bytes, firstLsn: lsn }: StorageSite,
  { spec }: Volume<AuroraStorageSpec>,
  scenario: Scenario,
): RunningAuroraVolume {
  const { settings, regions } = spec;
  const volumes = regions.map(({ servers, nodes: names }) => {
    const nodes = names.map(({ home, spare }) => {
      return { home: hosts.get(home)!, spare: hosts.get(spare)! };
    });
    return new AuroraVolume(network, { name: servers[0]!, settings, nodes, bytes, lsn });
  });
  const global = new GlobalVolumes(volumes, spec.global?.lag ?? 0);
  const volumeOf = (server: string) =>
    volumes[regions.findIndex(({ servers }) => servers.includes(server))]!;
  return {
    global,
    volumeOf,
    attach: ({ name }, host) =>
      volumeOf(name).attach(name, host, traitsOf(scenario, spec, name, bytes)),
    start(site) {
      const all = [...scenario.volumes.values()]
        .filter(({ kind }) => kind === 'aurora')
        .flatMap(
          ({ name }) => (site.cluster.volumes.get(name) as RunningAuroraVolume).global.volumes,
        );
      const meter = capacityMeter(site, spec, volumeOf);
      return {
        billing: volumes.map((_, i) => billingOf(scenario, spec, volumes, i, meter)),
        measured: all[0] === volumes[0] ? [auroraFamily.of(all)] : [],
      };
    },
  };
}

function traitsOf(
  scenario: Scenario,
  spec: AuroraStorageSpec,
  server: string,
  dataBytes: number,
): StorageTraits {
  const { serverless } = spec;
  const localCacheBytes = tieredCacheBytes(spec, machineOf(scenario, server));
  const traits = { isSeparated: true, localCacheBytes };
  if (!serverless?.servers.includes(server) || dataBytes < SMALL_DATABASE) return traits;
  return { ...traits, bufferRetention: toSeconds(serverless.cacheRetention) };
}

function capacityMeter(
  { sim, cluster }: Site,
  { serverless, followers }: AuroraStorageSpec,
  volumeOf: (server: string) => AuroraVolume,
): CapacityMeter | null {
  if (serverless === null) return null;
  return new CapacityMeter(sim, {
    range: serverless.range,
    instances: serverless.servers.map((name) => cluster.instances.get(name)!),
    leaderOf: (name) => (followers.includes(name) ? volumeOf(name).writer?.server : undefined),
  });
}

/** Bills the region with this index. */
function billingOf(
  scenario: Scenario,
  { regions, serverless, isIoOptimized }: AuroraStorageSpec,
  volumes: readonly AuroraVolume[],
  index: number,
  meter: CapacityMeter | null,
): Billing {
  const { servers, nodes } = regions[index]!;
  const volume = volumes[index]!;
  const others = volumes.filter((each) => each !== volume);
  const writesOf = ({ counts }: AuroraVolume, omitsJobs: boolean) =>
    counts.writeIos - (omitsJobs ? counts.jobWriteIos : counts.excessWriteIos);
  const replicatedWrites = (omitsJobs: boolean) =>
    others.reduce((sum, each) => sum + writesOf(each, omitsJobs), 0);
  return auroraBilling(scenario, {
    servers,
    storageHosts: [...new Set(nodes.flatMap(({ home, spare }) => [home, spare]))],
    isIoOptimized,
    storedBytes: () => volume.bytes,
    ioRequests: (omitsJobs) =>
      volume.counts.readIos -
      (omitsJobs ? volume.counts.jobReadIos : volume.counts.excessReadIos) +
      writesOf(volume, omitsJobs),
    replicatedWrites: index > 0 ? replicatedWrites : null,
    capacities: new Map(serverless?.servers.map((name) => [name, () => meter!.startMean(name)])),
  });
}
