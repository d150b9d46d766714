/** The table contents that a scenario declares (`workload.statistics`), as plain data. */
import { z } from 'zod';

const column = z.object({
  /** The number of distinct values; null if not given. */
  distinct: z.number().nullable(),
  /** The mean size of a value in bytes, as in pg_stats.avg_width. */
  width: z.number().nullable(),
  nullFraction: z.number().nullable(),
  /** The correlation between value order and row order. */
  correlation: z.number().nullable(),
  /** The most common values, with their frequencies. */
  common: z.array(z.object({ value: z.string(), share: z.number() })),
  /** The bounds that divide the other values into equal-frequency buckets. */
  histogram: z.array(z.string()),
  /** The shares of the rows that the values 1, 2 ... have, in descending order. */
  frequencies: z.array(z.number()).optional(),
  /** Mean bytes of a value after compression. */
  storedWidth: z.number().optional(),
  /** For GIN indexes: the elements of one value, and the distinct ones in the table. */
  elements: z.number().optional(),
  distinctElements: z.number().optional(),
});

const table = z.object({
  rows: z.number(),
  columns: z.record(z.string(), column),
  /** The size of its TOAST table. */
  toastBytes: z.number().optional(),
  /** True if the table does not exist until it is created during the run. */
  isAbsent: z.boolean().optional(),
  /** For time partitions: the timestamp of the latest row. */
  until: z.string().optional(),
});

export const factsSchema = z.record(z.string(), table);

export type ColumnFacts = z.output<typeof column>;
export type TableFacts = z.output<typeof table>;
/** Keyed by table name. */
export type Facts = z.output<typeof factsSchema>;

export const NO_FACTS: ColumnFacts = {
  distinct: null,
  width: null,
  nullFraction: null,
  correlation: null,
  common: [],
  histogram: [],
};
