/** Accounts for the space of one file system. */
export class VolumeSpace {
  readonly sizeBytes: number;
  /** Bytes used by files, which their owners track with `allocate` and `release`. */
  usedBytes = 0;
  private fillers = 0;

  constructor(sizeBytes: number) {
    this.sizeBytes = sizeBytes;
  }

  /** Bytes in use: the whole volume while it is filled by `fill`. */
  get occupiedBytes(): number {
    return this.fillers > 0 ? this.sizeBytes : this.usedBytes;
  }

  get freeBytes(): number {
    return this.sizeBytes - this.occupiedBytes;
  }

  hasRoom(bytes: number): boolean {
    return this.fillers === 0 && this.usedBytes + bytes <= this.sizeBytes;
  }

  /** Allocates `bytes` for files. Returns false and changes nothing if it is full (ENOSPC). */
  allocate(bytes: number): boolean {
    if (!this.hasRoom(bytes)) return false;
    this.usedBytes += bytes;
    return true;
  }

  release(bytes: number): void {
    this.usedBytes = Math.max(0, this.usedBytes - bytes);
  }

  /** Keeps it full, including any space freed later, until the returned function is called. */
  fill(): () => void {
    this.fillers++;
    return () => {
      this.fillers--;
    };
  }
}
