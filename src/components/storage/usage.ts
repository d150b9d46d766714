/** Collects the counters from which the common storage metrics are computed. */
import { findDisk } from '../../hardware/presets/index.ts';
import type { StorageUse } from '../../measure/metrics/server/storage.ts';
import type { Server } from '../../postgres/server.ts';
import type { Traffic } from '../../storage/wal-store.ts';

const NOTHING: Traffic = { bytes: 0, requests: 0 };

export function usageOf(server: Server): StorageUse {
  return { reads: server.storage.reads, sent: () => sum([server.streamed, toStorage(server)]) };
}

function toStorage({ backend, wal, host: { disk } }: Server): Traffic {
  if (backend.wal.isRemote) return backend.wal.sent ?? { bytes: wal.bytes, requests: wal.flushes };
  const written = { bytes: disk.bytesWritten, requests: disk.writes + disk.fsyncs };
  const isVolume = findDisk(disk.spec.kind)?.attached === 'network';
  return sum([isVolume ? written : NOTHING, disk.mirrored]);
}

function sum([a, b]: readonly [Traffic, Traffic]): Traffic {
  return { bytes: a.bytes + b.bytes, requests: a.requests + b.requests };
}
