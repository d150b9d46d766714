/** What one call of each statement does in the model, from the runs of `trials.ts`. */
import { toSeconds } from '../../kernel/time.ts';
import { read } from '../../measure/reading.ts';
import type { RunResult, StatementResult, StatementTimes } from '../../measure/result.ts';
import type { Scenario, Server } from '../../scenario/model.ts';

/** The totals of one statement, with times in seconds. */
export interface Sample extends Readonly<StatementTimes> {
  readonly calls: number;
  /** NaN if the model does not know them. */
  readonly rows: number;
  readonly buffers: number;
  readonly reads: number;
  readonly walBytes: number;
}

/** By the statement's name, or by its text if it has none. */
export type Samples = ReadonlyMap<string, Sample>;

/** A run at the measured load. */
export interface Loaded {
  readonly samples: Samples;
  /** Those that ran on the primary. */
  readonly onPrimary: Samples;
  readonly seconds: number;
  readonly busyCores: number;
}

/** The means of one call at the measured load, with times in seconds. */
export interface Call extends Sample {
  /** Elapsed time without waits for locks and I/O, divided by CPU time: in execution, and planning. */
  readonly stretch: number;
  readonly planningStretch: number;
}

/** With fewer calls, a statement's stretch leans on that of all statements of its length. */
const ENOUGH_CALLS = 50;
/** A longer call shares its core with others, and a shorter one mostly suffers from cold caches. */
const LONG_CALL = 500e-6;

export function primaryOf({ servers }: Scenario): Server {
  return [...servers.values()].find(({ standbyOf }) => standbyOf === null)!;
}

export function samplesOf(statements: readonly StatementResult[] = []): Samples {
  const samples = new Map<string, Sample>();
  for (const { name, query, calls, rows, buffersHit, buffersRead, walBytes, times } of statements) {
    if (calls === 0) continue;
    const reads = buffersRead ?? 0;
    const counts = { calls, reads, buffers: reads + (buffersHit ?? 0), walBytes: walBytes ?? 0 };
    const own = { rows: rows ?? Number.NaN, ...counts, ...times! };
    samples.set(name ?? query, sumOf([own, samples.get(name ?? query)])!);
  }
  return samples;
}

export function loadedOf(scenario: Scenario, { statements = [], metrics }: RunResult): Loaded {
  const { name, host } = primaryOf(scenario);
  const { cores } = scenario.hosts.get(host)!.machine;
  return {
    samples: samplesOf(statements),
    onPrimary: samplesOf(statements.filter(({ server }) => server === name)),
    seconds: toSeconds(scenario.duration - scenario.warmup),
    busyCores: cores * read(metrics, `servers.${name}`).value('cpu.utilization')!,
  };
}

/** Returns undefined if none of them is present. */
export function sumOf(samples: readonly (Sample | undefined)[]): Sample | undefined {
  const [first, ...others] = samples.filter((each) => each !== undefined);
  if (first === undefined) return undefined;
  const sum = mapped(first, (value, key) => others.reduce((all, each) => all + each[key], value));
  return {
    ...sum,
    mostRowCpu: Math.max(first.mostRowCpu, ...others.map((each) => each.mostRowCpu)),
  };
}

export function meanOf(sample: Sample): Sample {
  const { calls, mostRowCpu } = sample;
  return { ...mapped(sample, (value) => value / calls), calls, mostRowCpu };
}

function mapped(sample: Sample, to: (value: number, key: keyof Sample) => number): Sample {
  const entries = Object.entries(sample).map(([key, value]) => [
    key,
    to(value, key as keyof Sample),
  ]);
  return Object.fromEntries(entries);
}

/** The CPU time that a sample was charged in all. */
export function cpuOf({ executionCpu, planningCpu, overheadCpu }: Sample): number {
  return executionCpu + planningCpu + overheadCpu;
}

/**
 * Combines a run at the measured load with a probe, which has more calls of rare statements. Work
 * comes from both. Waiting, reads and WAL depend on the load, so they come from that run if possible.
 */
export function callsOf({ samples }: Loaded, probe: Samples): ReadonlyMap<string, Call> {
  const isLong = ({ executionCpu, calls }: Sample) => executionCpu / calls > LONG_CALL;
  const all = sumOf([...samples.values()]);
  const ofLength = (long: boolean) =>
    sumOf([...samples.values()].filter((each) => isLong(each) === long)) ?? all;
  const [short, long] = [ofLength(false), ofLength(true)];
  const keys = new Set([...samples.keys(), ...probe.keys()]);
  return new Map(
    [...keys].map((key): [string, Call] => {
      const own = samples.get(key);
      const both = sumOf([own, probe.get(key)])!;
      const like = (isLong(both) ? long : short) ?? both;
      const weight = own ? own.calls / (own.calls + ENOUGH_CALLS) : 0;
      const stretch = weight * stretchOf(own ?? like) + (1 - weight) * stretchOf(like);
      const planned = [own, all, both].find((each) => each && each.plans >= ENOUGH_CALLS) ?? both;
      const planningStretch = planned.planning / planned.planningCpu || 1;
      const mean = meanOf(both);
      const { waiting, reads, walBytes } = meanOf(own ?? both);
      const execution = mean.executionCpu * stretch + waiting;
      const planning = mean.planningCpu * planningStretch;
      const loaded = { waiting, reads, walBytes, execution, planning };
      return [key, { stretch, planningStretch, ...mean, ...loaded }];
    }),
  );
}

function stretchOf({ execution, waiting, executionCpu }: Sample): number {
  return (execution - waiting) / executionCpu || 1;
}
