/** The options of `pgherd compare` that give the load and its growth. */
import { Command } from 'commander';
import { expect, test } from 'vitest';
import { addDesignOptions } from '../../src/cli/commands/compare-options.ts';
import { readInputs } from '../../src/studies/designs/inputs/inputs.ts';
import { pgherdInProcess } from '../helpers/in-process.ts';

const read = (texts) => readInputs(texts, String).value;

test('a repeated --growth gives the load and the data their own', () => {
  const command = addDesignOptions(new Command());
  command.parseOptions(['--growth', '2x/year', '--growth', '50GB/month']);
  expect(read(command.opts()).growth).toEqual({
    ...read({ growth: '2x/year' }).growth,
    ...read({ growth: '50GB/month' }).growth,
  });
});

test('a second factor of growth is refused, and does not replace the first', async () => {
  const words = ['compare', '--growth', '2x/year', '--growth', '3x/year'];
  const { status, err } = await pgherdInProcess(words);
  expect([status, err]).toEqual([2, expect.stringContaining('at most one factor and one size')]);
});

// In its SQL, a read of `web` has 11 statements, and its two writes have 10 and 13.
test.each([
  ['100%', 115],
  ['0%', 110],
])('with %s reads, 1265qps are %i transactions a second', (reads, load) => {
  const inputs = read({ load: '1265qps', meanLoad: '632.5qps', reads });
  expect(inputs.load).toBe(load);
  expect(inputs.meanLoad.amount).toBeCloseTo(load / 2, 0);
  expect(inputs.adjustments[0]).toContain(`1265qps is ${load} transactions/s`);
});

test.each([
  ['10K queries/second peak', '10000qps'],
  ['10K queries/s', '10000qps'],
  ['10 000 Queries per second at the peak', '10000qps'],
  ['600k statements a minute', '10000qps'],
  ['10kQPS (peak)', '10000qps'],
  ['100,000 orders per day', '100000/d'],
  ['1.8 million transactions an hour', '500/s'],
  ['1.5 billion transactions per day', '1500000000/d'],
  ['500 TPS peak', '500/s'],
  ['500txn/sec', '500/s'],
])('the load "%s" is that of %s', (load, plain) => {
  expect(read({ load })?.load).toBe(read({ load: plain }).load);
});

test.each([
  '500 writes/s',
  '500 querys/s',
  '500 users per day',
  '5 GB/s',
  '10K queries',
  '500 qps/day',
  '500/s on average',
])('the load "%s" is refused with the accepted forms', (load) => {
  expect(readInputs({ load }, String).problems.load).toMatch(/2000\/s.*queries\/s.*per hour/);
});

test('a mean load can be called an average, but not a peak', () => {
  expect(read({ meanLoad: '300 tps on average' })?.meanLoad).toEqual({ amount: 300 });
  expect(read({ meanLoad: '300 tps peak' })).toBeUndefined();
});

test.each([
  ['load', '100,000 orders per day', 'order'],
  ['load', '500rps', 'request'],
  ['meanLoad', '500 req/s', 'request'],
])('the %s "%s" is said to assume one transaction for each %s', (key, text, event) => {
  expect(read({ [key]: text })?.adjustments?.[0]).toContain(`if each ${event} is one transaction`);
});

test.each([
  ['load', '100k orders per day', true],
  ['load', '20M queries a day at the peak', true],
  ['load', '864000/d', true],
  ['load', '100k orders per hour', false],
  ['meanLoad', '100k orders per day', false],
])('whether the %s "%s" gets a note on the busiest hour is %s', (key, text, isNoted) => {
  const notes = read({ [key]: text }).adjustments ?? [];
  expect(/evenly over 24 hours.*busiest hour/.test(notes.join())).toBe(isNoted);
});
