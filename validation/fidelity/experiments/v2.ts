import { z } from 'zod';
import type { Calibration } from '../calibrate.ts';
import type { Experiment, Point } from '../experiment.ts';
import { type Meta, meta, pgbenchRun, readMeasurements } from '../measurements.ts';
import { AGED, measuredOf, type PgbenchPlan, pgbenchPoint, STEADY } from '../pgbench.ts';
import { mean } from '../statistics.ts';

const number = z.number({ error: 'is not a number' });
const common = pgbenchRun.extend({
  ssn: z.string(),
  mode: z.string(),
  txns: number.optional(),
  secs: number.optional(),
});
const one = common.extend({ delay_oneway_ms: number });
const two = common.extend({ delay_a_ms: number, delay_b_ms: number });

const file = z.object({ meta, points: z.array(one).min(1), points2: z.array(two).optional() });

/** The note for experiments whose standbys are behind the delay proxy. */
export const PROXY =
  'Standbys are containers on the same host, with the round trip that C1 measured through ' +
  'the delay proxy (about 0.04 ms without a delay). The proxy is not simulated as a ' +
  'process: its CPU time, one message per chunk or two with a timer, is charged to the ' +
  'walsender.';

/** V2: synchronous replication to one standby or two, each behind a delay. */
export const v2: Experiment = {
  name: 'V2',
  title: 'Synchronous replication, delays of 0 to 10 ms each way',
  differences: [
    `With one standby, and with ANY of two: ${STEADY}`,
    'The runs with FIRST followed a checkpoint one after the other, and do so in the scenario.',
    AGED,
    PROXY,
  ],
  ablatedEvery: 8,
  points(folder, calibration) {
    const read = readMeasurements(folder, 'V2', file);
    const single = read.points.map((run) => ({ ...run, delays: { a: run.delay_oneway_ms } }));
    const pairs = (read.points2 ?? []).map((run, i, all) => ({
      ...run,
      delays: { a: run.delay_a_ms, b: run.delay_b_ms },
      sinceCheckpoint: sinceCheckpoint(all.slice(0, i), run.ssn),
    }));
    const groups = Map.groupBy([...single, ...pairs], nameOf);
    return [...groups].map(([name, runs]) => pointOf(name, runs, read.meta, calibration));
  },
};

type Run = z.output<typeof common> & {
  readonly delays: Readonly<Record<string, number>>;
  /** Transactions between a checkpoint and the run; null if no page needed a full-page image. */
  readonly sinceCheckpoint?: number | null;
};

/**
 * With two standbys, the FIRST runs directly followed a checkpoint; the ANY runs came much later.
 */
function sinceCheckpoint(
  before: readonly { ssn: string; txns?: number | undefined }[],
  ssn: string,
) {
  if (!ssn.startsWith('FIRST')) return null;
  return before.reduce((sum, run) => (run.ssn === ssn ? sum + (run.txns ?? 0) : sum), 0);
}

function nameOf({ ssn, mode, delays, clients }: Run): string {
  const delay = Object.entries(delays).map(([standby, ms]) => `${standby} ${ms} ms`);
  return `'${ssn}', ${mode}, ${delay.join(', ')}, ${clients} clients`;
}

function pointOf(name: string, runs: readonly Run[], meta: Meta, calibration: Calibration): Point {
  const { clients, ssn, mode, delays, secs, sinceCheckpoint = null } = runs[0]!;
  const plan: PgbenchPlan = {
    meta,
    calibration: throughProxy(calibration, Math.max(...Object.values(delays)) > 0),
    builtin: 'simple-update',
    clients,
    expected: mean(runs.map(({ tps }) => tps)),
    isAged: true,
    settings: {
      synchronous_commit: mode,
      synchronous_standby_names: ssn,
      ...(sinceCheckpoint === null ? { full_page_writes: 'off' } : {}),
    },
    ...(sinceCheckpoint !== null && { sinceCheckpoint, ...(secs && { seconds: secs }) }),
    ...standbys(delays, calibration),
  };
  const { cpu_us_per_txn: _, ...measured } = measuredOf(runs);
  return { ...pgbenchPoint(name, runs, plan), measured };
}

/** The walsender's costs with those of the delay proxy through which it talks. */
export function throughProxy(calibration: Calibration, isDelayed: boolean): Calibration {
  const { profile } = calibration;
  const costs = profile['costs'] as Readonly<Record<string, string>>;
  const passing = (isDelayed ? 2 : 1) * Number.parseFloat(costs['message']!);
  const proxied = (name: string) => `${Number.parseFloat(costs[name]!) + passing}ns`;
  const own = { wal_sender: proxied('wal_sender'), wal_sender_reply: proxied('wal_sender_reply') };
  return { ...calibration, profile: { ...profile, costs: { ...costs, ...own } } };
}

/** Standbys of pg1 at these one-way delays in milliseconds. */
export function standbys(delays: Readonly<Record<string, number>>, calibration: Calibration) {
  const all = Object.entries(delays);
  const hosts = all.map(([name]) => [`host_${name}`, { host: 'box', zone: `zone_${name}` }]);
  return {
    servers: Object.fromEntries(
      all.map(([name]) => [name, { standby_of: 'pg1', host: `host_${name}` }]),
    ),
    hosts: { box: { hardware: 'box', zone: 'near' }, ...Object.fromEntries(hosts) },
    more: { network: networkOf(all, calibration) },
  };
}

function networkOf(all: readonly (readonly [string, number])[], calibration: Calibration) {
  const zones = ['near', ...all.map(([name]) => `zone_${name}`)];
  const rtt = all.map(([name, delay]) => [
    `near~zone_${name}`,
    `${calibration.roundTrip(delay).toFixed(3)}ms`,
  ]);
  return {
    zones: Object.fromEntries(zones.map((zone) => [zone, 'here'])),
    rtt: Object.fromEntries(rtt),
  };
}
