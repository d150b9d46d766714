/**
 * The walreceiver of a standby (walreceiver.c): it takes WAL from the upstream, writes and flushes
 * it, and reports.
 *
 * Kept: all messages that have come are written before the first reply; that reply (the write
 * acknowledgement) leaves before the fsync starts; one fsync covers the batch; then the startup
 * process and cascaded walsenders are woken and the second reply goes; replies when asked, when a
 * commit that waits for replay has been replayed, once when everything is replayed, and each
 * wal_receiver_status_interval (if that is 0, replies only when asked); a ping after half of
 * wal_receiver_timeout in silence, the end after the whole; what is written is flushed before the
 * process ends; the startup process starts it, again when it has ended, and on the next timeline
 * when one is over (`wal-source.ts`); hot_standby_feedback (`feedback.ts`).
 */
import type { WallClock } from '../hardware/clock.ts';
import { connect, Endpoint, type Packet } from '../hardware/tcp.ts';
import { Mailbox, type Nanoseconds, type Process, Signal } from '../kernel/index.ts';
import type { Server } from '../postgres/server.ts';
import { FeedbackReports } from './feedback.ts';
import type { Instance } from './instance.ts';
import { FEEDBACK_BYTES, REPLY_BYTES, type ReplicationMessage, type WalData } from './messages.ts';

export class WalReceiver {
  /** Streaming from the upstream at the moment. */
  connected = false;
  /** There is a process, be it that it connects, streams or waits. */
  isRunning = false;
  /** The timeline is over, and the startup process says what comes next. */
  isWaiting = false;
  /** Why the last attempt failed, in the upstream's words. */
  lastError: string | null = null;
  private readonly instance: Instance;
  private readonly server: Server;
  private readonly clock: WallClock;
  readonly upstream: Instance;
  private readonly inbox: Mailbox<Packet<ReplicationMessage>>;
  private endpoint: Endpoint<ReplicationMessage> | null = null;
  /** The startup process wants a reply; any that goes tells how far it is. */
  private replyForced = false;
  /** Its timeline ends here; what has come of that is flushed before it waits. */
  private isAtEnd = false;
  private repliedAt: Nanoseconds = 0;
  private heardAt: Nanoseconds = 0;
  private pingSent = false;
  private readonly feedback: FeedbackReports;
  private readonly orders: Signal;

  constructor(instance: Instance, upstream: Instance) {
    this.instance = instance;
    this.server = instance.server;
    this.clock = instance.server.host.clock;
    this.upstream = upstream;
    this.inbox = new Mailbox(instance.server.context.sim);
    this.feedback = new FeedbackReports(instance.server);
    this.orders = new Signal(instance.server.context.sim);
  }

  /** The startup process wants the upstream to know how far it has replayed (WalRcvForceReply). */
  forceReply(): void {
    this.replyForced = true;
    this.inbox.nudge();
  }

  /** The startup process wants it to go on, maybe on another timeline (RequestXLogStreaming). */
  resume(): void {
    this.isWaiting = false;
    this.orders.fire();
  }

  /** The connection ends with the process. */
  disconnect(): void {
    this.ended();
    this.isRunning = this.isWaiting = this.isAtEnd = false;
    this.endpoint?.close();
    this.endpoint = null;
  }

  *run(): Process {
    const { received, server } = this.instance;
    const { host, wal, costs } = server;
    const endpoint = this.endpoint ?? (yield* this.connect());
    if (endpoint) this.beginStreaming(endpoint);
    while (endpoint && this.readAll(endpoint) !== 'ended') {
      if (wal.written > wal.flushed.value) {
        yield host.cpu.serve(costs.walReceiver);
        this.reply(endpoint, false);
        if (received.beginsFlush()) yield;
        received.endFlush();
        yield host.cpu.serve(costs.walReceiverReply + this.wakeCost);
        this.reply(endpoint, false);
        this.report(endpoint);
      } else if (this.isAtEnd) {
        this.isAtEnd = false;
        this.isWaiting = true;
        this.ended();
        this.instance.source.notify();
        yield this.orders.wait();
        this.request(endpoint);
        this.beginStreaming(endpoint);
      } else if (this.replyForced) {
        yield host.cpu.serve(costs.walReceiverReply);
        this.reply(endpoint, true);
      } else {
        if (!this.attendTimers(endpoint)) break;
        yield this.rest();
      }
    }
    this.ended();
    this.endpoint?.close();
    yield* this.instance.received.flush();
    this.disconnect();
    this.instance.source.notify();
  }

  /** It has slept if it had to wait for the disk. */
  private get wakeCost(): Nanoseconds {
    const { settings, costs } = this.server;
    return settings.fsync ? costs.sleep : 0;
  }

  /** Begins as if it had been streaming for long: at the start of a run. */
  beginConnected(endpoint: Endpoint<ReplicationMessage>): void {
    this.endpoint = endpoint;
  }

  makeEndpoint(): Endpoint<ReplicationMessage> {
    const { server } = this;
    return new Endpoint(server.host, this.inbox, server.options);
  }

  private *connect() {
    const { server } = this;
    const endpoint = this.makeEndpoint();
    const { upstream } = this;
    const listener = () => upstream.replicationListener(this.instance);
    const { network } = server.context;
    const result = yield* connect(network, endpoint, upstream.server.host, listener);
    if (typeof result === 'string') return null;
    this.endpoint = endpoint;
    this.request(endpoint);
    return endpoint;
  }

  /** Asks for what comes next, on the timeline that it belongs to. */
  private request(endpoint: Endpoint<ReplicationMessage>): void {
    const { server, source, primarySlotName: slot } = this.instance;
    const { insertLsn: from } = server.wal;
    let branch = source.target;
    while (branch.parent && from < branch.forkLsn) branch = branch.parent;
    server.wal.branch = branch;
    endpoint.send({ type: 'start replication', from, branch, slot }, REPLY_BYTES);
  }

  private beginStreaming(endpoint: Endpoint<ReplicationMessage>): void {
    this.heardAt = this.repliedAt = this.clock.now;
    this.connected = true;
    this.announce(1);
    this.pingSent = false;
    this.feedback.restart();
    this.reply(endpoint, false);
    this.report(endpoint);
  }

  /** Nothing streams any more. */
  ended(): void {
    if (this.connected) this.announce(0);
    this.connected = false;
  }

  private announce(isStreaming: 0 | 1): void {
    const { context, index } = this.server;
    context.events.streaming.emit(index, isStreaming);
  }

  /** Replies that are due; false if the upstream has been silent for too long. */
  private attendTimers(endpoint: Endpoint<ReplicationMessage>): boolean {
    const { now } = this.clock;
    if (now >= this.repliedAt + this.statusInterval) this.reply(endpoint, false);
    this.report(endpoint);
    if (now < this.deadline()) return true;
    if (this.pingSent) {
      this.fail('terminating walreceiver due to timeout');
      return false;
    }
    this.pingSent = true;
    this.reply(endpoint, true, true);
    return true;
  }

  /** Waits until there is something to do, or the next of its timers. */
  private rest(): undefined {
    this.inbox.receive(this.clock.instantOf(this.nextTimer()));
  }

  /** By the wall clock, as all that it compares. */
  private nextTimer(): Nanoseconds {
    const replyAt = this.repliedAt + this.statusInterval;
    return Math.min(this.deadline(), replyAt, this.feedback.dueAt);
  }

  /** An error ends the process. */
  private fail(reason: string): void {
    this.lastError = reason;
    this.instance.log(reason);
  }

  private readAll(endpoint: Endpoint<ReplicationMessage>): 'ended' | 'read' {
    for (let packet = this.inbox.take(); packet; packet = this.inbox.take()) {
      if (packet.endpoint !== endpoint) continue;
      if (packet.ending) return 'ended';
      this.heardAt = this.clock.now;
      this.pingSent = false;
      const message = packet.message!;
      if (message.type === 'wal') {
        if (!this.write(message)) return 'ended';
      } else if (message.type === 'keepalive') {
        if (message.replyRequested) this.reply(endpoint, true);
      } else if (message.type === 'end of timeline') {
        this.instance.source.learn(message.history);
        this.isAtEnd = true;
      } else if (message.type === 'refused') {
        if (message.history) this.instance.source.learn(message.history);
        this.fail(message.reason);
        return 'ended';
      }
    }
    return 'read';
  }

  /** False if there is no room on the disk for another segment: the process ends (ERROR). */
  private write(message: WalData): boolean {
    const { wal } = this.server;
    if (!wal.receive(message.end)) {
      this.fail('could not write to file "pg_wal/xlogtemp": No space left on device');
      return false;
    }
    wal.branch = message.branch;
    if (message.applyFeedbackLsn > wal.applyFeedbackLsn) {
      wal.applyFeedbackLsn = message.applyFeedbackLsn;
    }
    return true;
  }

  /** What queries here may still see, if it is time to say so. */
  private report(endpoint: Endpoint<ReplicationMessage>): void {
    const xmin = this.feedback.next();
    if (xmin !== null) endpoint.send({ type: 'feedback', xmin }, FEEDBACK_BYTES);
  }

  /** XLogWalRcvSendReply: without a status interval only what is asked for is answered. */
  private reply(endpoint: Endpoint<ReplicationMessage>, forced: boolean, ping = false): void {
    const { server, replay } = this.instance;
    if (!forced && server.settings.wal_receiver_status_interval <= 0) return;
    this.replyForced = false;
    this.repliedAt = this.clock.now;
    const { written: write, flushed } = server.wal;
    const { value: flush } = flushed;
    const { value: apply } = replay.position;
    endpoint.send({ type: 'reply', write, flush, apply, replyRequested: ping }, REPLY_BYTES);
  }

  private get statusInterval(): Nanoseconds {
    return this.server.settings.wal_receiver_status_interval || Number.POSITIVE_INFINITY;
  }

  private deadline(): Nanoseconds {
    const timeout = this.server.settings.wal_receiver_timeout;
    if (timeout <= 0) return Number.POSITIVE_INFINITY;
    return this.heardAt + (this.pingSent ? timeout : timeout / 2);
  }
}
