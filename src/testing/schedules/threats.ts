/** Creates the threats to a hunt's invariants that the other patterns meet only by chance. */
import { MINUTE, type Nanoseconds, SECOND } from '../../kernel/time.ts';
import type { Threat } from '../../measure/invariants/threats.ts';
import type { PlainFault } from '../../run/reschedule.ts';
import { oneOf } from '../choices.ts';
import { isRecyclable, possibleThreats } from '../coverage/threats.ts';
import { dcsMembersOf, type Member } from '../roles.ts';
import type { Attack } from './attacks.ts';
import type { Schedule } from './schedule.ts';

/** Adds the faults that create a threat, or none if the hunt's limits or the load rule it out. */
type Recipe = (schedule: Schedule, primary: Member) => void;

/** The longest that a standby is kept away for WAL to be recycled. */
const LONGEST_ABSENCE = 33 * MINUTE;
/** A larger burst of writes would take too long to simulate. */
const LARGEST_BURST = 2 ** 30;
/** Long enough for a commit at a light load, and then for Patroni's default `loop_wait`. */
const PUBLICATION = 12 * SECOND;
/** Patroni's default `maximum_lag_on_failover`. Beyond it, a refusal to fail over is intended. */
const SLIGHT_LAG = 2 ** 20;

/** Returns the first of the `wanted` attacks that the hunt may draw. */
export function findAttack(
  { space }: Schedule,
  member: Member,
  ...wanted: `${Attack['kind']} ${Attack['part']}`[]
): Attack | undefined {
  const attacks = space.attacksOn(member);
  return wanted.flatMap((each) => attacks.filter((a) => `${a.kind} ${a.part}` === each))[0];
}

/** Returns a partition between a member and its `peers` only, which leaves it its clients. */
function findPartition(
  schedule: Schedule,
  member: Member,
  peers: readonly Member[],
): Attack | undefined {
  const attack = findAttack(schedule, member, 'partition host');
  const names = peers.flatMap(({ name, host }) => (host === member.host ? [] : [name, host]));
  const others = attack?.others.filter((name) => names.includes(name)) ?? [];
  return attack && others.length > 0 ? { ...attack, others } : undefined;
}

/** Waits for the cluster to recover, and returns its primary if another fault may follow. */
function awaitPrimary(schedule: Schedule, former: Member): Member | undefined {
  if (schedule.end === 0) return former;
  if (!schedule.hasRoom(1, 1) || schedule.recover() !== 'whole') return undefined;
  return schedule.holders('primary', former.name)[0];
}

/** The primary crashes during one commit, and stalls during another until the client gives up. */
function loseReply(schedule: Schedule, first: Member): void {
  const { pilot, phases } = schedule;
  const crash = findAttack(schedule, first, 'crash process');
  if (crash && pilot.awaitCommit(first.name, phases.safety)) schedule.inject(crash, SECOND);
  const primary = awaitPrimary(schedule, first);
  if (!primary) return;
  const stall = findAttack(schedule, primary, 'pause process', 'partition zone', 'partition host');
  if (stall && pilot.awaitCommit(primary.name, phases.safety))
    schedule.inject(stall, schedule.between(phases.failover / 8, phases.failover / 3));
}

/** One primary is replaced while pools still reach it, and the next vanishes without a reset. */
function strandPool(schedule: Schedule, first: Member): void {
  const peers = [...schedule.holders('standby', first.name), ...dcsMembersOf(schedule.scenario)];
  schedule.inject(findPartition(schedule, first, peers), schedule.failoverSpan());
  const primary = awaitPrimary(schedule, first);
  if (primary)
    schedule.inject(findAttack(schedule, primary, 'power_off host'), schedule.failoverSpan());
}

/** No standby receives the primary's last commits, and all are back once it has failed. */
function leaveStandbysBehind(schedule: Schedule, primary: Member): void {
  failAheadOf(schedule, primary, schedule.holders('standby', primary.name));
}

/** One standby receives the primary's last commits, but cannot take part in the failover. */
function sidelineCurrentStandby(schedule: Schedule, primary: Member): void {
  const [current, ...behind] = schedule.holders('standby', primary.name);
  const pause = current && findAttack(schedule, current, 'pause agent');
  if (pause && schedule.hasRoom(3, 1) && failAheadOf(schedule, primary, behind))
    schedule.inject(pause, schedule.failoverSpan());
}

/** Cuts some standbys off shortly before the primary fails. Returns false if that is ruled out. */
function failAheadOf(schedule: Schedule, primary: Member, behind: readonly Member[]): boolean {
  const partition = findPartition(schedule, primary, behind);
  const failure = findAttack(schedule, primary, 'power_off host', 'crash process');
  if (!partition || !failure || !schedule.hasRoom(2, 1)) return false;
  const lag = schedule.between(5 * SECOND, schedule.phases.failover / 4);
  schedule.inject(partition, lag + SECOND);
  schedule.wait(lag, lag);
  schedule.inject(failure, schedule.failoverSpan());
  return true;
}

/** The primary is lost for good, once it could publish a position that no successor has. */
function loseAheadOfStandbys(schedule: Schedule, primary: Member): void {
  // Cutting off more than the possible successors may also cost the primary its DCS majority.
  const synchronous = schedule.holders('synchronous-standby', primary.name);
  const behind = synchronous.length > 0 ? synchronous : schedule.holders('standby', primary.name);
  const partition = findPartition(schedule, primary, behind);
  if (!partition || !schedule.space.lossOf(primary)) return;
  loseAheadOf(schedule, primary, partition, schedule.between(PUBLICATION, 1.25 * PUBLICATION));
}

/**
 * Keeps standbys away for `lag`, and loses the primary for good just before they return. It stays
 * if the HA manager would be right to refuse a failover.
 */
export function loseAheadOf(
  schedule: Schedule,
  primary: Member,
  absence: Attack | undefined,
  lag: Nanoseconds,
): void {
  const { pilot, space } = schedule;
  const loss = space.lossOf(primary);
  if (!absence || !loss || !schedule.hasRoom(2, Math.max(1, lag / schedule.phases.failover)))
    return;

  const flushed = (): number => pilot.instanceOf(primary.name).server.wal.flushed.value;
  const standbyNames = (): string => pilot.instanceOf(primary.name).syncRep.setting;
  const [received, names] = [flushed(), standbyNames()];
  schedule.inject(absence, lag + SECOND);
  schedule.wait(lag, lag);

  // A manager that has dropped its synchronous standby refuses a failover on purpose.
  if (standbyNames() !== names) return;
  const isCurrent = absence.part === 'agent' || flushed() - received < SLIGHT_LAG;
  if (schedule.leads(primary.name) && isCurrent) schedule.add(loss);
}

/** A standby stays away until its WAL can be recycled. If it never returns, the primary is lost. */
function outlastWal(schedule: Schedule, primary: Member): void {
  const { pilot, choices, space } = schedule;
  const standbys = schedule.holders('standby', primary.name);
  if (standbys.length === 0) return;
  const away = findAttack(schedule, oneOf(choices, standbys), 'power_off host', 'partition host');
  const absence = away && planAbsence(schedule, primary);
  if (!absence) return;

  schedule.inject(away, absence.span);
  schedule.wait(SECOND, SECOND);
  schedule.add(absence.burst);

  const loss = space.lossOf(primary);
  if (!loss || !schedule.hasRoom(1, 2) || schedule.recover() !== 'degraded') return;
  if (pilot.hasLostStandby() && schedule.leads(primary.name)) schedule.add(loss);
}

interface Absence {
  readonly span: Nanoseconds;
  /** Null if the clients write enough. */
  readonly burst: PlainFault | null;
}

/** Returns what it takes for a checkpoint to recycle the current WAL; null if that is too much. */
function planAbsence(schedule: Schedule, primary: Member): Absence | null {
  const { pilot, phases, space } = schedule;
  const { wal, settings, host } = pilot.instanceOf(primary.name).server;
  const [from, needed] = [pilot.now, wal.flushed.value];
  const bytes = settings.wal_keep_size + wal.segmentBytes - (needed % wal.segmentBytes);
  const fillTime = bytes / (wal.bytes / from);

  // The next checkpoint starts within one interval, and recycles files when it ends within another.
  const span = 2 * settings.checkpoint_timeout + phases.failover;
  const size = bytes + wal.segmentBytes;
  const fitsTime = span <= LONGEST_ABSENCE && schedule.hasRoom(2, span / phases.failover);
  // A full disk would be another fault.
  const fitsDisk = size <= LARGEST_BURST && host.disk.walSpace.hasRoom(2 * size);
  const isLight = fillTime > settings.checkpoint_timeout;
  const burst = isLight && fitsTime && fitsDisk && space.burstOn(primary.name, size);
  if (burst) return { span, burst };
  if (fillTime >= LONGEST_ABSENCE) return null;

  const isDue = (): boolean => isRecyclable(pilot.instanceOf(primary.name), needed);
  const canWait = (): boolean => pilot.now - from < LONGEST_ABSENCE && schedule.hasRoom(1, 0);
  while (!isDue() && canWait()) pilot.now += SECOND;
  const rest = Math.min(settings.checkpoint_timeout, pilot.now - from) + phases.failover;
  const absence = isDue() ? { span: pilot.now - from + rest, burst: null } : null;
  pilot.rewind(from);
  return absence;
}

const RECIPES: Readonly<Partial<Record<Threat, readonly Recipe[]>>> = {
  'lost-reply': [loseReply],
  'stale-pool': [strandPool],
  'standby-behind': [leaveStandbysBehind, loseAheadOfStandbys, sidelineCurrentStandby],
  'recycled-wal': [outlastWal],
};

/** Creates the threat whose turn it is. Returns false if that adds no fault. */
export function createThreat(schedule: Schedule, turn: number): boolean {
  const { scenario, pilot, eligible, aims } = schedule;
  const recipes = possibleThreats(scenario, aims).flatMap((each) => RECIPES[each] ?? []);
  // The threats come first in a round, and leave at least half of its turns to other schedules.
  const turnsPerRound = 2 * Object.values(RECIPES).flat().length;
  const recipe = recipes[turn % turnsPerRound];
  const server = eligible[Math.floor(turn / turnsPerRound) % eligible.length]!;
  const [primary] = recipe ? schedule.holders('primary', server) : [];
  const given = pilot.faults.length;
  if (recipe && primary) recipe(schedule, primary);
  return pilot.faults.length > given;
}
