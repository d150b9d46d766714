import {
  handleVoteReply,
  handleVoteRequest,
  ignoresCandidates,
  startElection,
} from './election.ts';
import { type Entry, type HardState, type Message, NONE, type NodeId } from './messages.ts';
import {
  accept,
  appendEntries,
  broadcastAppend,
  broadcastHeartbeat,
  checkQuorum,
  handleAppend,
  handleAppendReply,
  handleHeartbeat,
  handleHeartbeatReply,
  handleReadIndex,
} from './replication.ts';
import {
  type Persisted,
  type RaftConfig,
  type RaftRole,
  RaftState,
  type ReadState,
} from './state.ts';

/** The leader known to a node, and the node's role. */
export interface SoftState {
  readonly leader: NodeId;
  readonly role: RaftRole;
}

/**
 * The work that a node requests, in order: a leader may send `messages` immediately (so its disk
 * works in parallel with its followers', thesis 10.2.1); make `entries` and `hardState` durable;
 * send `messagesAfterPersist`; call `advance`. Committed entries may be applied at any time.
 */
export interface Ready<Data> {
  /** Null if unchanged. */
  readonly softState: SoftState | null;
  readonly hardState: HardState | null;
  /** The first replaces what was at its index and after it. */
  readonly entries: readonly Entry<Data>[];
  /** False if only the commit index changed: that may be lost. */
  readonly mustSync: boolean;
  readonly messages: readonly Message<Data>[];
  readonly messagesAfterPersist: readonly Message<Data>[];
  readonly committed: readonly Entry<Data>[];
  readonly readStates: readonly ReadState[];
}

/**
 * One Raft node as a state machine without clock, network or disk (raft.go and rawnode.go in
 * etcd-io/raft). It accepts no input between `ready` and `advance`.
 *
 * Modelled: terms, votes, pre-vote, check-quorum, randomized election timeouts, replication with
 * probing and pipelining, the commit rule, reads by heartbeat round, forwarding of proposals and
 * reads. Left out: snapshots and log compaction (a simulated run's log fits in memory, and a
 * returning node is sent every missing entry), membership changes, learners, leadership transfer,
 * size limits on an append and on the uncommitted tail, lease-based reads.
 */
export class Raft<Data> {
  private readonly state: RaftState<Data>;
  private handedOut: SoftState & HardState;
  private persisting = false;

  constructor(config: RaftConfig, persisted: Persisted<Data> | null = null) {
    this.state = new RaftState(config, persisted);
    this.handedOut = { leader: NONE, role: 'follower', ...this.state.hardState };
  }

  /** A read-only view of the node's state. */
  get view(): Readonly<RaftState<Data>> {
    return this.state;
  }

  /** One tick of the clock has passed: etcd ticks once each heartbeat interval. */
  tick(): void {
    const raft = this.listening();
    raft.electionElapsed++;
    if (raft.role === 'leader') this.tickLeader();
    else if (raft.electionElapsed >= raft.randomizedElectionTimeout) {
      raft.electionElapsed = 0;
      startElection(raft);
    }
  }

  private tickLeader(): void {
    const raft = this.state;
    const { electionTicks, heartbeatTicks, quorumTicks = electionTicks } = raft.config;
    raft.heartbeatElapsed++;
    if (raft.electionElapsed >= quorumTicks) {
      raft.electionElapsed = 0;
      if (raft.config.checkQuorum) checkQuorum(raft);
    }
    if (raft.role !== 'leader' || raft.heartbeatElapsed < heartbeatTicks) return;
    raft.heartbeatElapsed = 0;
    broadcastHeartbeat(raft);
  }

  /** Offers data for the log, here or through the leader; false if no leader is known. */
  propose(data: Data): boolean {
    return this.proposeAll([data]);
  }

  private proposeAll(data: readonly Data[]): boolean {
    const raft = this.listening();
    if (raft.role === 'leader') {
      appendEntries(raft, data);
      broadcastAppend(raft);
    } else if (raft.role === 'follower' && raft.leader !== NONE) {
      raft.send({ type: 'propose', from: raft.id, to: raft.leader, term: 0, data });
    } else return false;
    return true;
  }

  /** Asks for a read state with this context; false if no leader is known. It may never come. */
  readIndex(context: number): boolean {
    const raft = this.listening();
    if (raft.role === 'leader') handleReadIndex(raft, { from: raft.id, context });
    else if (raft.role === 'follower' && raft.leader !== NONE) {
      raft.send({ type: 'read-index', from: raft.id, to: raft.leader, term: 0, context });
    } else return false;
    return true;
  }

  /** The transport could not reach a node: what was sent to it is probably lost. */
  unreachable(node: NodeId): void {
    const raft = this.listening();
    const progress = raft.progressOf(node);
    if (raft.role === 'leader' && progress?.state === 'replicate') progress.becomeProbe();
  }

  /** Handles a message. Messages may be lost, duplicated or reordered. */
  step(message: Message<Data>): void {
    const raft = this.listening();
    if (message.term > raft.term && !this.meetHigherTerm(message)) return;
    if (message.term !== 0 && message.term < raft.term) this.answerLowerTerm(message);
    else this.dispatch(message);
  }

  private dispatch(message: Message<Data>): void {
    const raft = this.state;
    if (message.type === 'vote' || message.type === 'pre-vote') handleVoteRequest(raft, message);
    else if (raft.role === 'leader') this.stepLeader(message);
    else if (message.type === 'append' || message.type === 'heartbeat')
      this.handleLeaderMessage(message);
    else if (message.type === 'vote-reply' || message.type === 'pre-vote-reply') {
      if (raft.role !== 'follower') handleVoteReply(raft, message);
    } else if (raft.role === 'follower') this.stepFollower(message);
  }

  /** Takes over a higher term (paper, 5.1); false if the message is to be ignored. */
  private meetHigherTerm(message: Message<Data>): boolean {
    const raft = this.state;
    const { type, term, from } = message;
    if ((type === 'vote' || type === 'pre-vote') && ignoresCandidates(raft)) return false;
    if (type === 'pre-vote' || (type === 'pre-vote-reply' && !message.reject)) return true;
    const { role, electionElapsed, randomizedElectionTimeout } = raft;
    raft.becomeFollower(term, type === 'append' || type === 'heartbeat' ? from : NONE);
    if (type === 'vote' && role !== 'leader' && raft.config.keepTimerOnHigherTerm) {
      raft.electionElapsed = electionElapsed;
      raft.randomizedElectionTimeout = randomizedElectionTimeout;
    }
    return true;
  }

  /** Replies to a sender with a stale term if it could not otherwise learn the current one. */
  private answerLowerTerm(message: Message<Data>): void {
    const raft = this.state;
    const { checkQuorum: checks, preVote } = raft.config;
    const { type, from: to } = message;
    if ((checks || preVote) && (type === 'heartbeat' || type === 'append')) {
      accept(raft, to, 0);
    } else if (type === 'pre-vote') {
      raft.send({ type: 'pre-vote-reply', from: raft.id, to, term: raft.term, reject: true });
    }
  }

  private handleLeaderMessage(message: Message<Data>): void {
    const raft = this.state;
    if (raft.role !== 'follower') raft.becomeFollower(message.term, message.from);
    raft.electionElapsed = 0;
    raft.leader = message.from;
    if (message.type === 'append') handleAppend(raft, message);
    else if (message.type === 'heartbeat') handleHeartbeat(raft, message);
  }

  private stepLeader(message: Message<Data>): void {
    const raft = this.state;
    if (message.type === 'propose') this.proposeAll(message.data);
    else if (message.type === 'read-index') handleReadIndex(raft, message);
    else if (message.type === 'append-reply') handleAppendReply(raft, message);
    else if (message.type === 'heartbeat-reply') handleHeartbeatReply(raft, message);
  }

  private stepFollower(message: Message<Data>): void {
    const raft = this.state;
    if (message.type === 'propose') this.proposeAll(message.data);
    else if (message.type === 'read-index' && raft.leader !== NONE) {
      raft.outbox.push({ ...message, to: raft.leader });
    } else if (message.type === 'read-index-reply') {
      raft.readStates.push({ context: message.context, index: message.index });
    }
  }

  /** Returns the pending work, or null if there is none. Must be followed by `advance`. */
  ready(): Ready<Data> | null {
    const raft = this.listening();
    const { leader, role, term, vote, log } = raft;
    const commit = log.committed;
    const softChanged = leader !== this.handedOut.leader || role !== this.handedOut.role;
    const voted = term !== this.handedOut.term || vote !== this.handedOut.vote;
    const hardChanged = voted || commit !== this.handedOut.commit;
    const grown = log.hasUnpersisted() || log.hasUnapplied();
    if (!softChanged && !hardChanged && !grown && !raft.hasNews) return null;
    const entries = log.takeUnpersisted();
    const ready: Ready<Data> = {
      softState: softChanged ? { leader, role } : null,
      hardState: hardChanged ? { term, vote, commit } : null,
      entries,
      mustSync: voted || entries.length > 0,
      messages: raft.outbox,
      messagesAfterPersist: raft.outboxAfterPersist,
      committed: log.takeCommitted(),
      readStates: raft.readStates,
    };
    if (softChanged || hardChanged) this.handedOut = { leader, role, term, vote, commit };
    raft.outbox = [];
    raft.outboxAfterPersist = [];
    raft.readStates = [];
    this.persisting = true;
    return ready;
  }

  /** Reports that the state returned by `ready` is now durable. */
  advance(): void {
    this.persisting = false;
    const { toItself } = this.state;
    if (toItself.length === 0) return;
    this.state.toItself = [];
    for (const message of toItself) this.step(message);
  }

  private listening(): RaftState<Data> {
    if (this.persisting) throw new Error('input between ready and advance');
    return this.state;
  }
}
