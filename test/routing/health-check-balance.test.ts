import { expect, test } from 'vitest';
import {
  type Backend,
  type BackendServer,
  chooseServer,
  slowStart,
  usableServers,
} from '../../src/routing/haproxy-state.ts';

function server(name: string, changes: Partial<BackendServer> = {}): BackendServer {
  return { name, up: true, backup: false, weight: 1, connections: 0, maxconn: null, ...changes };
}

const down = { up: false };

function backend(balance: Backend['balance'], ...servers: BackendServer[]): Backend {
  return { balance, servers, credits: [] };
}

/** Names of the servers that so many connections in a row go to. */
function sequence(start: Backend, count: number): string {
  let current = start;
  let names = '';
  for (let i = 0; i < count; i++) {
    const choice = chooseServer(current, 0, 0);
    if (choice.kind !== 'server') return `${names}-`;
    names += current.servers[choice.index]!.name;
    current = choice.backend;
  }
  return names;
}

test('roundrobin takes turns, in proportion to the weights, without those that are down', () => {
  expect(sequence(backend('roundrobin', server('a'), server('b'), server('c')), 6)).toBe('abcabc');
  const heavy = sequence(backend('roundrobin', server('a', { weight: 3 }), server('b')), 400);
  expect(heavy.split('a').length - 1).toBe(300);
  expect(sequence(backend('roundrobin', server('a', down), server('b')), 3)).toBe('bbb');
});

test('with no server up the connection is closed; with all full it queues', () => {
  expect(chooseServer(backend('roundrobin', server('a', down)), 0, 0).kind).toBe('no server');
  const full = server('a', { maxconn: 2, connections: 2 });
  expect(chooseServer(backend('leastconn', full), 0, 0).kind).toBe('queue');
});

test('leastconn takes the least loaded by weight, first the first with room', () => {
  const list = [
    server('a', { connections: 4, weight: 4, maxconn: 4 }),
    server('b', { connections: 2 }),
    server('c', { connections: 3 }),
  ];
  expect(sequence(backend('leastconn', ...list), 1)).toBe('b');
  expect(sequence(backend('first', ...list), 1)).toBe('b');
  expect(sequence(backend('first', server('a', { connections: 99 }), server('b')), 1)).toBe('a');
});

test('leastconn: servers with equal load take turns', () => {
  const list = [server('a'), server('b'), server('c', { connections: 1 })];
  expect(sequence(backend('leastconn', ...list), 4)).toBe('abab');
});

test('random draws two and takes the less loaded: the fullest is chosen once in n squared', () => {
  const list = backend('random', server('a', { connections: 9 }), server('b'), server('c'));
  const counts = [0, 0, 0];
  for (let i = 0; i < 900; i++) {
    const choice = chooseServer(list, (i + 0.5) / 900, 0);
    if (choice.kind === 'server') counts[choice.index]!++;
  }
  expect(counts[0]).toBe(100);
  expect(counts[1]! + counts[2]!).toBe(800);
});

test('a backup is used only when all others are down, and only the first', () => {
  const spare = [server('x', { backup: true }), server('y', { backup: true })];
  expect(usableServers(backend('roundrobin', server('a'), ...spare))).toEqual([0]);
  const spares = backend('roundrobin', server('a', down), ...spare);
  expect(usableServers(spares)).toEqual([1]);
  expect(usableServers({ ...spares, allbackups: true })).toEqual([1, 2]);
});

test('source sends neighbouring addresses to different servers, and each to its own', () => {
  const three = backend('source', server('a'), server('b'), server('c'));
  const of = (where: Backend, address: number) => {
    const choice = chooseServer(where, 0, address);
    return choice.kind === 'server' ? where.servers[choice.index]!.name : choice.kind;
  };
  expect([7, 8, 9, 7].map((address) => of(three, address))).toEqual(['b', 'c', 'a', 'b']);
  // recalc_server_map: the first one as often in a row as it can
  const heavier = backend('source', server('a', { weight: 2 }), server('b'));
  expect([0, 1, 2, 3, 4, 5].map((address) => of(heavier, address)).join('')).toBe('aabaab');
  const full = server('a', { maxconn: 1, connections: 1 });
  expect([0, 1].map((address) => of(backend('source', full, server('b')), address))).toEqual([
    'queue',
    'b',
  ]);
});

/** server_recalc_eweight: (16 seconds + slowstart) / slowstart, of 16. */
test('a slow start grows from the least weight to the whole one', () => {
  const start = [0, 0.9, 1, 5, 9.9, 10].map((seconds) => slowStart(10e9, seconds * 1e9));
  expect(start.map(({ weight }) => weight)).toEqual([1, 1, 2, 9, 15, 16]);
  expect(start.map(({ percent }) => percent)).toEqual([0, 0, 10, 50, 90, 100]);
});
