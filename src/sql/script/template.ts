import type { Nanoseconds } from '../../kernel/time.ts';
import type { Access, RangeDetails, Skip } from '../../postgres/executor/access.ts';
import type { ForeignKeyCheck } from '../../postgres/executor/foreign-keys.ts';
import type { StatementPlanning } from '../../postgres/executor/plan-cache.ts';
import type { StatementRoutines } from '../../postgres/executor/routines.ts';
import type { Series } from '../../postgres/executor/series.ts';
import { changes, PLAIN } from '../../postgres/executor/statement-rows.ts';
import type { Slice } from '../../postgres/heap/slice.ts';
import type { Opens } from '../../postgres/partitioning/opening.ts';
import type { RoutedPartition, Routing } from '../../postgres/partitioning/routing.ts';
import type { RowKey } from '../../postgres/partitioning/strays.ts';
import type { PlanValues, QueryPlan } from '../../postgres/plan/plan-work.ts';
import type { ShardRoute } from '../../postgres/protocol/shard-route.ts';
import type {
  Keys,
  Relation,
  Statement,
  StatementDetails,
  StatementUsage,
  Verb,
} from '../../postgres/protocol/statement.ts';
import type { WireSizes } from '../../postgres/protocol/wire-sizes.ts';
import type { Server } from '../../postgres/server.ts';
import { commitRecord, statement } from '../../workload/script.ts';
import type { Clauses } from '../parse/clauses.ts';
import type { Expression } from './pgbench/expression.ts';
import type { Environment } from './pgbench/functions.ts';
import type { Value } from './pgbench/values.ts';
import type { ScriptWarning } from './problem.ts';

/** The rows selected by an unindexed column, whose values are assigned to rows round-robin. */
export interface Dealt {
  readonly values: number;
  /** The first row of each selected value, as a fraction of the gap between its rows. */
  readonly from: readonly number[];
}

const ANY_VALUE: Dealt = { values: 1, from: [0] };

/** The rows that a statement accesses. */
export type Rows =
  | { readonly kind: 'none' }
  /**
   * A full scan that changes `count` rows, if not all. `kept` identifies them by an index, and
   * `dealt` by an unindexed column.
   */
  | {
      readonly kind: 'all';
      readonly count?: number;
      /** There is no filter, so rows that were added after planning match too. */
      readonly isWhole?: boolean;
      readonly kept?: IndexedRows | null;
      readonly dealt?: ((environment: Environment) => Dealt) | null;
    }
  | { readonly kind: 'one'; readonly key: Expression }
  | { readonly kind: 'range'; readonly first: Expression; readonly last: Expression }
  | { readonly kind: 'list'; readonly keys: readonly Expression[] }
  /** `count` new rows with unknown values, for an INSERT. */
  | { readonly kind: 'new'; readonly count: number }
  /** The rows that an index scan reads, up to a limit. */
  | ({ readonly kind: 'reach' } & IndexedRows)
  /** The rows that a plan tree produces. */
  | { readonly kind: 'plan'; readonly plan: Omit<QueryPlan, 'values'> }
  /** One statement per partition. */
  | { readonly kind: 'parts'; readonly parts: readonly Template[] }
  /** The partitions that the values select, and the relations that this opens. */
  | {
      readonly kind: 'pruned';
      readonly parts: readonly Template[];
      readonly choose: (environment: Environment) => readonly number[] | undefined;
      /** Null for a cached plan, which opens the same relations whatever it prunes. */
      readonly opens: ((chosen: readonly number[]) => Opens) | null;
    }
  /** New rows of a partitioned table. */
  | { readonly kind: 'routed'; readonly routing: RowRouting; readonly count: number }
  /** COPY of `count` rows. */
  | {
      readonly kind: 'copy';
      readonly count: Expression;
      readonly routing: RowRouting | null;
    }
  /** The rows under the custom plan (`simple`) and the prepared statement's plan. */
  | {
      readonly kind: 'planned';
      readonly simple: Rows;
      readonly prepared: Rows;
      readonly planning?: StatementPlanning;
      /** The custom plan does other work than the plan that is kept. */
      readonly differs?: boolean;
    };

/** Rows located through an index. */
export interface IndexedRows {
  readonly index: number;
  readonly scan: Access['scan'];
  /** One range per key in a list. */
  readonly reach: readonly ReachOf[];
  readonly limit: number | null;
  readonly isBackward?: boolean;
}

/** Builds a foreign key check from an execution's values. */
export type CheckFor = (environment: Environment) => ForeignKeyCheck;

/** A SQL statement with placeholders for the values of variables. */
export interface Template {
  readonly verb: Verb;
  readonly relation: Relation | null;
  readonly rows: Rows;
  /** Null for a plain single-row statement. */
  readonly details: StatementDetails | null;
  readonly checks?: readonly CheckFor[];
  /** Places the rows of an INSERT in the indexes, given values that no longer change. */
  readonly newEntries?: (environment: Environment) => NonNullable<StatementDetails['newEntries']>;
  readonly compositeKey?: (environment: Environment) => StatementDetails['compositeKey'];
  /** Routes the rows of an UPDATE that sets the partition key. */
  readonly moves?: RowRouting;
  /** Draws the values of `$1` ... for one execution, and returns the environment with them. */
  readonly draw?: (environment: Environment) => Environment;
  /** The functions, triggers and rules that one execution runs. */
  readonly routines?: (environment: Environment) => StatementRoutines;
  /** Returns the statement under a server's present plan; null while that is the first one. */
  readonly replanned?: (server: Server) => Template | null;
  /** The time of an execution's aggregates over generate_series, on the reference host. */
  readonly seriesTime?: ((environment: Environment) => Nanoseconds) | undefined;
  /** The sizes of its messages, as far as they are known. */
  readonly sizes?: Partial<WireSizes>;
  /** Absent unless Postgres has planned it. */
  readonly clauses?: Clauses;
  /** Its routines change or lock rows, whatever its own verb is. */
  readonly writes?: true;
  /** Its routines call a function that can take a transaction ID. */
  readonly takesXid?: true;
  /** The name of a prepared transaction. */
  readonly gid?: (environment: Environment) => string;
  /** INSERT on pgbench's tables: each row's columns whose value is a variable or a number. */
  readonly inserted?: readonly ReadonlyMap<string, Expression>[];
  /** In a sharded scenario, routes an execution. `fill` instantiates it for a task. */
  readonly route?: (
    filled: Statement,
    environment: Environment,
    fill: (environment: Environment) => Statement | undefined,
  ) => ShardRoute;
  /** What the model ignores or guesses about the statement (`warningAt`). */
  readonly warnings?: readonly ScriptWarning[];
}

export { PLAIN };

/** No row has this key. */
const NO_KEY = 0;

/** Converts a value to a key. Null and fractions match no row; a missing value is undefined. */
function keyOf(value: Value): number | undefined {
  if (value === undefined || typeof value === 'boolean') return undefined;
  if (value === null) return NO_KEY;
  const key = Number(value);
  return Number.isSafeInteger(key) ? key : NO_KEY;
}

/** Converts a value to a range bound. Fractions are kept, and null makes the range empty. */
function boundOf(value: Value): number | undefined {
  if (value === undefined || typeof value === 'boolean') return undefined;
  return value === null ? Number.NaN : Number(value);
}

/** Instantiates a template with its values. Returns undefined if a value is missing. */
export function fillIn(
  template: Template,
  given: Environment,
  prepared: boolean,
): Statement | undefined {
  const environment = template.draw === undefined ? given : template.draw(given);
  const filled = instantiate(template, environment, prepared);
  if (template.route === undefined || filled === undefined) return filled;
  const fill = (own: Environment) => instantiate(template, own, prepared);
  return { ...filled, route: template.route(filled, environment, fill) };
}

function instantiate(
  template: Template,
  environment: Environment,
  prepared: boolean,
): Statement | undefined {
  const { checks, routines, seriesTime } = template;
  let filled = withValues(template, environment, prepared);
  filled &&= withPlanning(filled, template, environment);
  if (seriesTime !== undefined) filled &&= { seriesTime: seriesTime(environment), ...filled };
  if (template.replanned !== undefined) filled &&= withReplan(filled, template, environment);
  if (routines !== undefined && filled !== undefined) {
    const details = { ...(filled.details ?? PLAIN), routines: routines(environment) };
    filled = { ...filled, details };
  }
  if (checks === undefined || filled === undefined) return filled;
  const { environment: own } = valuesOf(environment);
  const foreignKeys = checks.map((check) => check(own as Environment));
  return { ...filled, details: { ...(filled.details ?? PLAIN), foreignKeys } };
}

/** Adds what the server needs to choose between a custom plan and the generic one. */
function withPlanning(filled: Statement, template: Template, environment: Environment): Statement {
  const { rows } = template;
  if (rows.kind !== 'planned' || rows.planning === undefined) return filled;
  if (!filled.prepared || !rows.differs) return { planning: rows.planning, ...filled };
  const own = { ...environment, variables: [...environment.variables] };
  const custom = () => withValues(template, own, false);
  return { planning: { source: rows.planning.source, custom }, ...filled };
}

/** Lets the server execute the same values under a plan that it has changed to. */
function withReplan(filled: Statement, template: Template, environment: Environment): Statement {
  if (filled.planning === undefined) return filled;
  const own = { ...environment, variables: [...environment.variables] };
  const replan = (server: Server) => {
    const later = template.replanned!(server);
    return later === null ? undefined : instantiate(later, own, filled.prepared);
  };
  return { ...filled, planning: { replan, ...filled.planning } };
}

function noUsage(): StatementUsage {
  return { hits: 0, reads: 0, partitions: 0, locks: 0, planning: 0, execution: 0 };
}

function withValues(
  template: Template,
  environment: Environment,
  prepared: boolean,
): Statement | undefined {
  const { verb, relation } = template;
  const rows = rowsFor(template.rows, prepared);
  const commit = mayCommit(template) ? commitRecord() : null;
  const usage = template.rows.kind === 'planned' ? noUsage() : null;
  const about = (key: number, details: StatementDetails | null) =>
    statement(verb, relation, key, prepared, commit, details, usage);
  const own = ownDetails(template, environment);
  const details = own ?? PLAIN;
  switch (rows.kind) {
    case 'none':
      return about(NO_KEY, own);
    case 'all': {
      if (!rows.kept) return about(NO_KEY, spread(rows, details, environment));
      const found = reachedBy(rows.kept, details, environment);
      return found && about(found[0], { ...found[1], rows: 'all' });
    }
    case 'one': {
      const key = keyOf(rows.key.value(environment));
      return key === undefined ? undefined : about(key, own);
    }
    case 'range':
    case 'list': {
      const keys = keysFor(rows, environment);
      return keys && about(NO_KEY, { ...details, rows: keys });
    }
    case 'new':
      return about(NO_KEY, { ...details, rows: newRows(rows.count) });
    case 'parts': {
      const parts = rows.parts.map((part) => fillIn(part, environment, prepared));
      if (!parts.every((part) => part !== undefined)) return undefined;
      return about(NO_KEY, { ...details, rows: 'parts', parts });
    }
    case 'pruned': {
      const found = prunedParts(rows, details, environment, prepared);
      if (found === undefined || 'rows' in found) return found && about(NO_KEY, found);
      return { ...found, commit, usage };
    }
    case 'routed':
      return about(NO_KEY, routedDetails(rows, environment, details));
    case 'copy': {
      const copied = copiedDetails(rows, details, environment);
      return copied && about(NO_KEY, copied);
    }
    case 'reach': {
      const found = reachedBy(rows, details, environment);
      return found && about(...found);
    }
    case 'plan':
      return about(NO_KEY, {
        ...details,
        rows: 'plan',
        plan: { values: valuesOf(environment), ...rows.plan },
      });
  }
}

function keysFor(
  rows: Extract<Rows, { kind: 'range' | 'list' }>,
  environment: Environment,
): Keys | undefined {
  if (rows.kind === 'range') {
    const first = boundOf(rows.first.value(environment));
    const last = boundOf(rows.last.value(environment));
    return first === undefined || last === undefined ? undefined : rangeOf(first, last);
  }
  const list = rows.keys.map((key) => keyOf(key.value(environment)));
  return list.every((key) => key !== undefined) ? { kind: 'list', list } : undefined;
}

function copiedDetails(
  { count: expression, routing }: Extract<Rows, { kind: 'copy' }>,
  details: StatementDetails,
  environment: Environment,
): StatementDetails | undefined {
  const count = boundOf(expression.value(environment));
  if (count === undefined || Number.isNaN(count)) return undefined;
  const own = routing ? routedDetails({ routing, count: 1 }, environment, details) : details;
  return { ...own, rows: { kind: 'copy', count: Math.max(0, Math.round(count)) } };
}

/** Instantiates a statement on the partitions that remain after pruning. */
function prunedParts(
  { parts: all, choose, opens: opensOf }: Extract<Rows, { kind: 'pruned' }>,
  details: StatementDetails,
  environment: Environment,
  prepared: boolean,
): Statement | StatementDetails | undefined {
  const chosen = choose(environment);
  const parts = chosen?.map((place) => fillIn(all[place]!, environment, prepared));
  if (!parts?.every((part) => part !== undefined)) return undefined;
  const opens = opensOf === null ? details.opens : opensOf(chosen!);
  const [first] = parts;
  if (parts.length !== 1) return { ...details, opens, rows: 'parts', parts };
  return { ...first!, details: { ...(first!.details ?? PLAIN), opens } };
}

function ownDetails(
  { details, moves, gid, newEntries, compositeKey }: Template,
  environment: Environment,
): StatementDetails | null {
  if (gid !== undefined) return { ...PLAIN, gid: gid(environment) };
  const key = compositeKey?.(environment);
  if (newEntries !== undefined) {
    const own = valuesOf(environment).environment as Environment;
    return { newEntries: newEntries(own), compositeKey: key, ...(details ?? PLAIN) };
  }
  if (key !== undefined) return { compositeKey: key, ...(details ?? PLAIN) };
  if (moves === undefined) return details;
  return { ...(details ?? PLAIN), movesTo: routingFor(moves, environment) };
}

/** Routes rows by their key if it is known, otherwise to a random partition. */
export function routedDetails(
  { routing, count }: Pick<Extract<Rows, { kind: 'routed' }>, 'routing' | 'count'>,
  environment: Environment,
  details: StatementDetails,
): StatementDetails {
  const rows = count === 1 ? null : newRows(count);
  return { ...details, rows, routing: routingFor(routing, environment) };
}

function routingFor(routing: RowRouting, environment: Environment): Routing {
  const { choose, partitions, fallback, how, before, chunks } = routing;
  if (how !== 'given') {
    const ago = before?.(environment) ?? 0;
    return { how, partitions, fallback, ago, ...(chunks === undefined ? {} : { chunks }) };
  }
  const chosen = choose?.(environment) ?? {
    given: [anyOf(partitions, environment)],
    key: null,
  };
  return { how, partitions, fallback, ...chosen };
}

function anyOf(partitions: readonly RoutedPartition[], { random }: Environment): Relation {
  const whole = partitions.filter(({ isPart }) => isPart);
  return whole[random.integer(1, whole.length) - 1]!.relation;
}

function newRows(count: number): Keys {
  return { kind: 'list', list: new Array<number>(count).fill(NO_KEY) };
}

function spread(
  { count, dealt, isWhole }: Extract<Rows, { kind: 'all' }>,
  details: StatementDetails,
  environment: Environment,
): StatementDetails {
  if (count === undefined) return { ...details, rows: 'all', access: null };
  const found = environment.findsNothing ? 0 : count;
  const [first, ...further] = spreadFrom(dealt?.(environment) ?? ANY_VALUE, found);
  return {
    ...details,
    rows: 'all',
    access: { isWhole: isWhole === true && found > 0, ...first!, further },
  };
}

/** Spreads `count` rows over the selected values. */
export function spreadFrom({ from: places, values }: Dealt, count: number): Access[] {
  const entries = count / places.length;
  return places.map((from) => ({ index: -1, scan: 'index', from, entries, values }));
}

function rowsFor(rows: Rows, prepared: boolean): Exclude<Rows, { kind: 'planned' }> {
  if (rows.kind !== 'planned') return rows;
  return rowsFor(prepared ? rows.prepared : rows.simple, prepared);
}

/** Copies the session's variables, since the plan runs later, while the session waits. */
function valuesOf({ random, variables, task, run, findsNothing }: Environment): PlanValues {
  const own = { random, variables: [...variables], run, findsNothing };
  return { environment: task === undefined ? own : { ...own, task }, lists: new Map() };
}

/**
 * Returns the key and details of a statement on these rows, or undefined if a parameter has no
 * value. An index-only scan may skip the heap page, so it is always expressed as entries.
 */
function reachedBy(
  { reach, index, scan, limit, isBackward }: IndexedRows,
  details: StatementDetails,
  environment: Environment,
): [number, StatementDetails] | undefined {
  const found = reach.map((each) => each(environment));
  if (!found.every((each) => each !== undefined)) return undefined;
  const [first] = found;
  if (found.length === 1 && first!.kind === 'row' && scan === 'index') {
    const access: Access = { index, scan, from: 0, entries: first!.key >= 1 ? 1 : 0 };
    return [first!.key, { ...details, access }];
  }
  let left = limit ?? Number.POSITIVE_INFINITY;
  const all = distinctReaches(found).map((each): Access => {
    const { from, entries, skip, slice, series, keyColumns = 0, partial } = entriesOf(each);
    const allowed = left;
    const wanted = Math.min(entries, left);
    left -= wanted;
    const access = {
      index,
      scan,
      from,
      entries: wanted,
      keyColumns,
      limit: allowed,
      ...(partial && { partial }),
      ...(skip && { skip }),
      ...(slice && { slice }),
      ...(series && { series }),
    };
    if (limit === null || wanted === 0) return access;
    const unlimited = each.kind === 'entries' && each.isWhole ? Number.POSITIVE_INFINITY : entries;
    return { unlimited, isBackward: isBackward === true, ...access };
  });
  const access = { further: all.slice(1), ...all[0]! };
  return [NO_KEY, { ...details, rows: 'entries', access }];
}

/** Returns the index entries of a range: one for an existing key, none for a missing key. */
export function entriesOf(
  reach: Reach,
): Pick<Access, 'from' | 'entries' | 'skip' | 'slice' | 'series' | keyof RangeDetails> {
  if (reach.kind === 'entries') return reach;
  return { from: Math.max(0, reach.key - 1), entries: reach.key >= 1 ? 1 : 0 };
}

/** Duplicate keys in a list are looked up once (nodeIndexscan.c: ExecIndexEvalArrayKeys). */
export function distinctReaches(found: readonly Reach[]): readonly Reach[] {
  const starts = found.map(entriesOf).map(({ from, skip }) => from + (skip?.offset ?? 0));
  return found.filter((_, i) => starts.indexOf(starts[i]!) === i);
}

function rangeOf(first: number, last: number) {
  if (Number.isNaN(first) || Number.isNaN(last))
    return { kind: 'range', first: 1, last: 0 } as const;
  return { kind: 'range', first: Math.ceil(first), last: Math.floor(last) } as const;
}

/** Whether the statement may commit: a COMMIT, or a write outside a transaction block. */
function mayCommit({ verb, details, writes, takesXid }: Template): boolean {
  if (writes || takesXid) return true;
  if (verb === 'select') return (details?.rowLock ?? null) !== null;
  return verb === 'commit' || verb === 'commit prepared' || changes(verb);
}

/** The part of an index that a scan reads: the row of a unique key, or a range of entries. */
export type Reach =
  | { readonly kind: 'row'; readonly key: number }
  | (RangeDetails & {
      readonly kind: 'entries';
      readonly from: number;
      readonly entries: number;
      /** True if there is no condition, so the scan reads the whole index. */
      readonly isWhole: boolean;
      readonly skip?: Skip;
      readonly series?: Series;
      readonly slice?: Slice;
    });

export type ReachOf = (environment: Environment) => Reach | undefined;

/**
 * Returns the partitions whose bounds accept the row's key: just one, unless scripts replace one
 * partition with another. Returns null if the key is unknown.
 */
export type ChoosePartition = (
  environment: Environment,
) => { readonly given: readonly Relation[]; readonly key: RowKey } | null;

export interface RowRouting extends Routing {
  readonly choose: ChoosePartition | null;
  /** For keys based on the clock: the offset before now. */
  readonly before?: (environment: Environment) => Nanoseconds;
}
