/**
 * Measures a workload's demand. The reads and the writes of each client group run apart in a short
 * pilot on standard hardware, where pages cost no I/O.
 */

import type { Nanoseconds } from '../../../kernel/time.ts';
import { MILLISECOND, SECOND } from '../../../kernel/time.ts';
import { onStandardHardware } from '../../../run/build/pilot-hardware.ts';
import { aloneIn } from '../../../run/build/warm-start.ts';
import { workOf } from '../../../run/build/work.ts';
import { withinWork } from '../../../run/build/work-limit.ts';
import type { World } from '../../../run/build/world.ts';
import { buildWorld } from '../../../run/build/world.ts';
import type { Scenario } from '../../../scenario/model.ts';
import { buildScripts } from '../../../scenario/scripts.ts';
import type { ClientGroup } from '../../../scenario/workload-model.ts';
import type { Script } from '../../../workload/script.ts';
import type { Rates } from '../../baseline/rates.ts';
import type { Demand, TransactionDemand } from '../../estimate/demand.ts';
import { sumOf } from '../../estimate/demand.ts';
import type { Instrument } from '../experiment.ts';
import { filesUsed, PageMeter } from './page-meter.ts';
import { finishedIn, TransactionMeter } from './transaction-meter.ts';

/** A pilot ends after this many transactions, or this many estimated CPU seconds. */
export interface Effort {
  readonly transactions: number;
  readonly work: number;
}

const USUAL_EFFORT: Effort = { transactions: 1000, work: 0.1 };
/** The pilot with empty caches has this share of the effort. */
const COLD_SHARE = 0.05;
/** The first transaction may cost this multiple of the limit on work. */
const FIRST_FACTOR = 25;
/** A pilot is abandoned this much work beyond its limit, even within a statement. */
const MOST_OVERRUN = 5;
const SESSIONS = 8;
const STEP: Nanoseconds = MILLISECOND;
const LONGEST: Nanoseconds = 600 * SECOND;

export const DEMAND: Instrument<Rates, Demand> = {
  name: 'demand',
  takeReading: ({ scenario }, rates) => profileDemand(scenario, rates),
};

/** Returns the demand of a scenario's transactions at the given rates. */
export function profileDemand(given: Scenario, rates: Rates, effort = USUAL_EFFORT): Demand {
  // The estimator applies a stated hit ratio itself.
  const caches = new Map([...given.caches].filter(([, { stated }]) => stated === null));
  const scenario = caches.size < given.caches.size ? { ...given, caches } : given;
  const scripts = buildScripts(scenario);
  const groups = [...scenario.workload.clients.values()];
  const pilots = groups.flatMap((group) =>
    [false, true].flatMap((writes) => {
      const run = [...(rates.get(group.name) ?? [])]
        .filter(([name, weight]) => weight > 0 && scripts.get(name)?.writes === writes)
        .map(([transaction, weight]) => ({ transaction, weight }));
      if (run.length === 0) return [];
      const perSecond = sumOf(run, ({ weight }) => weight);
      const { means, pages } = measure(scenario, { ...group, run }, scripts, effort);
      return { demand: { group: group.name, writes, perSecond, ...means }, pages };
    }),
  );
  const transactions = pilots.map(({ demand }) => demand);
  const working = groups.filter(({ name }) => transactions.some(({ group }) => group === name));
  return {
    transactions,
    ...filesUsed(pilots.map(({ demand, pages }) => ({ perSecond: demand.perSecond, pages }))),
    sessions: sumOf(working, ({ count }) => count),
  };
}

interface Measured {
  readonly means: Omit<TransactionDemand, 'group' | 'writes' | 'perSecond'>;
  readonly pages: PageMeter;
}

/** Runs a group's pilots. If it `isCostly`, too much so to warm up, it gets one transaction. */
function measure(
  scenario: Scenario,
  group: ClientGroup,
  scripts: ReadonlyMap<string, Script>,
  effort: Effort,
  isCostly = false,
): Measured {
  const sessions = Math.max(1, Math.min(group.count, SESSIONS));
  const alone = onStandardHardware(aloneIn(scenario, { ...group, count: sessions }));
  const isRepeated = !alone.workload.clients.get(group.name)?.job;
  const world = buildWorld(alone, alone.seed, scripts);
  const pages = new PageMeter(world, alone, sessions);
  // Connecting and the first use of a statement are no part of a transaction.
  const warmUp: Effort = { transactions: 6 * sessions, work: effort.work };
  if (isRepeated && !isCostly && !runFor(world, alone, warmUp))
    return measure(scenario, { ...group, count: 1 }, scripts, effort, true);
  const meter = new TransactionMeter(world, alone, sessions);
  runFor(world, alone, isRepeated && !isCostly ? effort : { ...effort, transactions: sessions });
  const cold = buildWorld(alone, alone.seed, scripts);
  const transactions = isRepeated && !isCostly ? COLD_SHARE * effort.transactions : 1;
  runFor(cold, alone, { transactions, work: COLD_SHARE * effort.work });
  const servers = cold.observed.instances.map(({ server }) => server);
  const requests = sumOf(servers, ({ host }) => host.disk.usage().reads);
  const misses = sumOf(servers, ({ storage }) => storage.pool.reads);
  const requestsPerMiss = Math.min(1, requests / misses) || 1;
  return { means: { ...meter.means(), ...pages.means(), requestsPerMiss }, pages };
}

/** Runs a pilot until it has made the effort. Returns false if it had to be abandoned. */
function runFor(world: World, scenario: Scenario, { transactions, work }: Effort): boolean {
  const { sim } = world;
  const [finishedBefore, workBefore] = [finishedIn(world), workOf(world, scenario)];
  const end = sim.now + LONGEST;
  return withinWork(world, scenario, FIRST_FACTOR * work + MOST_OVERRUN, () => {
    for (;;) {
      const finished = finishedIn(world) - finishedBefore;
      const allowed = finished >= SESSIONS ? work : FIRST_FACTOR * work;
      if (finished >= transactions || sim.now >= end) return;
      if (workOf(world, scenario) - workBefore >= allowed) return;
      sim.run(sim.now + STEP + Math.floor(sim.now / 64));
    }
  });
}
