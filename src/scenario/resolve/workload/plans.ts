/**
 * Builds the plan request for a workload on a user-defined schema, and maps Postgres's errors to
 * locations in the scenario. The caller supplies the planner (`ResolveOptions.plans`).
 */

import type { PostgresSettings } from '../../../postgres/guc/settings.ts';
import type { CommandText } from '../../../sql/compile/partitions/commands.ts';
import { planningMoment } from '../../../sql/compile/planning-clock.ts';
import { type ReadScript, readScript } from '../../../sql/compile/reader.ts';
import { indexChanges } from '../../../sql/compile/replans/statements.ts';
import {
  errorText,
  MOST_SCHEMA_CHARACTERS,
  migrationAt,
  PLAN_FORMAT,
  type PlanAnswer,
  type PlanError,
  type PlanRequest,
  type PlanWarning,
} from '../../../sql/compile/request.ts';
import { statementRequests } from '../../../sql/compile/samples.ts';
import { collectScripts } from '../../../sql/compile/scripts.ts';
import { plannerSettings } from '../../../sql/compile/settings.ts';
import type { DataLayout } from '../../../sql/compile/shards/layout.ts';
import { placeInScript, type WrittenStatement } from '../../../sql/compile/statements.ts';
import type { Facts } from '../../../sql/compile/tables/facts.ts';
import { plainName, sqlName } from '../../../sql/compile/tables/names.ts';
import { quoted } from '../../../sql/compile/tables/statistics.ts';
import { nameAbove } from '../../../sql/script/statement-names.ts';
import { formatMoment, type Moment } from '../../../workload/calendar.ts';
import type { Scenario } from '../../model.ts';
import type { Finding, Path } from '../../problem.ts';
import type {
  ColumnStatistics,
  FittedStatements,
  Partitions,
  TableStatistics,
  TransactionSpec,
} from '../../workload-model.ts';
import type { Context } from '../context.ts';
import type { Servers } from '../servers.ts';
import { warnOfMissingPartitions } from './missing-partitions.ts';
import { pgbenchSchema, pgbenchStatistics, plannedScripts } from './pgbench-plans.ts';
import { predefinedOf, scriptFindings, scriptsOf } from './scripts.ts';
import {
  checkStatisticsNames,
  reportStatisticsError,
  writtenKey,
  writtenStatistics,
} from './statistics.ts';

interface Parts {
  readonly transactions: ReadonlyMap<string, TransactionSpec>;
  readonly statistics: ReadonlyMap<string, TableStatistics>;
  readonly partitions: ReadonlyMap<string, Partitions>;
  readonly now: Moment | null;
  readonly layout?: DataLayout | undefined;
  readonly fitted?: FittedStatements | undefined;
}

/** Returns each statement of a scenario with its Postgres plan. */
export function explainedStatements({ workload }: Scenario) {
  const { plans, transactions } = workload;
  if (plans === null) return [];
  const predefined = predefinedOf(workload);
  const planned = plannedScripts(scriptsOf(transactions), workload.schema !== null, predefined);
  const scripts = collectScripts(planned, predefined);
  const all = [...scripts].flatMap(([transaction, { statements }]) =>
    [...statements.values()].map(({ sql }) => ({ transaction, sql })),
  );
  return all.map((each, number) => ({ ...each, ...plans.statements[number]! }));
}

/** Returns the name of each statement of `explainedStatements`, or null if it has none. */
export function plannedNames({ workload }: Scenario): (string | null)[] {
  const predefined = predefinedOf(workload);
  const all = scriptsOf(workload.transactions);
  return plannedScripts(all, workload.schema !== null, predefined).flatMap(({ text }) =>
    [...readScript(text, predefined).statements.values()].map(({ offset }) =>
      nameAbove(text, offset),
    ),
  );
}

/** Returns Postgres's answer, or null if there is nothing to plan, no planner, or an error. */
export function resolvePlans(context: Context, servers: Servers, parts: Parts): PlanAnswer | null {
  const { schema } = context.file.workload;
  const migrations = migrationsOf(context);
  if (schema === undefined && migrations.length > 0) {
    const why = "cannot change pgbench's built-in tables; define the tables in workload.schema";
    context.findings.problem(['workload', 'migrations'], why, { atKey: true });
  }
  if (schema === undefined) return resolvePgbenchPlans(context, servers, parts);
  const scripts = collectScripts(
    scriptsOf(parts.transactions),
    predefinedOf(context.file.workload),
  );
  if (!areRight(context, scripts) || isTooLong(context, schema)) return null;
  const primary = [...servers.servers.values()].find(({ standbyOf }) => standbyOf === null);
  if (primary === undefined) return null;
  const { settings, version } = primary;
  const request = {
    ...requestOf(schema, parts, scripts, settings, version, migrations),
    ...changesOf(context, parts, scripts, [schema, ...migrations].join(';')),
  };
  const planned = context.options.plans?.(request);
  if (planned === undefined) return null;
  if (planned.ok) {
    for (const warning of planned.answer.warnings ?? []) warn(context, warning, scripts);
    checkStatisticsNames(context, parts.statistics, planned.answer.catalog);
    warnOfMissingPartitions(context, planned.answer, scriptsOf(parts.transactions));
    return planned.answer;
  }
  for (const error of planned.errors) reportError(context, error, scripts);
  return null;
}

function migrationsOf({ file }: Context): string[] {
  return [file.workload.migrations ?? []].flat();
}

/** Returns where an offset of the planner lies: in the schema or in one of its migrations. */
function schemaPosition(
  context: Context,
  offset: number,
): Pick<Finding, 'path' | 'offset' | 'atKey'> {
  const { schema = '', migrations: written } = context.file.workload;
  const at = migrationAt({ schema, migrations: migrationsOf(context) }, offset);
  if (at === null)
    return { path: ['workload', 'schema'], ...(offset < 0 ? { atKey: true } : { offset }) };
  const item = Array.isArray(written) ? [at.index] : [];
  return { path: ['workload', 'migrations', ...item], offset: at.offset };
}

function isTooLong(context: Context, schema: string): boolean {
  if (schema.length <= MOST_SCHEMA_CHARACTERS) return false;
  const why =
    `is larger than ${MOST_SCHEMA_CHARACTERS / 1024 / 1024} MB; ` +
    'dump it with pg_dump --schema-only and give row counts in workload.statistics';
  context.findings.problem(['workload', 'schema'], why, { atKey: true });
  return true;
}

/** Plans the scripts on pgbench's tables that the built-in compiler cannot parse. */
function resolvePgbenchPlans(context: Context, servers: Servers, given: Parts): PlanAnswer | null {
  const { workload } = context.file;
  const predefined = predefinedOf(workload);
  const needed = plannedScripts(scriptsOf(given.transactions), false, predefined);
  const primary = [...servers.servers.values()].find(({ standbyOf }) => standbyOf === null);
  if (needed.length === 0 || !primary || context.findings.problems.length > 0) return null;
  const scripts = collectScripts(needed, predefined);
  const { scale = 1, fillfactor = 100 } = workload.pgbench ?? {};
  const parts = { ...given, statistics: pgbenchStatistics(scale), partitions: new Map() };
  const { settings, version } = primary;
  const request = {
    ...requestOf(pgbenchSchema(fillfactor), parts, scripts, settings, version),
    ...changesOf(context, parts, collectScripts(scriptsOf(given.transactions), predefined), ''),
  };
  const planned = context.options.plans?.(request);
  if (planned?.ok !== true) {
    for (const error of planned?.errors ?? []) reportError(context, error, scripts);
    return null;
  }
  for (const warning of planned.answer.warnings ?? []) {
    if (warning.at.kind === 'statement') warn(context, warning, scripts);
  }
  return planned.answer;
}

function areRight(context: Context, scripts: ReadonlyMap<string, ReadScript>): boolean {
  let right = true;
  for (const [name, { parsed }] of scripts) {
    if (parsed.ok) continue;
    right = false;
    for (const each of scriptFindings(scriptPath(context, name), parsed.problems)) {
      context.findings.problems.push(each);
    }
  }
  return right;
}

function scriptPath({ file }: Context, name: string): Path {
  const path = ['workload', 'transactions', name];
  return typeof file.workload.transactions?.[name] === 'string' ? path : [...path, 'script'];
}

function scriptText({ file }: Context, name: string): string {
  const given = file.workload.transactions?.[name];
  return (typeof given === 'string' ? given : given?.script) ?? '';
}

function requestOf(
  schema: string,
  { statistics, partitions, now: given, fitted, layout }: Parts,
  scripts: ReadonlyMap<string, ReadScript>,
  settings: PostgresSettings,
  version: number,
  migrations: readonly string[] = [],
): PlanRequest {
  const statements = [...scripts].flatMap(([name, { parsed, statements }]) =>
    parsed.ok ? statementRequests(parsed.program, statements, name, fitted?.parameters) : [],
  );
  const created = [...scripts.values()].flatMap(({ commands }) =>
    commands.filter(({ kind }) => kind === 'create'),
  );
  const parts = [...partitions].flatMap(([table, each]) =>
    partitionCommands(table, each, schema).map((sql) => ({ table, sql })),
  );
  const ddl = ddlOf(scripts).map(({ sql }) => sql);
  const definitions = [schema, ...parts.map(({ sql }) => sql), ...migrations].join(';');
  const now = planningMoment(statements, given, definitions);
  return {
    format: PLAN_FORMAT,
    schema,
    partitions: [
      ...parts,
      ...created.map(({ table, parent, clauses }) => ({
        table: parent!.value,
        sql: `CREATE TABLE ${table.value} PARTITION OF ${parent!.value} ${clauses}`,
      })),
    ],
    ...(migrations.length > 0 && { migrations }),
    facts: {
      ...factsOf(statistics, partitions, now === null ? null : given, schema),
      ...absentFacts(partitions, created),
    },
    version,
    settings: plannerSettings(settings),
    statements,
    ...(ddl.length > 0 && { ddl }),
    ...(now === null ? {} : { now }),
    ...(layout && { shards: shardsOf(layout) }),
  };
}

/** The statements for Postgres's parser, each with the name of its script. */
function ddlOf(scripts: ReadonlyMap<string, ReadScript>) {
  return [...scripts].flatMap(([name, { ddl }]) => ddl.map((each) => ({ name, ...each })));
}

/** The part of a request that lists the indexes and statistics which change during the run. */
function changesOf(
  { findings }: Context,
  { statistics, layout }: Parts,
  scripts: ReadonlyMap<string, ReadScript>,
  schema: string,
): Pick<PlanRequest, 'changes'> {
  const texts = [...scripts.values()]
    .flatMap(({ parsed }) => (parsed.ok ? parsed.program.commands : []))
    .flatMap((command) => (command.kind === 'statement' ? command.origin.sql : []));
  const statements = indexChanges(texts, schema);
  const beliefs = [...statistics].flatMap(([table, { beliefs: own }]) =>
    own === undefined ? [] : [[table, own.map(columnsFacts)] as const],
  );
  if (layout !== undefined && beliefs.length > 0) {
    const why = 'is sharded, so analyze_finds is ignored: plans do not change after ANALYZE';
    findings.omission('approximated-sql', 'plan', ['workload'], why, { atKey: true });
  }
  const analyses = layout === undefined ? beliefs : [];
  if (statements.length + analyses.length === 0) return {};
  return { changes: { statements, analyses: Object.fromEntries(analyses) } };
}

function shardsOf({ shardCount, distribute, key }: DataLayout) {
  return { count: shardCount, distribute: [...distribute], ...(key !== undefined && { key }) };
}

/** Expands the `workload.partitions` shorthand into DDL commands. */
export function partitionCommands(table: string, partitions: Partitions, schema: string): string[] {
  const create = (name: string) =>
    `CREATE TABLE ${sqlName(name, schema)} PARTITION OF ${sqlName(table, schema)}`;
  const part = (name: string, values: string) => `${create(name)} FOR VALUES ${values}`;
  switch (partitions.kind) {
    case 'range':
      return [
        ...[...partitions.ranges, ...partitions.later].map(({ name, from, to }) =>
          part(name, `FROM (${quoted(from)}) TO (${quoted(to)})`),
        ),
        ...(partitions.hasDefault ? [`${create(`${table}_default`)} DEFAULT`] : []),
      ];
    case 'list':
      return partitions.lists.map(({ name, values }) =>
        part(name, `IN (${values.map(quoted).join(', ')})`),
      );
    case 'hash':
      return Array.from({ length: partitions.modulus }, (_, remainder) =>
        part(
          `${table}_${remainder}`,
          `WITH (MODULUS ${partitions.modulus}, REMAINDER ${remainder})`,
        ),
      );
  }
}

/** Tables created during the run are planned from the start, with no rows. */
function absentFacts(
  partitions: ReadonlyMap<string, Partitions>,
  created: readonly CommandText[],
): Facts {
  const later = [...partitions.values()].flatMap((each) => {
    return each.kind === 'range' ? each.later.map(({ name }) => name) : [];
  });
  const names = [...later, ...created.map(({ table }) => table.value)];
  return Object.fromEntries(names.map((name) => [name, { rows: 0, columns: {}, isAbsent: true }]));
}

/** Builds the table statistics. If `now` is given, partitions in the future have no rows. */
function factsOf(
  statistics: ReadonlyMap<string, TableStatistics>,
  partitions: ReadonlyMap<string, Partitions>,
  now: Moment | null,
  schema: string,
): Facts {
  return Object.fromEntries(
    [...statistics].map(([table, { rows, columns, beliefs: _, ...more }]) => {
      const isTimed = now !== null && partitions.get(plainName(table, schema))?.kind === 'range';
      const until = isTimed ? { until: `${formatMoment(now)}+00` } : {};
      return [table, { rows: rows ?? 0, columns: columnsFacts(columns), ...more, ...until }];
    }),
  );
}

function columnsFacts(columns: TableStatistics['columns']) {
  return Object.fromEntries([...columns].map(([name, column]) => [name, columnFacts(column)]));
}

function columnFacts(column: ColumnStatistics) {
  const { distinct, width, nullFraction, correlation, mostCommon, histogram, ...more } = column;
  const common = mostCommon.flatMap(({ value, share }) =>
    share === null ? [] : [{ value, share }],
  );
  return { distinct, width, nullFraction, correlation, common, histogram: [...histogram], ...more };
}

/** Reports a Postgres error verbatim at its location in the scenario. */
function reportError(
  context: Context,
  error: PlanError,
  scripts: ReadonlyMap<string, ReadScript>,
): void {
  const why = errorText(error);
  const { at, offset } = error;
  switch (at.kind) {
    case 'schema': {
      const { path, ...where } = schemaPosition(context, offset);
      context.findings.problem(path, why, where);
      return;
    }
    case 'statement': {
      const [name, statement] = statementAt(scripts, at.index);
      const path = scriptPath(context, name);
      context.findings.problem(path, why, { offset: placeInScript(statement, offset) });
      return;
    }
    case 'ddl': {
      const { name, offset: start } = ddlOf(scripts)[at.index]!;
      context.findings.problem(scriptPath(context, name), why, { offset: start + offset });
      return;
    }
    case 'partitions': {
      const key = writtenKey(context, context.file.workload.partitions, at.table);
      const path = ['workload', ...(key === undefined ? ['transactions'] : ['partitions', key])];
      context.findings.problem(path, why, { atKey: true });
      return;
    }
    case 'settings':
      context.findings.problem(['postgresql', at.name], why);
      return;
    case 'statistics':
      reportStatisticsError(context, at, why);
  }
}

/** Reports a warning of the planner at its position in the scenario. */
function warn(
  context: Context,
  { at, offset, subject, message, isGuess, gap }: PlanWarning,
  scripts: ReadonlyMap<string, ReadScript>,
): void {
  const { findings } = context;
  const about = subject.kind === null ? { what: subject.name } : { object: subject };
  const written = at.kind === 'statistics' ? writtenStatistics(context, at) : null;
  if (at.kind === 'statement') {
    const [name, statement] = statementAt(scripts, at.index);
    const inScript = placeInScript(statement, offset);
    const own = isGuess ? nameAbove(scriptText(context, name), statement.offset) : null;
    findings.omission('approximated-sql', gap, scriptPath(context, name), message, {
      ...about,
      offset: inScript,
      ...(isGuess && { what: `${subject.name} in ${own ?? name}`, guessedFor: [own] }),
    });
  } else if (written !== null) {
    findings.warning('guessed-statistics', written, message, { ...about, atKey: true });
  } else {
    const { path, ...where } = schemaPosition(context, offset);
    findings.omission('approximated-sql', gap, path, message, { ...about, ...where });
  }
}

function statementAt(
  scripts: ReadonlyMap<string, ReadScript>,
  index: number,
): readonly [string, WrittenStatement] {
  const all = [...scripts].flatMap(([name, { statements }]) =>
    [...statements.values()].map((statement) => [name, statement] as const),
  );
  return all[index]!;
}
