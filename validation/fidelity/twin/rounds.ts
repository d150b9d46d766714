/** The order of the measurements: in each round, today's load and the changes take turns. */
import { mean } from '../statistics.ts';
import { searchCapacity } from './capacity.ts';
import type { Base, Observation, Probe, Question, Reading, Truth } from './records.ts';

/** A change that is measured at a fixed load. */
export type Change = Exclude<Question, 'capacity'>;

/** The servers under test. Only one of them has a load at a time. */
export interface Servers {
  observe(which: Change | 'today'): Promise<Observation>;
  /** Calls `search` with a function that tries a load on a fresh, unchanged server. */
  withProbes(search: (probe: (rate: number) => Promise<Probe>) => Promise<number>): Promise<number>;
}

/** Today's load is measured before and after each group. */
const GROUPS: readonly (readonly Question[])[] = [
  ['doubleLoad', 'index'],
  ['capacity'],
  ['standby', 'nearStandby'],
  ['farStandby', 'pool', 'smallBuffers'],
];

/** The first search starts at the load that would take this share of the CPU at today's cost. */
const FIRST_UTILIZATION = 0.9;

/** Measures each of `questions` once in each round. */
export async function measureRounds(
  servers: Servers,
  base: Pick<Base, 'tps' | 'cpuUtilization'>,
  rounds: number,
  questions: readonly Question[],
): Promise<Truth['readings']> {
  /** Scales the CPU utilization to an exact load, because a short run's arrivals are random. */
  const cpuAt = (tps: number, seen: Observation) => (seen.cpuUtilization * tps) / seen.tps;
  let guess = (FIRST_UTILIZATION * base.tps) / base.cpuUtilization;
  /** Returns the reading as a function of today's load just before and after it. */
  const measure = async (question: Question): Promise<(around: Observation[]) => Reading> => {
    const cpu = (around: Observation[]) => around.map((each) => cpuAt(base.tps, each));
    if (question !== 'capacity') {
      const seen = await servers.observe(question);
      if (question !== 'doubleLoad' && question !== 'index')
        return (around) => ({ today: [], value: figureOf(question, seen, around) });
      const value = cpuAt(question === 'index' ? base.tps : 2 * base.tps, seen);
      return (around) => ({ today: cpu(around), value });
    }
    const probes: Probe[] = [];
    const value = await servers.withProbes((probe) =>
      searchCapacity(guess, base.tps, async (rate) => {
        probes.push(await probe(rate));
        return probes.at(-1)!.passed;
      }),
    );
    if (value > 0) guess = value;
    return (around) => ({ today: cpu(around), value, probes });
  };
  const readings: Partial<Record<Question, Reading[]>> = {};
  let before = await servers.observe('today');
  for (let round = 0; round < rounds; round++) {
    for (const group of GROUPS) {
      const asked = group.filter((each) => questions.includes(each));
      if (asked.length === 0) continue;
      const measured = [];
      for (const question of asked) measured.push([question, await measure(question)] as const);
      const after = await servers.observe('today');
      for (const [question, reading] of measured)
        readings[question] = [...(readings[question] ?? []), reading([before, after])];
      before = after;
    }
  }
  return readings;
}

/** A latency drifts by more than a standby adds, so only its neighbours show the change. */
function figureOf(question: Change, seen: Observation, around: readonly Observation[]): number {
  if (question === 'smallBuffers') return seen.readsPerTransaction;
  if (question === 'pool') return seen.p99Ms / mean(around.map(({ p99Ms }) => p99Ms));
  return seen.writeMeanMs - mean(around.map(({ writeMeanMs }) => writeMeanMs));
}
