/** Writes a built-in workload in the keys of a scenario's `workload` section. */
import { significant } from '../../kernel/format.ts';
import type { Values } from '../wiring/values.ts';
import { kindOf } from './catalog.ts';
import { archiveOf, LARGEST_TABLE } from './large-tables.ts';
import { type Mix, weightedScripts } from './weight.ts';
import type { WorkloadKind } from './workload.ts';

/** The default share of the data that the typical application uses. */
export const ACTIVE_SHARE = 0.05;

interface Sized extends Mix {
  readonly dataBytes: number;
  /** The share of the data that transactions use, from 0 to 1. */
  readonly workingSet?: number | undefined;
}

export interface WorkloadValues {
  readonly schema: string;
  readonly statistics: Values;
  readonly variables: Record<string, number>;
  readonly transactions: Record<string, string>;
}

/** Returns the number of accounts, devices or other owners whose rows take `dataBytes`. */
export function ownersOf(kind: WorkloadKind, dataBytes: number): number {
  return Math.max(1, Math.round(Math.min(dataBytes, LARGEST_TABLE) / kind.bytesPerOwner));
}

/** Returns the tables and variables of a workload, and those of its scripts that `names` lists. */
export function workloadValues(sized: Sized, names: readonly string[]): WorkloadValues {
  const { dataBytes, workingSet = ACTIVE_SHARE } = sized;
  const kind = kindOf(sized);
  const liveBytes = Math.min(dataBytes, LARGEST_TABLE);
  const archive = archiveOf(dataBytes);
  const owners = ownersOf(kind, dataBytes);
  const activeOwners = Math.ceil(owners * Math.min(1, workingSet * (dataBytes / liveBytes)));
  const { transactions, variables } = weightedScripts(sized, names);
  return {
    schema: kind.schema + archive.schema,
    statistics: { ...kind.statistics(owners), ...archive.statistics },
    variables: { [kind.activeVariable]: activeOwners, ...variables },
    transactions,
  };
}

/** Returns the value of `workload.distribute` for a sharded topology. */
export function distributionOf(
  sized: Pick<Sized, 'workload' | 'dataBytes'>,
): Record<string, string> {
  return { ...kindOf(sized).distribution, ...archiveOf(sized.dataBytes).distribution };
}

/** Returns the `run` of a client group, in which the share `reads` of transactions only read. */
export function runOf(kind: WorkloadKind, reads: number): Record<string, number> {
  return { ...weights(kind.readScripts, reads), ...weights(kind.writeScripts, 1 - reads) };
}

/** Divides a share of the transactions evenly among scripts, in percent. */
function weights(scripts: object, share: number): Record<string, number> {
  const names = share > 0 ? Object.keys(scripts) : [];
  return Object.fromEntries(names.map((n) => [n, significant((100 * share) / names.length, 6)]));
}
