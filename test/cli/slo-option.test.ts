import { expect, test } from 'vitest';
import { pgherdInProcess } from '../helpers/in-process.ts';

test.each([
  [['--slo', 'latency.p99 <'], /^--slo:1:1: "latency.p99 <"/],
  [['--slo', 'base.latency.p99 < 1s'], /^--slo:1:1: .*cannot name a run/],
  [['--slo', 'latency.p99 < 1s', '--set', 'duration=soon'], /^--set:1:10: /],
])('a problem of %j is reported at its own option', async (words, message) => {
  for (const command of [['compare', '--designs', 'single'], ['size'], ['capacity']]) {
    const { status, err } = await pgherdInProcess([...command, 'async-failover', ...words]);
    expect([status, err]).toEqual([2, expect.stringMatching(message)]);
  }
});
