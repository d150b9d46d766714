import { z } from 'zod';
import type { Calibration } from '../calibrate.ts';
import type { Experiment, Metrics, Point } from '../experiment.ts';
import { type Meta, meta, readMeasurements } from '../measurements.ts';
import { pgbenchScenario } from '../pgbench.ts';
import type { Measured, Predicted } from '../row.ts';
import { standbys } from './v2.ts';

const number = z.number({ error: 'is not a number' });

/** Planned length, start and actual duration in seconds, and the outcome. */
const query = z.tuple([number, number, number, z.string()]);
const run = z.object({
  max_standby_streaming_delay: z.string(),
  hot_standby_feedback: z.string(),
  secs: number,
  queries_ended_at_s: number,
  replay_age_s: z.object({ p50: number, max: number }),
  queries: z.array(query).min(1),
  primary_size_series: z.array(z.array(number.nullable()).min(2)).min(1),
});

const file = z.object({ meta, runs: z.array(run).min(1) });
type Run = z.output<typeof run>;

const CLIENTS = 4;
const RATE = 300;
const SLEEP_SECONDS = 0.2;
const PAUSE_SECONDS = 0.3;
const SEEDS = 4;

/** V7: queries on the standby against row versions that the primary removes. */
export const v7: Experiment = {
  name: 'V7',
  title: 'Recovery conflicts on a hot standby',
  differences: [
    'A VACUUM every second is simulated as autovacuum with a 1 s naptime and no thresholds.',
    'pg_sleep is simulated as a client sleep, so a conflict ends the session. It reconnects ' +
      'after the 0.3 s that the real sessions paused between queries.',
  ],
  ablatedEvery: 0,
  points(folder, calibration) {
    const read = readMeasurements(folder, 'V7', file);
    return read.runs.map((each) => pointOf(each, read.meta, calibration));
  },
};

function pointOf(each: Run, own: Meta, calibration: Calibration): Point {
  const { max_standby_streaming_delay: delay, hot_standby_feedback: feedback } = each;
  const lengths = [...Map.groupBy(each.queries, ([length]) => String(length)).keys()];
  const cancelled = lengths.map((length) => {
    const ofLength = each.queries.filter((one) => String(one[0]) === length);
    const share = ofLength.filter((one) => one[3] !== 'ok').length / ofLength.length;
    return [`cancelled_${length}s`, [share]];
  });
  return {
    name: `max_standby_streaming_delay ${delay}, hot_standby_feedback ${feedback}`,
    measured: {
      ...(Object.fromEntries(cancelled) as Measured),
      replay_age_p50_s: [each.replay_age_s.p50],
      replay_age_max_s: [each.replay_age_s.max],
      table_bytes_end: [each.primary_size_series.at(-1)![1]!],
    },
    scenario: scenarioOf(each, own, calibration),
    needs: [],
    seeds: SEEDS,
    predict: (metrics) => predictedOf(metrics, lengths),
  };
}

function scenarioOf(each: Run, own: Meta, calibration: Calibration) {
  const { max_standby_streaming_delay, hot_standby_feedback, secs } = each;
  const placed = standbys({ a: 0 }, calibration);
  const postgresql = { max_standby_streaming_delay, hot_standby_feedback };
  const scenario = pgbenchScenario({
    meta: own,
    calibration,
    builtin: 'simple-update',
    clients: CLIENTS,
    rate: RATE,
    expected: RATE,
    seconds: each.queries_ended_at_s,
    settings: VACUUM_EACH_SECOND,
    ...placed,
    servers: { a: { ...(placed.servers['a'] as object), postgresql } },
  });
  const workload = scenario['workload'] as Readonly<Record<string, object>>;
  const sessions = sessionsOf(each).map(([length, from], i) => [
    `reader${i}`,
    {
      host: 'box',
      count: 1,
      connect: 'a',
      run: `query_${length}s`,
      starts: `${from}s`,
      ends: `${secs}s`,
      think: `${PAUSE_SECONDS}s`,
      reconnect: `${PAUSE_SECONDS}s`,
    },
  ]);
  const scripts = each.queries.map(([length]) => [`query_${length}s`, { script: script(length) }]);
  return {
    ...scenario,
    workload: {
      ...workload,
      transactions: { ...workload['transactions'], ...Object.fromEntries(scripts) },
      clients: { ...workload['clients'], ...Object.fromEntries(sessions) },
    },
  };
}

const VACUUM_EACH_SECOND = {
  autovacuum: 'on',
  autovacuum_naptime: '1s',
  autovacuum_vacuum_threshold: 0,
  autovacuum_vacuum_scale_factor: 0,
  autovacuum_vacuum_cost_delay: 0,
};

/** A script that holds one snapshot for `seconds`, alternating a count and a sleep. */
function script(seconds: number): string {
  const one = `SELECT count(*) FROM pgbench_accounts;\n\\sleep ${SLEEP_SECONDS * 1000} ms\n`;
  const times = Math.ceil(seconds / SLEEP_SECONDS);
  return `BEGIN ISOLATION LEVEL REPEATABLE READ;\n${one.repeat(times)}COMMIT;`;
}

/** The query length and start of each session: those that began before any of that length ended. */
function sessionsOf({ queries }: Run): (readonly [number, number])[] {
  return [...Map.groupBy(queries, ([length]) => String(length)).values()].flatMap((ofLength) => {
    const firstEnd = Math.min(...ofLength.map(([, start, duration]) => start + duration));
    return ofLength
      .filter(([, start]) => start < firstEnd)
      .map(([length, start]) => [length, start] as const);
  });
}

function predictedOf(metrics: Metrics, lengths: readonly string[]): Predicted {
  const cancelled = lengths.map((length) => {
    const of = (what: string) => metrics[`transactions.query_${length}s.${what}`] ?? 0;
    const errors = of('errors.40001');
    const all = errors + of('latency.count');
    return [`cancelled_${length}s`, all === 0 ? null : errors / all];
  });
  const age = 'servers.a.replication.last_xact_replay_age';
  return {
    ...(Object.fromEntries(cancelled) as Predicted),
    replay_age_p50_s: metrics[`${age}.p50`],
    replay_age_max_s: metrics[`${age}.max`],
    table_bytes_end: metrics['servers.pg1.tables.pgbench_accounts.heap_bytes.end'],
  };
}
