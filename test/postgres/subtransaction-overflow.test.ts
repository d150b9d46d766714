import { describe, expect, test } from 'vitest';
import { type Process, SECOND, Simulation } from '../../src/kernel/index.ts';
import { SubtransPages } from '../../src/postgres/procarray/subtrans.ts';
import { say, UPDATE } from '../helpers/sql.ts';
import { type Client, settingsOf, World } from '../helpers/world.ts';

const READ = 'SELECT abalance FROM pgbench_accounts WHERE aid = 1';
const OTHER = 'UPDATE pgbench_tellers SET tbalance = tbalance + 1 WHERE tid = 1';

/** Sends these statements in order. */
function* speak(client: Client, server: string, said: readonly string[]): Process {
  yield* client.connect([server]);
  for (const sql of said) yield* say(client, sql);
}

/** The lookups of a read on both servers while a transaction with subtransactions runs. */
function lookUps(subtransactions: number): number[] {
  const world = new World({ servers: [{ name: 'pg1' }, { name: 'pg2', of: 'pg1' }] });
  const steps = Array.from({ length: subtransactions }, () => ['SAVEPOINT s', UPDATE, 'RELEASE s']);
  world.play(speak(world.client('long'), 'pg1', ['BEGIN', ...steps.flat()]));
  world.sim.run(2 * SECOND);
  world.play(speak(world.client('other'), 'pg1', [OTHER])); // otherwise the writer is beyond xmax
  world.sim.run(3 * SECOND);
  for (const name of ['pg1', 'pg2']) world.play(speak(world.client(name), name, [READ]));
  world.sim.run(4 * SECOND);
  return ['pg1', 'pg2'].map((name) => {
    const { hits, reads } = world.server(name).procArray.parents;
    return hits + reads;
  });
}

describe('more than 64 subtransactions', () => {
  test('64 fit in a snapshot, and 65 cause four lookups per row', () => {
    expect(lookUps(63)).toEqual([0, 0]);
    expect(lookUps(64)).toEqual([0, 4]); // WAL has announced them, and a standby keeps no others
    expect(lookUps(65)).toEqual([4, 4]);
  });

  test('on a standby, overflow lasts until all transactions running then have ended', () => {
    const world = new World({ servers: [{ name: 'pg1' }, { name: 'pg2', of: 'pg1' }] });
    const steps = Array.from({ length: 70 }, () => ['SAVEPOINT s', UPDATE, 'RELEASE s']).flat();
    const long = world.client('long');
    world.play(speak(long, 'pg1', ['BEGIN', OTHER]));
    world.sim.run(SECOND);
    world.play(speak(world.client('short'), 'pg1', ['BEGIN', ...steps, 'COMMIT']));
    world.sim.run(3 * SECOND);
    const overflowed: boolean[] = [];
    const look = function* (client: Client): Process {
      yield* speak(client, 'pg2', [READ]);
      const backends = [...world.server('pg2').backends];
      overflowed.push(backends.at(-1)!.proc.entry.snapshot.hasOverflowed);
    };
    world.play(look(world.client('a')));
    world.sim.run(4 * SECOND);
    const commit = function* (): Process {
      yield* long.say('commit');
    };
    world.play(commit());
    world.sim.run(5 * SECOND);
    world.play(look(world.client('b')));
    world.sim.run(6 * SECOND);
    expect(overflowed).toEqual([true, false]);
  });

  test('32 pages hold 65,536 IDs; with one more page, a cyclic scan always misses', () => {
    const readsIn = (ids: number) => {
      const pages = new SubtransPages(new Simulation('1'), settingsOf({}, 16), 0);
      let reads = 0;
      for (let round = 0; round < 2; round++) {
        for (let xid = 2048; xid < 2048 + ids; xid += 2048) {
          const page = pages.pageOf(xid);
          const bank = pages.bankOf(page);
          if (bank.use(page)) continue;
          expect(bank.beginRead(page)).toBe(true);
          bank.endRead(page);
          reads++;
        }
      }
      return reads;
    };
    expect(readsIn(65_536)).toBe(32);
    expect(readsIn(65_537)).toBe(66);
  });

  test('a page that is being read is neither used nor read again, and keeps its buffer', () => {
    const pages = new SubtransPages(new Simulation('1'), settingsOf({}, 16), 0);
    const bank = pages.bankOf(0);
    for (let page = 0; page < 32; page++) expect(bank.beginRead(page)).toBe(true);
    expect([bank.use(5), bank.beginRead(5), bank.beginRead(32)]).toEqual([false, false, false]);
    bank.endRead(5);
    expect([bank.use(5), bank.beginRead(32), bank.use(5)]).toEqual([true, true, false]);
  });

  test('from version 17 the cache is 1/512 of shared buffers, in one or more banks of 16', () => {
    const pagesOf = (settings: Record<string, number>) =>
      new SubtransPages(new Simulation('1'), settingsOf(settings), 0);
    const buffers = (megabytes: number) =>
      pagesOf({ shared_buffers: megabytes * 1024 * 1024 }).buffers;
    expect([1, 128, 1024, 16_384].map(buffers)).toEqual([16, 32, 256, 1024]);
    const pages = pagesOf({ subtransaction_buffers: 32 * 8192 });
    expect(pages.bankOf(0)).not.toBe(pages.bankOf(1));
    expect(pages.bankOf(0)).toBe(pages.bankOf(2));
  });
});
