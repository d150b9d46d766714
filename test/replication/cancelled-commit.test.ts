import { describe, expect, test } from 'vitest';
import { MILLISECOND, type Process, SECOND } from '../../src/kernel/index.ts';
import { say, UPDATE } from '../helpers/sql.ts';
import { type Client, FSYNC, ONE_WAY, World } from '../helpers/world.ts';
import { clients, outcomes, WRITE } from '../workload/fixtures.ts';

const STANDBY = { name: 'pg2', of: 'pg1' };

function pair(settings: Record<string, string> = {}): World {
  const names = { synchronous_standby_names: 'pg2', ...settings };
  return new World({ servers: [{ name: 'pg1', settings: names }, STANDBY] });
}

/** A client of pg1 that runs these statements in order, starting at second 1. */
function speaker(world: World, ...said: readonly string[]): Client {
  const client = world.client('a');
  const body = function* (): Process {
    yield* client.connect(['pg1']);
    yield world.sim.holdUntil(SECOND);
    for (const sql of said) yield* say(client, sql);
  };
  world.play(body());
  return client;
}

function cancelAt(world: World, milliseconds: number): void {
  world.at(SECOND + milliseconds * MILLISECOND, () => {
    for (const backend of world.server('pg1').backends) backend.cancel();
  });
}

/** Records acknowledged commits, and whether each had a warning. */
function warnings(world: World): [at: number, unreplicated: number][] {
  const told: [number, number][] = [];
  world.workload.commitAcknowledged.observe((at, _, __, ___, unreplicated) => {
    told.push([(at - SECOND) / MILLISECOND, unreplicated]);
  });
  return told;
}

describe('a cancelled wait for standbys', () => {
  test('the commit is visible on the primary only, and the client gets a warning', () => {
    const world = pair();
    world.cut('pg1', 'pg2');
    const client = world.client('a');
    const body = function* (): Process {
      yield* client.connect(['pg1']);
      yield* client.write(1);
    };
    world.play(body());
    world.sim.run(SECOND);
    const { server } = world.instance('pg1');
    expect(server.activeTransactions, 'others do not see it yet').toBe(1);
    cancelAt(world, 0);
    world.sim.run(2 * SECOND);
    expect(client.answers.at(-1)).toBe('complete');
    expect(client.commit.unreplicated).toBe(true);
    expect(server.activeTransactions).toBe(0);
    expect(server.wal.flushed.value).toBeGreaterThanOrEqual(client.commit.lsn);
    expect(world.instance('pg2').replay.position.value).toBeLessThan(client.commit.lsn);
  });

  test('a cancel during the local flush skips the wait', () => {
    const world = pair();
    const client = speaker(world, 'BEGIN', UPDATE);
    const body = function* (): Process {
      yield world.sim.holdUntil(1.1 * SECOND);
      yield* client.say('commit');
    };
    world.play(body());
    cancelAt(world, 100 + (ONE_WAY + FSYNC / 2) / MILLISECOND);
    world.sim.run(1.1 * SECOND + 2 * ONE_WAY + FSYNC + MILLISECOND / 10);
    expect(client.answers.at(-1)).toBe('complete');
    expect(client.commit.unreplicated).toBe(true);
  });

  test('a running or waiting statement fails with 57014; an idle session is unaffected', () => {
    const world = pair();
    const client = speaker(world, 'BEGIN', UPDATE);
    const other = world.client('b');
    const body = function* (): Process {
      yield* other.connect(['pg1']);
      yield world.sim.holdUntil(1.1 * SECOND);
      yield* say(other, UPDATE);
    };
    world.play(body());
    cancelAt(world, 200);
    world.sim.run(2 * SECOND);
    expect(other.answers.at(-1)).toBe('57014');
    expect(client.answers).toEqual(['complete', 'complete', 'complete']);
  });

  test('statement_timeout does not apply, as it is disabled before commit (postgres.c)', () => {
    const world = pair();
    world.cut('pg1', 'pg2');
    const client = speaker(world, "SET statement_timeout = '100ms'", UPDATE);
    world.sim.run(10 * SECOND);
    expect(client.answers, 'connected, SET, and nothing more').toEqual(['complete', 'complete']);
  });
});

describe('a client waiting for a synchronous commit', () => {
  const hanging = (patience: { queryTimeout?: number; socketTimeout?: number }) => {
    const world = pair();
    world.at(SECOND, () => world.cut('pg1', 'pg2'));
    const log = outcomes(world);
    const told = warnings(world);
    const mix = [{ script: WRITE, weight: 1 }];
    clients(world, { mix, ...patience });
    world.sim.run(3 * SECOND);
    return { late: log.filter(({ at }) => at > 1.1 * SECOND), told, world };
  };

  test('waits forever by default', () => {
    expect(hanging({}).late).toEqual([]);
  });

  test('query_timeout cancels: each commit returns with a warning', () => {
    const { late, told } = hanging({ queryTimeout: SECOND / 2 });
    expect(late.map(({ what }) => what)).toEqual(Array(3).fill('acknowledged'));
    expect(told.slice(-3).map(([, unreplicated]) => unreplicated)).toEqual([1, 1, 1]);
    expect(told.filter(([, unreplicated]) => unreplicated).length).toBe(3);
  });

  test('socket_timeout disconnects: the outcome is unknown and the commit stands', () => {
    const { late, world } = hanging({ socketTimeout: SECOND });
    expect(late.map(({ what }) => what)).toEqual(['unknown']);
    expect(world.server('pg1').activeTransactions, 'it still waits').toBeGreaterThan(0);
  });
});

describe('levels by server, session and transaction', () => {
  const SET = (level: string) => `SET synchronous_commit = ${level}`;
  const LOCAL = (level: string) => `SET LOCAL synchronous_commit = ${level}`;

  test.each([
    ['the server’s', [], 'on'],
    ['SET', [SET('off')], 'off'],
    ['SET LOCAL, within', ['BEGIN', LOCAL('off')], 'off'],
    ['SET LOCAL, behind', ['BEGIN', LOCAL('off'), 'COMMIT'], 'on'],
    ['SET LOCAL without a block is a warning', [LOCAL('off')], 'on'],
    ['SET, committed', ['BEGIN', SET('local'), 'COMMIT'], 'local'],
    ['SET, rolled back', [SET('local'), 'BEGIN', SET('off'), 'ROLLBACK'], 'local'],
    ['SET, then SET LOCAL, within', ['BEGIN', SET('local'), LOCAL('off')], 'off'],
    ['SET, then SET LOCAL, behind', ['BEGIN', SET('local'), LOCAL('off'), 'COMMIT'], 'local'],
  ])('%s', (_, said, level) => {
    const world = pair();
    speaker(world, ...said);
    world.sim.run(2 * SECOND);
    const [backend] = world.server('pg1').backends;
    expect(backend!.transaction.settings.now.synchronousCommit).toBe(level);
  });
});
