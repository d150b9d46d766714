import { type Nanoseconds, NEVER } from '../../kernel/index.ts';
import type { NodeId } from '../raft/index.ts';
import type { EtcdCommand, Response } from './api.ts';

/** Called once when the command was applied here, or the request timeout is over. */
export type ProposalDone = (response: Response, now: Nanoseconds) => void;

interface OpenProposal {
  readonly deadline: Nanoseconds;
  readonly done: ProposalDone;
}

const TIMEOUT: Response = { type: 'error', error: 'timeout' };

/**
 * Commands that a member has proposed to Raft and not yet applied (etcd: v3_server.go,
 * processInternalRaftRequestOnce). They are queued in order while no leader is known. A proposal
 * that Raft loses is not retried; the request times out.
 */
export class Proposals {
  private readonly member: NodeId;
  private readonly incarnation: number;
  private readonly timeout: Nanoseconds;
  private readonly offer: (command: EtcdCommand) => void;
  private readonly open = new Map<number, OpenProposal>(); // in the order of deadlines
  private held: EtcdCommand[] = [];
  private sequence = 0;

  constructor(
    member: NodeId,
    incarnation: number,
    timeout: Nanoseconds,
    offer: (command: EtcdCommand) => void,
  ) {
    this.member = member;
    this.incarnation = incarnation;
    this.timeout = timeout;
    this.offer = offer;
  }

  get deadline(): Nanoseconds {
    for (const proposal of this.open.values()) return proposal.deadline;
    return NEVER;
  }

  propose(
    request: EtcdCommand['request'],
    hasLeader: boolean,
    now: Nanoseconds,
    done: ProposalDone,
  ): void {
    const { member, incarnation } = this;
    const command = { member, incarnation, sequence: ++this.sequence, request };
    this.open.set(command.sequence, { deadline: now + this.timeout, done });
    if (hasLeader) this.offer(command);
    else this.held.push(command);
  }

  /** Queues a command that Raft dropped because it had no leader. */
  dropped(command: EtcdCommand): void {
    this.held.push(command);
  }

  /** Proposes the queued commands once a leader is known. */
  release(): void {
    if (this.held.length === 0) return;
    const held = this.held;
    this.held = [];
    for (const command of held) if (this.open.has(command.sequence)) this.offer(command);
  }

  applied(command: EtcdCommand, response: Response, now: Nanoseconds): void {
    if (command.member !== this.member || command.incarnation !== this.incarnation) return;
    const proposal = this.open.get(command.sequence);
    if (!proposal) return;
    this.open.delete(command.sequence);
    proposal.done(response, now);
  }

  tick(now: Nanoseconds): void {
    for (const [sequence, proposal] of this.open) {
      if (proposal.deadline > now) return;
      this.open.delete(sequence);
      proposal.done(TIMEOUT, now);
    }
  }
}
