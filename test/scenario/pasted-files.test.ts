import { describe, expect, test } from 'vitest';
import { load, minimal, problems, warnings } from './support.ts';

const S = 1_000_000_000;
const UNUSED = 'is not modelled, and has no effect';

/** Real configuration files contain many keys that the simulation does not use. */
describe('sections pasted from a running system', () => {
  test.each([
    ['patroni', 'thread_pool_size: 5', UNUSED],
    ['patroni', 'etcd: {host: localhost}', 'make it a top-level section'],
    ['patroni', 'postgresql: {parameters_replica: {work_mem: 8MB}, krbsrvname: x}', UNUSED],
    ['etcd', 'hosts: [a, b]', 'use `members` to place the DCS nodes'],
    ['etcd', 'log-outputs: [stderr]', UNUSED],
    ['consul', 'server: true', UNUSED],
    ['zookeeper', 'autopurge.purgeInterval: 1', UNUSED],
    ['kubernetes', 'leader_label_value: primary', UNUSED],
    ['pg_auto_failover', 'postgresql_restart_failure_timeout: 20', UNUSED],
  ])('%s: {%s} is a warning', (section, line, warning) => {
    expect(warnings(minimal(`${section}: {${line}}`)).join()).toContain(warning);
  });

  test('Consul’s performance has an effect', () => {
    const text = minimal('patroni: {}\nconsul: {performance: {raft_multiplier: 1}}');
    expect(load(text).scenario.store!.settings).toMatchObject({
      ...{ raft_multiplier: 1, rpc_hold_timeout: 7 * S },
    });
    expect(problems(minimal('consul: {performance: {raft_multiplier: 20}}')).join()).toContain(
      'consul.performance.raft_multiplier',
    );
  });

  test('a misspelling is matched against all keys, but only effective ones are listed', () => {
    expect(problems(minimal('etcd: {log-output: x}')).join()).toContain(
      'did you mean log-outputs?',
    );
    const [why] = problems(minimal('consul: {xyz: 1}'));
    expect(why).toContain('expected one of version, members, raft_multiplier');
    expect(why).not.toContain('telemetry');
  });
});
