import { describe, expect, it } from 'vitest';
import type { RunResult } from '../../src/measure/result.ts';
import { loadScenario } from '../../src/run/load.ts';
import { simulate } from '../../src/run/simulate.ts';
import { always, invariants, scenarioUnderTest } from '../../src/testing/index.ts';

/** Accounts 1 and 2 are on different workers. Each node has an asynchronous standby. */
function text(faults: string, run = 'transfer'): string {
  return `
name: transfers
duration: 10s
warmup: 0s
network: {zones: {a: us-east-1, b: us-east-1}}
hardware: {small: {cores: 2, memory: 1GB}}
servers:
  coord: {zone: a, hardware: small}
  w1: {zone: a, hardware: small}
  w2: {zone: a, hardware: small}
  w2b: {zone: b, hardware: small, standby_of: w2}
citus: {coordinator: coord, workers: [w1, w2], shard_count: 32}
workload:
  pgbench: {scale: 1}
  distribute: {pgbench_accounts: aid}
  transactions:
    one: UPDATE pgbench_accounts SET abalance = 0 WHERE aid = 1;
    transfer: |
      BEGIN;
      UPDATE pgbench_accounts SET abalance = abalance - 1 WHERE aid = 1;
      UPDATE pgbench_accounts SET abalance = abalance + 1 WHERE aid = 2;
      COMMIT;
  clients:
    app: {zone: a, count: 2, rate: 20/s, run: ${run}, connect: coord}
faults: [${faults}]
invariants: [atomicCommit]
hunt: {faults: [crash], duration: 25s}
`;
}

function run(faults: string, mix?: string) {
  const loaded = loadScenario(text(faults, mix));
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  const result = simulate(loaded.runs[0]!) as RunResult;
  return { metrics: result.metrics, verdict: result.invariants[0]!.verdict, result };
}

describe('fan-out metrics', () => {
  it('count shards and nodes per transaction, and split latency by them', () => {
    const { metrics, verdict } = run('', '{one: 1, transfer: 1}');
    const [ones, transfers] = [1, 2].map((n) => metrics[`sharding.fan_out.${n}.latency.count`]!);
    expect(metrics['transactions.one.shards_touched.mean']).toBe(1);
    expect(metrics['transactions.transfer.shards_touched.mean']).toBe(2);
    expect(metrics['transactions.transfer.nodes_touched.max']).toBe(2);
    expect(metrics['sharding.fan_out.2.latency.p99']).toBe(
      metrics['transactions.transfer.latency.p99'],
    );
    const share = (ones! + transfers!) / (ones! + 2 * transfers!);
    expect(metrics['sharding.skew']).toBeCloseTo(32 * share, 0);
    expect(metrics['sharding.node_skew']).toBeCloseTo(2 * share, 1);
    expect(verdict).toBe('held');
  });
});

describe('a coordinator crash', () => {
  it.each([
    ['prepared', 'rolled_back', 0],
    ['decided', 'committed', 1],
  ])('once %s leaves transactions in doubt, which end up %s', (event, outcome, phantom) => {
    const fault = `{when: {event: sharding.${event}, count: 10}, crash: coord, for: 2s}`;
    const { metrics, verdict } = run(fault);
    expect(metrics['sharding.in_doubt.transactions.max']).toBe(2);
    expect(metrics['sharding.in_doubt.transactions.end']).toBe(0);
    expect(metrics['sharding.in_doubt.longest']).toBeGreaterThan(2);
    expect(metrics[`sharding.recovered.${outcome}`]).toBe(2);
    expect(metrics['commits.phantom']).toBe(phantom);
    expect([metrics['commits.lost'], verdict]).toEqual([0, 'held']);
  });
});

describe('a worker crash after the decision', () => {
  it('loses nothing, and blocks both sessions on the prepared transaction', () => {
    const { metrics, verdict } = run('{when: {event: sharding.decided}, crash: w2, for: 1s}');
    expect([metrics['commits.lost'], verdict]).toEqual([0, 'held']);
    expect(metrics['sharding.in_doubt.transactions.end']).toBe(1);
    expect(metrics['sharding.in_doubt.blocked_time']).toBeGreaterThan(5);
    expect(metrics['sharding.in_doubt.blocked_time']).toBeLessThan(2 * 9);
  });
});

describe('an asynchronous failover of one worker', () => {
  const faults = [
    { at: '1s', partition: ['a', 'b'] },
    { at: '2s', power_off: 'w2' },
    { at: '2s', promote: 'w2b' },
  ];

  it('loses the acknowledged transactions whose part was on it', () => {
    const { metrics, verdict } = run(faults.map((each) => JSON.stringify(each)).join());
    expect(metrics['commits.lost']).toBeGreaterThan(5);
    expect(metrics['sharding.commits.partial']).toBe(metrics['commits.lost']);
    expect(verdict).toBe('broken');
  });

  it('violates the property', () => {
    const property = always(scenarioUnderTest(text('')), invariants.atomicCommit);
    expect(() => property(faults)).toThrow(/committed on w1 but not on w2/);
  });
});
