/** The estimate sends each client group's reads where a run sends them. */
import { expect, test } from 'vitest';
import { parseComparison } from '../../../src/scenario/checks/expression.ts';
import { estimatedLatencies, missesLatency } from '../../../src/studies/estimate/checks.ts';
import { estimate } from '../../../src/studies/estimate/estimate.ts';
import { topologyFrom } from '../../../src/studies/estimate/topology.ts';
import { samplesOf } from '../../../src/studies/experiments/executor.ts';
import { localSimulator } from '../../../src/studies/local-simulator.ts';
import { load } from '../../scenario/support.ts';
import { cpu, demandOf, expectNear, reads } from './situation.ts';

const scenarioWith = (connect: string, more = '') => `
duration: 1500ms
warmup: 500ms
network:
  zones: {a: home, b: home, c: away}
  rtt: {same-zone: 2ms, same-region: 6ms, home~away: 25ms}
servers: {pg1: {zone: a}, pg2: {zone: b, standby_of: pg1}, pg3: {zone: c, standby_of: pg1}}
workload:
  pgbench: {scale: 1}
  clients:
    near: {zone: a, count: 4, rate: 50/s, run: select-only, connect: pg2}
    far: {zone: c, count: 12, rate: 200/s, run: select-only, connect: ${connect}}
${more}`;

const DEMAND = demandOf(['near', 'far'].map((group) => reads({ group, cpu: cpu(0.0001) })));

function estimateAndRun(text: string) {
  const [run] = load(text).runs;
  return { run, found: estimate(DEMAND, topologyFrom(run), run.scenario) };
}

test.each([
  ['pg3', ''],
  ['pg2', ''],
  ['{hosts: [pg1, pg3, pg2], target_session_attrs: standby}', ''],
  ['{hosts: all, target_session_attrs: prefer-standby}', ''],
  ['pgbouncer.x', 'pgbouncer: {x: {zone: c, server: pg3}}'],
  ['routing.x', 'routing: {x: {reads: [pg2, pg3], balance: round-robin}}'],
  ['routing.x', 'routing: {x: {reads: [pg1, pg3], balance: round-robin}}'],
  ['routing.x', 'routing: {x: {balance: nearest}}'],
])('reads through %s %s take as long as in a run', async (connect, more) => {
  const { run, found } = estimateAndRun(scenarioWith(connect, more));
  const [{ result }] = await samplesOf(localSimulator(), [run], 1);
  for (const name of ['near.latency.mean', 'far.latency.mean', 'far.latency.p99'])
    expectNear(
      estimatedLatencies(found).get(`clients.${name}`),
      result.metrics[`clients.${name}`],
      0.2,
    );
});

test('a limit on one group is judged by that group’s latency', () => {
  const { found } = estimateAndRun(scenarioWith('pg3'));
  const misses = (text: string) => missesLatency(found, [parseComparison(text).comparison]);
  expect(misses('clients.near.latency.p99 < 4ms')).toBe(true);
  expect(misses('clients.far.latency.p99 < 4ms')).toBe(false);
});

test('equal standbys that serve different groups have their own load', () => {
  const { run } = estimateAndRun(scenarioWith('pg3', ''));
  const demand = demandOf([reads({ group: 'far', perSecond: 70 })]);
  const { servers } = estimate(demand, topologyFrom(run), run.scenario);
  expect(servers.map(({ served }) => served[0].perSecond)).toEqual([0, 0, 70]);
});
