import { describe, expect, test } from 'vitest';
import { MILLISECOND } from '../../src/kernel/time.ts';
import { loadScenario } from '../../src/run/index.ts';
import { simulate } from '../../src/run/simulate.ts';

/** A cluster in which each `@NAME` is a quantity that can be replaced. */
const SCENARIO = `
duration: 1s
network:
  zones: {a: us-east-1, b: us-east-1}
  rtt: {same-region: @rtt=1ms}
  bandwidth: {same-region: @bandwidth=1Gbit}
hardware:
  db:
    cores: 2
    memory: 4GB
    network: @card=1Gbit
    disk: {kind: nvme, throughput: @throughput=100MB/s}
servers:
  pg1: {zone: a, hardware: db}
  pg2: {zone: b, hardware: db, standby_of: pg1}
patroni: {ttl: @ttl=30, loop_wait: 10}
haproxy: {zone: a, inter: @inter=5ms}
workload:
  pgbench: {scale: 1}
  transactions: {write: {builtin: simple-update}}
  clients:
    app: {zone: a, count: 2, rate: @rate=5k/s, run: write, connect: pg1}
    loop: {zone: a, count: 2, think: @think=1ms, run: write, connect: haproxy.primary}
faults:
  - {at: 5ms, slow_disk: {target: pg1, factor: @slower=2, throughput: @trickle=10MB/s}}
  - {at: 5ms, slow_network: {between: [a, b], factor: @farther=2, bandwidth: @narrow=1Mbit}}
`;

const PLACES = [...SCENARIO.matchAll(/@(\w+)=([\d.]+)([\w/]*)/g)].map(([text, name, , unit]) => ({
  text: text!,
  name: name!,
  unit: unit!,
}));

function scenarioWith(place: string, value: string): string {
  return SCENARIO.replace(place, value).replaceAll(/@\w+=/g, '');
}

describe('extreme quantities are refused, or run', () => {
  test.each(PLACES)('$name', ({ text, unit }) => {
    for (const amount of ['0', '1e-300', '1e12', '1e300']) {
      const loaded = loadScenario(scenarioWith(text, amount + unit));
      if (!loaded.ok) continue;
      const result = simulate(loaded.runs[0]!, { until: 15 * MILLISECOND });
      expect('refused' in result ? [] : result.lawsBroken, amount).toEqual([]);
    }
  });

  test('clients commit in the unmodified scenario', () => {
    const loaded = loadScenario(scenarioWith('', ''));
    if (!loaded.ok) throw new Error(loaded.problems[0]!.why);
    const result = simulate(loaded.runs[0]!, { until: 15 * MILLISECOND });
    expect('refused' in result ? 0 : result.metrics['commits.acknowledged']).toBeGreaterThan(0);
  });
});
