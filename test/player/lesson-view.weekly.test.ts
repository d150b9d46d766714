/** The sampled query, the large figure and the details of a lesson, without a browser. */

import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { packSource } from '../../src/cli/play/lesson-file.ts';
import { MILLISECOND, SECOND } from '../../src/kernel/time.ts';
import { shareAt, type WalAxis } from '../../src/player/inside/wal-model.ts';
import { onCommonScale } from '../../src/player/inside/wal-scale.ts';
import { readingOf } from '../../src/player/lessons/live-metric.ts';
import { figureValue } from '../../src/player/lessons/reveal.ts';
import { causesOf } from '../../src/player/page/diagram/causes.ts';
import type { Details } from '../../src/player/page/diagram/details.ts';
import { liveEdges } from '../../src/player/page/diagram/edges.ts';
import { bestLayout } from '../../src/player/page/diagram/layout.ts';
import { nodeShapes } from '../../src/player/page/diagram/nodes.ts';
import { labelAfter, toneOf } from '../../src/player/page/lesson/headline.ts';
import { bundled, packed, play } from './play.ts';

const TEXT = readFileSync(new URL('question.yaml', import.meta.url), 'utf8');
const lessonOf = (text: string) => packSource({ file: 'lesson.yaml', text });

describe('the sampled query', () => {
  const queryAfter = (fault: string, where: string, router = 'shards') => {
    const layer =
      router === 'shards'
        ? 'shards: {by: modulo, key: aid, servers: [s1, s2, s3]}'
        : 'citus: {coordinator: top, workers: [s1, s2, s3], shard_count: 3}';
    const isCitus = router === 'citus';
    const text = `duration: 4.5s
warmup: 0s
network: {zones: {a: r, b: r}}
servers: {s1: {zone: b}, s2: {zone: b}, s3: {zone: b}${isCitus ? ', top: {zone: a}' : ''}}
${layer}
workload:
  pgbench: {scale: 1}
  ${isCitus ? 'distribute: {pgbench_accounts: aid}' : ''}
  transactions:
    read: |
      \\set aid random(1, 90000)
      \\set last :aid + 29
      SELECT abalance FROM pgbench_accounts WHERE aid ${where};
  clients: {app: {zone: a, count: 3, think: 100ms, run: read${isCitus ? ', connect: top' : ''}}}
faults: [{at: 1s, ${fault}}]`;
    const last = play(packed({ file: 'shards.yaml', text })).frames.findLast(
      ({ at, query }) => at === query?.sampledAt,
    )!;
    const parts = last.query!.parts.filter(({ sentAt }) => sentAt !== null);
    return { ...last.query!, parts, median: last.latency?.p50 };
  };
  const SLOW = 'slow_network: {between: [a, s2], delay: 20ms}';
  const RANGE = 'BETWEEN :aid AND :last';

  it.each(['shards', 'citus'])('of %s ends with its slowest part', (router) => {
    const { began, answeredAt, parts, median } = queryAfter(SLOW, RANGE, router);
    const [first, slow, third] = parts.map((part) => (part.answeredAt! - began) / MILLISECOND);
    // The delay applies in each direction.
    expect(slow - first).toBeCloseTo(2 * 20, -0.5);
    expect(slow - third).toBeCloseTo(2 * 20, -0.5);
    const afterSlowest = (answeredAt! - began) / MILLISECOND - slow;
    expect(afterSlowest).toBeGreaterThanOrEqual(0);
    expect(afterSlowest).toBeLessThan(1);
    expect((answeredAt! - began) / median!).toBeCloseTo(1, 1);
  });

  it('has one part if it names one key', () => {
    const { began, answeredAt, parts, median } = queryAfter(SLOW, '= :aid');
    expect(parts).toHaveLength(1);
    expect((answeredAt! - began) / median!).toBeCloseTo(1, 1);
  });

  it('has no answer while one shard is cut off', () => {
    const { answeredAt, parts } = queryAfter('partition: [[a], [s2]]', RANGE);
    expect(parts.map((part) => part.answeredAt !== null)).toEqual([true, false, true]);
    expect(answeredAt).toBeNull();
  });
});

describe('the links that carry traffic', () => {
  const flowingAt = (second: number, clients: string, faults = '[]') => {
    const text = `duration: 9s
warmup: 0s
servers: {main: {}}
pgbouncer:
  one: {server: main, pool_mode: transaction}
  two: {server: main, pool_mode: transaction}
faults: ${faults}
workload:
  pgbench: {scale: 1}
  clients: {app: {count: 2, rate: 20/s, run: simple-update, ${clients}}}`;
    const { start, frames } = play(packed({ file: 'routes.yaml', text }));
    return liveEdges(start.topology, frames.find(({ at }) => at >= second * SECOND)!)
      .filter(({ state }) => state === 'flowing')
      .map(({ edge }) => edge.id.replace('connection:', ''))
      .sort();
  };
  const through = (name: string) => [`clients.app>pgbouncer.${name}`, `pgbouncer.${name}>main`];

  it.each(['power_off', 'crash'])('lead through the other pooler after a %s', (fault) => {
    const connect =
      'connect: {hosts: [pgbouncer.one, pgbouncer.two]}, socket_timeout: 1s, connect_timeout: 2s';
    const faults = `[{at: 2s, ${fault}: pgbouncer.one}]`;
    expect(flowingAt(1.5, connect, faults)).toEqual(through('one'));
    expect(flowingAt(8.5, connect, faults)).toEqual(through('two'));
  });
});

describe('the large figure', () => {
  it("is the author's, or else the first figure, or else what the choices compare", () => {
    const headlineOf = (text: string) => lessonOf(text).lessons[0]!.headline;
    expect(headlineOf(`${TEXT}    headline: {label: down, metric: outage.write}`)).toEqual({
      label: 'down',
      metric: 'outage.write',
      reading: 'total',
    });
    expect(headlineOf(TEXT).label).toBe('acknowledged commits lost');
    expect(headlineOf(TEXT.replace(/ {4}figures:\n.*\n/, '')).metric).toBe('commits.lost');
  });

  it.each(['errors', 'outage.write'])(
    'of %s ends at the result, and leaves the run unchanged',
    (headline) => {
      const { scenario } = lessonOf(`${TEXT}warmup: 1s`);
      const { frames, result } = play(scenario, { headline });
      expect(frames.at(-1)!.headline).toBe(result.metrics[headline]);
      expect(result).toEqual(play(scenario).result);
    },
  );

  it.each(['outage.write', 'outage.write.worst_group', 'clients.app.outage.write'])(
    'of %s is 0 while the cluster is healthy, as in the report',
    (headline) => {
      const { frames } = play(lessonOf(`${TEXT}warmup: 1s`).scenario, { headline });
      const early = frames.filter(({ at }) => at < 6 * SECOND).map((each) => each.headline);
      expect(new Set(early)).toEqual(new Set([0]));
      expect(frames.at(-1)!.headline).toBeGreaterThan(1);

      const text = `${TEXT.slice(0, TEXT.indexOf('faults:'))}warmup: 1s`;
      const healthy = play(packed({ file: 'healthy.yaml', text }), { headline });
      expect(healthy.result.metrics[headline]).toBeGreaterThan(0);
      expect(healthy.frames.at(-1)!.headline).toBe(0);
      expect(figureValue(healthy.result, headline)).toBe(0);
    },
  );

  it('has no value during the run if only the result can tell', () => {
    expect(['commits.phantom', 'latency.write.p50'].map(readingOf)).toEqual([null, null]);
  });

  it('is red only for harm', () => {
    expect(toneOf('commits.lost', 3, 0)).toBe('harm');
    expect(toneOf('commits.lost', 0, 3)).toBe('safe');
    expect(toneOf('latency.p50', 100, 1)).toBe('costly');
    expect(toneOf('throughput.tps', 100, 1)).toBe('');
    expect([toneOf('outage.write', 70, 20), toneOf('outage.write', 20, 70)]).toEqual(['harm', '']);
  });

  it('has a label that suits its number', () => {
    const labels = ['0', '1', '11'].map((figure) => labelAfter(figure, 'reports cancelled'));
    expect(labels).toEqual(['reports cancelled', 'report cancelled', 'reports cancelled']);
  });
});

describe('a primary whose commits wait for a standby', () => {
  const { start, frames } = play(lessonOf(TEXT).scenario, { variant: 'sync' });
  const frame = frames.find(({ at }) => at >= 5 * SECOND)!;
  const { topology } = start;
  const drawn = (details: Details) => {
    const layout = bestLayout(topology, { width: 900, height: 900 }, 0, details);
    const shapes = nodeShapes(topology, layout, frame, 0, liveEdges(topology, frame), details);
    return shapes.map(({ attributes }) => attributes['aria-label']).join('\n');
  };

  it('has no alarm, because nothing is lost', () => {
    expect(causesOf(topology, frame).map(({ severity }) => severity)).toEqual(['warning']);
  });

  it('shows only the details that a lesson lists', () => {
    expect(drawn(null)).toMatch(/timeline 1.*commits waiting.*dead rows/);
    expect(drawn(['waiting_commits'])).toContain('pg1, primary, 4 commits waiting\npg2, standby');
    expect(drawn(['waiting_commits'])).not.toMatch(/timeline|dead|lag|connection/);
  });
});

describe('the sides of a lesson', () => {
  it('draw a byte of WAL equally wide, and keep their commits', () => {
    const { scenario } = lessonOf(TEXT);
    const clusters = ['base', 'sync'].map((variant) => {
      const { frames } = play(scenario, { variant, views: ['wal'] });
      return frames.find(({ at }) => at >= 5 * SECOND)!.inside!.wal!.clusters[0]!;
    });
    const axes = clusters.map(({ axis }) => axis);
    const ratioOf = ([a, b]: WalAxis[]) => shareAt(a!, a!.from + 1) / shareAt(b!, b!.from + 1);
    expect(ratioOf(axes)).toBeLessThan(0.5);
    const scaled = clusters.map((cluster) => onCommonScale(cluster, axes));
    expect(ratioOf(scaled.map(({ axis }) => axis))).toBeCloseTo(1, 3);
    const { cells } = scaled[1]!.lanes[0]!;
    expect(cells.slice(0, cells.length / 2).flat()).toContain('acknowledged');
    expect(cells.at(-1)).toContain('unacknowledged');
  });

  it('list only the SQL that their own clients run', () => {
    const { sides } = packSource(bundled('slowest-shard')).lessons[0]!;
    expect(sides.map(({ scripts }) => scripts.map(({ lines }) => lines.at(-1)))).toEqual([
      [expect.stringContaining('aid = :aid')],
      [expect.stringContaining('BETWEEN')],
    ]);
  });
});
