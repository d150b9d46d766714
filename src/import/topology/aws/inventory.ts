/** The RDS resources that the imported files describe, whichever tool wrote them. */
import type { Draft, DraftMap } from '../../draft.ts';

export interface Storage {
  /** Empty if the file does not say. */
  readonly type: string;
  readonly gib: number | null;
  readonly iops: number | null;
  /** MiB per second. */
  readonly throughput: number | null;
}

/** In all of these, an empty text stands for a value that the file does not give. */
interface Database {
  readonly source: string;
  readonly id: string;
  readonly engine: string;
  readonly version: string;
  readonly instanceClass: string;
  readonly storage: Storage;
  readonly parameterGroup: string;
  /** The identifier of the instance or cluster that this one replicates from. */
  readonly replicaOf: string;
  /** The identifiers of its read replicas, which the files need not describe. */
  readonly replicas: readonly string[];
}

export interface Member {
  readonly id: string;
  readonly isWriter: boolean;
  readonly tier: number | null;
}

export interface DbInstance extends Database, Member {
  readonly cluster: string;
  readonly isMultiAz: boolean;
  readonly zone: string;
  readonly standbyZone: string;
}

export interface DbCluster extends Database {
  readonly members: readonly Member[];
  /** The most Aurora capacity units of a serverless instance. */
  readonly maxCapacity: number | null;
}

export interface ParameterGroup {
  readonly source: string;
  /** Null if the file does not name the group, as `describe-db-parameters` does not. */
  readonly name: string | null;
  readonly parameters: DraftMap;
}

export interface Inventory {
  readonly sources: string[];
  readonly instances: DbInstance[];
  readonly clusters: DbCluster[];
  readonly groups: ParameterGroup[];
}

const INVENTORIES = new WeakMap<Draft, Inventory>();

export function inventoryOf(draft: Draft): Inventory {
  const known = INVENTORIES.get(draft) ?? { sources: [], instances: [], clusters: [], groups: [] };
  INVENTORIES.set(draft, known);
  return known;
}

/** The identifier in an ARN, or the text itself if it is not one. */
export function identifierOf(reference: string): string {
  return reference.split(':').at(-1)!;
}
