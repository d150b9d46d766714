/** Sessions that share a core use the CPU time that they use on a real server. */
import { describe, expect, test } from 'vitest';
import { SCHEDULERS, type Scheduler } from '../../../src/hardware/cores/cores.ts';
import { formatProblem, loadScenario, simulate } from '../../../src/index.ts';
import { plansFor } from '../../../src/plans.ts';
import {
  REGIONS,
  ROWS,
  SCAN,
  SCHEMA,
  type Sessions,
  SHORT,
  storedMeasurements,
  type Usage,
} from '../../../validation/fidelity/sharing/load.ts';
import { median } from '../../../validation/fidelity/statistics.ts';

/** Queries of each kind per second, and context switches per query of either kind. */
type Figures = Record<keyof Sessions | 'switches', number>;
type Source = (sessions: Sessions) => Figures | Promise<Figures>;

/**
 * The measured host needs twice the default CPU time for a select. That decides whether four
 * sessions keep the core busy across a round trip, or leave gaps in which a scan is switched in.
 */
const HOST = { cores: 1, speed: 0.5, memory: '4GB', disk: 'nvme' };
const POINTS = storedMeasurements().flatMap(({ points }) => points);

/** Rates are per second of the backends' CPU time, which leaves out the host's other work. */
function measured({ short, scan }: Sessions): Figures {
  const rounds = POINTS.filter(
    ({ sessions }) => sessions.short === short && sessions.scan === scan,
  ).map((point) => {
    const sum = (each: (usage: Usage) => number): number =>
      [point.short, point.scan].reduce(
        (all, usage) => all + (usage ? usage.perSecond * each(usage) : 0),
        0,
      );
    const busy = sum(({ cpuMicroseconds }) => cpuMicroseconds / 1e6);
    return {
      short: (point.short?.perSecond ?? 0) / busy,
      scan: (point.scan?.perSecond ?? 0) / busy,
      switches: sum(({ switches }) => switches) / sum(() => 1),
    };
  });
  const of = (key: keyof Figures): number =>
    median(rounds.map((round) => round[key])) ?? Number.NaN;
  return { short: of('short'), scan: of('scan'), switches: of('switches') };
}

async function simulated(scheduler: Scheduler, sessions: Sessions): Promise<Figures> {
  const clients = Object.entries(sessions)
    .filter(([, count]) => count > 0)
    .map(([run, count]) => [run, { run, count, protocol: 'prepared' }]);
  const warmup = 200 + 40 * (sessions.short + sessions.scan); // until all have connected
  const window = sessions.scan > 0 ? 2000 : 200;
  const text = JSON.stringify({
    duration: `${warmup + window}ms`,
    warmup: `${warmup}ms`,
    hardware: {
      db: { ...HOST, profile: { processor: { scheduler } } },
    },
    network: { rtt: { 'same-zone': '20us' } },
    servers: { pg1: {} },
    workload: {
      schema: SCHEMA,
      statistics: { sales: { rows: ROWS, columns: { region: { distinct: REGIONS } } } },
      transactions: { short: SHORT, scan: SCAN },
      clients: Object.fromEntries(clients),
    },
  });
  const loaded = loadScenario(text, { plans: await plansFor(text) });
  if (!loaded.ok) throw new Error(loaded.problems.map(formatProblem).join('\n'));
  const { metrics } = simulate(loaded.runs[0]);

  // Scans end in waves, so Little's law gives a steadier rate than a count does.
  const rateOf = (kind: keyof Sessions): number =>
    sessions[kind] && sessions[kind] / metrics[`clients.${kind}.latency.mean`];
  const [short, scan] = [rateOf('short'), rateOf('scan')];
  const queries = ((short + scan) * window) / 1000;
  return { short, scan, switches: metrics['servers.pg1.cpu.switches'] / queries };
}

describe.each(SCHEDULERS)('%s', (scheduler) => {
  const runs = new Map<string, Promise<Figures>>();
  const model: Source = (sessions) => {
    const key = JSON.stringify(sessions);
    return runs.getOrInsertComputed(key, () => simulated(scheduler, sessions));
  };
  const errorOf = async (figure: (of: Source) => Promise<number>): Promise<number> =>
    Math.abs((await figure(model)) / (await figure(measured)) - 1);
  const scans = async (of: Source, scan: number) => (await of({ short: 0, scan })).scan;
  const selects = async (of: Source, short: number) => (await of({ short, scan: 0 })).short;

  test.each([4, 16, 64])('%d sessions complete as many scans as one', async (count) => {
    const kept = async (of: Source) => (await scans(of, count)) / (await scans(of, 1));
    expect(await errorOf(kept)).toBeLessThan(0.15);
  });

  // One session leaves the core idle between selects, so four are the base.
  test.each([16, 64])('short statements cost more in %d sessions than in 4', async (count) => {
    const kept = async (of: Source) => (await selects(of, count)) / (await selects(of, 4));
    expect(await kept(model)).toBeLessThan(1);
    expect(await errorOf(kept)).toBeLessThan(0.25);
  });

  test.each([4, 64])('a short statement takes one switch in %d sessions', async (short) => {
    expect(await errorOf(async (of) => (await of({ short, scan: 0 })).switches)).toBeLessThan(0.1);
  });

  test.each([4, 16, 32])(
    'a mix with %d sessions of each kind conserves the work',
    async (count) => {
      const mix = { short: count, scan: count };
      const work = async (of: Source) => {
        const { short, scan } = await of(mix);
        return short / (await selects(of, count)) + scan / (await scans(of, 1));
      };
      expect(await errorOf(work)).toBeLessThan(0.25);
      expect(await errorOf(async (of) => (await of(mix)).switches)).toBeLessThan(0.15);
    },
  );
});
