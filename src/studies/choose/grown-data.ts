/** Makes a scenario's tables as large as they will be after some days of its load. */

import { mapAt, type Values } from '../../components/wiring/values.ts';
import { GIB } from '../../hardware/sizes.ts';
import { significant } from '../../kernel/format.ts';
import type { Run } from '../../scenario/variants.ts';
import type { TableStatistics, Workload } from '../../scenario/workload-model.ts';
import type { Catalog } from '../../sql/compile/tables/catalog.ts';
import { type Demand, sumOf, withData } from '../estimate/demand.ts';
import { prepare } from '../experiments/executor.ts';
import type { Derived, Simulator } from '../simulator.ts';
import { changesTo, copyOf } from '../values.ts';
import type { Current } from './current.ts';

type CatalogTable = Catalog['tables'][number];

/** A table that gains less than this share of its rows stays as it is, which saves planning it. */
const NOTICEABLE = 0.05;
/** A column with at most this many values is a status or a category, and gains no new ones. */
const FEW_VALUES = 1000;

/** A table's size today and later, under the name that `workload.statistics` has for it. */
export interface GrownTable {
  readonly name: string;
  readonly rows: number;
  readonly grownRows: number;
  readonly addedBytes: number;
}

/**
 * Returns the tables that grow noticeably in `days`. pgbench's tables have no statistics to change.
 * A table with range partitions is left out: it gains partitions, and the busy ones stay as large.
 */
export function grownTables({ run, growth }: Current, days: number): GrownTable[] {
  const { workload } = run.scenario;
  if (workload.schema === null) return [];
  const partitioned = namesWhere(workload, (table) => table.parent !== null || hasRanges(table));
  return growth.flatMap(({ table, rows: local, rowsPerDay, bytesPerRow }) => {
    const name = keyOf(workload, table);
    const rows = workload.statistics.get(name)?.rows ?? local;
    // A shard holds only some of the rows, and gains only some.
    const added = days * rowsPerDay * (local > 0 ? Math.max(1, rows / local) : 1);
    if (added <= NOTICEABLE * rows || partitioned.includes(bareName(table))) return [];
    const grownRows = Math.round(significant(rows + added, 3));
    return [{ name, rows, grownRows, addedBytes: days * rowsPerDay * bytesPerRow }];
  });
}

/**
 * Gives the tables their later sizes. A column with as many values as another table has rows is
 * taken to refer to it, and grows with it. Others with many values keep their rows per value.
 */
export function applyGrowth(values: Values, current: Current, grown: readonly GrownTable[]): void {
  const { statistics } = current.run.scenario.workload;
  const factorOf = (name: string) => {
    const table = grown.find((each) => each.name === name);
    return table && table.rows > 0 ? table.grownRows / table.rows : 1;
  };
  for (const { name, grownRows } of grown) {
    const table = mapAt(values, 'workload', 'statistics', name);
    const known: TableStatistics | undefined = statistics.get(name);
    table['rows'] = grownRows;
    if (known?.toastBytes) table['toast_size'] = `${Math.ceil(known.toastBytes * factorOf(name))}B`;
    for (const [column, { distinct }] of known?.columns ?? []) {
      if (distinct === null || distinct <= FEW_VALUES) continue;
      const [parent = name] =
        [...statistics].find(([other, { rows }]) => other !== name && rows === distinct) ?? [];
      const later = Math.min(grownRows, Math.round(distinct * factorOf(parent)));
      mapAt(table, 'columns', column)['distinct'] = later;
    }
  }
}

/** Loads `run` with the grown tables, which are planned again. */
export function grownRun(
  simulator: Simulator,
  run: Run,
  current: Current,
  grown: readonly GrownTable[],
): Promise<Derived> {
  const values = copyOf(run);
  applyGrowth(values, current, grown);
  return prepare(simulator, { run, changes: changesTo(run, values) });
}

/** Like `grownRun`, but enlarges the disks if necessary, for a profile that ignores them. */
export async function grownRunWithRoom(
  simulator: Simulator,
  run: Run,
  current: Current,
  grown: readonly GrownTable[],
): Promise<Derived> {
  const plain = await grownRun(simulator, run, current, grown);
  if (plain.ok) return plain;
  const values = copyOf(run);
  applyGrowth(values, current, grown);
  const bytes = 2 * (current.dataBytes + sumOf(grown, ({ addedBytes }) => addedBytes));
  for (const { host } of run.scenario.servers.values()) {
    const { name, disk } = run.scenario.hosts.get(host)!.machine;
    const size = `${Math.ceil((disk.sizeBytes + bytes) / GIB)}GB`;
    mapAt(values, 'hardware', name)['disk'] = { size };
  }
  return prepare(simulator, { run, changes: changesTo(run, values) });
}

/** Returns a demand with the grown tables, of which the same share is in use as today. */
export function grownDemand(demand: Demand, grown: readonly GrownTable[]): Demand {
  const files = demand.files.flatMap((file) => {
    const table = grown.find(({ name }) => bareName(name) === bareName(file.table));
    if (!table?.rows) return file;
    const factor = table.grownRows / table.rows;
    return withData({ ...demand, files: [file] }, factor, factor).files;
  });
  const dataBytes = grown.reduce((sum, { addedBytes }) => sum + addedBytes, demand.dataBytes);
  return { ...demand, files, dataBytes };
}

/** Returns the growing tables that `grownTables` leaves out for their range partitions. */
export function growingByRange({ run, growth }: Current): string[] {
  const ranged = namesWhere(run.scenario.workload, hasRanges);
  return growth.map(({ table }) => table).filter((table) => ranged.includes(bareName(table)));
}

function hasRanges({ partitionKey }: CatalogTable): boolean {
  return partitionKey?.startsWith('RANGE') ?? false;
}

/** Returns the names of the tables that pass `test`, with and without their schema. */
function namesWhere({ plans }: Workload, test: (table: CatalogTable) => boolean): string[] {
  const tables = plans?.catalog.tables.filter(test) ?? [];
  return tables.flatMap(({ schema, name }) => [name, `${schema}.${name}`].map(bareName));
}

function keyOf({ statistics }: Workload, table: string): string {
  return [...statistics.keys()].find((key) => bareName(key) === bareName(table)) ?? table;
}

function bareName(table: string): string {
  return table
    .replaceAll('"', '')
    .replace(/^public\./, '')
    .toLowerCase();
}
