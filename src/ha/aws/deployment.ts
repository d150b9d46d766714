import type { Distribution } from '../../kernel/index.ts';
import type { Instance } from '../../replication/instance.ts';
import type { Waiting } from '../postgres-control.ts';

/** The behavior that differs between the managed database types. */
export interface Deployment {
  /** Chooses a successor among instances whose hosts respond, even if Postgres is down; or null. */
  successor(answering: readonly Instance[]): Instance | null;
  /** Makes `to` the writer. Returns whether it accepts writes. */
  takeOver(to: Instance, from: Instance): Waiting<boolean>;
  /** Restarts the writer's Postgres, if the storage still allows it to write. */
  restart(writer: Instance): Waiting;
  /** Puts a server into the non-writer role, whatever its previous role. */
  follow(instance: Instance, writer: Instance): Waiting;
  /** Whether a running server must go through `follow` again, although the writer is the same. */
  needsRepair?(instance: Instance, writer: Instance): boolean;
  /** Time to recreate a writer that has no successor; null if the service does not do so. */
  readonly hostReplacement: Distribution | null;
}
