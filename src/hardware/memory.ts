/*
 * A host's memory: what processes use, what remains for the page cache, and what happens when it
 * runs out.
 *
 * By default Linux overcommits (vm.overcommit_memory 0) and, when it runs out, kills the largest
 * process (mm/oom_kill.c: oom_badness), here the youngest on a tie. The postmaster protects itself
 * but not its children (oom_score_adj). With vm.overcommit_memory 2, allocations beyond
 * vm.overcommit_ratio (50) percent of memory fail.
 *
 * Left out: swap, control groups, the separate pool of huge pages, and thrashing before the kill.
 */

/** Assumed share of memory for the kernel, its tables and processes other than Postgres. */
const KERNEL_SHARE = 0.04;
const DEFAULT_OVERCOMMIT_RATIO = 0.5;

export interface MemoryOptions {
  readonly bytes: number;
  /** vm.overcommit_memory = 2. */
  readonly strict?: boolean;
  /** vm.overcommit_ratio as a fraction; with `strict` only. */
  readonly overcommitRatio?: number;
}

/** A process that the OOM killer may choose. */
export interface MemoryUser {
  readonly bytes: number;
  /** Kills the process (SIGKILL). Its memory must be free when this returns. */
  outOfMemory(): void;
}

/** The result of an allocation. `killed`: it succeeded after the OOM killer ran. */
export type MemoryAnswer = 'granted' | 'killed' | 'refused';

export class Memory {
  bytes: number;
  /** Bytes used by processes and the kernel. */
  used: number;
  kills = 0;
  refusals = 0;
  private limit: number;
  private readonly strict: boolean;
  private readonly overcommitRatio: number;

  constructor(options: MemoryOptions) {
    const { bytes, strict = false, overcommitRatio = DEFAULT_OVERCOMMIT_RATIO } = options;
    this.bytes = bytes;
    this.used = Math.round(bytes * KERNEL_SHARE);
    this.strict = strict;
    this.overcommitRatio = overcommitRatio;
    this.limit = strict ? bytes * overcommitRatio : bytes;
  }

  /** Changes the total size. No process may hold memory at the time. */
  resize(bytes: number): void {
    this.used += Math.round(bytes * KERNEL_SHARE) - Math.round(this.bytes * KERNEL_SHARE);
    this.bytes = bytes;
    this.limit = this.strict ? bytes * this.overcommitRatio : bytes;
  }

  /** Bytes left for the page cache. */
  get cacheBytes(): number {
    return Math.max(0, this.bytes - this.used);
  }

  /** Allocates `bytes`. `candidates` are the possible OOM victims and may include the caller. */
  take(bytes: number, candidates: Iterable<MemoryUser>): MemoryAnswer {
    if (this.used + bytes <= this.limit) {
      this.used += bytes;
      return 'granted';
    }
    if (this.strict) {
      this.refusals++;
      return 'refused';
    }
    this.used += bytes;
    const victim = largest(candidates);
    this.kills++;
    victim?.outOfMemory();
    return 'killed';
  }

  free(bytes: number): void {
    this.used -= bytes;
  }
}

function largest(candidates: Iterable<MemoryUser>): MemoryUser | null {
  let found: MemoryUser | null = null;
  for (const user of candidates) if (found === null || user.bytes >= found.bytes) found = user;
  return found;
}
