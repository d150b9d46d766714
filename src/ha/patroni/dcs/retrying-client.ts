/**
 * Requests to Consul and ZooKeeper: one attempt at a time, with back-off, until retry_timeout
 * expires (patroni/utils.py:Retry; kazoo's KazooRetry, which Patroni configures identically). After
 * a failure the next member is used: the local Consul agent switches servers, and kazoo reconnects
 * elsewhere.
 */
import { MILLISECOND, type Nanoseconds, SECOND } from '../../../kernel/index.ts';
import type { Request } from '../../etcd/index.ts';
import { type ClientOptions, type DcsOutcome, isTransient, StoreClient } from './client.ts';
import type { Waiting } from './dcs.ts';

/** utils.py:Retry: the first delay, which doubles up to one second, plus up to 0.8 s of jitter. */
const FIRST_PAUSE = 100 * MILLISECOND;
const LONGEST_PAUSE = SECOND;

export class RetryingClient extends StoreClient {
  private readonly timeout: Nanoseconds;

  /** `timeout` limits each attempt, including connecting. */
  constructor(options: ClientOptions, timeout: Nanoseconds) {
    super(options);
    this.timeout = timeout;
  }

  *request(request: Request, retrying = true): Waiting<DcsOutcome> {
    const { network, settings, servers, random } = this.options;
    const { sim } = network;
    const deadline = sim.now + settings.retry_timeout;
    let pause = FIRST_PAUSE;
    for (;;) {
      const timeout = Math.min(this.timeout, Math.max(0, deadline - sim.now));
      const { response } = yield* this.attempt(this.base, request, timeout, timeout);
      if (response && !isTransient(response)) return response;
      this.moveTo((this.base + 1) % servers.length);
      const sleep = pause + random.integer(0, 80) * 10 * MILLISECOND;
      if (!retrying || sim.now + sleep >= deadline) return 'failed';
      yield sim.hold(sleep);
      pause = Math.min(2 * pause, LONGEST_PAUSE);
    }
  }
}
