import type { Nanoseconds } from '../kernel/time.ts';
import type { Recorder, Topic } from '../kernel/trace.ts';

/** So many events of one server are read in a row. */
export const BATCH = 2048;
/** So many numbers are made ready at a time. */
const STRETCH = 512;

/**
 * Events of one server, oldest first: at every `stride`th place from `first` up to `end` stands an
 * instant, and behind it the fields that follow the server's number. They are written over once
 * they have been read.
 */
export interface Entries {
  readonly numbers: Float64Array;
  readonly first: number;
  readonly end: number;
  readonly stride: number;
}

type Reader = (server: number, entries: Entries) => void;

/**
 * Events of one kind, whose first field is a server, read later: server by server, many in a row.
 * What a meter keeps of sixteen standbys is more than the processor's caches hold beside the model,
 * and each event would fetch its part anew; a line in a journal is written where the last one was.
 */
export class Journal implements Recorder {
  private readonly readers: Reader[] = [];
  /** Numbers in an entry: two or four. */
  private readonly width: number;
  /** The first entry of each server, then the second of each: standbys keep step as a rule. */
  private readonly numbers: Float64Array;
  /** By server, where its next entry goes. */
  private readonly ends: Int32Array;
  /** Nothing has been written from here on since the last reading. */
  private readyEnd = 0;

  constructor(topic: Topic<number[]>, servers: number) {
    const width = topic.fieldNames.length > 2 ? 4 : 2;
    this.width = width;
    this.numbers = new Float64Array(BATCH * servers * width);
    this.ends = Int32Array.from({ length: servers }, (_, server) => server * width);
    topic.recordTo(this);
  }

  /** Has the reader hear of each event, some time after it. */
  observe(reader: Reader): this {
    this.readers.push(reader);
    return this;
  }

  /** Brings the readers up to date: before they report, and before they look at anything else. */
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
    if (next >= this.readyEnd) this.goOn(next);
  }

  /**
   * Wiping brings the next stretch into the caches in one go. Without it every fourth event would
   * wait for a line of memory, which takes longer than all else that is done with the four.
   */
  private goOn(next: number): void {
    const { numbers } = this;
    if (next >= numbers.length) this.read();
    else {
      const from = Math.max(this.readyEnd, next);
      this.readyEnd = Math.min(numbers.length, from + STRETCH);
      numbers.fill(0, from, this.readyEnd);
    }
  }
}
