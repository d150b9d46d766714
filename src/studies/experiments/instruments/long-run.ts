/** Simulates the parts from which a long run is estimated: windows, a twin and its pilots. */
import type { DiskUsage } from '../../../hardware/disk.ts';
import { type Nanoseconds, NEVER, toSeconds } from '../../../kernel/time.ts';
import type { Charge } from '../../../measure/charges.ts';
import { type Tally, TallyMeter } from '../../../measure/latency/tally.ts';
import { ALL_STATES, observeErrors } from '../../../measure/metrics/clients/errors.ts';
import { groupsOfSessions } from '../../../measure/observed.ts';
import type { RunResult } from '../../../measure/result.ts';
import { SKIP_PAGES_THRESHOLD } from '../../../postgres/heap/vacuum-skip.ts';
import type { World } from '../../../run/build/world.ts';
import { type Refused, type SimulateOptions, simulateAlone } from '../../../run/simulate.ts';
import type { Scenario } from '../../../scenario/model.ts';
import type { Run } from '../../../scenario/variants.ts';
import type { LoadLevel } from '../../baseline/load-levels.ts';
import { heldAt, mapValues, SETTLE } from '../../baseline/scenario-copies.ts';
import { type Scale, scaledTwin } from '../../shortcuts/scaled-twin/twin.ts';
import type { Instrument } from '../experiment.ts';
import { demandsOf, type Limits } from './transactions.ts';
import { type DiskActivity, observeWriteBacks } from './write-backs.ts';

/** Simulates the run as it is, with the given seed. */
export const FULL_RUN: Instrument<number, RunResult | Refused> = {
  name: 'full run',
  takeReading: (run, seed, onProgress) => simulateAlone(run, { seed, onProgress }),
};

export interface Pilot {
  readonly group: string;
  /** The factor of the twin on whose tables it runs; 1 for the full scale. */
  readonly factor: number;
  readonly limits: Limits;
}

/** Gives the WAL records that a group's transactions write, on average. */
export const WAL_RECORDS: Instrument<Pilot, number> = {
  name: 'WAL records',
  takeReading({ scenario: full }, { group, factor, limits }) {
    const scenario = factor === 1 ? full : scaledTwin(full, { factor, rates: new Map() }).scenario;
    return demandsOf(scenario, full.workload.clients.get(group)!, limits).walRecords;
  },
};

interface WindowInput {
  readonly seed: number;
  readonly level: LoadLevel;
  readonly seconds: number;
  readonly drained: ReadonlySet<string>;
  readonly isSteady: boolean;
  readonly withoutCheckpoint: boolean;
}

export interface WindowReading {
  readonly result: RunResult;
  readonly tallies: readonly Tally[];
  /** By server, the tokens per second that its disk took from each of its limits. */
  readonly diskRates: ReadonlyMap<string, readonly number[]>;
  /** The hosts' charges for CPU credits, which are the same in every window. */
  readonly charges: readonly Charge[];
}

export const WINDOW: Instrument<WindowInput, WindowReading | Refused> = {
  name: 'window',
  takeReading(run, { seed, level, seconds, drained, isSteady, withoutCheckpoint }, onProgress) {
    let world!: World;
    let meter!: TallyMeter;
    let before: Map<string, DiskUsage> | undefined;
    const readDisks = (): Map<string, DiskUsage> =>
      mapValues(world.cluster.instances, (each) => each.server.host.disk.usage());
    const result = simulatePart(run, heldAt(run.scenario, level, seconds, drained, isSteady), {
      seed,
      isBrief: true,
      onBuilt: (built) => {
        world = built;
        meter = new TallyMeter(built.observed);
        if (!withoutCheckpoint) return;
        for (const { server } of built.cluster.instances.values()) server.checkpointer.resume(null);
      },
      onProgress: (at) => {
        if (at >= SETTLE) before ??= readDisks();
        onProgress(at);
      },
    });
    if ('refused' in result) return result;
    const diskRates = mapValues(readDisks(), (after, name) => {
      const { at, taken } = before!.get(name)!;
      return after.taken.map((tokens, i) => (tokens - taken[i]!) / toSeconds(after.at - at));
    });
    const charges = world.observed.charges.filter(({ usage }) => usage.kind === 'cpu-surplus');
    return { result, tallies: meter.finish(), diskRates, charges };
  },
};

export interface TwinRun {
  /** The twin's result. */
  readonly small: RunResult;
  /** The twin's requests, scaled back. */
  readonly tallies: readonly Tally[];
  /** Whether two of the groups that keep their rates were ever at work together. */
  readonly jobsMeet: boolean;
  /** By SQLSTATE, the time of the twin's first error. */
  readonly firstErrors: ReadonlyMap<string, Nanoseconds>;
  /** When the first checkpoint began; `NEVER` if none did. */
  readonly firstCheckpoint: Nanoseconds;
  /** The buffers per second that backends and background writers wrote until then, scaled back. */
  readonly earlyWriteRate: number;
  /** The measured time at the start in which some group's sessions were all still logging in. */
  readonly loginSeconds: number;
  /** What each server's disk did, scaled back. */
  readonly disks: readonly DiskActivity[];
}

export const TWIN: Instrument<Scale & { readonly seed: number }, TwinRun | Refused> = {
  name: 'scaled twin',
  takeReading(run, { seed, factor, rates }, onProgress) {
    const thinned = mapValues(rates, (_, name) => ({
      divisor: factor,
      isClosed: run.scenario.workload.clients.get(name)?.rate === null,
    }));
    const firstErrors = new Map<string, Nanoseconds>();
    let firstCheckpoint = NEVER;
    let earlyWriteRate: number | undefined;
    let jobsMeet = false;
    let loginSeconds = 0;
    let world!: World;
    let meter!: TallyMeter;
    let readDisks!: () => DiskActivity[];
    const onBuilt = (built: World): void => {
      world = built;
      const { sim, cluster, observed } = built;
      meter = new TallyMeter(observed, thinned);
      readDisks = observeWriteBacks(built, factor);
      for (const { server } of cluster.instances.values()) {
        const { autovacuum, context } = server;
        autovacuum.limits.divisor = factor;
        autovacuum.updateLimits();
        // Rounded down, because the twin's runs of whole pages are rounded down too.
        autovacuum.insertOnlySkipPages = Math.max(1, Math.floor(SKIP_PAGES_THRESHOLD / factor));
        context.events.checkpoint.observe(() => {
          firstCheckpoint = Math.min(firstCheckpoint, sim.now);
          earlyWriteRate ??= writeRate(world) * factor;
        });
      }
      const groupOf = groupsOfSessions(observed.groups);
      const starting = new Set<number>();
      observed.workload.connecting.observe((session) => {
        if (sim.now === 0) starting.add(groupOf[session]!);
      });
      observed.workload.connected.observe((at, session) => {
        if (starting.delete(groupOf[session]!) && at > observed.warmup)
          loginSeconds = toSeconds(at - observed.warmup);
      });
      observeErrors(observed, (at, _session, _transaction, state) => {
        if (!firstErrors.has(ALL_STATES[state]!)) firstErrors.set(ALL_STATES[state]!, at);
      });
      const jobs = observed.groups.flatMap(({ options }, i) => (rates.has(options.name) ? [] : i));
      if (jobs.length < 2) return;
      observed.workload.invoked.observe(() => {
        jobsMeet ||= jobs.filter((group) => meter.inFlight.countOf(group) > 0).length > 1;
      });
    };
    const { scenario } = scaledTwin(run.scenario, { factor, rates });
    const small = simulatePart(run, scenario, { seed, onProgress, onBuilt });
    if ('refused' in small) return small;
    earlyWriteRate ??= writeRate(world) * factor;
    const tallies = meter.finish();
    const start = { firstErrors, firstCheckpoint, earlyWriteRate, loginSeconds };
    return { small, tallies, jobsMeet, ...start, disks: readDisks() };
  },
};

/** Simulates a changed copy of a run's scenario, without its checks and alerts. */
function simulatePart(run: Run, changed: Scenario, options: SimulateOptions): RunResult | Refused {
  const scenario = { ...changed, slo: [], claims: [], alerts: [] };
  const unchecked = { observe: [], expect: [], baseExpect: [], referencedMetrics: [] };
  return simulateAlone({ ...run, ...unchecked, warnings: [], scenario }, options);
}

/** Returns the buffers per second written so far, other than by checkpoints. */
function writeRate({ sim, cluster }: World): number {
  const counts = [...cluster.instances.values()].map(({ server }) => server.storage.written);
  const total = counts.reduce((sum, { backend, bgwriter }) => sum + backend + bgwriter, 0);
  return total / toSeconds(sim.now);
}
