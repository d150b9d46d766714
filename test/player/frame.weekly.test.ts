import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { SECOND } from '../../src/kernel/index.ts';
import { type Frame, FrameRecorder } from '../../src/player/frame.ts';
import { liveEdges } from '../../src/player/page/diagram/edges.ts';
import { formatLsn } from '../../src/postgres/lsn.ts';
import { topologyOf } from '../../src/report/topology/topology.ts';
import { VIEWS } from '../../src/report/views/catalog.ts';
import type { World } from '../../src/run/build/world.ts';
import { simulate } from '../../src/run/simulate.ts';
import { load } from '../scenario/support.ts';

const bundled = (name: string) =>
  readFileSync(new URL(`../../scenarios/${name}.yaml`, import.meta.url), 'utf8');

/** Runs a scenario with a frame at each sample. `inspect` sees the world at the same instant. */
function record(text: string, inspect: (frame: Frame, world: World) => void = () => {}) {
  const run = load(text).runs[0]!;
  const frames: Frame[] = [];
  let sample = () => {};
  const result = simulate(run, {
    onBuilt(world) {
      const recorder = new FrameRecorder(world, run.scenario);
      sample = () => {
        frames.push(recorder.frame());
        inspect(frames.at(-1)!, world);
      };
    },
    onSample: () => sample(),
  });
  if ('refused' in result) throw new Error(JSON.stringify(result.refused));
  const at = (seconds: number) => frames.find((frame) => frame.at >= seconds * SECOND)!;
  return { run, result, frames, at };
}

function rowsOf(world: World, view: string, title: string): Record<string, string>[] {
  const sheets = VIEWS.find(({ name }) => name === view)!.look(world);
  const [head, ...rows] = sheets.find((sheet) => sheet.title === title)?.rows ?? [];
  return rows.map((row) => Object.fromEntries(head!.map((name, i) => [name, row[i]!])));
}

const clients = (more: string) => `
workload:
  pgbench: {scale: 1}
  transactions: {write: {builtin: simple-update}}
  clients: {app: {run: write, ${more}}}
`;

describe('frames of a split brain', () => {
  const { run, result, frames, at } = record(bundled('failover/split-brain'));

  it('do not change the run, and are plain data', () => {
    expect(simulate(run)).toMatchObject({ digest: result.digest });
    expect(JSON.parse(JSON.stringify(frames))).toEqual(frames);
  });

  it('show two primaries for as long as the run measures', () => {
    const step = (frames[1]!.at - frames[0]!.at) / SECOND;
    const shown = frames.filter(({ isSplitBrain }) => isSplitBrain).length * step;
    expect(Math.abs(shown - result.metrics['split_brain.duration']!)).toBeLessThan(2 * step);
  });

  it('count the commits that the ledger finds lost, which were at risk before', () => {
    const lost = result.metrics['commits.lost']!;
    expect(lost).toBeGreaterThan(0);
    expect(frames.at(-1)!.commitsLost).toBe(lost);
    expect(at(75).commitsLost).toBe(0);
    expect(at(75).commitsAtRisk).toBeGreaterThan(lost / 2);
  });

  it('let the lease run out just before another server takes it', () => {
    const last = frames.findLast(({ leases }) => leases[0]!.holder === 'pg1')!;
    expect(Math.abs(last.leases[0]!.expiresAt! - last.at)).toBeLessThan(2 * SECOND);
    expect(frames.at(-1)!.leases[0]!.holder).toMatch(/pg[23]/);
  });

  it('give the diagram the cut links and the route of each client group', () => {
    const topology = topologyOf(run.scenario);
    const ids = (seconds: number, test: (edge: ReturnType<typeof liveEdges>[0]) => boolean) =>
      liveEdges(topology, at(seconds))
        .filter(test)
        .map(({ edge }) => edge.id);
    const leader = at(75).leases[0]!.holder;
    expect(ids(10, ({ isCut }) => isCut)).toEqual([]);
    expect(ids(25, ({ isCut }) => isCut)).toEqual(
      expect.arrayContaining(['replication:pg1>pg2', 'dcs:pg1>etcd.a']),
    );
    expect(ids(75, ({ edge, state }) => edge.kind === 'connection' && state === 'flowing')).toEqual(
      ['connection:clients.inside>pg1', `connection:clients.outside>${leader}`],
    );
  });
});

describe('frames', () => {
  it('agree with pg_stat_replication and pg_stat_activity', () => {
    const text = `
duration: 2s
network: {zones: {a: east, b: west}, rtt: {same-zone: 0.2ms, east~west: 40ms}}
servers:
  main: {zone: a, postgresql: {synchronous_standby_names: far}}
  far: {zone: b, standby_of: main}
${clients('zone: a, count: 4, connect: main')}`;
    const { frames } = record(text, ({ servers: [main, far] }, world) => {
      expect(rowsOf(world, 'pg_stat_replication', 'main')).toMatchObject([
        { sent_lsn: formatLsn(far!.stream!.sent), sync_state: far!.stream!.syncState },
      ]);
      const backends = rowsOf(world, 'pg_stat_activity', 'main');
      expect(main!.waitingCommits).toBe(
        backends.filter((row) => row['wait_event'] === 'SyncRep').length,
      );
    });
    expect(frames.some(({ servers }) => servers[1]!.stream!.inFlight > 0)).toBe(true);
    expect(frames.some(({ servers }) => servers[0]!.waitingCommits > 0)).toBe(true);
    expect(frames.filter(({ commitsAtRisk }) => commitsAtRisk > 0)).toEqual([]);
  });

  it('count the asynchronous commits that a power failure loses', () => {
    const { result, frames } = record(`
duration: 8s
warmup: 0s
servers: {main: {postgresql: {synchronous_commit: 'off'}}}
faults: [{at: 1.1s, power_off: main, for: 1s}]
${clients('count: 2, rate: 200/s')}`);
    expect(result.metrics['commits.lost']).toBeGreaterThan(0);
    expect(frames.at(-1)!.commitsLost).toBe(result.metrics['commits.lost']);
    expect(
      frames.some(({ hosts, servers }) => hosts['main'] === 'off' && servers[0]!.state === 'off'),
    ).toBe(true);
  });

  it('show the queue of a pool, and a pooler that has crashed', () => {
    const { at } = record(`
duration: 3s
warmup: 0s
servers: {main: {}}
pgbouncer: {pool: {server: main, pool_mode: transaction, default_pool_size: 1}}
faults: [{at: 2s, crash: pgbouncer.pool}]
${clients('count: 5, connect: pgbouncer.pool')}`);
    expect(at(1.5).pools).toMatchObject([{ name: 'pgbouncer.pool', active: 1, idle: 0 }]);
    expect(at(1.5).pools[0]!.waiting).toBeGreaterThan(2);
    expect([at(1.5).daemons, at(2.1).daemons]).toEqual([{}, { 'pgbouncer.pool': 'down' }]);
  });

  it('count cancelled queries and transactions as the run does', () => {
    const { result, frames } = record(
      bundled('replication/recovery-conflict').replace(/^duration: .*/m, 'duration: 50s'),
    );
    const conflicts = Object.entries(result.metrics)
      .filter(([name]) =>
        /^servers\.pg2\.conflicts\.(snapshot|lock|bufferpin|deadlock)$/.test(name),
      )
      .reduce((sum, [, count]) => sum + count!, 0);
    expect(conflicts).toBeGreaterThan(0);
    expect(frames.at(-1)!.servers[1]!.cancelled).toBe(conflicts);
    const mean = frames.reduce((sum, { tps }) => sum + tps, 0) / frames.length;
    expect(mean / result.metrics['throughput.tps']!).toBeCloseTo(1, 1);
  });
});
