/** Reads a schema's functions, procedures, triggers and rules from the planning server. */
import { z } from 'zod';
import { quoted } from '../../compile/tables/statistics.ts';
import type { PlanningSession } from '../session.ts';

const dataType = z.object({
  /** As format_type writes it; null for `record` and polymorphic types. */
  name: z.string().nullable(),
  isRecord: z.boolean(),
});

const routine = z.object({
  oid: z.number(),
  schema: z.string(),
  name: z.string(),
  isProcedure: z.boolean(),
  /** False for the functions of Postgres and of extensions, which only triggers refer to. */
  isUserDefined: z.boolean(),
  isVisible: z.boolean(),
  language: z.string(),
  source: z.string(),
  /** A body of the form BEGIN ATOMIC ... END or RETURN ... */
  standardBody: z.string().nullable(),
  returnsSet: z.boolean(),
  returnsVoid: z.boolean(),
  searchPath: z.string().nullable(),
  parameters: z.array(
    z.object({
      name: z.string(),
      /** pg_proc.proargmodes: in, out, both, variadic, column of RETURNS TABLE. */
      mode: z.enum(['i', 'o', 'b', 'v', 't']),
      type: dataType,
      default: z.string().nullable(),
    }),
  ),
});

const relation = z.object({ schema: z.string(), name: z.string() });

const trigger = z.object({
  name: z.string(),
  table: relation,
  /** The table's row type. */
  rowType: z.string(),
  routine: z.number(),
  definition: z.string(),
});

const rule = z.object({
  name: z.string(),
  table: relation,
  definition: z.string(),
});

const routineCatalog = z.object({
  routines: z.array(routine),
  triggers: z.array(trigger),
  rules: z.array(rule),
  volatileFunctions: z.array(z.string()),
});

export type DataType = z.output<typeof dataType>;
export type Routine = z.output<typeof routine>;
export type Trigger = z.output<typeof trigger>;
export type Rule = z.output<typeof rule>;
export type RoutineCatalog = z.output<typeof routineCatalog>;

export const UNTYPED: DataType = { name: null, isRecord: false };

function dataTypeOf(oid: string): string {
  return `(SELECT json_build_object(
      'name', CASE WHEN y.typtype <> 'p' THEN format_type(y.oid, -1) END,
      'isRecord', y.typtype = 'c' OR y.typname = 'record') FROM pg_type y WHERE y.oid = ${oid})`;
}

/** pg_proc's OIDs below this one belong to Postgres itself (transam.h: FirstNormalObjectId). */
const FIRST_NORMAL_OID = 16384;

const IS_USER_DEFINED = `(p.oid >= ${FIRST_NORMAL_OID} AND NOT EXISTS (SELECT FROM pg_depend d
    WHERE d.classid = 'pg_proc'::regclass AND d.objid = p.oid AND d.deptype = 'e'))`;

const TABLE = `json_build_object('schema', n.nspname, 'name', c.relname)`;

/** Triggers and rules that are disabled, or enabled for replicas only, are left out. */
const QUERY = `SELECT json_build_object(
  'volatileFunctions', (SELECT json_agg(p.proname) FROM pg_proc p
    WHERE p.provolatile = 'v' AND NOT ${IS_USER_DEFINED}),
  'routines', (SELECT coalesce(json_agg(json_build_object('oid', p.oid::int8,
      'schema', n.nspname, 'name', p.proname, 'isProcedure', p.prokind = 'p',
      'isUserDefined', ${IS_USER_DEFINED}, 'isVisible', pg_function_is_visible(p.oid),
      'language', l.lanname, 'source', p.prosrc, 'standardBody', pg_get_function_sqlbody(p.oid),
      'returnsSet', p.proretset, 'returnsVoid', p.prorettype = 'void'::regtype,
      'searchPath', (SELECT option_value FROM pg_options_to_table(p.proconfig)
        WHERE option_name = 'search_path'),
      'parameters', (SELECT coalesce(json_agg(json_build_object(
          'name', coalesce(p.proargnames[a.place], ''),
          'mode', coalesce(p.proargmodes[a.place], 'i'), 'type', ${dataTypeOf('a.type')},
          'default', pg_get_function_arg_default(p.oid, a.place::int)) ORDER BY a.place), '[]')
        FROM unnest(coalesce(p.proallargtypes, p.proargtypes::oid[]))
          WITH ORDINALITY a (type, place))) ORDER BY p.oid), '[]')
    FROM pg_proc p JOIN pg_namespace n ON n.oid = p.pronamespace
      JOIN pg_language l ON l.oid = p.prolang
    WHERE p.prokind IN ('f', 'p') AND n.nspname <> 'planning_clock' AND (${IS_USER_DEFINED}
      OR p.oid IN (SELECT tgfoid FROM pg_trigger WHERE NOT tgisinternal))),
  'triggers', (SELECT coalesce(json_agg(json_build_object('name', t.tgname, 'table', ${TABLE},
      'rowType', format('%I.%I', n.nspname, c.relname), 'routine', t.tgfoid::int8,
      'definition', pg_get_triggerdef(t.oid)) ORDER BY t.tgname, c.oid), '[]')
    FROM pg_trigger t JOIN pg_class c ON c.oid = t.tgrelid
      JOIN pg_namespace n ON n.oid = c.relnamespace
    WHERE NOT t.tgisinternal AND t.tgenabled IN ('O', 'A')),
  'rules', (SELECT coalesce(json_agg(json_build_object('name', r.rulename, 'table', ${TABLE},
      'definition', pg_get_ruledef(r.oid)) ORDER BY r.rulename, c.oid), '[]')
    FROM pg_rewrite r JOIN pg_class c ON c.oid = r.ev_class
      JOIN pg_namespace n ON n.oid = c.relnamespace
    WHERE r.oid >= ${FIRST_NORMAL_OID} AND r.ev_type <> '1' AND r.ev_enabled IN ('O', 'A'))
  ) AS catalog`;

export async function readRoutineCatalog(session: PlanningSession): Promise<RoutineCatalog> {
  const [row] = await session.must(QUERY);
  return routineCatalog.parse(row!['catalog']);
}

/** Looks up a type by the name that a declaration gives it. */
export async function typeNamed(session: PlanningSession, name: string): Promise<DataType> {
  const answer = await session.guarded(`SELECT ${dataTypeOf(`to_regtype(${quoted(name)})`)} AS t`);
  return (answer.ok ? dataType.safeParse(answer.rows[0]!['t']).data : undefined) ?? UNTYPED;
}

/** Returns the fields of a table's row type or of a composite type, in order. */
export async function fieldsOf(
  session: PlanningSession,
  type: string,
): Promise<Map<string, DataType>> {
  const answer = await session.guarded(`SELECT a.attname, ${dataTypeOf('a.atttypid')} AS t
    FROM pg_attribute a WHERE a.attrelid = to_regclass(${quoted(type)})
      AND a.attnum > 0 AND NOT a.attisdropped ORDER BY a.attnum`);
  const rows = answer.ok ? answer.rows : [];
  return new Map(rows.map((row) => [String(row['attname']), dataType.parse(row['t'])]));
}

/** Returns the types of a query's result columns; none if it cannot be prepared. */
export async function resultTypesOf(session: PlanningSession, sql: string): Promise<DataType[]> {
  if (!(await session.guarded(`PREPARE described AS ${sql}`)).ok) return [];
  const rows = await session.must(`SELECT ${dataTypeOf('r.type::oid')} AS t
    FROM pg_prepared_statements s, unnest(s.result_types) WITH ORDINALITY r (type, place)
    WHERE s.name = 'described' ORDER BY r.place`);
  await session.must('DEALLOCATE described');
  return rows.map((row) => dataType.parse(row['t']));
}
