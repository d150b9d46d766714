/** The rules of the short report: no harm is left out, and the table fits. */
import { describe, expect, test } from 'vitest';
import { Random } from '../../src/kernel/index.ts';
import type { Diagnosis, RootCause } from '../../src/measure/diagnosis.ts';
import type { RunResult } from '../../src/measure/result.ts';
import { shortAnswer } from '../../src/report/answer/answer.ts';
import { mainFigures } from '../../src/report/answer/main-figures.ts';
import { KEY_FIGURES } from '../../src/report/figures.ts';
import { mainResultTable } from '../../src/report/result-table.ts';
import { renderBrief } from '../../src/report/terminal/brief.ts';
import { mainTable } from '../../src/report/terminal/main-table.ts';
import { plainStyle } from '../../src/report/terminal/style.ts';
import { causedBy } from '../../src/run/diagnosis/failures/suspects.ts';
import { oneOf } from '../../src/testing/choices.ts';
import { compared, failover, run } from './fixtures.ts';

const HEALTHY = {
  'commits.lost': 0,
  'commits.duplicated': 0,
  'split_brain.duration': 0,
  'outage.write': 0,
  errors: 0,
  'reads.stale': 0,
  'latency.write.p99': 0.002,
  'servers.pg2.replication.replay_lag.max': 0.001,
};
/** The names are words of metrics, which must not matter. */
const NAMES = ['outage', 'latency', 'errors', 'cost', 'lag', 'reads'];

const answerOf = (...runs: RunResult[]) =>
  shortAnswer({ ...failover, runs }, mainResultTable(runs));
const rowsOf = (...runs: RunResult[]) =>
  mainFigures(mainResultTable(runs)).map(({ metric }) => metric);

test('the table has the harm of every variant under heads of at most two lines', () => {
  for (let seed = 0; seed < 100; seed++) {
    const choices = new Random(`short-answer/${seed}`);
    const planted = NAMES.slice(0, choices.integer(1, 6)).map((variant, i) => ({
      variant,
      metric: oneOf(choices, Object.keys(HEALTHY)),
      value: 11 * (i + 1),
    }));
    const failed = { verdict: 'failed', slo: [compared('throughput.tps > 9', 8, 9, false)] };
    const runs = [
      run({ metrics: { ...HEALTHY, 'throughput.tps': 8 }, ...(seed % 2 === 0 && failed) }),
      ...planted.map(({ variant, metric, value }) =>
        run({ variant, metrics: { ...HEALTHY, [metric]: value } }),
      ),
    ];

    const text = answerOf(...runs);
    expect(text.match(/the variants? `/gi)?.length ?? 0, text).toBeLessThanOrEqual(1);
    const table = mainTable(mainResultTable(runs), plainStyle(choices.integer(40, 100))).join('\n');
    for (const { value } of planted) expect(table).toMatch(new RegExp(` ${value}\\b`));
    if (seed % 2 === 0) expect(table).toContain('8/s');
    for (const part of table.split('\n\n'))
      expect(
        part.split('\n').findIndex((line) => /\d( s|\/s| ms)?$/.test(line.replace(/p99/g, ''))),
        part,
      ).toBeLessThan(3);
  }
});

test('a head that is too wide breaks near its middle', () => {
  const runs = ['a-larger-pool-of-backends', 'a-smaller-set-of-standbys'].map((variant, i) =>
    run({ variant, metrics: { ...HEALTHY, 'outage.write': 11 * (i + 1) } }),
  );
  const [upper, lower] = mainTable(mainResultTable(runs), plainStyle(60));
  expect(upper).toMatch(/ a-larger-pool- +a-smaller-set-$/);
  expect(lower).toMatch(/ of-backends +of-standbys$/);
});

describe('every harm is stated', () => {
  const entry = (kind, text) => ({ kind, subject: 'pg3', since: 1, text, reach: [] });
  const growth = { clients: [], symptom: { kind: 'growth', text: 'dead rows pile up' }, chain: [] };
  const harmed = run({
    metrics: {
      'commits.lost': 3,
      'split_brain.duration': 9,
      'outage.write': 20,
      'reads.stale': 77,
    },
    outages: [{ from: 'pg1', to: 'pg2', at: 1, phases: [] }],
    diagnoses: [{ ...growth, cause: null }],
    unfinished: [
      entry('primary', 'there was no primary'),
      entry('replica', 'pg3 did not advance'),
      entry('wal', 'a slot retained WAL'),
    ],
  });
  const concluded = { text: 'All is well.', withheld: null };
  const chosen = { ...harmed, figures: [{ metric: 'throughput.tps' }] };

  test.each([
    ['the plain form', { runs: [harmed] }],
    ['a conclusion', { runs: [chosen], conclusion: concluded }],
    ['a conclusion on variants', { runs: [run({ variant: 'b' }), chosen], conclusion: concluded }],
  ])('by %s, even beside worse harm', (_, report) => {
    const text = renderBrief({ ...failover, ...report }, plainStyle()).replace(/\s+/g, ' ');
    for (const each of harmed.unfinished) expect(text).toContain(each.text);
    expect(text).toMatch(/dead rows pile up/i);
    for (const figure of [/ 3\b/, / 9 s/, / 20 s/, / 77\b/]) expect(text).toMatch(figure);
  });

  test('as are retried deadlocks, and requests that keep failing after a downtime', () => {
    const metrics = { 'outage.write': 9, 'servers.pg1.locks.deadlocks': 5 };
    const text = answerOf(run({ metrics, unfinished: [entry('requests', 'writes kept failing')] }));
    expect(text).toMatch(/5 deadlocks .* writes kept failing/);
  });

  test('as is a slot that was invalidated, which retains no WAL', () => {
    const text = answerOf(run({ metrics: { 'servers.pg1.slots.cdc.invalidated': 1 } }));
    expect(text).toContain('slot cdc on pg1 is invalidated');
  });

  test('and neither the figure nor the cause of the worst variant is given to another', () => {
    const failing = (variant, errors, text) => {
      const symptom = { kind: 'errors', text: '' };
      const diagnoses = [{ clients: [], symptom, cause: { kind: '', text }, chain: [] }];
      return run({ variant, metrics: { errors }, diagnoses });
    };
    expect(answerOf(failing('a', 2, 'they time out'), failing('b', 9, 'the disk is full'))).toMatch(
      /^In the variant `b`, the worst of the 2 .*, there are 9 client errors, because [^;`]*\. /,
    );
  });

  test('but a replaced primary that its fault keeps down is no further harm', () => {
    const down = { ...entry('replica', 'pg1 was not running'), subject: 'pg1', down: 'fault' };
    const unfinished = [down, entry('wal', 'its slot retained WAL')];
    expect(answerOf({ ...harmed, unfinished })).not.toMatch(/not running|its slot/);
  });
});

describe('the answer says what happened', () => {
  const cut = { kind: 'cut', subject: '', text: 'the link fails', at: 3 };
  const crash = { kind: 'crash', subject: '', text: 'pg1 crashes', at: 5 };
  const suffers = (kind: Diagnosis['symptom']['kind'], cause: RootCause): Diagnosis => {
    return { clients: [], symptom: { kind, text: '' }, cause, chain: [] };
  };
  const lossy = run({
    metrics: { 'commits.lost': 7 },
    namedFaults: [cut, crash],
    diagnoses: [suffers('loss', cut), suffers('errors', crash)],
  });
  const safe = { variant: 'sync', set: { 'postgresql.synchronous_commit': 'on' } };

  test('with the faults that all variants have', () => {
    const other = run({ ...safe, metrics: { 'commits.lost': 0 }, namedFaults: [cut, crash] });
    expect(answerOf(lossy, other)).toBe(
      'When pg1 crashes after the link fails, in the variant `base`, ' +
        '7 acknowledged commits are lost.',
    );
  });

  test('with a fault beside the only variant that has it', () => {
    expect(answerOf(lossy, run({ ...safe, metrics: { 'commits.lost': 0 } }))).toMatch(
      /^In the variant `base`, 7 acknowledged commits are lost when pg1 crashes/,
    );
  });

  test('with no cause for variants that suffer alike for different reasons', () => {
    const failing = (variant: string, words: Parameters<typeof causedBy>[2]) => {
      const diagnoses = [suffers('errors', causedBy('', '', words).cause)];
      return run({ variant, metrics: { errors: 5 }, diagnoses });
    };
    const a = failing('a', (_, they) => `${they} time out`);
    const b = failing('b', 'the disk is full');
    expect(answerOf(a)).toContain('5 client errors, because the clients time out');
    expect(answerOf(a, b)).not.toContain('because');
  });

  test('with a fault that harms nobody', () => {
    expect(answerOf(run({ namedFaults: [crash] }))).toMatch(
      /^There is no downtime when pg1 crashes/,
    );
  });
});

describe('the sentences are plain', () => {
  const crash = { kind: 'crash', subject: '', text: 'pg1 crashes', at: 5 };
  const suffers = (kind: Diagnosis['symptom']['kind'], cause: RootCause): Diagnosis => {
    return { clients: [], symptom: { kind, text: '' }, cause, chain: [] };
  };
  const lossy = run({ metrics: { 'commits.lost': 7 } });
  const safe = (variant: string, title: string) =>
    run({ variant, title, set: { seed: 2 }, metrics: { 'commits.lost': 0 } });

  test('a partition that only prepares a loss is named without its sides', () => {
    const cut = { kind: 'partition', subject: '', text: 'a partition separates a from b', at: 3 };
    const diagnoses = [suffers('loss', cut), suffers('errors', crash)];
    expect(answerOf({ ...lossy, namedFaults: [cut, crash], diagnoses })).toMatch(
      /^When pg1 crashes after a network partition, the run loses 7 /,
    );
  });

  test('a cause that names its fault does not repeat "when"', () => {
    const cause = { ...crash, text: 'etcd loses its quorum when e1 stops', namesFault: true };
    const text = answerOf({ ...lossy, diagnoses: [suffers('loss', cause)] }, safe('b', ''));
    expect(text).toContain('are lost, because etcd loses its quorum when e1 stops.');
  });

  const timeout = causedBy('timeout', '', (_, they) => `${they} time out`).cause;
  const down = (variant: string, all: number, job: number) =>
    run({
      variant,
      events: [{ t: 1, kind: 'fault' }],
      metrics: {
        'outage.write': all,
        'clients.app.outage.write': all,
        'clients.job.outage.write': job,
        'clients.app.latency.count': 500,
        'clients.job.latency.count': 500,
      },
    });

  test('the downtime of all clients stands beside that of the worst-hit ones', () => {
    const runs = [down('a', 9, 9), down('b', 0, 9)];
    expect(mainTable(mainResultTable(runs), plainStyle()).join('\n')).toMatch(
      /write downtime, all clients at once +9 s +0 s/,
    );
  });

  test('a cause is stated once, and the errors are named', () => {
    const stopped = down('a', 9, 9);
    const lone = {
      ...stopped,
      metrics: { ...stopped.metrics, errors: 3, 'errors.57014': 3 },
      diagnoses: ['downtime', 'errors'].map((kind) => ({
        ...suffers(kind, timeout),
        clients: ['app', 'job'],
      })),
      namedErrors: [{ text: '"canceling statement"', count: 3 }],
    };
    expect(answerOf(lone).match(/because the clients time out/g)).toHaveLength(1);
    expect(answerOf(lone)).toContain('canceling');
  });
});

describe('the short table', () => {
  const speed = { 'throughput.tps': 100, 'latency.write.p50': 0.0013, 'latency.write.p99': 0.002 };
  const usual = { ...speed, 'commits.lost': 0, 'servers.pg1.cpu.utilization': 0.3 };

  test('keeps the throughput and latency of a lone run', () => {
    expect(rowsOf(run({ metrics: usual }))).toEqual(Object.keys(speed));
  });

  test('has the same rows whatever the variants differ in, and the checked ones first', () => {
    const metrics = { ...usual, 'latency.write.p99': 0.4, 'servers.pg1.cpu.utilization': 0.9 };
    const checks = [compared('commits.lost == 0', 0, 0, true)];
    expect(rowsOf(run({ metrics: usual }), run({ variant: 'b', metrics, expect: checks }))).toEqual(
      ['commits.lost', ...Object.keys(speed)],
    );
  });

  test('gives runs that are the same one column, and names the others', () => {
    const other = { ...usual, 'throughput.tps': 7 };
    const runs = [
      run({ metrics: usual }),
      run({ variant: 'a.n=1', metrics: usual }),
      run({ variant: 'a.n=2', metrics: other }),
    ];
    const table = mainTable(mainResultTable(runs), plainStyle()).join('\n');
    expect(table).toMatch(/throughput +100\/s +7\/s\n/);
    expect(table).toContain('`base` gives the same results as `n=1`.');
  });

  test('gives a checked median once', () => {
    const period = (metrics: object) => ({ unfinished: { read: 0, write: 0 }, metrics });
    const normal = period({ ...speed, 'latency.write.p50': 0.00131 });
    const checked = run({
      metrics: { ...usual, 'outage.write': 9 },
      periods: { before: normal, during: period({}), after: null },
      expect: [compared('latency.write.p50 < 2ms', 0.0013, 0.002, true)],
    });
    expect(rowsOf(checked).filter((each) => each.endsWith('p50'))).toEqual(['latency.write.p50']);
  });
});

test('no row leans on the row above it', () => {
  const labels = KEY_FIGURES.map(({ label }) => label);
  expect(labels.filter((each) => each.startsWith(' '))).toEqual([]);
  expect(new Set(labels).size).toBe(labels.length);
});
