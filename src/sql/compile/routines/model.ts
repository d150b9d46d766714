/**
 * Functions, procedures, triggers and rules as the planning server's answer holds them: small
 * programs (plain data) whose SQL statements are already planned.
 */
import { z } from 'zod';
import { type Clauses, clausesSchema } from '../../parse/clauses.ts';
import { type ParameterDraw, parameterSchema } from '../parameters.ts';
import { type PlanNode, planSchema } from '../plan.ts';
import { type SqlSubject, SUBJECT_KINDS } from '../subjects.ts';

export const subjectSchema = z.object({ kind: z.enum(SUBJECT_KINDS).nullable(), name: z.string() });

export type Scalar = string | number | boolean | null;

/** An expression. `values.ts` lists the operators; any other operator has an unknown value. */
export type Term =
  | { readonly value: Scalar }
  | { readonly variable: number }
  | { readonly operator: string; readonly operands: readonly Term[] };

export type RoutineStep =
  | { readonly kind: 'assign'; readonly variable: number; readonly value: Term }
  /** Executes `Routines.statements[statement]`; `result` receives an array of its first `rows`. */
  | {
      readonly kind: 'statement';
      readonly statement: number;
      readonly arguments: readonly Term[];
      readonly result?: number;
      readonly rows?: number;
    }
  /** Runs `Routines.bodies[body]`, whose first variables are the arguments. */
  | {
      readonly kind: 'call';
      readonly body: number;
      readonly arguments: readonly Term[];
      readonly result?: number;
    }
  /** Calls a built-in function for advisory locks or transaction IDs, `pg_notify` or `pg_sleep`. */
  | { readonly kind: 'builtin'; readonly name: string; readonly arguments: readonly Term[] }
  /** `guess` replaces a condition whose value is unknown. */
  | {
      readonly kind: 'if';
      readonly condition: Term;
      readonly guess: boolean;
      readonly whenTrue: readonly RoutineStep[];
      readonly whenFalse: readonly RoutineStep[];
    }
  /** Repeats `steps` until a `leave` names the loop, at most `limit` times. */
  | {
      readonly kind: 'loop';
      readonly id: number;
      readonly limit?: number;
      readonly steps: readonly RoutineStep[];
    }
  /** A block with EXCEPTION: a subtransaction. A handler without `sqlstates` is WHEN OTHERS. */
  | {
      readonly kind: 'try';
      readonly steps: readonly RoutineStep[];
      readonly handlers: readonly {
        readonly sqlstates?: readonly string[];
        readonly steps: readonly RoutineStep[];
      }[];
    }
  | { readonly kind: 'leave'; readonly loop: number; readonly continues: boolean }
  | { readonly kind: 'return'; readonly value: Term }
  | { readonly kind: 'raise' };

export interface TableName {
  readonly schema: string;
  readonly name: string;
}

/** The row-level triggers that one kind of change fires on some tables. */
export interface RowTriggerSet {
  readonly tables: readonly TableName[];
  readonly verb: 'insert' | 'update' | 'delete';
  /** The columns that an UPDATE sets. */
  readonly columns: readonly string[];
  /** Fields of NEW and OLD that follow from the statement's parameters. */
  readonly newValues: Readonly<Record<string, Term>>;
  readonly oldValues: Readonly<Record<string, Term>>;
  /** Variable 0 is NEW and variable 1 is OLD. `before` returns the row, or null to skip it. */
  readonly before: readonly RoutineStep[];
  readonly after: readonly RoutineStep[];
}

/** What a statement runs besides its own plan. Its first variables are its parameters. */
export interface Effects {
  readonly before: readonly RoutineStep[];
  readonly after: readonly RoutineStep[];
  readonly triggers: readonly RowTriggerSet[];
}

/** Where a warning points: into the schema, or into a script's statement (a DO block). */
export interface Origin {
  readonly subject: SqlSubject;
  readonly at: { readonly kind: 'schema' } | { readonly kind: 'statement'; readonly index: number };
  readonly offset: number;
}

/** A statement inside a routine, with `$1`, `$2` ... in place of the routine's variables. */
export interface InnerStatement {
  readonly sql: string;
  readonly clauses: Clauses;
  /** For each parameter, how to draw it if its value is unknown; null if it meets no column. */
  readonly draws: readonly (ParameterDraw | null)[];
  readonly generic: PlanNode;
  /** The plan for a sample of the arguments, where there is one. */
  readonly custom: readonly PlanNode[];
  /** The result's columns; `column` is set where one is a plain column of the table. */
  readonly outputs: readonly { readonly name: string; readonly column?: string }[];
  readonly effects?: Effects;
  readonly origin: Origin;
}

export interface Routines {
  readonly bodies: readonly (readonly RoutineStep[])[];
  readonly statements: readonly InnerStatement[];
  /** All triggers on INSERT, to warn of those that COPY leaves out. */
  readonly insertTriggers?: readonly { readonly table: TableName; readonly name: string }[];
}

export const UNKNOWN: Term = { operator: 'unknown', operands: [] };
export const NULL: Term = { value: null };

export function operation(operator: string, ...operands: Term[]): Term {
  return { operator, operands };
}

/** Lists steps and all steps nested in them, without following calls. */
export function allSteps(steps: readonly RoutineStep[]): RoutineStep[] {
  return steps.flatMap((step) => {
    if (step.kind === 'if') return [step, ...allSteps(step.whenTrue), ...allSteps(step.whenFalse)];
    if (step.kind === 'try') {
      return [step, ...[step, ...step.handlers].flatMap((each) => allSteps(each.steps))];
    }
    return step.kind === 'loop' ? [step, ...allSteps(step.steps)] : [step];
  });
}

const term: z.ZodType<Term> = z.lazy(() =>
  z.union([
    z.object({ operator: z.string(), operands: z.array(term) }),
    z.object({ variable: z.number() }),
    z.object({ value: z.union([z.string(), z.number(), z.boolean(), z.null()]) }),
  ]),
);

const tableName = z.object({ schema: z.string(), name: z.string() });

const invocation = { arguments: z.array(term), result: z.number().exactOptional() };

const steps: z.ZodType<readonly RoutineStep[]> = z.lazy(() =>
  z.array(
    z.discriminatedUnion('kind', [
      z.object({ kind: z.literal('assign'), variable: z.number(), value: term }),
      z.object({
        kind: z.literal('statement'),
        statement: z.number(),
        rows: z.number().exactOptional(),
        ...invocation,
      }),
      z.object({ kind: z.literal('call'), body: z.number(), ...invocation }),
      z.object({ kind: z.literal('builtin'), name: z.string(), arguments: z.array(term) }),
      z.object({
        kind: z.literal('if'),
        condition: term,
        guess: z.boolean(),
        whenTrue: steps,
        whenFalse: steps,
      }),
      z.object({
        kind: z.literal('loop'),
        id: z.number(),
        limit: z.number().exactOptional(),
        steps,
      }),
      z.object({
        kind: z.literal('try'),
        steps,
        handlers: z.array(z.object({ sqlstates: z.array(z.string()).exactOptional(), steps })),
      }),
      z.object({ kind: z.literal('leave'), loop: z.number(), continues: z.boolean() }),
      z.object({ kind: z.literal('return'), value: term }),
      z.object({ kind: z.literal('raise') }),
    ]),
  ),
);

export const effectsSchema: z.ZodType<Effects> = z.object({
  before: steps,
  after: steps,
  triggers: z.array(
    z.object({
      tables: z.array(tableName),
      verb: z.enum(['insert', 'update', 'delete']),
      columns: z.array(z.string()),
      newValues: z.record(z.string(), term),
      oldValues: z.record(z.string(), term),
      before: steps,
      after: steps,
    }),
  ),
});

export const routinesSchema: z.ZodType<Routines> = z.object({
  bodies: z.array(steps),
  insertTriggers: z.array(z.object({ table: tableName, name: z.string() })).exactOptional(),
  statements: z.array(
    z.object({
      sql: z.string(),
      clauses: clausesSchema,
      draws: z.array(parameterSchema.nullable()),
      generic: planSchema,
      custom: z.array(planSchema),
      outputs: z.array(z.object({ name: z.string(), column: z.string().exactOptional() })),
      effects: effectsSchema.exactOptional(),
      origin: z.object({
        subject: subjectSchema,
        at: z.union([
          z.object({ kind: z.literal('schema') }),
          z.object({ kind: z.literal('statement'), index: z.number() }),
        ]),
        offset: z.number(),
      }),
    }),
  ),
});
