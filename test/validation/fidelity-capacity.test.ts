import { expect, test } from 'vitest';
import { agreedCapacity, untilAgreed } from '../../validation/fidelity/capacity/agreement.ts';
import { transactionsOf } from '../../validation/fidelity/capacity/replay.ts';
import { capacityReport } from '../../validation/fidelity/capacity/report.ts';
import { measureSecondLoad } from '../../validation/fidelity/capacity/second-load.ts';

const runOf = (requestsPerSecond: number) => ({ requestsPerSecond, cpuUtilization: 1, failed: 0 });

function measuring(rates: number[]) {
  const left = [...rates];
  return untilAgreed(async () => runOf(left.shift()));
}

test('saturation is repeated until three runs in a row agree within 10%', async () => {
  const runs = await measuring([100, 170, 105, 100, 109, 500]);
  expect(runs).toHaveLength(5);
  expect(agreedCapacity(runs)).toBe(105);
  expect(agreedCapacity([100, 105, 111].map(runOf))).toBeNull();
  expect(agreedCapacity([100, 100].map(runOf))).toBeNull();
});

test('runs that never agree give no capacity', async () => {
  const noisy = Array.from({ length: 20 }, (_, run) => (run % 2 ? 100 : 170));
  await expect(measuring(noisy)).rejects.toThrow('the runs do not agree');
});

test("a drift of the host's speed is not taken for a saving at the second load", async () => {
  let runs = 0;
  // The host becomes twice as fast in the middle of the second pair.
  const cpuPerRequest = async (_, factor: number) =>
    (++runs > 3 ? 0.5 : 1) * (factor > 1 ? 0.9 : 1);
  const { factor, cpuUtilization } = await measureSecondLoad({ cpuPerRequest }, '', 0.2);
  expect(factor).toBe(2);
  expect(cpuUtilization).toBeCloseTo(0.2 * 2 * 0.9);
});

test('the report scores pgherd and the rule of thumb against the same runs', () => {
  const result = (title: string, cpuUtilization: number, capacity: number | null) => ({
    ...{ version: '1', commit: 'abc', capacities: { 'one load': capacity, 'two loads': 500 } },
    measurement: {
      ...{ title, cpuUtilization, requestsPerSecond: 50, measuredOn: '2027-01-04' },
      secondLoad: { factor: 2, cpuUtilization: 0.3 },
      saturations: [900, 490, 500, 510].map(runOf),
    },
  });
  const report = capacityReport([result('Shop', 0.05, 600), result('Wiki', 0.2, null)]);
  expect(report).toContain(
    '| 900, 490, 500, 510 | 100% | 500 | 600 (+20%) | 500 (+0.0%) | 1000 (+100%) |',
  );
  expect(report).toContain('| 500 | no answer | 500 (+0.0%) | 250 (-50%) |');
  expect(report).toMatch(/one load, pgherd is within 25% for 1 of 2 workloads, .* for 0\./);
  expect(report).toMatch(/thumb is within 25% for 0 of 2 workloads, .* for 1\./);
});

test.each([
  // The rule gives 250 at the first load, and 400 at the busier one. The real capacity is 500.
  [381, 'cpu', 'met'],
  [379, 'cpu', 'too low'],
  [379, undefined, 'too low'],
  [379, 'disk', 'met'],
  [626, 'disk', 'too high'],
])('with two loads, a capacity of %d that %s limits is judged as: %s', (load, limit, verdict) => {
  const report = capacityReport([
    {
      ...{ version: '1', commit: 'abc', capacities: { 'one load': 240, 'two loads': load } },
      limits: limit && { 'one load': 'cpu', 'two loads': limit },
      measurement: {
        ...{ title: 'Shop', cpuUtilization: 0.2, requestsPerSecond: 50, measuredOn: '2027-01-04' },
        secondLoad: { factor: 2, cpuUtilization: 0.25 },
        saturations: [490, 500, 510].map(runOf),
      },
    },
  ]);
  expect(report).toMatch(new RegExp(`Shop \\| two loads .* ${verdict} \\|`));
  expect(report).toContain(`Of 2 answers, ${verdict === 'met' ? 2 : 1} meet this target.`);
});

test('a replay keeps interleaved transactions apart, with their parameters and protocols', () => {
  const line = (pid: number, what: string, detail?: string) =>
    JSON.stringify({ pid, message: `duration: 0.012 ms  ${what}`, detail });
  const log = [
    JSON.stringify({ pid: 9, message: 'checkpoint starting: time' }),
    line(1, 'statement: begin'),
    line(2, 'bind <unnamed>: SELECT $1, $2', "Parameters: $1 = 'x', $2 = NULL"),
    line(2, 'execute <unnamed>: SELECT $1, $2', "Parameters: $1 = 'it''s $2 = ''a''', $2 = NULL"),
    line(1, 'execute touch: UPDATE t\nSET a = $1', "parameters: $1 = ''"),
    line(2, 'statement: BEGIN'),
    line(1, 'statement: commit'),
  ];
  expect(transactionsOf(`${log.join('\n')}\n`)).toEqual([
    [{ text: 'SELECT $1, $2', values: ["it's $2 = 'a'", null] }],
    [
      { text: 'begin' },
      { text: 'UPDATE t\nSET a = $1', values: [''], name: 'touch' },
      { text: 'commit' },
    ],
  ]);
});
