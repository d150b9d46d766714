/**
 * What a server uses of its host's memory: shared buffers and the other shared structures once, and
 * for each backend its own memory, its page tables, and what its sorts and hashes ask for.
 *
 * Measured on PostgreSQL 15.18, 500 idle connections after one another: 1.06 MB of anonymous memory
 * each, 0.18 MB of page tables, 0.08 MB of the kernel's (slab, stacks); 0.16 MB more when it had
 * read a few rows. Page tables map the shared buffers that the backend has touched, 8 bytes for
 * 4 KiB, unless they are huge pages. Caches of the catalogs grow with the relations that it has
 * touched and are never trimmed: 29 MB for 1,000 partitions, 106 MB for 3,000 (mechanisms 7.4).
 *
 * A fork does not copy the page tables of shared memory: a backend takes a page fault for each 64
 * kB of it that it first touches (mm/memory.c: do_fault_around), unless they are huge pages.
 * Measured: 715, 1,670, 4,620 and 5,660 of them after 482, 1,300, 7,800 and 38,000 selects by key.
 *
 * Left out: parallel workers, maintenance_work_mem, memory contexts' fragments; faults of scans, of
 * the buffers' headers, and in a pool that is sampled.
 */
import type { Memory, MemoryAnswer, MemoryUser } from '../hardware/memory.ts';
import { exp } from '../kernel/index.ts';
import type { TablePage } from './heap/relation.ts';
import type { PostgresSettings } from './settings.ts';
import type { Storage } from './storage/storage.ts';

const FRESH_BYTES = 1_058_000 + 68_000 + 15_000;
const FRESH_PAGE_TABLE_BYTES = 176_000;
const FIRST_QUERY_BYTES = 160_000;
/** 8 bytes of page table for each page of 4 KiB. */
const PAGE_TABLE_SHARE = 1 / 512;
const MAPPED_BY_TABLE = 2 << 20;
/** Buffers that one fault maps. */
const FAULT_AROUND = 8;
/** Pages of a query that are not those of every other: the index's leaf, and the row's page. */
const OWN_PAGES = 2;
/** Beyond some hundred relations the catalog caches grow by this for each one touched. */
const CATALOG_BYTES_PER_RELATION = 32_000;
/** Lock table, semaphores, PGPROC: per allowed connection (mechanisms 7.4). */
const SHARED_BYTES_PER_SLOT = 25_000;

/** The memory of one backend. */
export class BackendMemory implements MemoryUser {
  bytes = 0;
  private readonly server: ServerMemory;
  private readonly killed: (bytes: number) => void;
  private mapped = 0;
  /** A bit for each 64 kB of shared buffers: it has touched them. */
  private faulted: Uint8Array | null = null;
  private queried = false;
  private working = 0;

  /** `killed`: the kernel has chosen this backend, which had so many bytes. */
  constructor(server: ServerMemory, killed: (bytes: number) => void) {
    this.server = server;
    this.killed = killed;
  }

  /** The fork: `refused` if the kernel does not promise as much (error 53200). */
  start(): MemoryAnswer {
    return this.grow(FRESH_BYTES + FRESH_PAGE_TABLE_BYTES);
  }

  /** The first query fills the caches of the catalogs. */
  query(): MemoryAnswer {
    if (this.queried) return 'granted';
    this.queried = true;
    return this.grow(FIRST_QUERY_BYTES);
  }

  /** It has touched so many bytes of shared buffers since its start, each counted once. */
  touched(bytes: number): MemoryAnswer {
    const { sharedBuffersBytes, hugePages } = this.server;
    const mapped = Math.min(bytes, sharedBuffersBytes);
    if (hugePages || mapped <= this.mapped) return 'granted';
    const more = Math.round((mapped - this.mapped) * PAGE_TABLE_SHARE);
    this.mapped = mapped;
    return this.grow(more);
  }

  /**
   * It has had so many queries since its start, each with its own pages, anywhere in shared
   * buffers, which Postgres fills in no order. A page table is 4 KiB and maps 2 MiB, whatever of it
   * is used.
   */
  queriesServed(count: number): MemoryAnswer {
    const { sharedBuffersBytes } = this.server;
    const share = 1 - exp((-count * OWN_PAGES * MAPPED_BY_TABLE) / sharedBuffersBytes);
    return this.touched(Math.round(share * sharedBuffersBytes));
  }

  /** It uses these pages, which are in shared buffers: how many page faults that takes. */
  faultsFor(pages: readonly TablePage[], storage: Storage): number {
    if (this.server.hugePages || storage.sampled !== null) return 0;
    this.faulted ??= new Uint8Array(Math.ceil(storage.buffers / FAULT_AROUND / 8));
    let faults = 0;
    for (const page of pages) {
      const stretch = Math.floor(storage.pool.find(storage.pageOf(page)) / FAULT_AROUND);
      const bit = 1 << (stretch & 7);
      if (stretch < 0 || (this.faulted[stretch >> 3]! & bit) !== 0) continue;
      this.faulted[stretch >> 3]! |= bit;
      faults++;
    }
    return faults;
  }

  /** It has opened so many relations (partitions, indexes) for the first time. */
  openedRelations(count: number): MemoryAnswer {
    return this.grow(count * CATALOG_BYTES_PER_RELATION);
  }

  /** A sort or a hash takes memory, up to work_mem (times hash_mem_multiplier) each. */
  takeWorkMemory(bytes: number): MemoryAnswer {
    const answer = this.grow(bytes);
    if (answer !== 'refused') this.working += bytes;
    return answer;
  }

  /** The statement has ended. */
  freeWorkMemory(): void {
    if (this.working === 0) return;
    this.server.release(this.working);
    this.bytes -= this.working;
    this.working = 0;
  }

  /** Its process is gone. */
  end(): void {
    this.server.release(this.bytes);
    this.bytes = this.working = 0;
  }

  outOfMemory(): void {
    const { bytes } = this;
    this.end();
    this.killed(bytes);
  }

  private grow(bytes: number): MemoryAnswer {
    return this.server.take(this, bytes);
  }
}

export class ServerMemory {
  readonly sharedBuffersBytes: number;
  readonly hugePages: boolean;
  /** Shared memory and all backends. */
  used = 0;
  /** Called when it has changed. */
  onChange: (bytes: number) => void = () => {};
  private readonly memory: Memory;
  private readonly sharedBytes: number;
  private readonly users: () => Iterable<MemoryUser>;
  private running = false;

  /** `users`: the backends, who may be killed for memory, in the order of their start. */
  constructor(memory: Memory, settings: PostgresSettings, users: () => Iterable<MemoryUser>) {
    this.memory = memory;
    this.users = users;
    this.sharedBuffersBytes = settings.shared_buffers;
    this.hugePages = settings['huge_pages'] === 'on';
    const slots = settings.max_connections + settings.max_wal_senders;
    this.sharedBytes = settings.shared_buffers + slots * SHARED_BYTES_PER_SLOT;
  }

  /** What is left on the host for copies of files. */
  get cacheBytes(): number {
    return this.memory.cacheBytes;
  }

  /** The postmaster makes shared memory; false: the kernel refuses, the server cannot start. */
  start(): boolean {
    if (this.running) return true;
    if (this.memory.take(this.sharedBytes, []) === 'refused') return false;
    this.running = true;
    this.change(this.sharedBytes);
    return true;
  }

  /** All processes are gone, the postmaster too. */
  stop(): void {
    this.memory.free(this.used);
    this.running = false;
    this.change(-this.used);
  }

  take(asker: BackendMemory, bytes: number): MemoryAnswer {
    this.change(bytes);
    asker.bytes += bytes;
    const answer = this.memory.take(bytes, this.users());
    if (answer === 'refused') {
      asker.bytes -= bytes;
      this.change(-bytes);
    }
    return answer;
  }

  release(bytes: number): void {
    this.memory.free(bytes);
    this.change(-bytes);
  }

  private change(bytes: number): void {
    this.used += bytes;
    this.onChange(this.used);
  }
}
