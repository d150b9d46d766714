/** Turns the model's error into ranges of the figures that a decision rests on. */
import { formatBytes, significant } from '../kernel/format.ts';
import { type ErrorRange, hasMeasurements } from '../measure/error-ranges.ts';
import { isPoorMatch } from '../measure/match.ts';
import { PUBLISHED_ERRORS } from '../measure/published-errors.ts';
import { type Metrics, partsOf, read } from '../measure/reading.ts';
import type { FigureRange, RangeBasis, Ranges } from '../measure/result.ts';
import { type LimitKind, limitOf } from '../measure/utilization/limit.ts';
import {
  type GroupLoad,
  groupLoads,
  isDevice,
  resourcesOf,
  SATURATED,
} from '../measure/utilization/resources.ts';
import { metricsOf } from '../scenario/checks/expression.ts';
import type { Scenario } from '../scenario/model.ts';
import { errorOf, serverConfidence } from './confidence.ts';
import { regimeOf } from './regime.ts';

/** The limits that occur in the published results. */
const MEASURED_LIMITS: readonly LimitKind[] = [
  'cpu',
  'disk',
  'storage-node',
  'wal-flush',
  'locks',
  'round-trips',
];

/** A throughput that the model's error moves by less than this share is decided by its clients. */
const NEGLIGIBLE = 0.1;
/** A fault that stops reads or writes for this many seconds decides the run's figures. */
const INTERRUPTION = 1;

const THROUGHPUT = /^(?:(?:clients|transactions)\.[^.]+\.)?throughput\.\w+$/;
const TAIL = /^(?:(?:clients|transactions)\.[^.]+\.)?latency\.(?:\w+\.)?(p9\d+|max)$/;
const UTILIZATION = 'servers.<server>.{cpu,disk}.utilization';

/** Returns a result's `ranges`: for the figures of `slo`, and those of a run near a limit. */
export function rangesField(scenario: Scenario, metrics: Metrics): { ranges?: Ranges } {
  if (isPoorMatch({ match: scenario.measured?.match ?? null })) return {};
  const basis = rangeBasis(scenario, metrics);
  const downtime = downtimeOf(scenario, metrics);
  const isInterrupted = downtime >= INTERRUPTION;
  // A latency of the order of the downtime comes from the timers of the recovery.
  const isTimed = (name: string) =>
    isInterrupted && TAIL.test(name) && read(metrics).exceeds(name, downtime / 20);
  const names = [
    ...(isInterrupted || basis.limit === 'timers' ? [] : sensitiveMetrics(metrics, basis)),
    ...sloMetrics(scenario).filter((name) => !isTimed(name)),
  ];
  const figures = figureRanges(scenario, metrics, basis, names);
  return figures.length > 0 ? { ranges: { ...basis, figures } } : {};
}

/** Returns the names of the metrics in the scenario's `slo`. */
export function sloMetrics({ slo }: Scenario): string[] {
  return slo.flatMap(metricsOf).map(({ name }) => name);
}

/** Returns the limit of a run, with the regime and the error of the server nearest to it. */
export function rangeBasis(scenario: Scenario, metrics: Metrics): RangeBasis {
  const { servers } = scenario;
  const found = limitOf(metrics);
  const subjects = [found, ...resourcesOf(metrics)].map((each) => each?.subject ?? '');
  const server = [...subjects, ...servers.keys()].find((name) => servers.has(name))!;
  const isWait = found?.kind === 'round-trips' || found?.kind === 'locks';
  const limit = isWait && clientsSleep(scenario) ? 'timers' : (found?.kind ?? null);
  const confidence = serverConfidence(scenario, server, metrics, limit ?? 'cpu');
  return {
    ...confidence,
    regime: regimeOf(scenario, server, metrics),
    limit,
    isMeasured: hasMeasurements(confidence.error) && MEASURED_LIMITS.includes(limit ?? 'cpu'),
    hardware: hardwareOf(scenario),
  };
}

/** Returns the ranges of the measured throughputs, utilizations and tail latencies in `names`. */
export function figureRanges(
  scenario: Scenario,
  metrics: Metrics,
  basis: RangeBasis,
  names: readonly string[],
): FigureRange[] {
  const { error } = basis;
  return [...new Set(names)].flatMap((metric): FigureRange[] => {
    const value = read(metrics).value(metric);
    if (value === null) return [];
    const [server, device] = partsOf(metric, UTILIZATION) ?? [];
    if (server !== undefined && scenario.servers.has(server)) {
      const regime = regimeOf(scenario, server, metrics);
      const { machine } = scenario.hosts.get(scenario.servers.get(server)!.host)!;
      const own = errorOf(machine, scenario.measured, regime);
      const isKnown = hasMeasurements(own) && (device === 'cpu' || regime === 'large-data');
      const [low, high] = [own.low, own.high].map((ratio) => Math.min(1, value * ratio));
      return [isKnown ? figure(metric, value, low!, high!) : unmeasured(metric, value)];
    }
    if (TAIL.test(metric)) {
      const range = tailRange(metric, value, error);
      return [maySaturate(metrics, error) ? { ...range, high: null } : range];
    }
    if (!THROUGHPUT.test(metric)) return [];
    if (!hasMeasurements(error)) return [unmeasured(metric, value)];
    const [group] = partsOf(metric, 'clients.<clients>.throughput.<kind>') ?? [];
    const at = (ratio: number) => value * throughputFactor(metrics, ratio, group);
    return [figure(metric, value, at(error.high), at(error.low))];
  });
}

/**
 * Returns the range of a percentile of latency at a load that the real server sustains. It covers
 * both the published error of p99 and a server that is faster or slower by `error`.
 */
export function tailRange(metric: string, value: number, error: ErrorRange): FigureRange {
  const { tail } = PUBLISHED_ERRORS;
  const isCovered = ['p90', 'p95', 'p99'].includes(TAIL.exec(metric)![1]!);
  if (!tail || !isCovered || !hasMeasurements(error)) return unmeasured(metric, value);
  const low = Math.min(error.low, 1 / tail.high);
  return figure(metric, value, value * low, value * Math.max(error.high, 1 / tail.low));
}

export function isTailLatency(metric: string): boolean {
  return TAIL.test(metric);
}

function figure(metric: string, value: number, low: number, high: number): FigureRange {
  return { metric, value, low: significant(low, 4), high: significant(high, 4) };
}

function unmeasured(metric: string, value: number): FigureRange {
  return { metric, value, low: null, high: null };
}

/** Returns the metrics that matter without an `slo`: none if the error leaves throughput alone. */
function sensitiveMetrics(metrics: Metrics, { error, server, limit }: RangeBasis): string[] {
  const [least, most] = [error.high, error.low].map((ratio) => throughputFactor(metrics, ratio));
  if (limit === null || (least! > 1 - NEGLIGIBLE && most! < 1 + NEGLIGIBLE)) return [];
  const hasArrivals = groupLoads(metrics).some(({ isOpenLoop }) => isOpenLoop);
  const isOfDevice = hasArrivals && (limit === 'cpu' || limit === 'disk');
  const utilization = isOfDevice ? [`servers.${server}.${limit}.utilization`] : [];
  return ['throughput.tps', ...utilization, 'latency.p99'];
}

/**
 * Returns real throughput as a multiple of the simulated one, if all work really takes `ratio`
 * times as long. It is that of the client group `only`, or else of all groups.
 */
function throughputFactor(metrics: Metrics, ratio: number, only?: string): number {
  const device = resourcesOf(metrics).find(isDevice);
  const ceiling = device ? 1 / (device.utilization * ratio) : Number.POSITIVE_INFINITY;
  let [simulated, real] = [0, 0];
  for (const group of groupLoads(metrics)) {
    const own = read(metrics, `clients.${group.name}`);
    const done = own.amount('throughput.tps');
    if (done === 0 || (only !== undefined && only !== group.name)) continue;
    simulated += done;
    real += done * Math.min(ceiling, groupFactor(group, own.amount('offered.tps') / done, ratio));
  }
  return simulated > 0 ? real / simulated : 1;
}

/**
 * Applies the response time law to a closed loop. An open loop completes what arrives, which is
 * `offered` times its simulated throughput, until its sessions are all busy.
 */
function groupFactor({ busy, sessions, isOpenLoop }: GroupLoad, offered: number, ratio: number) {
  const share = busy / sessions;
  if (isOpenLoop) return Math.min(Math.max(1, offered), 1 / (share * ratio));
  return share >= SATURATED ? 1 / ratio : 1 / (1 - share + share * ratio);
}

/**
 * Whether arrivals may saturate the real server, so that their latency has no upper bound. Queueing
 * outgrows any fixed factor before a device is fully used, so `SATURATED` is the threshold.
 */
function maySaturate(metrics: Metrics, { high }: ErrorRange): boolean {
  const open = groupLoads(metrics).filter(({ isOpenLoop }) => isOpenLoop);
  return open.some(({ name }) => throughputFactor(metrics, high / SATURATED, name) < 1);
}

/** Returns the longest downtime that a fault caused, in seconds. */
function downtimeOf({ faults }: Scenario, metrics: Metrics): number {
  if (faults.length === 0) return 0;
  return read(metrics).ranked('outage.{read,write}')[0]?.value ?? 0;
}

function clientsSleep({ workload }: Scenario): boolean {
  const run = [...workload.clients.values()].flatMap((group) => group.run);
  return run.some(({ transaction }) => {
    const spec = workload.transactions.get(transaction);
    return spec?.kind === 'script' && /^\s*\\sleep\b/m.test(spec.script);
  });
}

/** Describes the hosts of all servers, so that equal hardware has equal text. */
function hardwareOf({ servers, hosts }: Scenario): string {
  const counts = new Map<string, number>();
  for (const { host, storage } of servers.values()) {
    const { instance, cores, speed, memoryBytes, disk, volume } = hosts.get(host)!.machine;
    const text = [
      instance?.name,
      `${cores} vCPUs of speed ${significant(speed, 3)}`,
      formatBytes(memoryBytes),
      storage.kind === 'local' ? disk.kind : storage.kind,
      volume.iops && `${volume.iops} IOPS`,
      volume.throughputBytesPerSecond && `${formatBytes(volume.throughputBytesPerSecond)}/s`,
    ]
      .filter(Boolean)
      .join(', ');
    counts.set(text, (counts.get(text) ?? 0) + 1);
  }
  const kinds = [...counts].map(([text, count]) => `${count} × ${text}`);
  return kinds.sort().join('; ');
}
