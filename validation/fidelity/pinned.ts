/**
 * Separates the costs of cold CPU caches, wake-ups and flushes in C2b, which measured one client
 * and its server pinned to the same core (`same`) or to different cores (`cross`).
 */
import { LINUX_SWITCHING } from '../../src/hardware/cores/switch-costs.ts';
import { type CalibrationData, missingFrom, type PinnedPoint } from './calibration-data.ts';
import { mean, slopeThroughOrigin } from './statistics.ts';

/** Statements of pgbench's builtin scripts, each a message with the prepared protocol. */
export const MESSAGES: Readonly<Record<string, number>> = {
  'select 1': 1,
  'select-only': 1,
  'simple-update': 5,
  'tpcb-like': 7,
};

type Column =
  'server_cpu_us_per_txn' | 'server_user_us' | 'server_sys_us' | 'client_cpu_us_per_txn' | 'p50';

/** The mean over repeats of one column of C2b; the median latency in microseconds. */
export function pinned(
  data: CalibrationData,
  workload: string,
  column: Column,
  placement: PinnedPoint['placement'] = 'same',
  sync: 'on' | 'off' = workload.startsWith('select') ? 'on' : 'off',
): number {
  const found = data.c2b.points.filter(
    (point) =>
      point.workload === workload && point.placement === placement && point.sync_commit === sync,
  );
  if (found.length === 0) {
    const missing = `${workload}, placement ${placement}, synchronous_commit ${sync}`;
    throw missingFrom(data, 'C2b', `there is no point of ${missing}`);
  }
  return mean(found.map((p) => (column === 'p50' ? p.lat.p50_ms * 1000 : p[column])));
}

export const WORKLOADS = ['select 1', 'select-only', 'simple-update', 'tpcb-like'];

/** The share of a process's cached data that is evicted by this much other work on its core. */
function gone(othersMicroseconds: number): number {
  return othersMicroseconds / (othersMicroseconds + LINUX_SWITCHING.halfWork / 1000);
}

/** A CPU burst, and the work that separates it from the previous burst of its kind. */
interface Burst {
  /** The share of the client's work for a transaction that lies in between. */
  readonly gap: number;
  /** Whether the previous burst was in the previous transaction, before its commit. */
  readonly overCommit: boolean;
}

/**
 * Statements with the same command tag share their CPU cache state (protocol/backend.ts). The
 * updates of tpcb-like are the second, fourth and fifth of seven statements.
 */
const UPDATES: readonly Burst[] = [
  { gap: 4 / 7, overCommit: true },
  { gap: 2 / 7, overCommit: false },
  { gap: 1 / 7, overCommit: false },
];

/**
 * The share of a transaction's cached data that is evicted by other work during it and at its
 * commit. `updateShare` is one update's share of tpcb-like's CPU time.
 */
function goneOf(workload: string, updateShare: number, others: number, atCommit = 0): number {
  const whole = gone(others + atCommit);
  if (workload !== 'tpcb-like') return whole;
  return UPDATES.reduce((sum, { gap, overCommit }) => {
    return sum + updateShare * (gone(gap * others + (overCommit ? atCommit : 0)) - whole);
  }, whole);
}

/** One update's share of tpcb-like, which is simple-update plus two updates. */
function updateShareOf(data: CalibrationData, refill: number): number {
  const of = (workload: string) => {
    const server = pinned(data, workload, 'server_cpu_us_per_txn');
    const client = pinned(data, workload, 'client_cpu_us_per_txn');
    return { server, client, cold: 1 + refill * gone(client) };
  };
  const few = of('simple-update');
  const many = of('tpcb-like');
  const fewWarm = few.server / few.cold;
  const warmer = refill * (goneOf('tpcb-like', 1, many.client) - gone(many.client));
  const update = (many.server - fewWarm * many.cold) / (2 * many.cold + warmer);
  return Math.min(1 / 3, Math.max(0, update / (fewWarm + 2 * update)));
}

/**
 * CPU time of a flush and of resuming after it: what synchronous_commit adds beyond the
 * proportional growth of user time.
 */
function flushWork(data: CalibrationData, workload: string): number {
  const of = (column: Column, sync: 'on' | 'off') => pinned(data, workload, column, 'same', sync);
  const growth = of('server_user_us', 'on') / of('server_user_us', 'off');
  const off = of('server_cpu_us_per_txn', 'off');
  return Math.max(0, of('server_cpu_us_per_txn', 'on') - off * growth);
}

interface Caches {
  /** The share that fully cold caches add to CPU time. */
  readonly refill: number;
  /** Going idle evicts as much as this many microseconds of other work. */
  readonly idleWork: number;
  /** One update's share of tpcb-like's CPU time. */
  readonly updateShare: number;
}

/**
 * Fits the cache model. In `same`, client and server evict some of each other's data, as do a flush
 * and the idle wait for it. In `cross` they do not, but each message finds an idle core. User time
 * shows these effects without the wake-ups. The two unknowns are fitted in turn, by least squares
 * over the workloads, until they converge.
 */
export function cachesOf(data: CalibrationData): Caches {
  const points = WORKLOADS.map((workload) => {
    const of = (column: Column, placement?: PinnedPoint['placement']) =>
      pinned(data, workload, column, placement);
    const client = of('client_cpu_us_per_txn');
    const cross = of('server_user_us', 'cross');
    const flushes = workload.startsWith('select')
      ? null
      : pinned(data, workload, 'server_user_us', 'same', 'on');
    const flush = flushes === null ? 0 : flushWork(data, workload);
    const messages = MESSAGES[workload]!;
    return { workload, messages, same: of('server_user_us'), client, cross, flushes, flush };
  });
  let caches: Caches = { refill: 1, idleWork: 100, updateShare: 0 };
  for (let turn = 0; turn < 400; turn++) {
    const { refill } = caches;
    const updateShare = updateShareOf(data, refill);
    const warm = points.map(
      ({ workload, same, client }) => same / (1 + refill * goneOf(workload, updateShare, client)),
    );
    const excess = (idleWork: number) =>
      points.reduce((sum, { workload, flushes, flush, client }, i) => {
        const cold = goneOf(workload, updateShare, client, idleWork + flush);
        const expected = warm[i]! * (1 + refill * cold);
        return flushes === null ? sum : sum + warm[i]! * (expected - flushes);
      }, 0);
    const idleWork = rootOf(excess);
    const cold = points.map(({ workload, messages, cross }, i): [number, number] => {
      const share = goneOf(workload, updateShare, messages * idleWork);
      return [warm[i]! * share, cross - warm[i]!];
    });
    const middle = (refill + slopeThroughOrigin(cold)) / 2;
    caches = { refill: Math.max(0.01, middle), idleWork, updateShare };
  }
  return caches;
}

/** The root of an increasing function between 0 and 10 ms, or the nearer end if there is none. */
function rootOf(grows: (microseconds: number) => number): number {
  let low = 0;
  let high = 10_000;
  for (let step = 0; step < 60; step++) {
    const middle = (low + high) / 2;
    if (grows(middle) < 0) low = middle;
    else high = middle;
  }
  return low;
}

/** Converts CPU time measured with `others` us of other work in between to warm-cache time. */
export function amongOthers(data: CalibrationData, microseconds: number, others: number): number {
  return microseconds / (1 + cachesOf(data).refill * gone(others));
}

/** Converts warm-cache CPU time to the time on a core that has been idle. */
export function onIdleCore(data: CalibrationData, warmMicroseconds: number): number {
  const { refill, idleWork } = cachesOf(data);
  return warmMicroseconds * (1 + refill * gone(idleWork));
}

/** The server's CPU time in `same`, without the cost of the client's evictions. */
export function warmServer(data: CalibrationData, workload: string): number {
  const client = pinned(data, workload, 'client_cpu_us_per_txn');
  const { refill, updateShare } = cachesOf(data);
  const cold = refill * goneOf(workload, updateShare, client);
  return pinned(data, workload, 'server_cpu_us_per_txn') / (1 + cold);
}

/** The client's CPU time in `same`, without the cost of the server's evictions. */
export function warmClient(data: CalibrationData, workload: string): number {
  const between = pinned(data, workload, 'server_cpu_us_per_txn') / MESSAGES[workload]!;
  const cold = cachesOf(data).refill * gone(between);
  return pinned(data, workload, 'client_cpu_us_per_txn') / (1 + cold);
}

/**
 * The latency of waking an idle core in us. A round trip has two in `cross`, and none in `same`.
 */
export function wakeup(data: CalibrationData): number {
  const { refill, idleWork } = cachesOf(data);
  const warm = warmServer(data, 'select 1') + warmClient(data, 'select 1');
  const cross = pinned(data, 'select 1', 'p50', 'cross') - warm * (1 + refill * gone(idleWork));
  return Math.max(0, cross / 2);
}

/** The part of a wake-up that is CPU time of the two processes, apart from cold caches. */
export function wakeupWork(data: CalibrationData): number {
  const { refill, idleWork } = cachesOf(data);
  const cross =
    pinned(data, 'select 1', 'server_cpu_us_per_txn', 'cross') +
    pinned(data, 'select 1', 'client_cpu_us_per_txn', 'cross');
  const warm = warmServer(data, 'select 1') + warmClient(data, 'select 1');
  const work = (cross - warm * (1 + refill * gone(idleWork))) / 2;
  return Math.min(wakeup(data), Math.max(0, work));
}

/**
 * CPU time of waking a process on another, busy core, as a share of that on an idle one. Two
 * processes exchanging 60 and 100 bytes over a Unix socket took 8.7 us of CPU per round trip on one
 * core and 31.5 on two idle ones; 32 pairs that kept both cores busy took 12.3 and 18.6. That is
 * 6.3 of 22.8 (minimum of seven runs, Linux 6.18 on another EPYC virtual machine).
 */
const BUSY_SHARE = 0.28;

/** CPU time of waking a process on another core that is busy. */
export function crossing(data: CalibrationData): number {
  const of = (placement: PinnedPoint['placement']) =>
    pinned(data, 'select 1', 'server_cpu_us_per_txn', placement) +
    pinned(data, 'select 1', 'client_cpu_us_per_txn', placement);
  return Math.max(0, (BUSY_SHARE * (of('cross') - of('same'))) / 2);
}

/**
 * A page fault's cost as a share of a select; C1 to C3 do not measure it. On another host with the
 * same CPU, a new and an old backend alternated on one core. 3,000 selects of the new one had 3,530
 * page faults of 5.8 us each, and a select took client and server 27.9 us (medians of eleven).
 */
const FAULT_SHARE = 0.21;

/** CPU time of a page fault in shared buffers. */
export function pageFault(data: CalibrationData): number {
  const of = (column: Column) => pinned(data, 'select-only', column);
  return FAULT_SHARE * (of('server_cpu_us_per_txn') + of('client_cpu_us_per_txn'));
}

/** The time a sleeping process needs to resume on an idle core, in us. */
export function resumeTime(data: CalibrationData): number {
  return wakeup(data) + goingToSleep(data);
}

/** CPU time of sleeping and resuming on an idle core. */
function goingToSleep(data: CalibrationData): number {
  return onIdleCore(data, pinned(data, 'select 1', 'server_sys_us') / 2);
}

/** The CPU time that a transaction's statements gain because the core idles during its commit. */
export function cooled(
  data: CalibrationData,
  workload: string,
): { server: number; client: number } {
  const { refill, idleWork, updateShare } = cachesOf(data);
  const client = pinned(data, workload, 'client_cpu_us_per_txn');
  const server = pinned(data, workload, 'server_cpu_us_per_txn');
  const messages = MESSAGES[workload]!;
  const atCommit = idleWork + flushWork(data, workload);
  const once = gone(server / messages + atCommit) - gone(server / messages);
  const more =
    goneOf(workload, updateShare, client, atCommit) - goneOf(workload, updateShare, client);
  return {
    server: warmServer(data, workload) * refill * more,
    client: (warmClient(data, workload) / messages) * refill * once,
  };
}

/** CPU time of the one flush of a synchronous commit, apart from resuming. */
export function flushCpu(data: CalibrationData): number {
  const added = (workload: string) =>
    pinned(data, workload, 'server_cpu_us_per_txn', 'same', 'on') -
    pinned(data, workload, 'server_cpu_us_per_txn') -
    cooled(data, workload).server;
  return Math.max(
    0,
    mean([added('simple-update'), added('tpcb-like')]) - wakeupWork(data) - goingToSleep(data),
  );
}

/**
 * CPU time of kernel threads per flush: the growth, with synchronous_commit on, of the CPU time
 * outside Postgres and pgbench. Null if it was not measured.
 */
export function flushInKernel(data: CalibrationData): number | null {
  const added = ['simple-update', 'tpcb-like'].map((workload) => {
    const of = (sync: string) =>
      data.c2b.points.filter(
        (point) =>
          point.workload === workload && point.placement === 'same' && point.sync_commit === sync,
      );
    const cores = (points: readonly PinnedPoint[]) =>
      mean(points.map((point) => point.foreign_cpu_cores ?? Number.NaN));
    const rate = mean(of('on').map(({ tps }) => tps ?? Number.NaN));
    return ((cores(of('on')) - cores(of('off'))) / rate) * 1e6;
  });
  const microseconds = mean(added);
  return Number.isNaN(microseconds) ? null : Math.max(0, microseconds);
}

/**
 * Interruptions of an uncontended process (timer ticks, devices, hypervisor steal): their mean
 * interval and duration in us. Both are exponential, so a share T / every x exp(-x / lasting) of
 * transactions of length T is delayed by more than x. The p99s of a short and a long transaction
 * determine both. Null if they show no interruptions.
 */
export function interruptions(data: CalibrationData): { every: number; lasting: number } | null {
  const of = (workload: string, sync: string) => {
    const points = data.c2b.points.filter(
      (point) =>
        point.workload === workload && point.placement === 'same' && point.sync_commit === sync,
    );
    const length = mean(points.map(({ lat }) => lat.p50_ms * 1000));
    return { length, longer: mean(points.map(({ lat }) => lat.p99_ms * 1000)) - length };
  };
  const short = of('select-only', 'on');
  const long = of('simple-update', 'off');
  const lasting = (long.longer - short.longer) / Math.log(long.length / short.length);
  if (!(lasting > 0) || !(short.longer > 0)) return null;
  return { every: (100 * short.length) / Math.exp(short.longer / lasting), lasting };
}
