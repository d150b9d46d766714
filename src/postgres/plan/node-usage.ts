/** The actual work of a plan node, as EXPLAIN (ANALYZE, BUFFERS) reports it. */
import type { Nanoseconds } from '../../kernel/index.ts';
import type { BufferUsage } from '../waits.ts';

export interface NodeUsage {
  loops: number;
  rows: number;
  /** The leader's time, excluding child nodes. `workerTime` is the sum over workers. */
  time: Nanoseconds;
  workerTime: Nanoseconds;
  accesses: number;
  reads: number;
  /** Time to the first row of the first loop, including child nodes; -1 if there was no row. */
  startup: Nanoseconds;
  /** Memory used by a sort or hash; `temporaryPages` counts its spilled pages. */
  memoryBytes: number;
  temporaryPages: number;
  batches: number;
  workersLaunched: number;
}

function nothing(): NodeUsage {
  return {
    loops: 0,
    rows: 0,
    time: 0,
    workerTime: 0,
    accesses: 0,
    reads: 0,
    startup: -1,
    memoryBytes: 0,
    temporaryPages: 0,
    batches: 0,
    workersLaunched: 0,
  };
}

/** Per-node usage of one process, which runs one node at a time. */
export class Instrumentation {
  readonly nodes: NodeUsage[];
  private current = -1;
  private since: Nanoseconds = 0;
  private accesses = 0;
  private reads = 0;
  private readonly clock: () => Nanoseconds;
  private readonly buffers: BufferUsage;

  constructor(count: number, clock: () => Nanoseconds, buffers: BufferUsage) {
    this.nodes = Array.from({ length: count }, nothing);
    this.clock = clock;
    this.buffers = buffers;
  }

  /** Charges usage to `node` from now on. Returns the previous node. */
  switchTo(node: number): number {
    const { buffers, current } = this;
    const now = this.clock();
    const usage = this.nodes[current];
    if (usage !== undefined) {
      usage.time += now - this.since;
      usage.accesses += buffers.accesses - this.accesses;
      usage.reads += buffers.reads - this.reads;
    }
    this.since = now;
    this.accesses = buffers.accesses;
    this.reads = buffers.reads;
    this.current = node;
    return current;
  }

  get now(): Nanoseconds {
    return this.clock();
  }

  /** Adds a worker's usage to the leader's. */
  add(other: Instrumentation): void {
    other.nodes.forEach((from, i) => {
      const to = this.nodes[i]!;
      to.loops += from.loops;
      to.rows += from.rows;
      to.workerTime += from.time;
      to.accesses += from.accesses;
      to.reads += from.reads;
      if (to.startup < 0) to.startup = from.startup;
    });
  }
}
