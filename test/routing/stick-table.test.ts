import { describe, expect, it, test } from 'vitest';
import { SECOND } from '../../src/kernel/index.ts';
import type { HaproxySettings } from '../../src/routing/haproxy-settings.ts';
import { parseStickTable, StickTable } from '../../src/routing/stick-table.ts';
import { at } from '../hardware/network-fixtures.ts';
import { client, proxyWorld } from './haproxy-fixtures.ts';

function stickOn(on: 'src' | 'dst', table: string): Pick<HaproxySettings, 'stick'> {
  const read = parseStickTable(table);
  if (typeof read === 'string') throw new Error(read);
  return { stick: { on, table: read } };
}

describe('a stick table is read as in haproxy.cfg', () => {
  test.each([
    ['type ip size 1', { size: 1, expire: null, nopurge: false }],
    ['type string len 20 size 200k expire 30m nopurge', { size: 204_800, expire: 1800 * SECOND }],
    ['type integer size 1m expire 500', { size: 1_048_576, expire: SECOND / 2 }],
  ])('%s', (text, settings) => expect(parseStickTable(text)).toMatchObject(settings));

  test.each([
    ['size 1', 'needs a type'],
    ['type ip', 'needs a size'],
    ['type ip size 1 expire soon', 'expire soon is not a valid time'],
    ['type ip size 1 nopurg', 'unexpected nopurg; expected one of'],
  ])('%s is refused', (text, why) => expect(parseStickTable(text)).toContain(why));
});

/**
 * pg2 and its backup pg3 behind the replicas' port; pg2 is away from 20 s to 60 s. One client
 * connects every 20 s from 10 s on: before, meanwhile, after, and after a while.
 */
function visits(settings: Partial<HaproxySettings>): string {
  const made = proxyWorld(settings, { backup: 'pg3' });
  const answers = (status: number) => () => {
    made.backends[1]!.status['/replica'] = status;
  };
  at(made.sim, 20_000, answers(503));
  at(made.sim, 60_000, answers(200));
  for (const seconds of [10, 50, 90, 130]) client(made, 'replica', seconds * 1_000);
  const came = () => made.backends.map(({ connections }) => connections.length);
  let before = came();
  let names = '';
  for (const seconds of [15, 55, 95, 135]) {
    made.sim.run(seconds * SECOND);
    const now = came();
    names += now.findIndex((count, i) => count > before[i]!) + 1;
    before = now;
  }
  return names;
}

/** Each line was tried on HAProxy 2.6.12, with a server, a backup, and 3 s in place of 30 s. */
describe('a server that comes back', () => {
  test.each([
    ['', '2322'],
    ['type ip size 1', '2333'],
    ['type ip size 1 nopurge', '2322'],
    ['type ip size 2 nopurge', '2333'],
    ['type ip size 1 expire 30s', '2322'],
    ['type ip size 1 expire 60s', '2333'],
  ])('%s', (table, expected) => {
    expect(visits(table ? stickOn('dst', table) : {})).toBe(expected);
  });
});

describe('stick on', () => {
  it.each([
    ['dst', 'everybody to one server', [0, 6, 0]],
    ['src', 'each machine to its own', [0, 3, 3]],
  ] as const)('%s leads %s', (on, _, counts) => {
    const made = proxyWorld(stickOn(on, 'type ip size 9'));
    const elsewhere = { ...made, clients: made.backends[0]!.host };
    for (let i = 0; i < 3; i++) {
      client(made, 'replica', 1_000 + 100 * i);
      client(elsewhere, 'replica', 1_050 + 150 * i);
    }
    made.sim.run(3 * SECOND);
    expect(made.backends.map(({ connections }) => connections.length)).toEqual(counts);
  });

  it('one that is down is passed over, or tried first with `option persist`', () => {
    const first = (persist: boolean) => {
      const settings = {
        persist,
        redispatch: true,
        retries: 1,
        ...stickOn('dst', 'type ip size 9'),
      };
      const made = proxyWorld(settings, { backup: 'pg3' });
      const [, pg2] = made.backends;
      client(made, 'replica', 1_000);
      at(made.sim, 2_000, () => {
        pg2!.status['/replica'] = 503;
        pg2!.listens = false;
      });
      const late = client(made, 'replica', 30_000, [30_100]);
      made.sim.run(60 * SECOND);
      return late.log[1];
    };
    // accepted at 30030, a handshake of 20 ms, the question behind it: back at 30140
    expect(first(false)).toBe('30140 complete');
    // refused at 30050, a pause of a second since no other regular server is there
    expect(first(true)).toBe('31100 complete');
  });
});

/** stksess_new takes the room, stktable_trash_oldest the entries of others for it. */
test('while a connection is being made, a table of size 1 remembers nothing', () => {
  const table = new StickTable<string>({ size: 1, expire: null, nopurge: false });
  table.reserve(0);
  table.store(0, 'pg1', 1);
  expect(table.find(0, 2)).toBe('pg1');
  expect(table.reserve(2)).toBe(true);
  expect(table.find(0, 3)).toBe(undefined);
  expect(table.reserve(3)).toBe(false);
  table.release();
  expect(table.reserve(4)).toBe(true);
});

test('a full table evicts the least recently used entries', () => {
  const table = new StickTable<string>({ size: 512, expire: null, nopurge: false });
  for (let key = 0; key < 512; key++) {
    table.reserve(key);
    table.store(key, 'pg1', key);
  }
  table.find(0, 1_000);
  table.reserve(1_001); // 512 / 256 + 1 of them
  expect([0, 1, 2, 3, 4].map((key) => table.find(key, 1_002) !== undefined)).toEqual([
    ...[true, false, false, false, true],
  ]);
});
