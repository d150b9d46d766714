/** A twin's backend whose work a real backend does. */
import type { Socket } from 'node:net';
import { Interrupt, type Process } from '../../kernel/index.ts';
import type { Backend } from '../../postgres/protocol/backend.ts';
import type { Pacer } from '../pacer.ts';
import type { TransactionLog } from '../real/transaction-log.ts';
import type { StatementWatch, Trap } from '../requests/statement-watch.ts';
import type { Member } from '../twins/member.ts';
import { fatalResponse, MessageScanner, readError } from '../wire.ts';
import { type Meaning, opaque, type Reply, type Request, Window } from './cargo.ts';
import { Listening } from './listening.ts';
import { Statements } from './statements.ts';

/** These can write and commit without the log line that has their transaction's ID. */
const UNLOGGED_COMMANDS = /^(?:COPY|CALL|DO|CREATE|ALTER|DROP|TRUNCATE|REFRESH|GRANT|REVOKE)\b/;
const SCHEMA_CHANGES = /^(?:CREATE|ALTER|DROP)\b/;
/** These succeed even if all of an application's work fails. */
const PREPARATIONS = /^(?:BEGIN|START|SET|RESET|DISCARD|DEALLOCATE|SAVEPOINT|ROLLBACK)\b/;

/** A backend's last words in a fast shutdown (postgres.c: ProcessInterrupts). */
const SHUTDOWN = { code: '57P01', message: 'terminating connection due to administrator command' };

export class Session {
  private readonly member: Member;
  private readonly backend: Backend;
  private readonly pacer: Pacer;
  /** Null unless pgherd makes requests. */
  private readonly watch: StatementWatch | null;
  private statements: Statements | null = null;
  private readonly scanner = new MessageScanner();
  private readonly listening = new Listening();
  /** The real backend's output in order. Null stands for the end of its connection. */
  private readonly replies: (Reply | null)[] = [];
  /** Settles once all output so far is in `replies`. */
  private reading: Promise<void> = Promise.resolve();
  private pid = 0;
  /** The commits that are in a reply which the application does not have yet. */
  private readonly underWay = new Set<number>();
  /** The command tags of the request whose reply is being read. */
  private tags = new Set<string>();
  /** Whether the present transaction has had an error. */
  private hasFailed = false;
  /** Whether the present transaction has had a success that was more than a preparation. */
  private hasWorked = false;
  /** The trap that awaits the next answer. */
  private trap: Trap | null = null;
  /** Set once pgherd has broken the connection. */
  private broken: Pick<Trap, 'isFatal'> | null = null;
  /** Whether the application has only a part of the last message. */
  private isInMessage = false;
  /** The statements that the server has got since the application's last answer. */
  private unanswered = 0;

  constructor(member: Member, backend: Backend, pacer: Pacer, watch: StatementWatch | null) {
    this.watch = watch;
    this.member = member;
    this.backend = backend;
    this.pacer = pacer;
  }

  get isIdle(): boolean {
    return this.pid !== 0 && this.broken === null && this.statements?.steps.length === 0;
  }

  /** Tells a listener, a poller and a connection of requests apart. */
  get use(): string | undefined {
    return this.statements?.last?.signature;
  }

  /** Closes the connection, either silently or as a shutdown does. */
  cut(isFatal: boolean): void {
    this.broken = { isFatal };
    this.pacer.enter(() => this.backend.endpoint.inbox.nudge());
  }

  *run(first: Request): Process {
    const { member, backend, watch } = this;
    first.onArrival?.(member);
    member.sessions++;
    this.statements = new Statements(first.bytes, (bytes) => watch?.findToken(bytes) ?? null);
    member.starting?.then(() => this.pacer.enter(() => backend.endpoint.inbox.nudge()));
    while (member.isStarting) yield backend.endpoint.inbox.waitForNudge();

    const socket = this.connect();
    first.window.deliver(first.bytes, socket);
    watch?.sessions.add(this);
    try {
      yield* this.relay(socket);
    } catch (thrown) {
      // A shutdown ends the real backend too, whose own last words say whether it has committed.
      if (!(thrown instanceof Interrupt)) throw thrown;
      yield* this.relay(socket);
    } finally {
      watch?.sessions.delete(this);
      socket.destroySoon();
    }
  }

  private connect(): Socket {
    const { member, pacer, replies, backend } = this;
    const log = member.real.logs.at(-1);
    const socket = member.real.dial();
    const window = new Window(socket);
    const append = (read: () => Promise<Reply | null> | null): void => {
      this.reading = this.reading.then(async () => {
        // A reply whose commit cannot be mirrored must not reach the application.
        const reply = await Promise.resolve(read()).catch((error) => this.giveUp(error));
        replies.push(reply);
        pacer.enter(() => backend.endpoint.inbox.nudge());
      });
    };
    socket.on('data', (bytes: Buffer) => {
      window.sent(bytes.length);
      append(() => this.read(bytes, window, log));
    });
    return socket.on('close', () => {
      member.sessions--;
      append(() => null);
    });
  }

  /** A server that stops may fail a question. If a running one does, the test has no evidence. */
  private giveUp(error: Error): null {
    const { role, twin } = this.member;
    if (role === 'primary' && twin.server.state === 'primary') this.pacer.fail(error);
    return null;
  }

  private *relay(socket: Socket): Process {
    const { endpoint, server } = this.backend;
    while (this.broken === null) {
      const packet = endpoint.inbox.take();
      const [reply] = this.replies;
      if (packet) {
        if (packet.message?.type !== 'opaque') return;
        const { bytes, window } = packet.message.cargo as Request;
        const steps = this.statements?.sent(bytes) ?? [];
        for (const step of steps) this.trap ??= this.watch?.sent(step) ?? null;
        if (this.trap?.mishap === 'before') return this.breakOff(this.trap);
        this.unanswered += steps.length;
        this.listening.sent(bytes);
        window.deliver(bytes, socket);
      } else if (reply === undefined) yield endpoint.inbox.receive();
      else if (reply === null) return;
      else if (server.wal.flushed.below(reply.meaning.lsn)) yield;
      else {
        this.replies.shift();
        const trap = (reply.ended && this.watch?.ended(reply.ended)) ?? this.trap;
        this.trap = null;
        if (typeof trap?.mishap === 'string')
          return this.breakOff(trap, reply.ended?.commits ? 0 : 1);
        if (this.losesReply(reply)) return;
        if (trap) yield server.context.sim.hold(trap.mishap.stall);
        this.unanswered = 0;
        this.isInMessage = reply.isPartial === true;
        endpoint.send(opaque(reply), reply.bytes.length);
      }
    }
    this.breakOff(this.broken);
  }

  /**
   * Sends the error of a shutdown if a break has one. No server sends it in place of a commit's
   * reply, so all unanswered statements must be among the `harmless` ones, which committed nothing.
   */
  private breakOff({ isFatal }: Pick<Trap, 'isFatal'>, harmless = 0): void {
    if (!isFatal || this.isInMessage || this.unanswered > harmless) return;
    const bytes = fatalResponse(SHUTDOWN);
    const meaning: Meaning = { errors: [SHUTDOWN], successes: 0, commits: [], lsn: 0 };
    const window = new Window({ pause() {}, resume() {} });
    this.backend.endpoint.send(opaque({ bytes, window, meaning, onDelivery() {} }), bytes.length);
  }

  private losesReply({ meaning, ended }: Reply): boolean {
    const { watch, backend } = this;
    const isOfRequest = watch ? ended?.commits && watch.isOfRequest(ended) : meaning.commits[0];
    return Boolean(isOfRequest) && backend.server.losesCommitReply();
  }

  /** Works out what output means, and mirrors the WAL of the commits that it acknowledges. */
  private async read(bytes: Buffer, window: Window, log?: TransactionLog): Promise<Reply> {
    const { member, underWay } = this;
    const readAt = Date.now();
    const { meaning, mayHaveCommitted, isIdle } = this.scan(bytes);
    const isPartial = !this.scanner.isBetweenMessages;
    const steps = (mayHaveCommitted && this.statements?.steps.splice(0)) || [];
    this.statements?.received(bytes, isIdle);
    const hasUnloggedCommand = meaning.hasUnnamedCommit === true;
    const logged = mayHaveCommitted && log ? await log.transactionsOf(this.pid) : [];
    const xids = logged.filter((xid) => !underWay.has(xid));

    if (member.role !== 'standby' && (xids.length > 0 || hasUnloggedCommand)) {
      // The application may have terminated all sessions, including pgherd's own.
      const ask = () => member.real.outcomesOf(xids);
      const { position, outcomes } = await ask().catch(ask);
      xids.forEach((xid, i) => {
        const time = outcomes[i];
        if (time === 'aborted') log?.settle(this.pid, xid);
        if (typeof time !== 'number') return;
        underWay.add(xid);
        meaning.commits.push({ xid, time, standbys: member.requiredStandbys });
      });
      this.pacer.enter(() => {
        meaning.lsn = member.mirror(position);
      });
    }

    const onDelivery = (): void => {
      if (mayHaveCommitted) log?.noteReply(this.pid, readAt);
      for (const { xid } of meaning.commits) {
        underWay.delete(xid);
        log?.settle(this.pid, xid);
      }
    };
    const [last, commits] = [steps.at(-1), meaning.commits.length > 0 || hasUnloggedCommand];
    const ended = last && { steps, last, commits };
    return { bytes, window, meaning, isPartial, ended, onDelivery };
  }

  private scan(bytes: Buffer) {
    const meaning: Meaning = { errors: [], successes: 0, commits: [], lsn: 0 };
    let [mayHaveCommitted, isIdle] = [false, false];
    for (const { type, body } of this.scanner.push(bytes)) {
      if (type === 'K') {
        this.pid = body.readInt32BE(0);
        meaning.cancelKey = body.toString('hex');
      } else if (type === 'C') {
        const tag = body.toString('latin1').replace(/[\d \0]+$/, '');
        this.tags.add(tag);
        // In a pipeline, no ReadyForQuery need follow.
        mayHaveCommitted ||= tag === 'COMMIT';
        if (SCHEMA_CHANGES.test(tag)) meaning.hasChangedSchema = true;
        const channels = this.listening.completed(tag);
        if (channels) meaning.channels = channels;
      } else if (type === 'E') {
        this.hasFailed = true;
        meaning.errors.push(readError(body));
      } else if (type === 'Z') {
        const status = body.toString('latin1');
        isIdle = status === 'I';
        const tags = [...this.tags];
        if (!this.hasFailed) this.noteSuccess(meaning, tags, isIdle);
        this.hasWorked &&= !isIdle;
        mayHaveCommitted ||= isIdle;
        if (isIdle && tags.some((tag) => UNLOGGED_COMMANDS.test(tag)))
          meaning.hasUnnamedCommit = true;
        this.tags = new Set();
        this.hasFailed &&= status === 'E';
      }
    }
    return { meaning, mayHaveCommitted, isIdle };
  }

  private noteSuccess(meaning: Meaning, tags: readonly string[], isIdle: boolean): void {
    const isWork = tags.some((tag) => !PREPARATIONS.test(tag));
    if (isWork) meaning.successes++;
    if (isWork && this.statements?.isOfCatalog) meaning.isOfCatalog = true;
    this.hasWorked ||= isWork;
    if (isIdle && this.hasWorked) meaning.hasCompleted = true;
  }
}
