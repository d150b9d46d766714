import { describe, expect, test } from 'vitest';
import { Random } from '../../../src/kernel/index.ts';
import { anomaliesIn } from '../../../src/measure/history/anomalies.ts';
import {
  CYCLE_KINDS,
  type CycleKind,
  findEntanglements,
} from '../../../src/measure/history/cycles.ts';
import { RW, type Successors, WR, WW } from '../../../src/measure/history/dependencies.ts';
import { longForks } from '../../../src/measure/history/long-forks.ts';
import { history } from './lists.ts';

const kindsIn = (...texts: readonly string[]): string[] =>
  [...new Set(anomaliesIn(history(...texts)).map(({ kind }) => kind))].sort();

/**
 * Elle's own test histories (jepsen-io/elle, test/elle/list_append_test.clj) with its verdicts. The
 * `-item` suffix is omitted, since no history here has predicates.
 */
describe('histories with a published verdict', () => {
  test.each([
    ['G0', ['ax1ay1', 'ax2ay2', 'rx12ry21'], ['G0']],
    ['G1a', ['fail ax1', 'rx1'], ['G1a']],
    ['G1b', ['ax1ax2', 'rx1'], ['G-single', 'G1b']],
    ['G1c', ['ax1ry1', 'ax2ay1', 'rx12ry1'], ['G1c']],
    ['G-single', ['ax1ay1', 'ax2ry', 'rx12'], ['G-single']],
    ['G2', ['ax1ry', 'ay1rx'], ['G2']],
    ['G2, the reads first', ['rxay1', 'ryax1'], ['G2']],
    ['serializable: figure 3 of Adya', ['az1ax1ay1', 'rx1ay2', 'ry12az3', 'rz13'], []],
    ['a double write over a read', ['rxax1ax2', 'rx12'], []],
    ['lost update', ['ax9', 'rx9ax1', 'rx9ax2'], ['G2', 'lost update']],
    [
      'contradictory orders',
      ['ax1ry1', 'ax2', 'ax3ay1', 'rx13', 'rx123'],
      ['G1c', 'incompatible order'],
    ],
    [
      'a write that nobody read comes last',
      ['ax1ay1', 'ax2ay2', 'ax3ay3', 'rx12', 'ry2'],
      ['G0'], // also G-single, but only the worst is reported
    ],
    [
      'two reads that see two writes in opposite orders',
      ['ax1', 'rx1ry', 'ay1', 'ry1rx'],
      ['G-nonadjacent', 'long fork'],
    ],
    ['not nonadjacent: rw rw wr rw wr', ['rx5ay1', 'ryaz2', 'rzat3', 'rt3au4', 'ruax5'], []],
    ['nobody knows what an unacknowledged operation read', ['info ax2ry', 'ax1ay1', 'rx12ry1'], []],
  ])('%s', (_, texts, published) => {
    expect(kindsIn(...texts)).toEqual([...published].sort());
  });

  test.each([
    ['strong snapshot isolation', ['0-1 ax1', '2-3 ax2', '4-5 rx1', '6-7 rx12'], ['stale read']],
    [
      'strong session snapshot isolation',
      ['p0 0-1 ax1', 'p1 2-3 ax2', 'p1 4-5 rx1', 'p2 6-7 rx12'],
      ['own write unseen'],
    ],
  ])('with time: %s', (_, texts, expected) => {
    expect(kindsIn(...texts)).toEqual(expected);
  });
});

interface NaiveCycle {
  readonly kind: CycleKind;
  readonly path: readonly number[];
}

/** Every simple cycle, by trying all paths. */
function naiveCycles(successors: readonly Successors[]): NaiveCycle[] {
  const cycles: NaiveCycle[] = [];
  const follow = (path: readonly number[], reasons: readonly number[]) => {
    for (const [next, why] of successors[path.at(-1)!]!) {
      const all = [...reasons, why];
      if (next === path[0]) cycles.push({ kind: naiveKind(all), path });
      else if (next > path[0]! && !path.includes(next)) follow([...path, next], all);
    }
  };
  for (const start of successors.keys()) follow([start], []);
  return cycles;
}

function naiveKind(reasons: readonly number[]): CycleKind {
  const edges = reasons.map((why) => (why & WW ? 'ww' : why & WR ? 'wr' : 'rw'));
  const rw = edges.filter((edge) => edge === 'rw').length;
  const hasPair = edges.some((edge, i) => edge === 'rw' && edges.at(i - 1) === 'rw');
  if (rw === 0) return edges.includes('wr') ? 'G1c' : 'G0';
  return rw === 1 ? 'G-single' : hasPair ? 'G2' : 'G-nonadjacent';
}

function randomGraph(random: Random): Successors[] {
  const size = random.integer(2, 7);
  const density = 0.1 + 0.25 * random.uniform();
  return Array.from({ length: size }, (_, from) => {
    const edges: Successors = new Map();
    for (let to = 0; to < size; to++) {
      const why = [WW, WR, RW, RW, WW | RW][random.integer(0, 4)]!;
      if (to !== from && random.chance(density)) edges.set(to, why);
    }
    return edges;
  });
}

describe('against brute force', () => {
  test('1,000 random graphs: components and their worst cycles', () => {
    const random = new Random('cycles');
    const seen = new Set<string>();
    for (let run = 0; run < 1_000; run++) {
      const successors = randomGraph(random);
      const cycles = naiveCycles(successors);
      const found = findEntanglements(successors);
      const graph = JSON.stringify(successors.map((edges) => [...edges]));
      for (const { kind, operations } of found) {
        const own = cycles.filter(({ path }) => path.every((each) => operations.includes(each)));
        const worst = CYCLE_KINDS.find((each) => own.some((cycle) => cycle.kind === each));
        expect(kind, graph).toBe(worst);
        seen.add(kind);
      }
      const entangled = new Set(found.flatMap(({ operations }) => operations));
      expect(entangled, graph).toEqual(new Set(cycles.flatMap(({ path }) => path)));
    }
    expect(seen.size).toBe(CYCLE_KINDS.length);
  });

  test('500 random histories: readers that disagree about the order of two rows', () => {
    const random = new Random('forks');
    let forks = 0;
    for (let run = 0; run < 500; run++) {
      const read = () => '12345'.slice(0, random.integer(0, 5));
      const readers = history(...Array.from({ length: 6 }, () => `rx${read()}ry${read()}`));
      const lengths = readers.map(({ steps }) =>
        steps.map((step) => (step.kind === 'read' ? step.values.length : 0)),
      );
      const naive = readers.filter((_, i) =>
        lengths.some(([x, y]) => (x! - lengths[i]![0]!) * (y! - lengths[i]![1]!) < 0),
      );
      const found = longForks(readers).map(({ readers: [reader] }) => reader);
      expect(new Set(found)).toEqual(new Set(naive));
      forks += found.length;
    }
    expect(forks).toBeGreaterThan(500);
  });
});

describe('stale reads', () => {
  test('a process that saw a newer version before has gone back', () => {
    expect(kindsIn('0-9 ax1', 'p7 1-2 rx1', 'p7 3-4 rx', 'rx1')).toEqual(['went back']);
  });

  test('a read may miss a write that is not acknowledged yet', () => {
    expect(kindsIn('0-9 ax1', '1-2 rx1', '3-4 rx')).toEqual([]);
    expect(kindsIn('0-9 ax1', '1-2 rx1', '10-11 rx')).toEqual(['stale read']);
  });
});
