/** The form of a published result and of its set-up. The results are in `sources/`. */
import type { WorkloadName } from './workloads.ts';

/** The set-up that the points of one benchmark share. */
export interface Benchmark {
  readonly title: string;
  /** A short name of the independent source. Its points are fitted or held out together. */
  readonly publisher: string;
  /** The name of the workload. */
  readonly builtin: WorkloadName;
  /** Whether the load generator ran on the database host. */
  readonly isLocal: boolean;
  /** Whether a local client used the Unix socket, and not TCP. */
  readonly usesSocket?: boolean;
  /** Whether a remote client ran in another zone than the primary. */
  readonly isInOtherZone?: boolean;
  /** The client's round-trip time in microseconds, if the source measured it. */
  readonly roundTripUs?: number;
  /** The threads of a local pgbench; one for each client if absent. */
  readonly threads?: number;
  readonly synchronousCommit: boolean;
  /** The zone of a synchronous standby, relative to the primary. */
  readonly standby?: 'same-zone' | 'other-zone';
  readonly tls?: boolean;
  /** The query protocol; prepared if absent. */
  readonly protocol?: 'simple';
  /** The major version of PostgreSQL; 18 if absent. Versions before 13 are simulated as 13. */
  readonly version?: number;
  /** Further server settings. */
  readonly settings?: Readonly<Record<string, string>>;
  /** The fillfactor of pgbench's tables; 100 if absent. */
  readonly fillfactor?: number;
  /** The separated storage; absent for a disk of the server's own. */
  readonly storage?: 'aurora' | 'neon';
  /** Whether checkpoints and write-back matter, so that the run starts in the steady state. */
  readonly steady?: boolean;
  /** A scenario's `disk`; absent for the instance's default. */
  readonly disk?: Readonly<Record<string, unknown>>;
  /** Whether the disk's burst credits were spent. */
  readonly isDrained?: boolean;
  /** A citation that a reader can open. */
  readonly source: string;
  /** The parts of the set-up that the source leaves open, and the values taken for them. */
  readonly assumed: readonly string[];
}

/** A machine that is not an instance type of the presets. Its cores have two threads each. */
export interface Machine {
  /** The number of hardware threads. */
  readonly cores: number;
  readonly memory: string;
  /** The AWS family whose CPU is most like this one; the generic CPU if absent. */
  readonly like?: string;
  /** The highest clock rate, as a multiple of that family's. */
  readonly clock?: number;
}

/** One published result. */
export interface Published {
  readonly name: string;
  readonly benchmark: Benchmark;
  /** An instance type, or the size of a machine that is not a cloud instance. */
  readonly machine: string | Machine;
  readonly vcpus: number;
  /** Null leaves the managed service's default. */
  readonly sharedBuffers: string | null;
  /** The size of the data, in units of 100,000 rows of the workload's main table. */
  readonly scale: number;
  readonly clients: number;
  /** The published throughput, in transactions per second. */
  readonly tps: number;
  /** The published latency of a transaction, in milliseconds. */
  readonly meanMs?: number;
  readonly p95Ms?: number;
  readonly p99Ms?: number;
  /** The published throughput of one remote client, which gives the round-trip time. */
  readonly oneClientTps?: number;
  /** The commit of the source that holds this result. */
  readonly commit?: string;
}
