/** A simulator with a closed form, for testing the logic of searches without simulating. */
import { hostCharges } from '../../src/run/billing/hosts.ts';
import { loadScenario } from '../../src/run/load.ts';
import { evaluate } from '../../src/scenario/checks/expression.ts';
import { scheduleOf } from '../../src/scenario/offered-load.ts';
import { meanLevel } from '../../src/workload/load-curve.ts';

export const ROW_BYTES = 1000;
const READ_SECONDS = 0.02;

export function loaded(text, set = []) {
  const result = loadScenario(text, { set });
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return result.runs[0];
}

/**
 * Returns a simulator in which the server is one processor-sharing queue, and the runs it has had.
 *
 * - `demands`: by client group, the CPU seconds of a transaction at speed 1;
 * - `rowsPerSecond`: the growth of the table `events`, which is slow unless it fits in memory;
 * - `factor(run, seed)`: multiplies the latency;
 * - `diskUtilization(run)`: how busy the disk is;
 * - `workPerTransaction`: the CPU seconds that a run claims to have cost for each transaction.
 */
export function stubSimulator({
  demands,
  rowsPerSecond = 0,
  factor = (_run, _seed) => 1,
  diskUtilization = (_run) => 0.01,
  workPerTransaction = 0,
}) {
  const runs = [];
  const simulator = {
    async derive(run, changes) {
      const set = Object.entries(changes).map(([path, to]) => `${path}=${JSON.stringify(to)}`);
      return { ok: true, run: loaded(JSON.stringify(run.values), set) };
    },
    async simulate(requests) {
      runs.push(...requests);
      return requests.map(({ run, seed }) => {
        const [slowness, busy] = [factor(run, seed), diskUtilization(run)];
        const metrics = metricsOf(run.scenario, demands, rowsPerSecond, slowness, busy);
        const slo = run.scenario.slo.map((check) => evaluate(check, (name) => metrics[name]));
        const simulatedSeconds = run.scenario.duration / 1e9;
        const cost = { transactions: metrics['latency.count'], simulatedSeconds };
        const none = { invariants: [], warnings: [], bill: [], outages: [], losses: [] };
        return { seed, metrics, slo, cost, work: workPerTransaction * cost.transactions, ...none };
      });
    },
  };
  return { simulator, runs };
}

function metricsOf(scenario, demands, rowsPerSecond, factor, diskUtilization) {
  const { servers, hosts, workload, warmup, duration, faults } = scenario;
  const [primary] = servers.values();
  const { cores, speed, memoryBytes, disk } = hosts.get(primary.host).machine;
  const seconds = (duration - warmup) / 1e9;
  const groups = [...workload.clients.values()]
    .filter(({ name }) => name in demands)
    .map((group) => ({
      name: group.name,
      rate: meanLevel(scheduleOf(group), warmup, duration),
      demand: demands[group.name] / speed,
    }));
  const sum = (of) => groups.reduce((total, each) => total + of(each), 0);
  const offered = sum(({ rate, demand }) => rate * demand) / cores;
  const served = Math.min(1, 1 / offered);
  const rows = workload.statistics.get('events')?.rows ?? 0;
  const misses = Math.max(0, 1 - memoryBytes / (rows * ROW_BYTES));
  const flush = disk.kind === 'io2' ? 0.0005 : 0.002;
  const latencyOf = ({ demand }) =>
    factor * (demand / Math.max(0.001, 1 - offered) + flush + misses * READ_SECONDS);
  const tps = served * sum(({ rate }) => rate);
  const p99 = Math.max(...groups.filter(({ rate }) => rate > 0).map(latencyOf));
  const own = `servers.${primary.name}`;
  const later = rows + rowsPerSecond * seconds;
  const metrics = {
    'throughput.tps': tps,
    'latency.count': tps * seconds,
    'latency.p50': p99,
    'latency.p99': p99,
    'latency.service.mean': p99,
    errors: 0,
    'commits.lost': 0,
    'throughput.read': tps,
    'cost.monthly': hostCharges(scenario, new Set()).reduce(
      (total, { price, usage }) => total + price.dollars * (usage.quantity ?? 0),
      0,
    ),
    'waits.IO.WalSync': flush * tps,
    [`${own}.connections.mean`]: 1,
    [`${own}.cpu.utilization`]: Math.min(1, offered),
    [`${own}.disk.utilization`]: diskUtilization,
    [`${own}.buffers.reads`]: misses * tps * seconds,
    [`${own}.wal.bytes`]: 100_000 * seconds,
    [`${own}.tables.events.live_tuples.min`]: rows,
    [`${own}.tables.events.live_tuples.max`]: later,
    [`${own}.tables.events.live_tuples.end`]: later,
    [`${own}.tables.events.bytes.min`]: rows * ROW_BYTES,
    [`${own}.tables.events.bytes.max`]: later * ROW_BYTES,
    [`${own}.tables.events.bytes.end`]: later * ROW_BYTES,
  };
  for (const group of groups) {
    const { name, rate } = group;
    Object.assign(metrics, {
      [`clients.${name}.outage.read`]: faults.length === 0 ? 0 : scenario.patroni ? 30 : 300,
      [`clients.${name}.offered.tps`]: rate,
      [`clients.${name}.throughput.tps`]: served * rate,
      [`clients.${name}.latency.p50`]: rate > 0 ? latencyOf(group) : null,
      [`clients.${name}.latency.p99`]: rate > 0 ? latencyOf(group) : null,
      [`clients.${name}.latency.count`]: served * rate * seconds,
      [`clients.${name}.unfinished`]: (1 - served) * rate * seconds,
      [`clients.${name}.queue.longest_wait`]: rate > 0 ? latencyOf(group) : 0,
    });
  }
  return metrics;
}
