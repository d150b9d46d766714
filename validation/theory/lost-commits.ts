/**
 * The acknowledged commits that a failover loses under asynchronous replication. The local flush
 * wakes both the backend, which answers its client, and the walsender. A power loss destroys the
 * WAL that has not left the host; the rest arrives. By Little's law, the commits at risk at a
 * random instant are (rate) x (time from the answer to sending the WAL), plus the one-way delay if
 * the network is cut at the same instant. A synchronous standby loses none. The same run without
 * the fault shows exactly which commits are at risk, including those that a busy walsender batches.
 *
 * The load is short and high, with spare CPU and bandwidth, warm caches and no full-page images, so
 * the rate is steady. Each seed draws its own fault time.
 */
import {
  MICROSECOND,
  MILLISECOND,
  type Nanoseconds,
  Random,
  SECOND,
} from '../../src/kernel/index.ts';
import { Ledger } from '../../src/measure/loss/ledger.ts';
import { type Estimate, estimate } from '../../src/measure/statistics/estimates.ts';
import type { Lsn } from '../../src/postgres/lsn.ts';
import { digits, type Figure } from './figure.ts';
import { play, scenarioOf } from './world.ts';

const ONE_WAY = 1 * MILLISECOND;
/** The range of fault times. All sessions are running by its start. */
const EARLIEST = 30 * MILLISECOND;
const LATEST = 50 * MILLISECOND;

/** From the backend to its client. It has no jitter, because the sessions' think times vary. */
const CLIENT_ONE_WAY = 10 * MICROSECOND;

/** The bandwidth of the interfaces, in bits per nanosecond. */
const GIGABITS = 100;

const BASE = `
duration: 32s
network:
  zones: {a: us-east-1, b: us-east-1, c: us-east-1}
  rtt: {same-zone: 0.02ms, same-region: 2ms}
hardware:
  db: {cores: 64, memory: 64GB, network: ${GIGABITS}Gbit, disk: {kind: nvme, fsync: 0.02ms},
    profile: {processor: {cache_refill: 0}, costs: {wal_sender: 50us}}} # 9 us: few would be lost
postgresql: {full_page_writes: off}
hosts:
  e1: {zone: b}
  e2: {zone: c}
  e3: {zone: c}
servers:
  pg1: {zone: a}
  pg2: {zone: b, standby_of: pg1}
patroni: {ttl: 20, loop_wait: 1, retry_timeout: 3}
etcd:                                # elsewhere, so that its leader never goes with the primary
  election-timeout: 5000
  heartbeat-interval: 500
  members:
    - {name: e1, host: e1}
    - {name: e2, host: e2}
    - {name: e3, host: e3}
workload:
  transactions: {write: {builtin: simple-update}}
  clients:
    app: {zone: a, count: 16, run: write, protocol: prepared, connect: pg1, think: {mean: 10us}}
`;

const POWER_OFF = (at: string) => `faults:\n  - {at: ${at}, power_off: pg1}\n`;
const CUT_AND_POWER_OFF = (at: string) =>
  `faults:\n  - {at: ${at}, partition: [[a], [b, c]]}\n  - {at: ${at}, power_off: pg1}\n`;
const SYNC = ['patroni.synchronous_mode=true', 'postgresql.synchronous_commit="on"'];

export interface Losses {
  readonly seeds: number;
  /** Acknowledged commits per second before the fault. */
  readonly rate: number;
  /** The mean number of commits at risk at the time of the fault. */
  readonly expected: number;
  /** Lost commits per run, with a 95% confidence interval. */
  readonly lost: Estimate;
  readonly most: number;
  /** Runs that lost a different number of commits than were at risk. */
  readonly surprises: number;
  /** Runs that ended with the standby as primary. */
  readonly failovers: number;
}

export function lossesByPowerOff(seeds: readonly number[]): Losses {
  return losses(seeds, POWER_OFF, [], 0);
}

export function lossesByCutAndPowerOff(seeds: readonly number[]): Losses {
  return losses(seeds, CUT_AND_POWER_OFF, [], ONE_WAY);
}

/** Losses in synchronous mode after a power loss, with a simultaneous network cut if `cut`. */
export function lossesWithSynchronousMode(seeds: readonly number[], cut: boolean): Losses {
  return losses(seeds, cut ? CUT_AND_POWER_OFF : POWER_OFF, SYNC, 0);
}

export function lostCommitFigures(count: number): Figure[] {
  const seeds = Array.from({ length: count }, (_, i) => i + 1);
  return [
    figure('power loss', lossesByPowerOff(seeds)),
    figure('power loss and network cut', lossesByCutAndPowerOff(seeds)),
    never('power loss', lossesWithSynchronousMode(seeds, false)),
    never('power loss and network cut', lossesWithSynchronousMode(seeds, true)),
  ];
}

function figure(what: string, { seeds, expected, lost, surprises, failovers }: Losses): Figure {
  const low = lost.low ?? lost.mean;
  const high = lost.high ?? lost.mean;
  return {
    what: `lost commits per run, ${what}: ${seeds} seeds`,
    bound: `at risk: ${digits(expected)}, in each seed`,
    found: `${digits(lost.mean)} (95%: ${digits(low)} to ${digits(high)})`,
    holds: failovers === seeds && surprises === 0,
  };
}

function never(what: string, { seeds, most, failovers }: Losses): Figure {
  return {
    what: `lost commits in synchronous_mode, ${what}: ${seeds} seeds`,
    bound: '0 in every seed',
    found: `at most ${most}`,
    holds: failovers === seeds && most === 0,
  };
}

function losses(
  seeds: readonly number[],
  faults: (at: string) => string,
  set: readonly string[],
  onTheWay: Nanoseconds,
): Losses {
  const lost: number[] = [];
  let answers = 0;
  let atStake = 0;
  let surprises = 0;
  let failovers = 0;
  for (const seed of seeds) {
    const at = new Random(`fault ${seed}`).integer(EARLIEST, LATEST);
    const run = runOnce(`${BASE}${faults(`${at / MICROSECOND}us`)}`, set, seed);
    lost.push(run.lost);
    const calm = undisturbed(set, seed);
    answers += calm.length;
    const arrives = ({ sent, wire }: Sending) => (onTheWay > 0 ? sent + wire + onTheWay : sent);
    const due = calm.filter((each) => each.answered <= at && arrives(each) > at).length;
    atStake += due;
    if (due !== run.lost) surprises++;
    if (run.promoted) failovers++;
  }
  return {
    seeds: seeds.length,
    rate: answers / seeds.length / ((LATEST - EARLIEST + ONE_WAY) / SECOND),
    expected: atStake / seeds.length,
    lost: estimate(lost)!,
    most: Math.max(...lost),
    surprises,
    failovers,
  };
}

function runOnce(text: string, set: readonly string[], seed: number) {
  return play(scenarioOf(text, set), seed, (observed) => {
    const ledger = new Ledger(observed);
    return () => {
      const { all, survivors } = ledger.report;
      const promoted = survivors[0]!.index === 1 && survivors[0]!.state === 'primary';
      return { lost: all.lost, promoted };
    };
  });
}

interface Sending {
  readonly sent: Nanoseconds;
  /** The transmission time of the message. */
  readonly wire: Nanoseconds;
}

/** Returns when each commit was answered and its WAL sent, in the same run without a fault. */
function undisturbed(set: readonly string[], seed: number) {
  const scenario = scenarioOf(BASE, [...set, `duration=${(LATEST + 5 * MILLISECOND) / 1e6}ms`]);
  return play(scenario, seed, ({ workload, postgres }) => {
    const answers: { answered: Nanoseconds; lsn: Lsn }[] = [];
    const sendings: (Sending & { end: Lsn })[] = [];
    workload.commitAcknowledged.observe((at, _session, _branch, lsn) => {
      const answered = at - CLIENT_ONE_WAY;
      if (answered > EARLIEST - ONE_WAY && answered <= LATEST) answers.push({ answered, lsn });
    });
    postgres.sent.observe((sent, _standby, end) => {
      const bytes = end - (sendings.at(-1)?.end ?? end);
      sendings.push({ sent, end, wire: (8 * bytes) / GIGABITS });
    });
    const sendingOf = (lsn: Lsn) => sendings.find(({ end }) => end >= lsn)!;
    return () => answers.map(({ answered, lsn }) => ({ answered, ...sendingOf(lsn) }));
  });
}
