/**
 * The watchdog of one process. The processes that reach each other elect a leader, with or without
 * a quorum. The leader counts their votes for a detach, and has the delegate address while it has
 * a quorum. Each process acts once a second, and a message arrives at once or not at all,
 * unless it is queued behind a leader's beacon that TCP has yet to retransmit.
 * Source: watchdog/watchdog.c; watchdog/wd_lifecheck.c; main/pool_internal_comms.c.
 */
import { retransmittedAt } from '../../hardware/timer-wheel.ts';
import { type Nanoseconds, NEVER, type Process, SECOND } from '../../kernel/index.ts';
import type { VirtualAddress } from '../../routing/virtual-address.ts';
import type { PgpoolContext } from './context.ts';
import type { Detach } from './failover.ts';
import type { Pgpool } from './pgpool.ts';

export interface WatchdogCluster {
  readonly members: Watchdog[];
  readonly delegate: { readonly address: VirtualAddress; readonly takeover: Nanoseconds } | null;
}

/** The votes to detach one backend. */
interface Ballot {
  readonly first: Detach;
  readonly endsAt: Nanoseconds;
  readonly voters: Set<Watchdog>;
  votes: number;
}

/** The wait for the leader's answer to a request. */
const REPLY_TIMEOUT = 5 * SECOND;
const BEACON_INTERVAL = 10 * SECOND;
/** A standby that has had no message from its leader for this long joins the cluster again. */
const LEADER_SILENCE = 3 * BEACON_INTERVAL;
/** Missed beacons lose a process whatever the life check allows. */
const BEACON_LIMIT = 40 * SECOND;
/** Joining, standing and declaring each wait 4 s for a silent process that is not lost yet. */
export const ELECTION_TIMEOUT = 13 * SECOND;
/** A process that no peer answers waits 4 s to join and 4 s to stand, and then leads. */
const LONE_ELECTION = 9 * SECOND;
/** The wait for a vote. It expired in half of the elections that were measured on 4.3.5. */
const VOTE_TIMEOUT = 4 * SECOND;
/** A rejected candidate answers no other for this long. */
const ISOLATION = 10 * SECOND;
/** Linux keeps an ARP entry for 15 to 45 s, and then waits 5 s and probes for 3 s (arp(7)). */
const ARP_EXPIRY = [23 * SECOND, 53 * SECOND] as const;
const LEAST_BALLOT_TIME = 15 * SECOND;

export class Watchdog {
  readonly pgpool: Pgpool;
  /** Itself on a leader; null during an election. */
  leader: Watchdog | null = null;
  /** Whether it is a leader with a quorum. */
  isEscalated = false;
  private readonly cluster: WatchdogCluster;
  private readonly context: PgpoolContext;
  private readonly priority: number;
  /** It has resigned, and has the lowest priority until the election is over. */
  private hasResigned = false;
  private startedAt: Nanoseconds = 0;
  /** When `leader` last changed. */
  private since: Nanoseconds = 0;
  private standsFor: Nanoseconds = 0;
  private isolatedUntil: Nanoseconds = 0;
  /** The last heartbeat of each peer, which needs only one direction, and its last reply. */
  private readonly receivedAt = new Map<Watchdog, Nanoseconds>();
  private readonly repliedAt = new Map<Watchdog, Nanoseconds>();
  /** A `silent` process is found again only by a life check. */
  private readonly lost = new Map<Watchdog, 'silent' | 'closed'>();
  private readonly standbys = new Set<Watchdog>();
  /** By the backend's number. */
  private readonly ballots = new Map<number, Ballot>();
  private replyDueAt: Nanoseconds = NEVER;
  private announcesAt: Nanoseconds = NEVER;
  /** The time of its beacons within their interval. */
  private readonly beaconPhase: Nanoseconds;
  /** A leader whose messages wait for the retransmission of a beacon. */
  private stalled: { readonly leader: Watchdog; readonly until: Nanoseconds } | null = null;

  constructor(cluster: WatchdogCluster, pgpool: Pgpool, priority: number) {
    this.cluster = cluster;
    this.pgpool = pgpool;
    this.context = pgpool.context;
    this.priority = priority;
    const random = this.context.sim.random(`pgpool/beacons/${pgpool.title}`);
    this.beaconPhase = Math.round(BEACON_INTERVAL * random.uniform());
    pgpool.watchdog = this;
    pgpool.context.host.onPowerOn(() => cluster.delegate?.address.giveUp(pgpool.target));
  }

  beginInService(leader: Watchdog): void {
    const { host, group, random, settings } = this.context;
    this.leader = leader;
    this.isEscalated = leader === this;
    if (leader !== this) leader.standbys.add(this);
    host.spawn(this.run(random.integer(0, settings.wd_interval), true), group);
  }

  restart(): void {
    const { sim, host, group, settings } = this.context;
    this.startedAt = this.isolatedUntil = sim.now;
    this.isEscalated = this.hasResigned = false;
    this.follow(null);
    this.stalled = null;
    this.lost.clear();
    this.receivedAt.clear();
    this.repliedAt.clear();
    for (const peer of this.peers) if (!this.reaches(peer)) this.lost.set(peer, 'closed');
    host.spawn(this.run(10 * settings.wd_interval, false), group);
  }

  /** Returns the leader if it answers. One that does not is lost a few seconds later. */
  callLeader(): Watchdog | null {
    const { leader } = this;
    if (leader === null || leader === this) return leader;
    if (this.reaches(leader)) return leader.leader === leader ? leader : null;
    this.replyDueAt = Math.min(this.replyDueAt, this.context.sim.now + REPLY_TIMEOUT);
    return null;
  }

  /** Whether a request to a silent leader still blocks its sender. */
  get awaitsLeader(): boolean {
    return this.replyDueAt < NEVER;
  }

  /** A request is dropped while there is no leader. */
  requestDetach(request: Detach): void {
    this.callLeader()?.countVote(this, request);
  }

  /** Tells the standbys that the status of a backend has changed. */
  announceChange(): void {
    for (const each of this.standbys) if (this.reaches(each)) each.pgpool.failover.requestSync();
  }

  private get peers(): Watchdog[] {
    return this.cluster.members.filter((each) => each !== this);
  }

  private get isAwake(): boolean {
    return this.pgpool.isRunning && !this.context.group.frozen;
  }

  private get majority(): number {
    const half = this.cluster.members.length / 2;
    const takesHalf = this.context.settings.enable_consensus_with_half_votes;
    return takesHalf ? Math.ceil(half) : Math.floor(half) + 1;
  }

  private sinceBeacon(at: Nanoseconds): Nanoseconds {
    return (at + BEACON_INTERVAL - this.beaconPhase) % BEACON_INTERVAL;
  }

  private reachesHost({ context: { host: other } }: Watchdog): boolean {
    const { network, host } = this.context;
    return network.path(host, other).open && network.path(other, host).open;
  }

  private reaches(peer: Watchdog): boolean {
    const isStalled = this.stalled?.leader === peer && this.context.sim.now < this.stalled.until;
    return peer.isAwake && this.reachesHost(peer) && !isStalled;
  }

  /**
   * Applies the leader's beacons after a silence. A lost one holds up the connection until TCP
   * retransmits it, at intervals that double (watchdog_state_machine_standby, tcp_timer.c).
   */
  private checkBeacons(leader: Watchdog): void {
    const { sim, network, host, log } = this.context;
    const repliedAt = this.repliedAt.get(leader) ?? this.since;
    const sinceLast = leader.sinceBeacon(repliedAt);
    const missedAt = repliedAt - sinceLast + BEACON_INTERVAL;
    if (sim.now <= missedAt || !leader.isAwake || leader.lost.has(this)) return;
    const path = network.path(leader.context.host, host);
    if (path.openSince(repliedAt)) return;
    if (path.open && (this.stalled?.until ?? 0) <= missedAt)
      this.stalled = { leader, until: retransmittedAt(missedAt, sim.now) };
    if (sim.now < repliedAt - sinceLast + LEADER_SILENCE) return;
    log(`has had no beacon from ${leader.pgpool.title} for 30 s, and joins the cluster again`);
    this.follow(null);
    // It reports its new state at once, over a connection of its own (set_state).
    if (this.reachesHost(leader) && leader.standbys.delete(this)) leader.updateQuorum();
  }

  /**
   * Ends a stall. A process that has become a leader meanwhile gives way to the old beacon, which
   * claims a quorum. A sender without one has given way too, because a new leader declares itself
   * before it updates its own quorum status (set_state, I_am_leader_and_cluster_in_split_brain).
   */
  private receiveStalled(sender: Watchdog): void {
    this.stalled = null;
    if (this.leader !== this) return;
    if (sender.leader === sender && !sender.isEscalated) sender.giveWay(this);
    this.giveWay(sender);
  }

  /** After a start, the life check waits ten intervals at a time until it has seen every peer. */
  private *run(firstLifeCheck: Nanoseconds, isReady: boolean): Process {
    const { sim, settings } = this.context;
    let lifeCheckAt = sim.now + firstLifeCheck;
    for (yield sim.hold(firstLifeCheck % SECOND); ; yield sim.hold(SECOND)) {
      const isDue = sim.now >= lifeCheckAt;
      isReady ||= isDue && this.receivedAt.size === this.peers.length;
      if (isDue) lifeCheckAt = sim.now + (isReady ? 1 : 10) * settings.wd_interval;
      if (this.leader !== null && this.leader !== this) this.checkBeacons(this.leader);
      for (const peer of this.peers) this.observe(peer, isDue && isReady);
      if (this.stalled && this.reaches(this.stalled.leader))
        this.receiveStalled(this.stalled.leader);
      const { leader } = this;
      if (leader === null) this.elect();
      else if (leader === this) this.lead();
      else if (this.lost.has(leader) || (this.reaches(leader) && !leader.standbys.has(this)))
        this.follow(null);
    }
  }

  private observe(peer: Watchdog, isLifeCheck: boolean): void {
    const { sim, network, host, settings, log } = this.context;
    const { lost, receivedAt, repliedAt } = this;
    const isQuery = settings.wd_lifecheck_method === 'query';
    const isSent = peer.isAwake && network.path(peer.context.host, host).open;
    if (isQuery ? this.reaches(peer) : isSent)
      receivedAt.set(peer, sim.now - (sim.now % settings.wd_heartbeat_keepalive));
    const isUnanswered = peer === this.leader && sim.now >= this.replyDueAt;
    if (this.reaches(peer)) {
      repliedAt.set(peer, sim.now);
      if (peer === this.leader) this.replyDueAt = NEVER;
      if ((isLifeCheck || lost.get(peer) === 'closed') && lost.delete(peer)) this.isolatedUntil = 0;
      return;
    }
    const silence = sim.now - (receivedAt.get(peer) ?? this.startedAt);
    const limit = isQuery
      ? (settings.wd_life_point - 1) * settings.wd_interval
      : settings.wd_heartbeat_deadtime;
    const isClosed = !peer.pgpool.isRunning && this.reachesHost(peer);
    const isSilent = isLifeCheck && silence > limit;
    const isMissed = sim.now - (repliedAt.get(peer) ?? this.startedAt) > BEACON_LIMIT;
    if (!isClosed && !isSilent && !isUnanswered && !isMissed) return;
    if (!lost.has(peer)) log(`has lost ${peer.pgpool.title}`);
    lost.set(peer, isSilent || (lost.get(peer) === 'silent' && !isClosed) ? 'silent' : 'closed');
  }

  /** The highest priority wins, and among equals the process that has run for longest. */
  private elect(): void {
    const { sim, log } = this.context;
    const known = this.peers.filter((each) => !this.lost.has(each));
    const reached = known.filter((each) => this.reaches(each));
    const present = reached.filter((each) => sim.now >= each.isolatedUntil);
    const least = present.length === 0 ? LONE_ELECTION : SECOND;
    const wait = reached.length < known.length ? ELECTION_TIMEOUT : least;
    if (sim.now < Math.max(this.since + wait, this.isolatedUntil)) return;
    const leader = present.find((each) => each.leader === each);
    if (leader !== undefined) {
      if (leader.lost.has(this)) return;
      this.follow(leader);
      leader.standbys.add(this);
      leader.updateQuorum();
      this.pgpool.failover.requestSync();
      return;
    }
    // A standby that still has a leader rejects every candidate.
    if (present.some((each) => each.leader !== null)) {
      this.isolatedUntil = sim.now + ISOLATION;
      return;
    }
    const rank = (each: Watchdog) => (each.hasResigned ? -1 : each.priority);
    const candidates = this.cluster.members.filter((m) => m === this || present.includes(m));
    candidates.sort((a, b) => rank(b) - rank(a) || a.startedAt - b.startedAt);
    if (candidates[0] !== this || sim.now < this.since + this.standsFor) return;
    const isAlone = reached.length + 1 < this.majority;
    log(`becomes the leader of the watchdog${isAlone ? ', without a quorum' : ''}`);
    this.follow(this);
    this.updateQuorum();
  }

  private lead(): void {
    const { sim, log } = this.context;
    const { pgpool, standbys } = this;
    for (const each of standbys)
      if (this.lost.has(each) || (this.reaches(each) && each.leader !== this))
        standbys.delete(each);
    this.updateQuorum();
    if (sim.now >= this.announcesAt) {
      this.announcesAt = NEVER;
      this.cluster.delegate!.address.announce(pgpool.target, sim.now);
      log('acquires the delegate address');
    }
    for (const [id, { endsAt, voters }] of this.ballots) {
      if (sim.now < endsAt) continue;
      this.ballots.delete(id);
      if (!voters.has(this) || pgpool.primary || pgpool.failover.quarantinedPrimary?.id !== id)
        continue;
      log('resigns as the leader, because no majority agrees that the primary has failed');
      this.follow(null);
      this.hasResigned = true;
      return;
    }
    const rival = this.peers.find((each) => each.leader === each && this.reaches(each));
    if (rival === undefined || this.lost.has(rival)) return;
    // Two leaders notice each other at a beacon of either (watchdog_state_machine_coordinator).
    if ([this, rival].every((each) => each.sinceBeacon(sim.now) >= SECOND)) return;
    const lead =
      Number(this.isEscalated) - Number(rival.isEscalated) ||
      standbys.size - rival.standbys.size ||
      rival.since - this.since;
    if (lead <= 0) this.giveWay(rival);
  }

  private giveWay(rival: Watchdog): void {
    this.context.log(`gives way to ${rival.pgpool.title}, which is a leader too`);
    this.follow(null);
  }

  private follow(leader: Watchdog | null): void {
    this.leader = leader;
    this.since = this.context.sim.now;
    this.standsFor = this.context.random.chance(0.5) ? SECOND + VOTE_TIMEOUT : 0;
    this.replyDueAt = this.announcesAt = NEVER;
    if (leader !== null) this.hasResigned = false;
    this.standbys.clear();
    this.ballots.clear();
    this.deescalate();
  }

  private updateQuorum(): void {
    const { pgpool } = this;
    const { delegate } = this.cluster;
    const hasQuorum = this.standbys.size + 1 >= this.majority;
    if (hasQuorum === this.isEscalated) return;
    this.context.log(hasQuorum ? 'has a quorum' : 'has lost its quorum');
    if (!hasQuorum) {
      this.deescalate();
      return;
    }
    this.isEscalated = true;
    if (delegate) this.announcesAt = this.context.sim.now + delegate.takeover;
    for (const backend of pgpool.backends)
      if (backend.status === 'quarantined') pgpool.failover.enqueue({ kind: 'release', backend });
  }

  private deescalate(): void {
    const { delegate } = this.cluster;
    if (this.isEscalated && delegate) {
      delegate.address.withdraw(this.pgpool.target, this.context.random.integer(...ARP_EXPIRY));
      this.context.log('releases the delegate address');
    }
    this.isEscalated = false;
    this.announcesAt = NEVER;
  }

  /** A voter quarantines the backend if there is no quorum, or if it has to ask a second time. */
  private countVote(voter: Watchdog, request: Detach): void {
    const { settings } = this.context;
    const { pgpool } = this;
    const { id } = request.backend;
    let agreed: Detach | null = request;
    if (!request.isConfirmed && settings.failover_when_quorum_exists) {
      const isRepeated = this.ballots.get(id)?.voters.has(voter);
      if (
        !this.isEscalated ||
        (isRepeated && !settings.allow_multiple_failover_requests_from_node)
      ) {
        const lack = this.isEscalated ? 'no majority agrees yet' : 'the watchdog has no quorum';
        const why = `${request.why}, and ${lack}`;
        voter.pgpool.failover.enqueue({ ...request, kind: 'quarantine', why });
        return;
      }
      if (settings.failover_require_consensus) agreed = this.addVote(voter, request);
    }
    if (agreed)
      pgpool.failover.enqueue({ ...agreed, kind: 'detach', backend: pgpool.backends[id]! });
  }

  /** Returns the ballot's first request once a majority agrees, and otherwise null. */
  private addVote(voter: Watchdog, request: Detach): Detach | null {
    const { sim, settings } = this.context;
    const { ballots } = this;
    const { id } = request.backend;
    const retries = settings.health_check_max_retries * settings.health_check_retry_delay;
    const endsAt = sim.now + Math.max(LEAST_BALLOT_TIME, settings.health_check_period + retries);
    const ballot = ballots.get(id) ?? { first: request, endsAt, voters: new Set(), votes: 0 };
    ballots.set(id, ballot);
    ballot.voters.add(voter);
    if (++ballot.votes >= this.majority) {
      ballots.delete(id);
      return ballot.first;
    }
    // A process that has the backend in quarantine no longer asks by itself.
    const witness = [this, ...this.standbys].find(
      (each) =>
        !ballot.voters.has(each) &&
        each.pgpool.backends[id]!.status === 'quarantined' &&
        (each === this || this.reaches(each)),
    );
    return witness ? this.addVote(witness, request) : null;
  }
}
