/**
 * The hardware on which warm-start pilots run if their speed is of no interest. The pages that a
 * load reaches do not depend on the hardware, so a search's candidates can then share their pilots.
 */
import { findDisk } from '../../hardware/presets/disks.ts';
import { diskSpec } from '../../hardware/presets/volume.ts';
import { GIB, MIB } from '../../hardware/sizes.ts';
import { SECOND } from '../../kernel/index.ts';
import type { Machine, Scenario } from '../../scenario/model.ts';

const NETWORK_BITS_PER_SECOND = 10e9;
/** No data fills this disk. */
const DISK_BYTES = 1_000_000 * GIB;
/** The settings that searches vary. A pilot uses no buffers and runs no autovacuum. */
const SETTINGS = {
  shared_buffers: 128 * MIB,
  maintenance_work_mem: 64 * MIB,
  autovacuum_naptime: 60 * SECOND,
  autovacuum_vacuum_scale_factor: 0.2,
  autovacuum_vacuum_insert_scale_factor: 0.2,
};

/** Returns a pilot's scenario with the same machine for every host. */
export function onStandardHardware(pilot: Scenario): Scenario {
  const hosts = [...pilot.hosts].map(
    ([name, host]) => [name, { ...host, machine: standardMachine(host.machine) }] as const,
  );
  const servers = [...pilot.servers].map(
    ([name, server]) =>
      [name, { ...server, settings: { ...server.settings, ...SETTINGS } }] as const,
  );
  return { ...pilot, hardware: new Map(), hosts: new Map(hosts), servers: new Map(servers) };
}

function standardMachine({ profile }: Machine): Machine {
  return {
    name: 'pilot',
    instance: null,
    profile,
    cores: 16,
    threadsPerCore: 1,
    speed: 1,
    memoryBytes: 256 * GIB,
    networkBitsPerSecond: NETWORK_BITS_PER_SECOND,
    networkBurstBitsPerSecond: NETWORK_BITS_PER_SECOND,
    disk: diskSpec(findDisk('nvme')!, { sizeBytes: DISK_BYTES }),
    volume: { sizeBytes: DISK_BYTES, iops: null, throughputBytesPerSecond: null },
    ownPrice: null,
    priceMonthly: null,
    managedPriceMonthly: null,
  };
}
