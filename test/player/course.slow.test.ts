import { describe, expect, it } from 'vitest';
import type { RunResult } from '../../src/measure/result.ts';
import { LESSONS } from '../../src/player/course.ts';
import { prepareRun } from '../../src/player/prepare.ts';
import { revealedFigures } from '../../src/player/reveal.ts';
import { timeSection } from '../../src/report/charts/over-time.ts';
import { bundled, packed, play } from './play.ts';

type Metric = (name: string) => number;

/** For each lesson, whether each of its choices is true of the left and the right side. */
const CHOICES: Record<string, (left: Metric, right: Metric) => boolean[]> = {
  durability: (off, local) => {
    const [left, right] = [off('commits.lost') > 0, local('commits.lost') > 0];
    return [!left && !right, left && !right, left && right];
  },
  'async-failover': (left) => {
    const lost = left('commits.lost');
    return [lost === 0, lost === 0 && left('errors') > 40, lost > 40];
  },
  'recovery-conflicts': (off, on) => {
    const isCancelled = off('servers.pg2.conflicts.snapshot') > 0;
    const waited = off('servers.pg2.replication.replay_lag.max') > 4;
    const isSlower = off('latency.write.p99') > 2 * on('latency.write.p99');
    return [isCancelled && waited, !isCancelled, isSlower];
  },
  bloat: (left) => {
    const dead = left('servers.main.tables.pgbench_tellers.dead_tuples.max');
    return [dead < 1000, dead > 0.9 * 400 * 20, left('outage.write') > 10];
  },
  'split-brain': (left) => {
    const isSplit = left('split_brain.commits') > 0;
    return [!isSplit, !isSplit, isSplit];
  },
  quorums: (three, four) => {
    const [left, right] = [three('failover.count') > 0, four('failover.count') > 0];
    return [left && !right, right && !left, left && right];
  },
  checkpoints: (often, rarely) => {
    const ratio = often('servers.main.wal.bytes') / rarely('servers.main.wal.bytes');
    return [ratio >= 0.9 && ratio <= 1.1, ratio > 1.1, ratio < 0.9];
  },
  pooling: (_, slow) => {
    const waiting = slow('pgbouncer.pool.waiting.max');
    const cpu = slow('servers.main.cpu.utilization');
    return [waiting < 100, cpu > 0.9, waiting > 900 && cpu < 0.05];
  },
  'fan-out': (one, all) => {
    const [left, right] = [one('latency.p50') > 0.02, all('latency.p50') > 0.02];
    return [!left && !right, right && !left, left && right];
  },
  'separated-storage': (local, separated) => {
    const [left, right] = [local('commits.lost') > 0, separated('commits.lost') > 0];
    return [left && !right, right && !left, left && right];
  },
};

/** In the other lessons, at most one transaction is cancelled, which is no outage. */
const ENDS_IN_OUTAGE = ['quorums', 'pooling', 'separated-storage'];

function metricOf({ metrics }: RunResult): Metric {
  return (name) => {
    expect(metrics[name], name).toBeTypeOf('number');
    return metrics[name]!;
  };
}

describe.each(LESSONS)('the lesson $id', (lesson) => {
  const scenario = packed(bundled(lesson.scenario));

  it('has one true choice, which is its answer', () => {
    const results = lesson.sides.map(({ variant }) => play(scenario, { variant }).result);
    const truths = CHOICES[lesson.id]!(metricOf(results[0]!), metricOf(results[1]!));
    expect(truths).toEqual(lesson.choices.map((_, i) => i === lesson.answer));
    expect(results.map(({ verdict }) => verdict)).toEqual(['held', 'held']);
    const stillDown = results.flatMap(({ warnings }) => warnings.join().match(/still down/) ?? []);
    expect(stillDown.length > 0).toBe(ENDS_IN_OUTAGE.includes(lesson.id));
    if (lesson.chart)
      expect(timeSection(results).charts.map(({ series }) => series)).toContain(lesson.chart);
    for (const { values } of revealedFigures(lesson, results))
      expect(values).toEqual([expect.stringMatching(/\d/), expect.stringMatching(/\d/)]);
  });

  it('has an experiment that needs no new plan', () => {
    const { experiment, sides } = lesson;
    const { variant } = sides[experiment.side];
    const request = { variant, seed: null, changes: [experiment], faults: [] };
    expect(prepareRun(scenario, request)).toMatchObject({ ok: true });
  });
});
