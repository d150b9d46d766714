import { describe, expect, test } from 'vitest';
import { STORE_NAMES } from '../../../src/components/stores/catalog.ts';
import { MILLISECOND, SECOND } from '../../../src/kernel/index.ts';
import { AGENTS, Stage } from './stage.ts';

/** The contract that Patroni relies on (dcs/__init__.py:AbstractDCS), tested on every DCS. */

const LOOP = 10 * SECOND;

describe.each(STORE_NAMES)('%s', (name) => {
  test('reads all keys of a cluster in service', () => {
    const stage = new Stage(name);
    const view = stage.do(stage.agents.pg3.cluster())!;
    expect(view.leader?.name).toBe('pg1');
    expect([...view.members.keys()]).toEqual([...AGENTS]);
    expect(view.status.optime).toBe(1000);
    expect(view.failover).toBeNull();
  });

  test('only the holder can renew and publish', () => {
    const stage = new Stage(name);
    expect(stage.do(stage.turn('pg1'))).toBe('renewed');
    stage.pass(SECOND);
    expect(stage.do(stage.agents.pg2.cluster())!.status.optime).toBeGreaterThan(1000);
    expect(stage.do(stage.turn('pg2'))).toBe('refused');
    expect(stage.leader('pg2')).toBe('pg1');
  });

  test('a key that is renewed in each cycle never expires', () => {
    const stage = new Stage(name);
    for (let i = 0; i < 5; i++) {
      expect(stage.do(stage.turn('pg1'))).toBe('renewed');
      stage.pass(LOOP);
      expect(stage.leader('pg2')).toBe('pg1');
    }
  });

  test('a key that is not renewed is free after ttl, not before, and soon', () => {
    const stage = new Stage(name);
    expect(stage.do(stage.turn('pg1'))).toBe('renewed');
    stage.world.host('pg1').powerOff();
    const { ttl } = stage.patroni;
    const last = stage.now;
    while (stage.leader('pg2') !== null) stage.pass(100 * MILLISECOND);
    // ZooKeeper hears of a session up to a ping later, and ends it with a tick's bucket.
    expect(stage.now - last).toBeGreaterThan(ttl - 200 * MILLISECOND);
    expect(stage.now - last).toBeLessThan(ttl + 2.5 * SECOND);
    expect(stage.do(stage.agents.pg2.attemptToAcquireLeader())).toBe(true);
    stage.pass(10 * MILLISECOND);
    expect(stage.leader('pg3')).toBe('pg2');
  });

  test('a released key is free immediately, and the former holder loses it', () => {
    const stage = new Stage(name);
    expect(stage.do(stage.agents.pg1.deleteLeader())).toBe(true);
    stage.pass(10 * MILLISECOND);
    for (const agent of AGENTS) expect(stage.leader(agent)).toBeNull();
    expect(stage.do(stage.agents.pg2.attemptToAcquireLeader())).toBe(true);
    stage.pass(10 * MILLISECOND);
    expect(stage.do(stage.agents.pg3.attemptToAcquireLeader())).toBe(false);
    expect(stage.do(stage.turn('pg1'))).toBe('refused');
    expect(stage.leader('pg1')).toBe('pg2');
  });

  test('exactly one of several concurrent contenders wins', () => {
    for (let seed = 0; seed < 4; seed++) {
      const stage = new Stage(name, `${seed}`);
      stage.do(stage.agents.pg1.deleteLeader());
      stage.pass(10 * MILLISECOND);
      for (const agent of AGENTS) stage.do(stage.agents[agent].cluster());
      const tries = AGENTS.map((agent) =>
        stage.begin(stage.agents[agent].attemptToAcquireLeader()),
      );
      stage.pass(SECOND);
      expect(tries.filter(({ value }) => value === true)).toHaveLength(1);
      expect(stage.leader('pg1')).toBe(AGENTS[tries.findIndex(({ value }) => value === true)]);
    }
  });

  test('a change of leader wakes the others', () => {
    const stage = new Stage(name);
    stage.leader('pg2');
    let woken = 0;
    const watching = function* () {
      for (;;) {
        yield stage.agents.pg2.changed.wait();
        woken++;
      }
    };
    stage.world.play(watching());
    stage.do(stage.agents.pg1.deleteLeader());
    stage.pass(100 * MILLISECOND);
    expect(woken).toBeGreaterThan(0);
  });

  test('without a majority, reads and renewals fail within the timeout', () => {
    const stage = new Stage(name);
    for (const member of ['a', 'b']) stage.store.members.get(member)!.crash();
    stage.pass(5 * SECOND);
    const began = stage.now;
    expect(stage.do(stage.turn('pg1'))).toBe('failed');
    expect(stage.now - began).toBeLessThanOrEqual(2 * stage.patroni.retry_timeout + SECOND);
    expect(stage.do(stage.agents.pg2.attemptToAcquireLeader())).toBe('failed');
  });

  test('a holder that keeps renewing keeps the key when the DCS leader dies', () => {
    for (const member of ['a', 'b', 'c']) {
      const stage = new Stage(name);
      expect(stage.do(stage.turn('pg1'))).toBe('renewed');
      stage.world.host(member).powerOff();
      stage.pass(LOOP);
      let outcome = stage.do(stage.turn('pg1'));
      if (outcome === 'failed') outcome = stage.do(stage.turn('pg1')); // an election takes longer
      expect(outcome).toBe('renewed');
      expect(stage.leader('pg2')).toBe('pg1');
    }
  });

  test('/sync writes are conditional, and all members see a failover request', () => {
    const stage = new Stage(name);
    const { pg1, pg2 } = stage.agents;
    const sync = (standby: string) => ({ leader: 'pg1', standbys: [standby], quorum: 0 });
    for (const agent of [pg1, pg2]) stage.do(agent.cluster());
    const both = [pg1.writeSync(sync('pg2'), true), pg2.writeSync(sync('pg3'), true)];
    const written = both.map((write) => stage.begin(write));
    stage.pass(SECOND);
    expect(written.map(({ value }) => value).sort()).toEqual([false, true]);
    const request = { leader: 'pg1', candidate: 'pg3' };
    expect(stage.do(pg1.write('failover', JSON.stringify(request)))).toBe(true);
    stage.pass(2 * SECOND);
    expect(stage.do(pg2.cluster())!.failover).toEqual(request);
    expect(stage.do(pg2.clearFailover())).toBe(true);
    stage.pass(2 * SECOND);
    expect(stage.do(pg1.cluster())!.failover).toBeNull();
  });
});
