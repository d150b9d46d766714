/** Sends requests to an application at a steady pace, and records how each one ends. */
import { type Nanoseconds, SECOND } from '../../kernel/time.ts';
import type { Tokens } from './tokens.ts';

/** Makes one request. It fails by rejecting or by returning false, and must end at `signal`. */
export type SendRequest = (token: string, signal: AbortSignal) => unknown;

export interface SentRequest {
  readonly token: string;
  readonly at: Nanoseconds;
  /** Null while the outcome is `open`. */
  endedAt: Nanoseconds | null;
  outcome: 'open' | 'succeeded' | 'failed' | 'timed out';
  /** The last words of a failed request. */
  message?: string;
  /** How much longer it may take, because pgherd delays it. */
  grace?: Nanoseconds;
}

export const REQUEST_TIMEOUT = 10 * SECOND;
export const USUAL_INTERVAL = SECOND / 4;

/**
 * At most this many young requests are open, so that slow commands do not overload the host. Older
 * ones are taken to hang, and new requests follow them as real users do.
 */
const MOST_YOUNG = 3;
const YOUNG = 2 * SECOND;
const TICK_MILLISECONDS = 10;

export class Requester {
  /** In the order in which they began. */
  readonly sent: SentRequest[] = [];
  interval: Nanoseconds = USUAL_INTERVAL;
  isPaused = false;
  private readonly clock: { readonly now: Nanoseconds };
  private readonly tokens: Tokens;
  private readonly send: SendRequest;
  private readonly open = new Map<SentRequest, AbortController>();
  private readonly timer: NodeJS.Timeout;

  constructor(clock: Requester['clock'], tokens: Tokens, send: SendRequest) {
    this.clock = clock;
    this.tokens = tokens;
    this.send = send;
    this.timer = setInterval(() => this.tick(), TICK_MILLISECONDS);
  }

  get isIdle(): boolean {
    return this.open.size === 0;
  }

  /** Sends a request now, even while the others are paused. */
  sendOne(): SentRequest {
    const token = this.tokens.next();
    const request: SentRequest = { token, at: this.clock.now, endedAt: null, outcome: 'open' };
    const abort = new AbortController();
    this.sent.push(request);
    this.open.set(request, abort);

    Promise.try(() => this.send(token, abort.signal)).then(
      (answer) => this.end(request, answer === false ? 'failed' : 'succeeded'),
      (error) => this.end(request, 'failed', error instanceof Error ? error.message : `${error}`),
    );
    return request;
  }

  /** Sends no more, and aborts the open requests, which keep that outcome. */
  stop(): void {
    clearInterval(this.timer);
    const aborts = [...this.open.values()];
    this.open.clear();
    for (const abort of aborts) abort.abort();
  }

  private tick(): void {
    const { now } = this.clock;
    for (const [request, abort] of this.open) {
      if (now - request.at < REQUEST_TIMEOUT + (request.grace ?? 0)) continue;
      this.end(request, 'timed out');
      abort.abort();
    }

    const young = [...this.open.keys()].filter(({ at }) => now - at < YOUNG);
    const isDue = now - (this.sent.at(-1)?.at ?? -Infinity) >= this.interval;
    if (!this.isPaused && isDue && young.length < MOST_YOUNG) this.sendOne();
  }

  private end(request: SentRequest, outcome: SentRequest['outcome'], message = ''): void {
    if (!this.open.delete(request)) return;
    request.endedAt = this.clock.now;
    request.outcome = outcome;
    if (message !== '') request.message = message;
  }
}
