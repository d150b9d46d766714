import { describe, expect, it } from 'vitest';
import { MICROSECOND, MILLISECOND } from '../../../src/kernel/index.ts';
import { DEFAULT_COSTS } from '../../../src/postgres/costs.ts';
import { commitLatencies } from '../../../validation/theory/commit-latency.ts';

describe('commit latency with a 1 ms one-way delay and constant fsync times', () => {
  const latencies = commitLatencies();
  const of = (what: string) => latencies.find((each) => each.what === what)!;
  const over = (a: string, b: string) => of(a).p50 - of(b).p50;

  it.each(latencies)('$what matches the closed form to the microsecond', (latency) => {
    expect(latency.transactions).toBeGreaterThan(500);
    expect(Math.abs(latency.p50 - latency.expected)).toBeLessThanOrEqual(MICROSECOND);
    expect(Math.abs(latency.mean - latency.expected)).toBeLessThanOrEqual(MICROSECOND);
  });

  it('on adds the round trip, the remote fsync and CPU time', () => {
    const added = over('on, FIRST 1 (pg2)', 'local');
    expect(added).toBeGreaterThan(2.5 * MILLISECOND);
    expect(added).toBeLessThan(2.56 * MILLISECOND);
  });

  it('remote_write adds the round trip alone', () => {
    const { flush, sleep, walReceiverReply } = DEFAULT_COSTS;
    const added = over('on, FIRST 1 (pg2)', 'remote_write, FIRST 1 (pg2)');
    expect(added).toBe(flush + 0.5 * MILLISECOND + sleep + walReceiverReply);
  });

  it('ANY 1 of two follows the faster, ANY 2 and FIRST 2 the slower', () => {
    expect(over('on, ANY 1 (pg2, pg3)', 'on, FIRST 1 (pg2)')).toBe(0);
    expect(over('on, ANY 2 (pg2, pg3)', 'on, FIRST 1 (pg3)')).toBe(0);
    expect(over('on, FIRST 2 (pg2, pg3)', 'on, FIRST 1 (pg3)')).toBe(0);
  });

  it('remote_apply adds replay where that outlasts the report of the fsync', () => {
    const added = over('remote_apply, FIRST 1 (pg4)', 'on, FIRST 1 (pg4)');
    expect(added).toBeGreaterThan(0.59 * MILLISECOND);
    expect(added).toBeLessThan(0.61 * MILLISECOND);
  });

  it('remote_apply adds nothing where replay is over before the standby reports its fsync', () => {
    expect(over('remote_apply, FIRST 1 (pg2)', 'on, FIRST 1 (pg2)')).toBe(0);
  });
});
