import { describe, expect, test } from 'vitest';
import { SECOND } from '../../src/kernel/index.ts';
import { buildWorld } from '../../src/run/build/world.ts';
import { loadScenario } from '../../src/run/load.ts';
import { simulate } from '../../src/run/simulate.ts';

function load(text: string) {
  const loaded = loadScenario(text);
  if (!loaded.ok) throw new Error(loaded.problems[0]!.why);
  return loaded.runs[0]!;
}

function run(text: string) {
  const result = simulate(load(text));
  if ('refused' in result) throw new Error(result.refused[0]!.why);
  expect(result.lawsBroken).toEqual([]);
  const tps = result.metrics['throughput.tps']!;
  return { ...result, tps, warning: result.warnings.join('\n') };
}

const SHORT = 'duration: 10s\nwarmup: 2s\n';
const LONG = 'duration: 150s\nwarmup: 60s\n';
const STEADY = 'start: {steady: true}\n';
const error = (value: number, truth: number) => Math.abs(value / truth - 1);

describe('start.steady', () => {
  const writes = (pgbench: string, clients: string) => `
hardware: {db: {memory: 512MB, disk: {kind: gp3, iops: 700}}}
postgresql: {shared_buffers: 96MB, checkpoint_timeout: 30s, autovacuum: off}
servers: {pg1: {hardware: db}}
workload:
  pgbench: {${pgbench}}
  clients: {app: {${clients}, run: simple-update}}
`;
  const diskBound = writes('scale: 600', 'count: 6');

  test('a short run has the throughput of the late part of a long run', () => {
    const long = run(LONG + diskBound);
    const ordinary = run(SHORT + diskBound);
    const steady = run(SHORT + STEADY + diskBound);
    expect(error(ordinary.tps, long.tps)).toBeGreaterThan(0.5);
    expect(error(steady.tps, long.tps)).toBeLessThan(0.25);
    expect(ordinary.warning).toMatch(/first checkpoint, due about 30 s .*steady: true/);
    expect(long.warnings).toEqual([]);
    // A run of a third of the cycle misses its busiest phase with about one seed in six.
    expect(steady.warnings.filter((each) => !each.includes('busiest phase'))).toEqual([]);
  });

  test('a short run logs full-page images at the mean rate of a cycle', () => {
    const light = writes('scale: 1, fillfactor: 80', 'count: 4, rate: 250/s');
    const rate = (text: string, seconds: number) =>
      run(text + light).metrics['servers.pg1.wal.fpi']! / seconds;
    const long = rate(LONG, 90);
    expect(error(rate(SHORT, 8), long)).toBeGreaterThan(0.5);
    expect(error(rate(SHORT + STEADY, 8), long)).toBeLessThan(0.15);
  });

  test('a light load gets no warning, and a steady start is repeatable', () => {
    const light = writes('scale: 600', 'count: 4, rate: 20/s');
    expect(run(SHORT + light).warnings).toEqual([]);
    expect(run(SHORT + STEADY + light).digest).toBe(run(SHORT + STEADY + light).digest);
  });

  test('a server recovers from a crash in the resumed checkpoint, and the run warns', () => {
    const faults = 'faults: [{at: 3s, crash: pg1, for: 1s}]\n';
    const result = run(`duration: 60s\nwarmup: 40s\n${STEADY}${faults}${diskBound}`);
    expect(result.tps).toBeGreaterThan(0);
    expect(result.warning).toContain('crash recovery is too short');
  });
});

describe('burst credits', () => {
  const EMPTY = 'start: {burst_credits: empty}\n';
  const reads = (rate: number) => `${SHORT}
hardware: {db: {memory: 512MB, disk: {kind: gp2, size: 200GB}}}
servers: {pg1: {hardware: db}}
workload:
  pgbench: {scale: 2000}
  clients: {app: {count: 16, rate: ${rate}/s, run: select-only}}
`;

  test('the warning predicts when gp2 credits end, and the throughput without them', () => {
    const full = run(reads(800));
    const pattern = /averages (\d+) IOPS.* is 600 IOPS.* run out (\d+) min .* leaves (\d+)%/;
    const [iops, minutes, percent] = pattern.exec(full.warning)!.slice(1).map(Number);
    expect(error(minutes! * 60, 5_400_000 / (iops! - 600))).toBeLessThan(0.02);
    const empty = run(EMPTY + reads(800));
    expect(error(empty.tps, (full.tps * percent!) / 100)).toBeLessThan(0.1);
    expect(empty.warning).not.toContain('burst credits');
  });

  test('a load below the baseline gets no warning', () => {
    expect(run(reads(100)).warnings).toEqual([]);
  });

  test('a short base backup gets no warning, and does not hide a load that needs credits', () => {
    const rebuilt = (rate: number) =>
      run(`duration: 6s
hardware: {db: {instance: t4g.micro}, big: {cores: 4, disk: {kind: nvme}}}
servers:
  pg1: {hardware: db}
  pg2: {hardware: big, standby_of: pg1}
  pg3: {hardware: big, standby_of: pg1}
workload:
  pgbench: {scale: 10}
  clients: {app: {count: 16, rate: ${rate}/s, run: simple-update, connect: pg1}}
faults: [{at: 3.5s, basebackup: {target: pg2, checkpoint: fast}}]
`);
    const [light, heavy] = [rebuilt(1), rebuilt(700)];
    for (const { metrics } of [light, heavy])
      expect(metrics['servers.pg2.basebackup.count']).toBe(1);
    expect(light.warning).not.toContain('burst credits');
    expect(heavy.codedWarnings).toContainEqual(
      expect.objectContaining({ server: 'pg1', resource: 'network', gap: 'work' }),
    );
  });

  test('sending above the baseline warns; without credits the baseline applies', () => {
    const shipping = `duration: 4s
warmup: 1s
hardware: {db: {instance: t4g.micro}}
servers: {pg1: {hardware: db}, pg2: {standby_of: pg1}}
workload:
  pgbench: {scale: 500}
  clients: {app: {count: 16, rate: 700/s, run: simple-update, connect: pg1}}
`;
    const full = run(shipping);
    expect(full.warning).toMatch(/pg1 depends on burst credits: it sends \d+ Mbit\/s/);
    const world = buildWorld(load(EMPTY + shipping).scenario, 1);
    const { host } = world.cluster.instances.get('pg1')!.server;
    const oneSecond = host.nicBitsPerSecond / 8;
    expect(world.network.cardOf(host).transmit(oneSecond, 0)).toBeCloseTo(SECOND, -3);
  });
});

test('backends displace the page cache; unused connection slots do not', () => {
  const diskReads = (clients: number) => {
    const { sim, cluster } = buildWorld(
      load(`
hardware: {db: {memory: 1GB}}
postgresql: {max_connections: 500}
servers: {pg1: {hardware: db}}
workload:
  pgbench: {scale: 45}
  clients: {app: {count: ${clients}, rate: 1000/s, run: select-only}}
`).scenario,
      1,
    );
    sim.run(3 * SECOND);
    const { storage, host } = cluster.instances.get('pg1')!.server;
    expect(storage.cache.pages.capacity).toBe(Math.floor(host.memory.cacheBytes / 8192));
    return host.disk.reads;
  };
  expect(diskReads(4)).toBe(0);
  expect(diskReads(400)).toBeGreaterThan(300);
});

test('a checkpoint of a sampled pool is spread over as much time as that of a whole one', () => {
  const writeSeconds = (sample: string) =>
    run(`duration: 60s
simulation: {buffer_sample: ${sample}}
postgresql: {shared_buffers: 512MB, checkpoint_timeout: 30s}
servers: {pg1: {}}
workload:
  pgbench: {scale: 20}
  clients: {app: {count: 4, rate: 30/s, run: simple-update}}
`).metrics['servers.pg1.checkpoints.write_time']!;
  expect(error(writeSeconds('32MB'), writeSeconds('off'))).toBeLessThan(0.1);
});
