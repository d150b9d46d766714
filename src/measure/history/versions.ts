import type { RowId } from '../../postgres/locking/row-locks.ts';
import { sees, type View, type Writer } from './visibility.ts';

/**
 * One version of a row, as a list element. Seeing a version implies seeing its predecessors; the
 * row's value is the list of their numbers.
 */
export interface Version {
  readonly value: number;
  readonly writer: Writer;
  /** The version that the writer replaced; null for the initial row or a new one. */
  readonly previous: Version | null;
  /** The length of the list up to and including this version. */
  readonly length: number;
  /** The change was rolled back. */
  isUndone: boolean;
}

/**
 * All versions of all changed rows. They form a tree, because after a failover a row continues from
 * the version that the new primary has.
 */
export class RowVersions {
  /** Each row's versions in write order. The map is only looked up, never iterated. */
  private readonly rows = new Map<RowId, Version[]>();

  /** The newest version visible to a snapshot, including the transaction's own writes. */
  newest(row: RowId, view: View, own: Writer | null): Version | null {
    const versions = this.rows.get(row) ?? [];
    for (let i = versions.length - 1; i >= 0; i--) {
      const version = versions[i]!;
      if (!version.isUndone && (version.writer === own || sees(view, version.writer))) {
        return version;
      }
    }
    return null;
  }

  /** Appends a version. `view` must be current, since the writer holds the row lock. */
  append(row: RowId, writer: Writer, view: View): Version {
    const previous = this.newest(row, view, writer);
    const versions = this.rows.get(row) ?? [];
    this.rows.set(row, versions);
    const value = versions.length + 1;
    const length = (previous?.length ?? 0) + 1;
    const version = { value, writer, previous, length, isUndone: false };
    versions.push(version);
    return version;
  }

  /** Rolls back the transaction's last change to the row. */
  undo(row: RowId, writer: Writer): void {
    const versions = this.rows.get(row) ?? [];
    const last = versions.findLast((version) => version.writer === writer && !version.isUndone);
    if (last) last.isUndone = true;
  }
}

/** The list that a reader gets when `newest` is the latest version it sees. */
export function valuesUpTo(newest: Version | null): number[] {
  const values: number[] = [];
  for (let version = newest; version !== null; version = version.previous) {
    values.push(version.value);
  }
  return values.reverse();
}
