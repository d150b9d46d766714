import { describe, expect, test } from 'vitest';
import { BACKEND, PROCESS } from '../../../src/hardware/cores/cores.ts';
import { FifoCores } from '../../../src/hardware/cores/fifo-cores.ts';
import { FREE_SWITCHING } from '../../../src/hardware/cores/switch-costs.ts';
import { WaitSpread } from '../../../src/hardware/cores/wait-spread.ts';
import { MILLISECOND, type Process, Random, Simulation } from '../../../src/kernel/index.ts';
import { metric, play } from '../../published/run.ts';

const SERVICE = 50_000;
const BURSTS = 40_000;

/** Runs a closed loop of equal bursts. Returns each session's response times. */
function run(sessions: number, cores: number, { spreads = true, role = BACKEND } = {}) {
  const sim = new Simulation();
  const spread = spreads ? new WaitSpread(new Random('waits')) : null;
  const cpu = new FifoCores(sim, cores, MILLISECOND, FREE_SWITCHING, null, spread);
  const bySession = Array.from({ length: sessions }, (): number[] => []);
  const session = function* (times: number[]): Process {
    for (;;) {
      const began = sim.now;
      yield cpu.serve(SERVICE, null, 0, role);
      times.push(sim.now - began);
    }
  };
  for (const times of bySession) sim.spawn(session(times));
  sim.run((BURSTS * SERVICE) / cores);
  return { bySession, times: bySession.flat(), steps: sim.steps };
}

const mean = (values: number[]) => values.reduce((sum, each) => sum + each, 0) / values.length;

function variation(values: number[]): number {
  const average = mean(values);
  return Math.sqrt(mean(values.map((each) => (each - average) ** 2))) / average;
}

describe('spread waits', () => {
  test.each([
    [3, 1],
    [6, 2],
    [16, 2],
    [200, 2],
    [40, 16],
    [256, 16],
  ])('%d backends on %d cores keep the throughput and mean of a closed system', (n, cores) => {
    const { times, steps } = run(n, cores);
    expect(Math.abs(times.length / BURSTS - 1)).toBeLessThan(0.01);
    expect(Math.abs(mean(times) / ((n * SERVICE) / cores) - 1)).toBeLessThan(0.01);
    expect(Math.min(...times)).toBeGreaterThanOrEqual(SERVICE);
    expect(steps).toBeLessThanOrEqual(times.length + n);
  });

  test.each([1, 4, 8])('%d backends on 4 cores have no queue to reorder', (n) => {
    expect(run(n, 4).times).toEqual(run(n, 4, { spreads: false }).times);
  });

  test('other processes are served in order of arrival', () => {
    const role = PROCESS;
    expect(run(32, 2, { role }).times).toEqual(run(32, 2, { role, spreads: false }).times);
  });

  test('the spread grows with the queue, and no backend is favoured in the long run', () => {
    const [short, long] = [run(6, 2), run(32, 2)];
    expect(variation(long.times)).toBeGreaterThan(1.5 * variation(short.times));
    expect(variation(long.bySession.map(mean))).toBeLessThan(0.1 * variation(long.times));
  });

  test("a transaction's statements share a queue, so their waits do not average out", () => {
    const inNines = (cores: number) => {
      const { times, bySession } = run(16 * cores, cores);
      const sums = bySession.flatMap((own) =>
        Array.from({ length: Math.floor(own.length / 9) }, (_, i) =>
          mean(own.slice(9 * i, 9 * i + 9)),
        ),
      );
      return variation(sums) / variation(times);
    };
    expect(inNines(1)).toBeCloseTo(1 / 3, 1); // one queue: independent waits
    expect(inNines(4)).toBeGreaterThan(0.5);
  });

  test('`spread_waits` changes the tail of a saturated server, not its throughput', () => {
    const [spread, even] = ['', 'spread_waits: off'].map((key) =>
      play(`
warmup: 120ms
duration: 220ms
hardware: {box: {cores: 2, profile: {processor: {${key}}}}}
servers: {pg1: {hardware: box}}
workload:
  pgbench: {scale: 1}
  transactions: {read: {builtin: select-only}}
  clients: {app: {count: 34, run: read, connect: pg1}}
`),
    );
    const ratio = (name: string) => metric(spread!, name) / metric(even!, name);
    expect(Math.abs(ratio('throughput.tps') - 1)).toBeLessThan(0.03);
    expect(Math.abs(ratio('latency.mean') - 1)).toBeLessThan(0.03);
    expect(ratio('latency.p99')).toBeGreaterThan(1.5);
  });
});
