import { z } from 'zod';
import type { Experiment, Metrics, ScenarioFile } from '../experiment.ts';
import { meta, readMeasurements } from '../measurements.ts';
import { type PgbenchPlan, pgbenchScenario } from '../pgbench.ts';
import type { Predicted } from '../row.ts';
import { PROXY, standbys, throughProxy } from './v2.ts';

const number = z.number({ error: 'is not a number' });
const summary = z.object({
  write_lag_ms: z.tuple([number, number, number]),
  flush_lag_ms: z.tuple([number, number, number]),
  replay_lag_ms: z.tuple([number, number, number]),
  bytes_replay: z.tuple([number, number, number]),
});

const PHASES = ['rate500', 'full16'] as const;

const file = z.object({
  meta,
  runs: z
    .array(
      z.object({
        delay_oneway_ms: number,
        summary_p50_p90_max: z.object({ rate500: summary, full16: summary }),
      }),
    )
    .min(1),
});

/** Each phase took 8 s, the first of which the summaries leave out. */
const PHASE_SECONDS = 8;
const RATE = 500;
const CLIENTS = { rate500: 8, full16: 16 };
/**
 * The approximate tps of 16 clients with a standby; it sets how many pages the first run changed.
 */
const FULL_RATE = 7000;

/** V4: the lag in pg_stat_replication, at a low rate and at full load. */
export const v4: Experiment = {
  name: 'V4',
  title: 'Replication lag of an asynchronous standby',
  differences: [
    'The measured medians are of samples every 100 ms; the simulated ones are of every ' +
      'standby reply.',
    'The second run followed the first without a checkpoint, so it is preceded by ' +
      `8 s at ${RATE}/s and 8 s at ${FULL_RATE}/s.`,
    PROXY,
  ],
  ablatedEvery: 0,
  points(folder, calibration) {
    const read = readMeasurements(folder, 'V4', file);
    return read.runs.flatMap(({ delay_oneway_ms: delay, summary_p50_p90_max: summaries }, run) =>
      PHASES.map((phase) => {
        const { write_lag_ms, flush_lag_ms, replay_lag_ms, bytes_replay } = summaries[phase];
        const isFull = phase === 'full16';
        const before = run * PHASE_SECONDS * (RATE + FULL_RATE);
        const plan: PgbenchPlan = {
          meta: read.meta,
          calibration: throughProxy(calibration, delay > 0),
          builtin: 'simple-update',
          clients: CLIENTS[phase],
          expected: isFull ? FULL_RATE : RATE,
          seconds: PHASE_SECONDS - 1,
          isAged: true,
          sinceCheckpoint: before + (isFull ? PHASE_SECONDS * RATE : 0),
          ...(isFull ? {} : { rate: RATE }),
          ...standbys({ a: delay }, calibration),
        };
        return {
          name: `${isFull ? '16 clients' : `${RATE}/s`}, ${delay} ms`,
          measured: {
            write_lag_ms: [write_lag_ms[0]],
            flush_lag_ms: [flush_lag_ms[0]],
            replay_lag_ms: [replay_lag_ms[0]],
            lag_bytes: [bytes_replay[0]],
          },
          scenario: pgbenchScenario(plan) satisfies ScenarioFile,
          needs: [],
          seeds: 1,
          predict: lagOf,
        };
      }),
    );
  },
};

function lagOf(metrics: Metrics): Predicted {
  const milli = (step: string) => {
    const seconds = metrics[`servers.a.replication.reported.${step}_lag.p50`];
    return seconds == null ? null : seconds * 1000;
  };
  return {
    write_lag_ms: milli('write'),
    flush_lag_ms: milli('flush'),
    replay_lag_ms: milli('replay'),
    lag_bytes: metrics['servers.a.replication.replay_lag.bytes.p50'],
  };
}
