/** The sentence beside each field of the form, which says how the field was read. */
import { expect, test } from 'vitest';
import { describeReadings } from '../../src/player/designs/readings.ts';
import { applicationToday, readInputs } from '../../src/studies/designs/inputs/inputs.ts';
import { INPUTS } from '../../src/studies/designs/question.ts';

function readingsOf(texts) {
  const question = { ...Object.fromEntries(INPUTS.map((key) => [key, ''])), ...texts };
  const { value: inputs } = readInputs(question, String);
  const today = inputs && applicationToday(inputs).value;
  return describeReadings(question, { inputs, today, availability: null });
}

test.each([
  ['data', '', 'Default: 50 GB'],
  ['data', '0.4 TB', 'Read as 409.6 GB, since 1 TB is 1,024 GB'],
  ['data', '2048M', 'Read as 2 GB, since 1 GB is 1,024 MB'],
  ['data', '10MB', 'Read as 100 MB, the least that is modelled'],
  ['load', '1,500', 'Read as 1,500 transactions/s'],
  ['load', '90/min', 'Read as 1.5 transactions/s'],
  ['load', '90 orders/min', 'Read as 1.5 transactions/s, if each order is one transaction'],
  [
    'load',
    '10K queries/second peak',
    'Read as 900 transactions/s, since a transaction has several queries',
  ],
  ['region', '', 'Default: us-east-1 on AWS, or the usual region of a design’s cloud'],
  ['reads', '1', 'Read as 100%'],
  ['workingSet', '10GB', 'Read as 20% of the data, 10 GB'],
  ['meanLoad', '30', 'Read as 3% of the peak, 30 transactions/s'],
  ['growth', '10%/month', 'Read as 1.1 times the load and the data in 1 month'],
  ['rto', '1,5 min', 'Read as 90 s'],
  ['rpo', '0', 'Read as 0'],
  ['connections', '1500', 'Read as 1,500 connections'],
])('the %s "%s" gets "%s"', (input, text, reading) => {
  expect(readingsOf({ [input]: text })[input]).toBe(reading);
});

test('a peak load per day is said to be spread evenly, and a mean load is not', () => {
  const { load, meanLoad } = readingsOf({ load: '864k orders per day', meanLoad: '432k/day' });
  expect(load).toMatch(/^Read as 10 transactions.*evenly over 24 hours.*busiest hour/);
  expect(meanLoad).toBe('Read as 50% of the peak, 5 transactions/s');
});

test('a wrong field has no reading, and gives none to the fields that depend on it', () => {
  const readings = readingsOf({ data: '400', load: '2k', workingSet: '10%' });
  expect([readings.data, readings.load]).toEqual([undefined, 'Read as 2,000 transactions/s']);
  expect(readings.workingSet).toBe('Read as 10%');
});
