import { expect, test } from 'vitest';
import type { Point } from '../../validation/fidelity/experiment.ts';
import { runJobs } from '../../validation/fidelity/jobs/run.ts';
import { planPoint } from '../../validation/fidelity/predict.ts';
import { summaryOf } from '../../validation/fidelity/summary.ts';

function pointOf(name: string, duration: string, run = 'select-only'): Point {
  return {
    name,
    measured: { tps: [100] },
    scenario: {
      duration,
      warmup: '0s',
      servers: { pg1: {} },
      workload: { clients: { app: { rate: '100/s', run } } },
    },
    needs: [],
    seeds: 2,
    predict: (metrics) => ({ tps: metrics['throughput.tps'] }),
  };
}

const POINTS = [
  pointOf('short', '200ms'),
  pointOf('broken', '500ms', 'no-such-script'),
  pointOf('long', '1s'),
  pointOf('short again', '200ms'),
];

async function predictions(threads: number) {
  const plans = POINTS.map((point) => planPoint('V1', 'V1', point));
  const lines: string[] = [];
  const jobs = plans.flatMap((plan) => plan.jobs);
  const { outcomeOf, errors } = await runJobs(jobs, threads, (line) => lines.push(line));
  return { all: plans.map((plan) => plan.finish(outcomeOf)), errors, lines };
}

test('long jobs run first, equal ones once, and an error spoils only its point', async () => {
  const { all, errors, lines } = await predictions(1);
  expect(lines.flatMap((line) => /V1, (.*)/.exec(line)?.[1] ?? [])).toEqual([
    'long',
    'broken',
    'short',
  ]);
  expect(errors).toEqual([expect.stringContaining('is not a transaction')]);
  expect(all.map(({ rows }) => rows[0]!.predicted === null)).toEqual([false, true, false, false]);
  const result = {
    experiment: { name: 'V1', title: '', differences: [], ablatedEvery: 0, points: () => POINTS },
    rows: all.flatMap(({ rows }) => rows),
    refused: new Map([['broken', all[1]!.refused!]]),
    ablations: [],
  };
  expect(summaryOf([result], [])).toMatch(
    /\| clients \| not simulated: broken \|.*is not a transaction/,
  );
});

test('threads give the same outcomes', async () => {
  const [one, two] = [await predictions(1), await predictions(2)];
  expect([two.all, two.errors]).toEqual([one.all, one.errors]);
});
