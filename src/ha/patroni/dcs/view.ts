/** How an agent reads the cluster's keys, and learns that they changed. */
import type { KeyCache } from '../keys.ts';
import type { WakeUp } from '../wake-up.ts';
import type { Waiting } from './dcs.ts';

export interface KeyView {
  /** The keys as last read, with the agent's own writes. */
  readonly keys: KeyCache;
  /** Fired when the agent's next cycle is to begin at once. */
  readonly changed: WakeUp;
  /** Called when the agent starts. */
  start(): void;
  /** Discards the known keys after an agent restart. */
  reset(): void;
  /** Brings the keys up to date; false if that fails within retry_timeout. */
  read(): Waiting<boolean>;
  /** Marks the keys as possibly stale, after a rejected write. */
  distrust(): void;
}
