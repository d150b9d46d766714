/** The rounds of `npm run validate:fidelity -- --imported`, on a mock host whose speed is known. */
import { describe, expect, test } from 'vitest';
import { readApplication } from '../../validation/fidelity/twin/application.ts';
import { RESOLUTION, searchCapacity } from '../../validation/fidelity/twin/capacity.ts';
import { QUESTIONS } from '../../validation/fidelity/twin/records.ts';
import { measureRounds } from '../../validation/fidelity/twin/rounds.ts';
import { comparison } from '../../validation/fidelity/twin/section.ts';
import { isWithin, realAnswer, spreadOf } from '../../validation/fidelity/twin/spread.ts';

const base = { tps: 200, cpuUtilization: 0.2 };
/** The CPU utilization and the capacity of the mock at the speed of the import. */
const CPU = { today: 0.2, doubleLoad: 0.36, index: 0.15 };
const CAPACITY = 1400;

const factor = (a, b) => Math.max(a / b, b / a);

/** Measures a mock whose n-th measurement is `slowdown(n)` times slower than the import. */
async function measured(slowdown, rounds = 3, questions = QUESTIONS) {
  const order = [];
  let count = 0;
  const servers = {
    async observe(which) {
      order.push(which);
      const slow = slowdown(count++);
      const arrivals = count % 2 === 0 ? 1.1 : 0.9;
      return {
        tps: arrivals * base.tps * (which === 'doubleLoad' ? 2 : 1),
        cpuUtilization: arrivals * slow * (CPU[which] ?? CPU.today),
        writeMeanMs: 3 * slow + (which === 'standby' ? 0.5 : 0),
        p99Ms: (which === 'pool' ? 10 : 8) * slow,
        readsPerTransaction: 12,
      };
    },
    withProbes(search) {
      order.push('capacity');
      const limit = CAPACITY / slowdown(count++);
      return search(async (rate) => ({ rate, passed: rate <= limit }));
    },
  };
  const truth = { seconds: 2, readings: await measureRounds(servers, base, rounds, questions) };
  return { order, truth, real: (question) => realAnswer(question, { base, truth }) };
}

describe('the order', () => {
  test("today's load and the changes take turns in every round", async () => {
    const round =
      'doubleLoad index today capacity today standby nearStandby today ' +
      'farStandby pool smallBuffers today';
    expect((await measured(() => 1, 2)).order.join(' ')).toBe(`today ${round} ${round}`);
  });

  test("rounds share a measurement of today's load, and skip what is not asked", async () => {
    const { order, real } = await measured(() => 1, 2, ['index']);
    expect(order.join(' ')).toBe('today index today index today');
    expect(real('pool')).toBeNull();
  });

  test('a search starts from the previous answer, and so needs three probes', async () => {
    const [first, second] = (await measured(() => 1)).truth.readings.capacity;
    expect(second.probes[0].rate).toBe(Math.round(first.value));
    expect(second.probes).toHaveLength(3);
  });
});

describe('drift', () => {
  test('a slower host leaves the corrected CPU utilization and capacity alone', async () => {
    const { real, truth } = await measured(() => 2);
    expect(truth.readings.index[0].value).toBeCloseTo(2 * CPU.index, 10);
    expect(real('index').median).toBeCloseTo(CPU.index, 10);
    expect(real('doubleLoad').median).toBeCloseTo(CPU.doubleLoad, 10);
    expect(factor(real('capacity').median, CAPACITY)).toBeLessThan(Math.sqrt(RESOLUTION));
  });

  test('a steady drift to half the speed leaves a narrow spread', async () => {
    const { real } = await measured((n) => 1 + n / 26);
    for (const [question, truth, tolerance] of [
      // Neither is midway between its neighbours: half a step of the drift remains.
      ['doubleLoad', CPU.doubleLoad, 1 + 0.5 / 26],
      ['index', CPU.index, 1 + 0.5 / 26],
      ['capacity', CAPACITY, Math.sqrt(RESOLUTION)],
    ]) {
      expect(factor(real(question).lowest, truth)).toBeLessThan(tolerance);
      expect(factor(real(question).highest, truth)).toBeLessThan(tolerance);
    }
  });

  test("a latency is compared with today's in the same round", async () => {
    const { real } = await measured((n) => [1, 4, 2][Math.max(0, Math.floor((n - 1) / 12))]);
    expect(real('standby')).toEqual({ lowest: 0.5, median: 0.5, highest: 0.5, rounds: 3 });
    expect(real('pool')).toEqual({ lowest: 1.25, median: 1.25, highest: 1.25, rounds: 3 });
    expect(real('smallBuffers').median).toBe(12);
  });
});

describe('the search', () => {
  test.each([210, 300, 990, 1600, 50_000])('from 1,000 finds a capacity of %i', async (real) => {
    const found = await searchCapacity(1000, 200, async (rate) => rate <= real);
    expect(factor(found, real)).toBeLessThan(Math.sqrt(RESOLUTION));
  });

  test("gives 0 if even today's load fails", async () => {
    expect(await searchCapacity(1000, 200, async () => false)).toBe(0);
  });
});

describe('the report', () => {
  test('an answer is within the spread from its lowest to its highest round', () => {
    const within = (answer) => isWithin(answer, spreadOf([5, 3, 4]));
    expect([2.9, 3, 5, 5.1, null].map(within)).toEqual([false, true, true, false, false]);
    expect(isWithin(4, spreadOf([4]))).toBeNull();
  });

  /** Returns a result whose capacities were read on a host at half the speed of the import. */
  function result(pgherd, values) {
    const none = Object.fromEntries(QUESTIONS.map((question) => [question, null]));
    const answers = { pgherd: { ...none, capacity: pgherd }, spreadsheet: none };
    const capacity = values.map((value) => ({ value, today: [0.3, 0.5] }));
    const prediction = { commit: 'abc', match: null, ...answers };
    return { base, prediction, truth: { readings: { capacity } } };
  }

  test('a row has the median, the spread before and after the correction, and the verdict', () => {
    const shown = result(900, [600, 400, 500]);
    const text = comparison(readApplication('courses'), shown.prediction, shown);
    expect(text).toContain('| 1,000 | 800 to 1,200 | 400 to 600 | 900 (-10%) | yes |');
    expect(text).toContain('within the spread on 1 of 1.');
  });
});
