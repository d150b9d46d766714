/** A rate that can be read in two ways keeps its meaning, but gets a message and leaves a gap. */
import { expect, test } from 'vitest';
import { formatProblem, loadScenario, type Run } from '../../src/run/index.ts';
import { rateText } from '../../src/studies/baseline/load.ts';

const SELECT = 'SELECT abalance FROM pgbench_accounts WHERE aid = 1;';
const TRANSACTIONS = JSON.stringify({
  one: SELECT,
  two: SELECT + SELECT,
  either: `\\if random(0, 1) = 1\n${SELECT}\n\\else\n${SELECT}\n\\endif`,
  loop: `\\repeat 3\n${SELECT}\n\\endrepeat`,
});

function runsOf(rate: string, run: string, more = ''): readonly Run[] {
  const loaded = loadScenario(`servers: {pg1: {}}
workload:
  clients: {app: {count: 50, rate: ${rate}, run: ${run}}}
  transactions: ${TRANSACTIONS}
${more}`);
  if (!loaded.ok) throw new Error(loaded.problems.map(formatProblem).join('\n'));
  return [{ ...loaded.runs[0], warnings: loaded.warnings }, ...loaded.runs.slice(1)];
}

const doubtsOf = ({ warnings }: Run): string[] =>
  warnings.filter(({ code }) => code === 'ambiguous-rate').map(formatProblem);

test.each([
  ['350qps', 'tpcb-like', 350, 'about 7 statements'],
  ['2k QPS', 'two', 2000, 'write 2k/s'],
  ['350qps', '{one: 3, two: 1}', 350, 'about 1.25 statements'],
  ['350qps', 'loop', 350, 'several statements'],
  ['{ramp: {0s: 0qps, 9s: 350qps}}', 'two', 350, 'rate.ramp.9s'],
  ['1.000/s', 'one', 1, 'write 1/s or 1000/s'],
  ['1.000qps', 'one', 1, 'write 1qps or 1000qps'],
  ['12.345 tps', 'one', 12.345, 'write 12.3450 tps or 12345 tps'],
  ['{steps: {0s: 1/s, 9s: 120.000/min}}', 'one', 2, 'write 120/min or 120000/min'],
])('%s of %s is ambiguous', (rate, run, perSecond, why) => {
  const [base] = runsOf(rate, run) as [Run];
  expect(base.scenario.workload.clients.get('app')?.rate).toBe(perSecond);
  expect(doubtsOf(base)).toEqual([expect.stringMatching(/^scenario.yaml:3:\d+: /)]);
  expect(doubtsOf(base)[0]).toContain(why);
  // More load raises both the latency and the throughput, so no direction is safe.
  const concerns = expect.arrayContaining(['latency', 'throughput']);
  expect(base.scenario.gaps).toMatchObject([{ direction: 'unknown', concerns }]);
});

test.each([
  ...['select-only', 'one', 'either'].map((run) => ['350qps', run]),
  ...['350tps', '350rps', '1,000/s', '0.125/s', '1.5/s', '1.2340/s', '1000.000/s', '1.250k/s']
    .concat(rateText(1.125))
    .map((rate) => [JSON.stringify(rate), 'two']),
])('%s of %s is not', (rate, run) => {
  const [base] = runsOf(rate!, run!) as [Run];
  expect([doubtsOf(base), base.scenario.gaps]).toEqual([[], []]);
});

test('variants and sweep points have their own doubts', () => {
  const more = `variants: {v: {set: {workload.clients.app.rate: 9qps}}}
sweep: {workload.clients.app.rate: [2/s, 2.000/s]}`;
  const gaps = runsOf('9/s', 'two', more).map(({ scenario }) => scenario.gaps.length);
  expect(gaps).toEqual([0, 1, 0, 1]);
});

test('a limit can be ambiguous too', () => {
  const [base] = runsOf('9/s', 'two', 'slo: [throughput.tps > 1.000/s]') as [Run];
  expect(doubtsOf(base)).toEqual([expect.stringMatching(/^scenario.yaml:5:24: .* or 1000\/s$/)]);
  expect(base.scenario.gaps).toHaveLength(1);
});

test('a rate that an import wrote is a decimal', () => {
  const entry = '{code: mean-load, key: workload.clients.app.rate, value: 1.671/s}';
  expect(runsOf('1.671/s', 'two', `assumptions: [${entry}]`)[0]?.scenario.gaps).toEqual([]);
});
