/** A hunt creates the situations that threaten its invariants, and tells which never arose. */
import { expect, test } from 'vitest';
import { always, invariants, scenarioUnderTest } from '../../src/testing/index.ts';
import { openInvariants } from '../../src/testing/investigation/requirements.ts';
import { scheduleNumber } from '../../src/testing/schedules/patterns.ts';
import { BASE } from '../../validation/mistakes/catalog.ts';

/** The first turn of the patterns that creates a threat. */
const FIRST = 6;
const planOf = (hunt, turn) => hunt.plan(scheduleNumber(hunt.space, 'schedules', turn));
const PATRONI = ['patroni={ttl: 20, loop_wait: 2, retry_timeout: 3}', 'etcd.members=[a, b, c]'];
const RETRY = 'workload.clients.app.retry={attempts: 30, wait: 2s, on: [connection, unknown]}';
const KEY = 'workload.clients.app.retry.idempotency_key=true';
const POOL = ['pgbouncer.pool={server: pg1}', 'workload.clients.app.connect=pgbouncer.pool'];
const LITTLE_WAL = [
  'postgresql={wal_segment_size: 1MB, checkpoint_timeout: 30s}',
  'workload.clients.app.rate=5/s',
];
const SLOTS = ['servers.pg2.slot=true', 'servers.pg3.slot=true'];

test.each([
  ['lost-reply', 'noDuplicateCommit', true, [...PATRONI, RETRY]],
  ['lost-reply', 'noDuplicateCommit', false, [...PATRONI, RETRY, KEY]],
  ['standby-behind', 'noAcknowledgedLoss', true, PATRONI],
  ['standby-behind', 'noAcknowledgedLoss', false, [...PATRONI, 'patroni.synchronous_mode=on']],
  ['stale-pool', 'eventuallyWritable', true, [...PATRONI, ...POOL, 'fencing=none']],
  ['recycled-wal', 'boundedLag', true, LITTLE_WAL],
  ['recycled-wal', 'boundedLag', false, [...LITTLE_WAL, ...SLOTS]],
])('%s is created for %s (violated: %s)', (threat, invariant, isViolated, set) => {
  const hunt = scenarioUnderTest(BASE, { set: [...set, `invariants=[${invariant}]`] });
  const { threats, threatened, violation, drawn } = hunt.subject.attempt(planOf(hunt, FIRST));
  const story = JSON.stringify([drawn.faults, violation]);
  expect(threats, story).toContain(threat);
  expect(violation?.invariant, story).toBe(isViolated ? invariant : undefined);
  expect(threatened, story).toEqual({ [invariant]: true });
});

test.each([
  ['standby-behind', 'patroni.maximum_lag_on_failover=0', 10],
  ['recycled-wal', 'patroni.use_slots=off', 23],
])('at a light load, %s prevents a failover only with %s', (threat, mistake, turn) => {
  const [sound, broken] = [[], [mistake]].map((change) => {
    const set = ['servers.pg3=null', 'patroni={}', 'etcd.members=[a, b, c]', ...change];
    const hunt = scenarioUnderTest(BASE, { set });
    return hunt.subject.attempt(planOf(hunt, turn));
  });
  expect(sound?.threats).toContain(threat);
  expect(sound?.violation).toBeNull();
  expect(broken?.violation?.invariant).toBe('eventuallyWritable');
});

test('an invariant that no retry has exercised stays open', () => {
  const property = always(scenarioUnderTest(BASE, { set: [RETRY] }), invariants.noDuplicateCommit);
  property([]);
  expect(property.coverage().missedThreats).toEqual(['lost-reply']);
  expect(openInvariants(property.coverage())).toMatchObject([{ invariant: 'noDuplicateCommit' }]);
});

test.each(['rds-multi-az', 'rds-cluster', 'cloud-sql'])('%s must lose no commit', (design) => {
  const { subject } = scenarioUnderTest({ design, workload: { clients: { app: {} } } });
  expect(subject.promised.map(({ name }) => name)).toContain('noAcknowledgedLoss');
});
