import { describe, expect, test } from 'vitest';
import { storeKind } from '../../../src/components/stores/catalog.ts';
import type { StoreNode } from '../../../src/ha/stores/node.ts';
import { MILLISECOND, type Nanoseconds, SECOND } from '../../../src/kernel/index.ts';
import { withDefaults } from '../../../src/scenario/resolve/tool-settings.ts';
import { Stage } from './stage.ts';

/** Behavior specific to each DCS. */

const member = (stage: Stage, name: string) => stage.store.members.get(name) as StoreNode;
const names = ['a', 'b', 'c'];

/** The member that leads the store, as another one sees it. */
function storeLeader(stage: Stage): string {
  const found = names.find((name, i) => {
    const { isUp, leader } = member(stage, name).member;
    return isUp && leader === i + 1;
  });
  return found!;
}

/** From now on until an agent reads that nobody has the leader key. */
function freeAfter(stage: Stage, agent: 'pg2' | 'pg3' = 'pg2'): Nanoseconds {
  const from = stage.now;
  while (stage.leader(agent) !== null) stage.pass(40 * MILLISECOND);
  return stage.now - from;
}

/** From now on until the store has a leader again. */
function ledAgainAfter(stage: Stage): Nanoseconds {
  const from = stage.now;
  while (storeLeader(stage) === undefined) stage.pass(10 * MILLISECOND);
  return stage.now - from;
}

function objection(store: 'consul' | 'zookeeper' | 'etcd', given: object, ttl: Nanoseconds) {
  const kind = storeKind(store);
  return kind.objection(withDefaults(kind.facts, given as Record<string, unknown>), ttl);
}

describe('etcd', () => {
  test('an agent isolated with one member tries it first, second or last', () => {
    const request = 20 / 3; // 3.3 s for the member without a leader, 1.7 s for each of the others
    const alone = [1, 2, 3, 4, 5, 6, 7, 8].map((seed) => {
      const stage = new Stage('etcd', `${seed}`);
      for (const here of ['pg1', 'a']) for (const there of ['b', 'c']) stage.world.cut(here, there);
      stage.pass(3 * SECOND);
      const from = stage.now;
      expect(stage.do(stage.turn('pg1'))).toBe('failed');
      return (stage.now - from) / SECOND - request;
    });
    // Last: no time is left for another try. Else there is, with a pause of its own.
    const last = alone.filter((after) => Math.abs(after - 10 / 3) < 0.01);
    expect(last.length).toBeGreaterThan(1);
    expect(last.length).toBeLessThan(alone.length - 1);
  });

  test('isolated from all members, an agent waits longest on an open connection', () => {
    const stage = new Stage('etcd');
    expect(stage.do(stage.turn('pg1'))).toBe('renewed');
    for (const member of names) stage.world.cut('pg1', member);
    const from = stage.now;
    expect(stage.do(stage.turn('pg1'))).toBe('failed');
    // An answer is waited for 3.3 s, each of the other five connections for 1.7 s.
    expect((stage.now - from) / SECOND).toBeCloseTo(10 / 3 + 5 * (5 / 3), 2);
  });
});

describe('Consul', () => {
  test('a session lasts twice its TTL, so Patroni requests half', () => {
    const stage = new Stage('consul');
    stage.do(stage.turn('pg1'));
    stage.world.host('pg1').powerOff();
    expect(freeAfter(stage) / SECOND).toBeCloseTo(30, 1);
  });

  test('a new leader restarts every timer, adding at most one full lifetime', () => {
    const stage = new Stage('consul', '2', { raft_multiplier: 1 });
    stage.do(stage.turn('pg1'));
    stage.world.host('pg1').powerOff();
    stage.pass(20 * SECOND);
    member(stage, storeLeader(stage)).crash();
    const election = ledAgainAfter(stage);
    expect(election).toBeLessThan(3.5 * SECOND);
    expect(freeAfter(stage) / SECOND).toBeCloseTo(30, 0);
  });

  test('lock-delay: a key cannot be acquired right after its session expires', () => {
    const stage = new Stage('consul', '3', { lock_delay: 15 * SECOND });
    stage.do(stage.turn('pg1'));
    stage.world.host('pg1').powerOff();
    freeAfter(stage);
    const freeAt = stage.now;
    while (stage.do(stage.agents.pg2.attemptToAcquireLeader()) !== true) stage.pass(SECOND / 10);
    expect((stage.now - freeAt) / SECOND).toBeCloseTo(15, 0);
  });

  test('raft_multiplier 5, the default: a dead leader is detected after 5 to 15 s', () => {
    const elections = [1, 2, 3, 4, 5, 6].map((seed) => {
      const stage = new Stage('consul', `${seed}`);
      member(stage, storeLeader(stage)).crash();
      return ledAgainAfter(stage) / SECOND;
    });
    expect(Math.min(...elections)).toBeGreaterThan(4);
    expect(Math.max(...elections)).toBeLessThan(16);
    expect(Math.max(...elections) - Math.min(...elections)).toBeGreaterThan(1);
  });

  test('the key outlasts ttl if half of ttl is below session_ttl_min', () => {
    expect(objection('consul', {}, 20 * SECOND)).toBeNull();
    expect(objection('consul', { session_ttl_min: 15 * SECOND }, 20 * SECOND)).toMatchObject({
      runs: true,
      why: expect.stringContaining('lasts 30 s'),
    });
  });
});

describe('ZooKeeper', () => {
  test('a session ends with a tick: up to tickTime late', () => {
    const late = [1, 2, 3, 4, 5].map((seed) => {
      const stage = new Stage('zookeeper', `${seed}`);
      stage.pass(seed * 300 * MILLISECOND);
      stage.do(stage.turn('pg1'));
      stage.world.host('pg1').powerOff();
      return freeAfter(stage) / SECOND - 30;
    });
    expect(Math.min(...late)).toBeGreaterThan(-0.05);
    expect(Math.max(...late)).toBeLessThan(2.05);
    expect(Math.max(...late)).toBeGreaterThan(0.5);
  });

  test('kazoo keeps the session of an agent whose loop hangs: its key stays', () => {
    const stage = new Stage('zookeeper');
    stage.do(stage.turn('pg1'));
    stage.pass(120 * SECOND);
    expect(stage.leader('pg2')).toBe('pg1');
    const other = new Stage('etcd');
    other.do(other.turn('pg1'));
    other.pass(40 * SECOND);
    expect(other.leader('pg2')).toBeNull();
  });

  test('a leader crash is detected immediately, a silent leader after 5 ticks', () => {
    const crashed = new Stage('zookeeper');
    member(crashed, storeLeader(crashed)).crash();
    expect(ledAgainAfter(crashed)).toBeLessThan(SECOND);
    const silent = new Stage('zookeeper');
    silent.world.host(storeLeader(silent)).powerOff();
    const after = ledAgainAfter(silent);
    expect(after).toBeGreaterThan(9 * SECOND);
    expect(after).toBeLessThan(11.5 * SECOND);
  });

  test('a server without a leader takes no clients', () => {
    const stage = new Stage('zookeeper');
    for (const name of ['a', 'b']) member(stage, name).crash();
    stage.pass(15 * SECOND);
    expect(member(stage, 'c').listening).toBe(false);
  });

  test('sessions last 2 to 20 ticks regardless of the request', () => {
    expect(objection('zookeeper', {}, 30 * SECOND)).toBeNull();
    expect(objection('zookeeper', {}, 60 * SECOND)?.why).toContain('lasts 40 s');
    const stage = new Stage('zookeeper', '1', { tickTime: SECOND });
    stage.do(stage.turn('pg1'));
    stage.world.host('pg1').powerOff();
    expect(freeAfter(stage) / SECOND).toBeLessThan(21.5);
  });
});

describe('Kubernetes', () => {
  test('an agent that starts late measures ttl from when it first saw the record', () => {
    const stage = new Stage('kubernetes');
    stage.do(stage.turn('pg1'));
    stage.leader('pg2');
    stage.world.host('pg1').powerOff();
    stage.pass(25 * SECOND);
    stage.agents.pg3.reset(); // its agent is started anew
    stage.pass(10 * SECOND);
    expect(stage.leader('pg2')).toBeNull();
    expect(stage.leader('pg3')).toBe('pg1');
    expect(freeAfter(stage, 'pg3') / SECOND).toBeCloseTo(30, 0);
  });

  test('members stay listed after their host fails, unlike with sessions', () => {
    const listed = (['kubernetes', 'etcd'] as const).map((name) => {
      const stage = new Stage(name);
      stage.world.host('pg3').powerOff();
      for (let i = 0; i < 4; i++) {
        stage.do(stage.turn('pg1'));
        stage.pass(10 * SECOND);
      }
      return stage.do(stage.agents.pg1.cluster())!.members.has('pg3');
    });
    expect(listed).toEqual([true, false]);
  });
});
