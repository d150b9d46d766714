/**
 * The plans for the states that a run can reach. A run has no planner, so each statement is planned
 * beforehand for every combination of the changes that concern its tables.
 */
import { z } from 'zod';
import { planSchema } from '../plan.ts';
import { indexSchema } from '../tables/catalog.ts';
import type { TableFacts } from '../tables/facts.ts';

/** The part of a plan request that says what can change during the run. */
export interface ChangesRequest {
  /** The scripts' statements that build, drop or rename indexes, or drop their columns. */
  readonly statements: readonly string[];
  /** By table: the column statistics that its first, second ... ANALYZE finds. */
  readonly analyses: Readonly<Record<string, readonly TableFacts['columns'][]>>;
}

/** Something that changes during a run. Its state is 0 at the start. */
const factor = z.discriminatedUnion('kind', [
  /** State 1: the index is valid. `key` is the text of the statement that builds it. */
  z.object({
    kind: z.literal('built'),
    key: z.string(),
    parts: z.array(z.object({ table: z.string(), index: indexSchema })),
  }),
  /** State 1: the index is gone. `key` is its name in the schema. */
  z.object({
    kind: z.literal('dropped'),
    key: z.string(),
    parts: z.array(z.object({ table: z.string(), index: indexSchema })),
  }),
  /** State n: the planner has the n-th of `beliefs` wrong statistics. */
  z.object({
    kind: z.literal('analyzed'),
    beliefs: z.number(),
    parts: z.array(z.object({ table: z.string() })),
  }),
]);

const replanned = z.object({
  /** The statement's number in the request. */
  statement: z.number(),
  /** The numbers of the factors that concern it. */
  factors: z.array(z.number()),
  /** By the states of `factors`, joined with commas. Other states have the original plans. */
  plans: z.record(z.string(), z.object({ generic: planSchema, custom: z.array(planSchema) })),
});

export const replansSchema = z.object({
  factors: z.array(factor),
  statements: z.array(replanned),
  /** The statements inside functions and triggers, numbered as in `Routines.statements`. */
  routines: z.array(replanned).optional(),
});

export type Factor = z.output<typeof factor>;
export type Replanned = z.output<typeof replanned>;
export type Replans = z.output<typeof replansSchema>;
