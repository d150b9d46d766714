import {
  Mailbox,
  MILLISECOND,
  type Nanoseconds,
  NEVER,
  type Process,
  type ProcessGroup,
  type ProcessId,
  type Random,
  SECOND,
  type Simulation,
} from '../../kernel/index.ts';
import { type Message, type NodeId, type Persisted, RaftNode, type Ready } from '../raft/index.ts';
import type { ClientRef, EtcdCommand, RenewalMessage, Request, Response } from './api.ts';
import type { EtcdConfig } from './config.ts';
import { EtcdServer } from './server.ts';

/** A message between members. */
export type PeerMessage = Message<EtcdCommand> | RenewalMessage;

/** A member's disk: `yield disk.fsync(bytes)` resumes the running process when all is durable. */
export interface EtcdDisk {
  fsync(bytes: number): undefined;
}

/** A member's outputs, injected so that any network model can carry them. */
export interface MemberPorts {
  send(to: NodeId, message: PeerMessage): void;
  reply(ref: ClientRef, response: Response): void;
  /** How many other members hold a connection; asked during the first 5 s after a start. */
  connectedPeers?(): number;
  /** Called when the known leader (0 if none) or this member's role changes. */
  leadership?(leader: NodeId, term: number): void;
}

/** A message to the process that serves the API. `wake` means that a timer has changed. */
type ApiLetter =
  | { readonly kind: 'request'; readonly ref: ClientRef; readonly request: Request }
  | { readonly kind: 'renewal'; readonly message: RenewalMessage }
  | { readonly kind: 'unreachable'; readonly member: NodeId }
  | { readonly kind: 'wake' };

/** server.go, adjustTicks: the interval and duration of a starting member's polling for peers. */
const PEER_POLL_INTERVAL: Nanoseconds = 50 * MILLISECOND;
const PEER_POLL_TIME: Nanoseconds = 5 * SECOND;

/** Bytes in a WAL record other than key and value: frame, entry and request headers. */
const RECORD_OVERHEAD_BYTES = 64;

/**
 * One etcd member. Like the real one, it has two threads of control: the Raft loop, which blocks
 * while waiting for the disk, and the API with the lessor, which keeps running. A leader whose disk
 * hangs therefore still serves serializable reads and considers its leases valid, but cannot renew,
 * write or read linearizably. A crash loses memory, and the store is rebuilt from the fsynced log.
 */
export class EtcdMember {
  readonly id: NodeId;
  readonly node: RaftNode<EtcdCommand>;
  server: EtcdServer;
  private readonly sim: Simulation;
  private readonly config: EtcdConfig;
  private readonly disk: EtcdDisk;
  private readonly ports: MemberPorts;
  private readonly peers: number;
  private readonly scanPhase: Nanoseconds;
  private requests: Mailbox<ApiLetter>;
  private apiDeadline: Nanoseconds = NEVER;
  private processes: ProcessId[] = [];
  private incarnation = 0;

  /**
   * `random` supplies the election timeouts and the phases of ticks and lease expiry scans.
   * `initial` is the disk's content at the start of the run.
   */
  constructor(
    sim: Simulation,
    id: NodeId,
    members: readonly NodeId[],
    config: EtcdConfig,
    disk: EtcdDisk,
    random: Random,
    ports: MemberPorts,
    initial: Persisted<EtcdCommand> | null = null,
  ) {
    this.sim = sim;
    this.id = id;
    this.config = config;
    this.disk = disk;
    this.ports = ports;
    this.peers = members.length - 1;
    this.requests = new Mailbox(sim);
    this.node = this.buildNode(members, random, initial);
    this.scanPhase = random.integer(0, config.leases.scanInterval);
    this.server = this.buildServer();
  }

  get isUp(): boolean {
    return this.node.isUp;
  }

  get term(): number {
    return this.node.host.raft.view.term;
  }

  /** The leader known to this member; 0 if none. */
  get leader(): NodeId {
    return this.node.host.raft.view.leader;
  }

  /** Elections this member has run in since its last start, and those it won. */
  get electionsStarted(): number {
    return this.node.host.raft.view.electionsStarted;
  }

  get electionsWon(): number {
    return this.node.host.raft.view.electionsWon;
  }

  /** Starts the member from what is durable. */
  start(group: ProcessGroup | null = null): void {
    if (this.isUp) throw new Error('the member is running');
    this.incarnation++;
    this.requests = new Mailbox(this.sim);
    this.apiDeadline = NEVER;
    this.server = this.buildServer();
    this.node.start(group);
    this.processes = [this.sim.spawn(this.serve(this.requests), group)];
    if (this.config.initialElectionTickAdvance || this.peers === 0) {
      this.processes.push(this.sim.spawn(this.advanceTicks(), group));
    }
  }

  /** Starts an election immediately, as if the election timeout had expired. */
  campaign(): void {
    this.node.deliver({ kind: 'ticks', ticks: 2 * this.config.electionTicks });
  }

  /** Reports a dead leader: skips the base election timeout, leaving only its random part. */
  miss(at: Nanoseconds): void {
    const { electionElapsed } = this.node.host.raft.view;
    const ticks = Math.max(0, this.config.electionTicks - electionElapsed);
    this.node.deliver({ kind: 'ticks', ticks }, at);
  }

  /** Kills the member's processes. Open requests get no response. */
  crash(): void {
    this.node.crash();
    for (const process of this.processes) this.sim.kill(process);
    this.processes = [];
  }

  /** Delivers a peer message. It is lost if the member is down or crashes before `at`. */
  deliver(message: PeerMessage, at: Nanoseconds = this.sim.now): void {
    if (message.type !== 'renew' && message.type !== 'renew-reply') {
      this.node.deliver({ kind: 'message', message }, at);
    } else if (this.isUp) this.requests.send({ kind: 'renewal', message }, at);
  }

  /** Submits a client request. Any response comes through the `reply` port. */
  submit(ref: ClientRef, request: Request, at: Nanoseconds = this.sim.now): void {
    if (this.isUp) this.requests.send({ kind: 'request', ref, request }, at);
  }

  /** Reports a refused or reset connection to another member. Timeouts are not reported. */
  unreachable(member: NodeId): void {
    this.node.deliver({ kind: 'unreachable', node: member });
    if (this.isUp) this.requests.send({ kind: 'unreachable', member });
  }

  private *serve(requests: Mailbox<ApiLetter>): Process {
    const { server, sim } = this;
    for (;;) {
      for (let letter = requests.take(); letter !== undefined; letter = requests.take()) {
        this.read(letter);
      }
      if (server.deadline <= sim.now) server.tick(sim.now);
      this.apiDeadline = server.deadline;
      yield requests.receive(this.apiDeadline);
    }
  }

  private read(letter: ApiLetter): void {
    const { server, sim } = this;
    if (letter.kind === 'request') server.request(letter.ref, letter.request, sim.now);
    else if (letter.kind === 'renewal') server.renewalMessage(letter.message, sim.now);
    else if (letter.kind === 'unreachable') server.unreachable(letter.member, sim.now);
  }

  /** Passes Raft's output to the server, and wakes the API process if its timers moved earlier. */
  private handle(ready: Ready<EtcdCommand>): void {
    const { server, sim } = this;
    server.handle(ready, sim.now);
    if (ready.softState !== null) this.ports.leadership?.(ready.softState.leader, this.term);
    if (server.deadline < this.apiDeadline) this.requests.send({ kind: 'wake' });
  }

  /**
   * server.go, adjustTicks: shortens a starting member's first election timeout by advancing all
   * but two of its ticks, or all but one in a single-member cluster.
   */
  private *advanceTicks(): Process {
    const { electionTicks } = this.config;
    if (this.peers === 0) this.node.deliver({ kind: 'ticks', ticks: electionTicks - 1 });
    const last = this.sim.now + PEER_POLL_TIME;
    while (this.peers > 0 && this.sim.now < last) {
      yield this.sim.hold(PEER_POLL_INTERVAL);
      if ((this.ports.connectedPeers?.() ?? this.peers) <= 1) continue;
      this.node.deliver({ kind: 'ticks', ticks: electionTicks - 2 });
      break;
    }
    this.processes.pop(); // this process ends here, and its ID will be reused
  }

  private buildNode(
    voters: readonly NodeId[],
    random: Random,
    initial: Persisted<EtcdCommand> | null,
  ): RaftNode<EtcdCommand> {
    const { electionTicks, heartbeatTicks, quorumTicks, tickInterval, preVote } = this.config;
    const draw = () => this.config.drawElectionTicks(random, this.id);
    const ticks = { electionTicks, heartbeatTicks, quorumTicks };
    const phase = random.integer(1, tickInterval);
    return new RaftNode<EtcdCommand>(
      this.sim,
      { id: this.id, voters, ...ticks, preVote, draw, checkQuorum: true },
      tickInterval,
      phase,
      {
        send: (message) => this.ports.send(message.to, message),
        fsync: (ready) => this.disk.fsync(bytesOf(ready)),
        handle: (ready) => this.handle(ready),
        dropped: (command) => this.server.dropped(command),
      },
      initial,
    );
  }

  private buildServer(): EtcdServer {
    return new EtcdServer(
      this.id,
      this.config,
      this.incarnation,
      {
        reply: (ref, response) => this.ports.reply(ref, response),
        propose: (data) => this.node.deliver({ kind: 'propose', data }),
        readIndex: (context) => this.node.deliver({ kind: 'read', context }),
        sendRenewal: (message) => this.ports.send(message.to, message),
        lastTick: () => this.node.lastTick,
      },
      this.sim.now,
      this.scanPhase,
    );
  }
}

/** The bytes that a round writes to the WAL. */
function bytesOf(ready: Ready<EtcdCommand>): number {
  let bytes = RECORD_OVERHEAD_BYTES;
  for (const { data } of ready.entries) {
    bytes += RECORD_OVERHEAD_BYTES + (data === null ? 0 : payloadBytes(data.request));
  }
  return bytes;
}

function payloadBytes(request: EtcdCommand['request']): number {
  if (request.type === 'txn') {
    let bytes = 0;
    for (const inner of [...request.success, ...request.failure]) bytes += payloadBytes(inner);
    return bytes;
  }
  if (request.type === 'put') return request.key.length + request.value.length;
  return request.type === 'range' || request.type === 'delete' ? request.key.length : 0;
}
