/**
 * Reads the cluster's keys from the DCS in each cycle and watches only the leader key. Used for
 * Consul (consul.py: one read of all keys, and a blocking query) and ZooKeeper (zookeeper.py: one
 * read per znode, which sets a watch).
 *
 * Modelled: the cost of each read and the member that serves it; one-shot watches; no wake-up for
 * an agent that last read no leader. Left out: reissuing Consul's blocking query in each cycle;
 * ZooKeeper's watch on /config.
 */
import type { Endpoint } from '../../../hardware/tcp.ts';
import {
  Interrupt,
  type Process,
  type ProcessGroup,
  type ProcessId,
  SECOND,
} from '../../../kernel/index.ts';
import type { KeyValue, Response } from '../../etcd/index.ts';
import { ALL_KEYS, type KeyCache, LEADER, MEMBERS } from '../keys.ts';
import { WakeUp } from '../wake-up.ts';
import type { StoreClient } from './client.ts';
import type { Waiting } from './dcs.ts';
import type { KeyView } from './view.ts';
import { followWatch, openWatch } from './watching.ts';

export interface ReaderOptions {
  readonly client: StoreClient;
  readonly group: ProcessGroup;
  readonly keys: KeyCache;
  readonly name: string;
  /**
   * True for ZooKeeper: one request per znode, served from the member's local state, and a watch
   * that wakes every agent, also on disconnect. False for Consul: one request for all keys, served
   * by the leader, and a blocking query used only by agents without the leader key.
   */
  readonly byNode: boolean;
}

export class KeyReader implements KeyView {
  readonly keys: KeyCache;
  readonly changed: WakeUp;
  private readonly options: ReaderOptions;
  private watcher: ProcessId = -1;
  /** True if the leader key existed at the last read and has not changed since. */
  private isWatched = true;

  constructor(options: ReaderOptions) {
    this.options = options;
    this.keys = options.keys;
    this.changed = new WakeUp(options.client.options.network.sim);
    options.client.onMove = () => this.distrust();
  }

  start(): void {
    const { client, group } = this.options;
    this.watcher = client.options.host.spawn(this.watch(), group);
  }

  reset(): void {
    this.keys.replace([]);
    this.start();
  }

  /** Moves the watch to the member now in use. */
  distrust(): void {
    const { sim } = this.options.client.options.network;
    if (sim.isAlive(this.watcher)) sim.interrupt(this.watcher, new Interrupt('moved'));
  }

  *read(): Waiting<boolean> {
    const { byNode, name } = this.options;
    const found = byNode ? yield* this.readEach() : yield* this.range('', true);
    if (found === null) return false;
    this.keys.replace(found);
    const leader = this.keys.get(LEADER)?.value;
    this.isWatched = leader !== undefined && (byNode || leader !== name);
    return true;
  }

  private *readEach(): Waiting<readonly KeyValue[] | null> {
    const members = yield* this.range(MEMBERS, true);
    if (members === null) return null;
    const found: KeyValue[] = [];
    for (const key of [...ALL_KEYS, ...members.map((member) => member.key)]) {
      const value = yield* this.range(key, false);
      if (value === null) return null;
      found.push(...value);
    }
    return found;
  }

  private *range(key: string, prefix: boolean): Waiting<readonly KeyValue[] | null> {
    const { client, byNode: serializable } = this.options;
    const answer = yield* client.request({ type: 'range', key, prefix, serializable });
    return answer === 'failed' || answer.type !== 'range' ? null : answer.keyValues;
  }

  private wakeAgent(): void {
    if (this.isWatched) this.changed.fire();
    this.isWatched = false;
  }

  private *watch(): Process {
    const { client, byNode } = this.options;
    for (;;) {
      let endpoint: Endpoint<Response> | null = null;
      try {
        endpoint = yield* openWatch(client, { type: 'watch', key: LEADER });
        if (endpoint) {
          yield* followWatch(endpoint, () => this.wakeAgent());
          if (byNode) this.wakeAgent();
        }
        yield client.options.network.sim.hold(SECOND);
      } catch (thrown) {
        if (!(thrown instanceof Interrupt)) throw thrown;
      } finally {
        endpoint?.close();
      }
    }
  }
}
