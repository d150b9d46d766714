import type { Nanoseconds } from '../kernel/time.ts';
import type { Recorder, Topic } from '../kernel/trace.ts';

/** The number of events buffered per server before they are read. */
export const BATCH = 2048;
/** The number of array elements prefetched at a time. */
const PREFETCH_LENGTH = 512;

/**
 * One server's events, oldest first. Entries start at every `stride`th index from `first` up to
 * `end`, and hold the time followed by the fields after the server index. They are overwritten
 * after being read.
 */
export interface Entries {
  readonly numbers: Float64Array;
  readonly first: number;
  readonly end: number;
  readonly stride: number;
}

type Reader = (server: number, entries: Entries) => void;

/**
 * Buffers events of one topic, whose first field is a server index, and delivers them in batches
 * per server. Meter state for sixteen standbys does not fit in the CPU cache beside the model, so
 * handling each event at once would miss the cache, whereas journal writes are sequential.
 */
export class Journal implements Recorder {
  private readonly readers: Reader[] = [];
  /** Numbers in an entry: two or four. */
  private readonly width: number;
  /** Interleaved by server, because standbys usually advance together. */
  private readonly numbers: Float64Array;
  /** Per server, the index of its next entry. */
  private readonly ends: Int32Array;
  /** The end of the prefetched range. Nothing beyond it was written since the last read. */
  private readyEnd = 0;

  constructor(topic: Topic<number[]>, servers: number) {
    const width = topic.fieldNames.length > 2 ? 4 : 2;
    this.width = width;
    this.numbers = new Float64Array(BATCH * servers * width);
    this.ends = Int32Array.from({ length: servers }, (_, server) => server * width);
    topic.recordTo(this);
  }

  /** Registers a reader, which receives each event some time after it happened. */
  observe(reader: Reader): this {
    this.readers.push(reader);
    return this;
  }

  /** Delivers all buffered events. Readers call this before reporting or reading other state. */
  read(): void {
    const { numbers, ends, width } = this;
    this.readyEnd = 0;
    ends.forEach((end, server) => {
      const entries = { numbers, first: server * width, end, stride: ends.length * width };
      if (end === entries.first) return;
      ends[server] = entries.first;
      for (const reader of this.readers) reader(server, entries);
    });
  }

  write(at: Nanoseconds, server: number, b: number, c: number, d: number): void {
    const { numbers, ends, width } = this;
    const place = ends[server]!;
    numbers[place] = at;
    numbers[place + 1] = b;
    if (width > 2) {
      numbers[place + 2] = c;
      numbers[place + 3] = d;
    }
    const next = place + ends.length * width;
    ends[server] = next;
    if (next >= this.readyEnd) this.prefetch(next);
  }

  /**
   * Zeroes the next block to load it into the CPU cache in one pass. Otherwise every fourth event
   * would wait for a cache line, which takes longer than all other work on those four events.
   */
  private prefetch(next: number): void {
    const { numbers } = this;
    if (next >= numbers.length) this.read();
    else {
      const from = Math.max(this.readyEnd, next);
      this.readyEnd = Math.min(numbers.length, from + PREFETCH_LENGTH);
      numbers.fill(0, from, this.readyEnd);
    }
  }
}
