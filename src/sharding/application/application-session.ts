/** One client's session in the application's sharding layer. */
import type { Endpoint } from '../../hardware/tcp.ts';
import type { Process } from '../../kernel/index.ts';
import { type Batch, BatchReader } from '../../postgres/protocol/batch.ts';
import {
  ERRORS,
  type ErrorResponse,
  errorOf,
  RESULT_BYTES,
  type Statement,
  type TransactionSettings,
  type TransactionStatus,
  type Verb,
  type WireMessage,
} from '../../postgres/protocol/statement.ts';
import { TLS_DECLINED } from '../../postgres/protocol/tls.ts';
import type { CommitStep } from '../commit-protocols.ts';
import type { CommitOptions, RouterSession, Task } from '../router-session.ts';
import type { ShardGate } from '../shard-gate.ts';
import type { StatementRouter } from './statement-router.ts';

const UNSUPPORTED: ReadonlySet<Verb> = new Set([
  'savepoint',
  'release',
  'rollback to',
  'declare',
  'fetch',
  'close',
  'prepare transaction',
  'commit prepared',
  'rollback prepared',
]);
const NOT_SUPPORTED = errorOf(
  '0A000',
  'savepoints, cursors and prepared transactions are not simulated across shards',
);

export class ApplicationSession {
  private status: TransactionStatus = 'idle';
  private settings: TransactionSettings | null = null;
  /** The gates that the transaction has entered, with its row changes behind each. */
  private readonly entered = new Map<ShardGate, number>();
  private readonly client: Endpoint<WireMessage>;
  private readonly nodes: RouterSession;
  private readonly router: StatementRouter;
  private readonly commitOptions: CommitOptions;

  constructor(
    client: Endpoint<WireMessage>,
    nodes: RouterSession,
    router: StatementRouter,
    commitOptions: CommitOptions,
  ) {
    this.client = client;
    this.nodes = nodes;
    this.router = router;
    this.commitOptions = commitOptions;
  }

  /** Serves the client until it disconnects or gets a fatal error. */
  *run(): Process {
    const { client } = this;
    for (;;) {
      const packet = client.inbox.take();
      if (packet === undefined) {
        yield client.inbox.receive();
        continue;
      }
      const { message } = packet;
      if (message?.type === 'statement' || message?.type === 'batch') {
        const error = yield* message.type === 'batch' ? this.batch(message) : this.execute(message);
        const { status } = this;
        if (status !== 'in block') this.nodes.connections.returnToPools();
        client.send(error ? { ...error, status } : { type: 'complete', status }, RESULT_BYTES);
        if (error?.fatal) break;
      } else if (message?.type === 'tls') client.send(TLS_DECLINED, RESULT_BYTES);
      else if (message?.type === 'startup') {
        const key = this.nodes;
        const { settings = null, user } = message;
        key.connections.startup ??= { settings, ...(user !== undefined && { user }) };
        client.send({ type: 'ready', inHotStandby: false, isReadOnly: false, key }, RESULT_BYTES);
      } else {
        if (message?.type === 'cancel') (message.key as RouterSession).cancel(ERRORS.userRequest);
        break;
      }
    }
    this.nodes.close();
    this.leaveGates(false);
    client.close();
  }

  /** Ends the transaction's part in any cutover. Also called when the host loses power. */
  leaveGates(hasCommitted: boolean): void {
    for (const [gate, changes] of this.entered) gate.leave(hasCommitted ? changes : 0);
    this.entered.clear();
  }

  /** Runs a batch's statements one at a time. Returns the first error, or a fatal one. */
  private *batch(batch: Batch): CommitStep {
    const reader = new BatchReader(batch);
    let first: ErrorResponse | null = null;
    for (;;) {
      const statement = reader.next(this.status !== 'idle');
      if (statement === null) return first;
      const error = yield* this.execute(statement);
      if (error?.fatal) return error;
      reader.record(statement, error === null);
      first ??= error;
    }
  }

  private *execute(statement: Statement): CommitStep {
    const { verb } = statement;
    if (verb === 'commit' || verb === 'rollback') {
      const commits = verb === 'commit' && this.status === 'in block';
      return yield* this.end(commits ? statement : null);
    }
    if (this.status === 'failed') return ERRORS.aborted;
    if (verb === 'begin') {
      this.status = 'in block';
      this.begin(statement);
      return null;
    }
    let error = UNSUPPORTED.has(verb) ? NOT_SUPPORTED : yield* this.dispatch(statement);
    if (this.status === 'idle') {
      const endError = yield* this.end(error === null ? statement : null);
      error ??= endError;
    } else if (error !== null) {
      yield* this.end(null);
      this.status = 'failed';
    }
    return error;
  }

  /** Adds the statement's settings to those with which each node begins the transaction. */
  private begin({ details }: Statement): void {
    if (details?.settings) this.settings = { ...this.settings, ...details.settings };
    this.nodes.begin(this.settings);
  }

  /** Commits on behalf of `committing`, or rolls back if it is null. */
  private *end(committing: Statement | null): CommitStep {
    const { nodes } = this;
    let error: ErrorResponse | null = null;
    if (nodes.isOpen && committing === null) yield* nodes.rollback();
    else if (nodes.isOpen) error = yield* nodes.commit(committing!.commit, this.commitOptions);
    this.leaveGates(committing !== null && error === null);
    this.status = 'idle';
    this.settings = null;
    return error;
  }

  private *dispatch(statement: Statement): CommitStep {
    const { nodes, router } = this;
    const { route } = statement;
    if (route === undefined) return yield* nodes.run(this.unroutedTasks(statement));
    const shards = router.shardsOf(route);
    if (route.writes) yield* this.enterGates(shards);
    const tasks = router.tasksOf(statement, shards, nodes.participants[0]?.node);
    if (!Array.isArray(tasks)) return tasks;
    if (!nodes.isOpen && tasks.length > 1 && route.writes) nodes.begin();
    return yield* nodes.run(tasks);
  }

  /** Returns the tasks of a statement without tables. SET goes to every node that it concerns. */
  private unroutedTasks(statement: Statement): Task[] {
    const joined = this.nodes.participants.map(({ node }) => node);
    let targets = [joined[0] ?? 0];
    if (statement.verb === 'set') {
      const isLocal = this.nodes.isOpen && !statement.details?.settings?.isForSession;
      if (isLocal) this.begin(statement);
      targets = isLocal ? joined : [...this.router.shards.nodes.keys()];
    }
    return targets.map((node) => ({ node, shard: -1, statement: { ...statement } }));
  }

  /** Waits until no cutover holds any of `shards`, then enters all their gates at once. */
  private *enterGates(shards: readonly number[]): Process {
    const { entered } = this;
    const gates = shards.map((shard) => this.router.shards.gates[shard]!);
    const isHeld = (gate: ShardGate) => !entered.has(gate) && gate.holds(entered.size > 0);
    for (let held = gates.find(isHeld); held; held = gates.find(isHeld)) yield held.wait();
    for (const gate of gates) {
      if (!entered.has(gate)) gate.enter();
      entered.set(gate, (entered.get(gate) ?? 0) + 1);
    }
  }
}
