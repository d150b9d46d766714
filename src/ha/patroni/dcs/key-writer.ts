/** Single-key writes, which also update the agent's view of the keys immediately. */
import type { LeaseId } from '../../etcd/index.ts';
import type { StoreClient } from './client.ts';
import type { Waiting } from './dcs.ts';
import type { KeyView } from './view.ts';

/** The revision of a key that does not exist. */
export const NEVER_WRITTEN = 0;

export interface PutOptions {
  /** The lease to attach the key to. */
  readonly lease?: LeaseId;
  /** Write only if the key has not changed since this revision. */
  readonly unchangedSince?: number;
  /** If false, only the member last used is tried. */
  readonly retrying?: boolean;
}

export class KeyWriter {
  private readonly client: StoreClient;
  private readonly view: KeyView;
  /** Called when the DCS reports that a lease has expired. */
  private readonly leaseLost: () => void;

  constructor(client: StoreClient, view: KeyView, leaseLost: () => void = () => undefined) {
    this.client = client;
    this.view = view;
    this.leaseLost = leaseLost;
  }

  /** Writes a key. Returns false if the condition fails or the lease has expired. */
  *put(key: string, value: string, options: PutOptions = {}): Waiting<boolean | 'failed'> {
    const { lease = 0, unchangedSince: operand, retrying = true } = options;
    const put = { type: 'put', key, value, ...(lease === 0 ? {} : { lease }) } as const;
    const compare =
      operand === undefined ? [] : [{ key, target: 'mod', result: '=', operand } as const];
    const txn = { type: 'txn', compare, success: [put], failure: [] } as const;
    const answer = yield* this.client.request(txn, retrying);
    if (answer === 'failed') return 'failed';
    if (answer.type === 'error' && answer.error === 'lease-not-found') this.leaseLost();
    if (answer.type !== 'txn') return false;
    if (!answer.succeeded) this.view.distrust();
    else this.remember(key, value, lease, answer.revision);
    return answer.succeeded;
  }

  /** Deletes a key, optionally only while it has a certain value. */
  *delete(key: string, whileValue: string | null = null): Waiting<boolean> {
    const compare =
      whileValue === null
        ? []
        : [{ key, target: 'value', result: '=', operand: whileValue } as const];
    const success = [{ type: 'delete', key } as const];
    const answer = yield* this.client.request({ type: 'txn', compare, success, failure: [] });
    if (answer === 'failed' || answer.type !== 'txn') return false;
    if (answer.succeeded) this.view.keys.delete(key, answer.revision);
    return answer.succeeded;
  }

  private remember(key: string, value: string, lease: LeaseId, revision: number): void {
    const { keys } = this.view;
    const createRevision = keys.get(key)?.createRevision ?? revision;
    keys.put({ key, value, lease, createRevision, modRevision: revision, version: 1 });
  }
}
