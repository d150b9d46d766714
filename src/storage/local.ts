/** Storage on the host's own disk, which may be a network volume such as EBS. */
import type { Disk } from '../hardware/disk.ts';
import { PAGE_BYTES } from '../hardware/sizes.ts';
import type { Nanoseconds } from '../kernel/index.ts';
import type { StorageBackend, StorageTraits } from './backend.ts';
import type { PageStore } from './page-store.ts';
import type { LocalWalStore } from './wal-store.ts';

const TRAITS: StorageTraits = { isSeparated: false, localCacheBytes: 0 };

export function localStorage(disk: Disk): StorageBackend {
  return { pages: new DiskPages(disk), wal: new DiskWal(disk), traits: TRAITS };
}

export class DiskPages implements PageStore {
  private readonly disk: Disk;

  constructor(disk: Disk) {
    this.disk = disk;
  }

  read(_page: number, count: number): Nanoseconds {
    return this.disk.submit('read', count * PAGE_BYTES);
  }

  waitToRetry(): undefined {
    throw new Error('a disk accepts every read');
  }

  write(_page: number, count: number): Nanoseconds {
    return this.disk.submit('write', count * PAGE_BYTES);
  }

  sync(): Nanoseconds {
    return this.disk.submit('fsync', PAGE_BYTES);
  }

  extend(bytes: number): boolean {
    if (bytes >= 0) return this.disk.allocate(bytes);
    this.disk.release(-bytes);
    return true;
  }

  hasRoom(bytes: number): boolean {
    return this.disk.hasRoom(bytes);
  }
}

class DiskWal implements LocalWalStore {
  readonly isRemote = false;
  private readonly disk: Disk;

  constructor(disk: Disk) {
    this.disk = disk;
  }

  flush(_lsn: number, bytes: number): Nanoseconds {
    return this.disk.submit('fsync', bytes);
  }
}
