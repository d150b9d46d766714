import { expect, test } from 'vitest';
import { wiringOf } from '../../src/components/wiring/apply.ts';
import { loadScenario, localSimulator } from '../../src/index.ts';
import { baselineOf } from '../../src/studies/baseline/baseline.ts';
import { currentOf } from '../../src/studies/choose/current.ts';
import { pool } from '../../src/studies/ladder/pool.ts';
import { applyTopology, objectionTo } from '../../src/studies/size/topology.ts';

function runOf(connect, sections = {}) {
  const workload = { pgbench: { scale: 1 }, clients: { app: { rate: '5/s', connect } } };
  const servers = { one: {}, two: { standby_of: 'one' } };
  const values = { duration: '1s', warmup: '0s', servers, workload, ...sections };
  return loadScenario(JSON.stringify(values)).runs[0];
}

test.each([
  ['one', true],
  [{ hosts: ['one', 'two'], target_session_attrs: 'read-write' }, false],
])('size adds a pooler for clients of %j only if they use it', async (connect, isAdded) => {
  const run = runOf(connect);
  const current = currentOf(await baselineOf(run, localSimulator(), { seed: 1 }));
  const { storage, replicas, commit } = current;
  const choice = { storage, replicas, commit, instance: null, disk: null, poolSize: 10 };
  const values = structuredClone(run.values);
  applyTopology(values, current, choice, { servesReads: false, needsFailover: false });
  expect([objectionTo(choice, current) === null, 'pgbouncer' in values]).toEqual([
    isAdded,
    isAdded,
  ]);
});

test('the ladder and the wiring both see a pooler behind HAProxy', () => {
  const haproxy = { poolers: { one: 'pgbouncer.p' } };
  const run = runOf('haproxy.primary', { haproxy, pgbouncer: { p: { server: 'one' } } });
  const isPooled = ({ values }) => wiringOf(values).isPooled(wiringOf(values).connectionOf('app'));
  expect([isPooled(run), isPooled(runOf('haproxy.primary', { haproxy: {} }))]).toEqual([
    true,
    false,
  ]);
  expect(pool.propose(run)).toContain('already connect through a pooler');
});
