/**
 * Patroni on a DCS with sessions: etcd v3, Consul or ZooKeeper (patroni/dcs/etcd3.py, consul.py,
 * zookeeper.py). The leader key and member key are attached to the agent's session and expire with
 * it.
 *
 * Left out: when the leader's session has changed, Consul and ZooKeeper delete and recreate the key
 * in two requests; the model uses one, as with etcd.
 */
import type { Txn } from '../../etcd/index.ts';
import type { ClusterView, SyncState } from '../cluster.ts';
import { FAILOVER, LEADER, MEMBERS, STATUS, SYNC } from '../keys.ts';
import type { WakeUp } from '../wake-up.ts';
import type { StoreClient } from './client.ts';
import type { Dcs, PlainKey, Waiting } from './dcs.ts';
import { KeyWriter, NEVER_WRITTEN, type PutOptions } from './key-writer.ts';
import type { Session } from './session.ts';
import type { KeyView } from './view.ts';

export interface SessionDcsOptions {
  readonly client: StoreClient;
  readonly session: Session;
  readonly view: KeyView;
  readonly name: string;
  /**
   * If true, a leader with a new session reattaches the leader key only if the key still has its
   * name. If false, it overwrites any holder, as with ZooKeeper (delete, create) and old releases.
   */
  readonly comparesLeaderKey: boolean;
}

export class SessionDcs implements Dcs {
  private readonly client: StoreClient;
  private readonly session: Session;
  private readonly view: KeyView;
  private readonly keys: KeyWriter;
  private readonly name: string;
  private readonly comparesLeaderKey: boolean;
  private publishedStatus = '';
  private publishedMember = '';

  constructor({ client, session, view, name, comparesLeaderKey }: SessionDcsOptions) {
    this.client = client;
    this.session = session;
    this.view = view;
    this.name = name;
    this.comparesLeaderKey = comparesLeaderKey;
    this.keys = new KeyWriter(client, view, () => {
      session.id = null;
    });
  }

  get changed(): WakeUp {
    return this.view.changed;
  }

  start(): void {
    this.view.start();
    this.session.start();
  }

  reset(): void {
    this.session.id = null;
    this.publishedStatus = this.publishedMember = '';
    this.client.reset();
    this.view.reset();
    this.session.start();
  }

  newCycle(): void {
    this.session.newCycle();
  }

  *cluster(): Waiting<ClusterView | null> {
    return (yield* this.view.read()) ? this.view.keys.view() : null;
  }

  /** etcd3.py:_update_leader, then writes `/status` if it has changed. */
  *updateLeader(view: ClusterView | null, status: string | null) {
    if (!(yield* this.session.refresh(true))) return 'failed' as const;
    if (view?.leader?.session !== String(this.session.id)) {
      const kept = yield* this.takeOverKey(view);
      if (kept === 'failed') return 'failed' as const;
      if (!kept) return 'refused' as const;
    }
    if (status !== null && status !== this.publishedStatus) {
      if ((yield* this.write(STATUS, status)) === true) this.publishedStatus = status;
    }
    return 'renewed' as const;
  }

  /** If the session has expired, creates a new one and tries once more. */
  *attemptToAcquireLeader(): Waiting<boolean | 'failed'> {
    if (!(yield* this.session.refresh())) return 'failed';
    const created = yield* this.createLeader();
    if (created !== false || this.session.id !== null) return created;
    return (yield* this.session.refresh()) ? yield* this.createLeader() : false;
  }

  private createLeader(): Waiting<boolean | 'failed'> {
    return this.keys.put(LEADER, this.name, { ...this.lease, unchangedSince: NEVER_WRITTEN });
  }

  deleteLeader(): Waiting<boolean> {
    return this.keys.delete(LEADER, this.name);
  }

  *touchMember(view: ClusterView | null, value: string): Waiting<boolean> {
    if (!(yield* this.session.refresh())) return false;
    const mine = view?.members.get(this.name);
    const current = mine && mine.session === String(this.session.id);
    if (current && value === this.publishedMember) return true;
    const options = { retrying: false, ...this.lease };
    if ((yield* this.keys.put(MEMBERS + this.name, value, options)) !== true) return false;
    this.publishedMember = value;
    return true;
  }

  writeSync(sync: SyncState, unlessChanged: boolean): Waiting<boolean | 'failed'> {
    const unchangedSince = this.view.keys.get(SYNC)?.modRevision ?? NEVER_WRITTEN;
    return this.keys.put(SYNC, JSON.stringify(sync), unlessChanged ? { unchangedSince } : {});
  }

  /** Writes a key without retries, except `/failover`, for which an operator is waiting. */
  write(key: PlainKey, value: string): Waiting<boolean | 'failed'> {
    return this.keys.put(key, value, { retrying: key === FAILOVER });
  }

  clearFailover(): Waiting<boolean> {
    return this.keys.delete(FAILOVER);
  }

  /**
   * Attaches the leader key to a new session if it still has this member's name, or recreates it.
   */
  private *takeOverKey(view: ClusterView | null): Waiting<boolean | 'failed'> {
    if (!this.comparesLeaderKey) {
      if (view?.leader?.name !== this.name) return false;
      const taken = yield* this.keys.put(LEADER, this.name, this.lease);
      return taken === 'failed' ? taken : this.session.id !== null;
    }
    const key = LEADER;
    const put = { type: 'put', key, value: this.name, lease: this.session.id! } as const;
    const create: Txn = {
      type: 'txn',
      compare: [{ key, target: 'create', result: '=', operand: NEVER_WRITTEN }],
      success: [put],
      failure: [],
    };
    const compare = [{ key, target: 'value', result: '=', operand: this.name }] as const;
    const txn: Txn = { type: 'txn', compare, success: [put], failure: [create] };
    const answer = yield* this.client.request(txn);
    if (answer === 'failed') return 'failed';
    if (answer.type !== 'txn') return false;
    const nested = answer.responses[0];
    return answer.succeeded || (nested?.type === 'txn' && nested.succeeded);
  }

  /** Put options that attach a key to the current session, if there is one. */
  private get lease(): PutOptions {
    return this.session.id === null ? {} : { lease: this.session.id };
  }
}
