/**
 * Keeps a schema loading when PGlite lacks one of its extensions. The extension's column types get
 * stand-ins, clauses that call its functions are removed, and other objects that need it are
 * skipped. Postgres does not say which extension a missing object belongs to, so objects are
 * attributed by the error's class and, for well-known extensions, by name.
 */

import type { PlanWarning } from '../../compile/request.ts';
import { type SqlSubject, subjectText } from '../../compile/subjects.ts';
import type { TypeName } from '../../parse/parser.ts';
import { findNodes, namesOf, nodeAs, objectsIn, unitsOf } from '../../parse/parser.ts';
import type { SqlGap } from '../../script/problem.ts';
import type { ServerError } from '../pglite.ts';
import { createdBy, describe, gapWithout, mentionsAny } from './objects.ts';
import type { Repair } from './repairs.ts';
import { clauseOffsets, identifier, qualified, withoutClause } from './rewrite.ts';
import type { SchemaCommand } from './script.ts';

/** Types of well-known extensions. With only these missing, another unknown type is a mistake. */
const TYPES: readonly (readonly [extensions: RegExp, types: RegExp])[] = [
  [
    /^postgis/,
    /^(geometry|geography|box[23]d|raster|topo|spheroid|geomval|valid_detail|norm_addy)/,
  ],
  [/^vector$/, /^(vector|halfvec|sparsevec)$/],
  [/^(timescaledb|citus|pg_partman|pg_cron|pg_repack|pgaudit|pgstattuple|pg_prewarm)$/, /^$/],
  [/^(\w+_fdw|dblink|plpython3?u|plperlu?|pltclu?|plv8|adminpack|pgrowlocks|hypopg)$/, /^$/],
];

/** Relations that extensions create outside a schema of their own. */
const RELATIONS = /^(spatial_ref_sys|geometry_columns|geography_columns|part_config\w*|us_\w+)$/;

/** Extensions that change how tables are stored, which a dump of the schema does not show. */
const STORAGE_EXTENSIONS = ['timescaledb', 'citus'];

const UNDEFINED_TABLE = '42P01';
const UNDEFINED_COLUMN = '42703';
/** Undefined object, function and schema, and invalid parameter (an unknown option). */
const UNDEFINED_OTHER = ['42704', '42883', '3F000', '22023'];
/** A shared library or a dictionary file is missing. */
const NO_FILE = ['58P01', 'F0000'];

export class MissingExtensions {
  /** Offsets of CREATE EXTENSION, by the extension's name. */
  private readonly extensions = new Map<string, number>();
  private readonly schemas = new Set<string>();
  private readonly standIns = new Set<string>();
  /** Descriptions of what was left out. */
  private readonly skipped = new Set<string>();
  private readonly skippedNames = new Set<string>();
  private readonly gaps = new Set<SqlGap>();
  private firstOffset = -1;

  /** Returns a way to keep the statement in spite of an error that an extension would avoid. */
  repair(command: SchemaCommand, text: string, error: ServerError): Repair | null {
    if (!this.explains(command, error)) return null;
    const type = missingType(command, error);
    if (type !== null) {
      this.standIns.add(namesOf(type.names).at(-1)!);
      return { before: standIn(type) };
    }
    const schema = /^schema "(.*)" does not exist$/.exec(error.message)?.[1];
    if (schema !== undefined && this.schemas.has(schema)) {
      return { before: `CREATE SCHEMA ${identifier(schema)}` };
    }
    const { node } = command;
    const table = nodeAs(node, 'CreateStmt');
    const method = /^access method "(.*)" does not exist$/.exec(error.message)?.[1];
    if (method !== undefined && (table !== undefined || 'VariableSetStmt' in node)) {
      this.skipped.add(`the table access method ${method}`);
      this.gaps.add('plan');
      const handler = 'TYPE TABLE HANDLER heap_tableam_handler';
      return { before: `CREATE ACCESS METHOD ${identifier(method)} ${handler}` };
    }
    const hasColumns = findNodes(node, 'ColumnDef').length > 0;
    const relation = (table ?? nodeAs(node, 'AlterTableStmt'))?.relation;
    if (relation === undefined || !hasColumns) return null;
    const edited = withoutClause(text, command, failedOffset(command, text, error));
    if (edited === null) return null;
    this.skipped.add(`${edited.removed} of ${relation.relname}`);
    if (/foreign key|exclusion/.test(edited.removed)) this.gaps.add('work');
    return { text: edited.text };
  }

  /** Records the statement as skipped if a missing extension explains its error. */
  skips(command: SchemaCommand, error: ServerError): boolean {
    const extension = nodeAs(command.node, 'CreateExtensionStmt');
    const isMissing = /is not available$|^required extension/.test(error.message);
    if (extension !== undefined && isMissing) {
      const required = /^required extension "(.*)"/.exec(error.message)?.[1];
      if (required !== undefined && !this.extensions.has(required)) return false;
      this.extensions.set(extension.extname!, command.offset);
      if (STORAGE_EXTENSIONS.includes(extension.extname ?? '')) this.gaps.add('plan');
      for (const { defname, arg } of findNodes(extension, 'DefElem')) {
        if (defname === 'schema') this.schemas.add(nodeAs(arg, 'String')?.sval ?? '');
      }
    } else if (NO_FILE.includes(error.code ?? '') || this.explains(command, error)) {
      const description = describe(command.node);
      if (description !== null) this.skipped.add(description);
      this.gaps.add(gapWithout(command.node));
      for (const name of createdBy(command.node)) this.skippedNames.add(name);
    } else return false;
    if (this.firstOffset < 0) this.firstOffset = command.offset;
    return true;
  }

  /** Whether a table that does not exist may be one that is missing because of an extension. */
  explainsTable(name: string, schema = 'public'): boolean {
    if (this.skippedNames.has(name)) return true;
    if (this.extensions.size === 0) return false;
    if (RELATIONS.test(name)) return true;
    const isOwn = this.schemas.has(schema) || /^(_?timescaledb|tiger|topology|cron)/.test(schema);
    return schema !== 'public' && isOwn;
  }

  private explains(command: SchemaCommand, error: ServerError): boolean {
    const { code = '', message } = error;
    if (mentionsAny(message, this.skippedNames)) return true;
    if (this.extensions.size === 0 || code === UNDEFINED_COLUMN) return false;
    if (code === UNDEFINED_TABLE) {
      const [name = '', schema] = (/"(.*)"/.exec(message)?.[1] ?? '').split('.').reverse();
      return this.explainsTable(name, schema);
    }
    const type = missingType(command, error);
    if (type !== null) return this.mayOwnType(namesOf(type.names).at(-1)!);
    return UNDEFINED_OTHER.includes(code) || mentionsAny(message, this.standIns);
  }

  private mayOwnType(type: string): boolean {
    return [...this.extensions.keys()].some(
      (name) => TYPES.find(([extensions]) => extensions.test(name))?.[1].test(type) ?? true,
    );
  }

  /** One warning about everything that was left out; null if nothing was. */
  warning(): Omit<PlanWarning, 'at'> | null {
    if (this.firstOffset < 0) return null;
    const parts = ["not available in pgherd's embedded Postgres"];
    if (this.skipped.size > 0) parts.push(`skipped: ${listed([...this.skipped])}`);
    if (this.standIns.size > 0) {
      parts.push(`columns of type ${listed([...this.standIns])} are kept as opaque values`);
    }
    // A difference in an unknown direction includes missing work.
    const gap = this.gaps.has('plan') ? 'plan' : this.gaps.has('work') ? 'work' : 'none';
    return { offset: this.firstOffset, subject: this.subject(), message: parts.join('; '), gap };
  }

  /** A hint for a statement's error that a missing extension may explain; otherwise null. */
  hintFor(message: string): string | null {
    if (this.firstOffset < 0 || !message.includes('does not exist')) return null;
    const isSkipped = mentionsAny(message, this.skippedNames);
    if (!isSkipped && /^(column|relation) /.test(message)) return null;
    const needs = isSkipped ? 'It needs' : 'It may need';
    const oneOf = this.extensions.size > 1 ? 'one of ' : '';
    const subject = subjectText(this.subject());
    return `${needs} ${oneOf}${subject}, which pgherd lacks. Replace this statement.`;
  }

  private subject(): SqlSubject {
    const names = [...this.extensions.keys()];
    if (names.length === 0)
      return { kind: null, name: 'a library or dictionary that the schema names' };
    return { kind: names.length > 1 ? 'extensions' : 'extension', name: names.join(', ') };
  }
}

/** The type in the statement of which Postgres says that it does not exist. */
function missingType({ node }: SchemaCommand, { message }: ServerError): TypeName | null {
  const name = /^type "?(.*?)(?:\[\])?"? does not exist$/.exec(message)?.[1];
  if (name === undefined) return null;
  const types = objectsIn(node).filter((each) => 'names' in each) as TypeName[];
  return types.find(({ names }) => namesOf(names).join('.') === name) ?? null;
}

/** Where the statement failed. Errors about the table of a foreign key have no position. */
function failedOffset(command: SchemaCommand, text: string, error: ServerError): number {
  if (error.position >= 0) return unitsOf(text, error.position);
  const name = /"(?:.*\.)?(.*)"/.exec(error.message)?.[1];
  const keys = findNodes(command.node, 'Constraint').filter((each) => each.pktable !== undefined);
  const offsets = clauseOffsets(command.text, command.node, 'CONSTR_FOREIGN');
  const failed = offsets.filter((offset, at) => {
    const { schemaname, relname } = keys[at]!.pktable!;
    return (schemaname === name || relname === name) && text[offset] === command.text[offset];
  });
  return failed[0] ?? -1;
}

/**
 * Creates a variable-length type that accepts any text. Vector types keep their dimension as the
 * type modifier; others accept any modifiers, such as `(Point, 4326)`, and forget them.
 */
function standIn({ names }: TypeName): string {
  const parts = namesOf(names);
  const own = parts.at(-1)!;
  const schema = parts.at(-2) ?? 'public';
  const type = qualified(schema, own);
  const helper = (suffix: string) => qualified(schema, `${own}_${suffix}`);
  const internal = (suffix: string, from: string, to: string, source: string) =>
    `CREATE FUNCTION ${helper(suffix)}(${from}) RETURNS ${to}
       LANGUAGE internal IMMUTABLE STRICT AS '${source}'`;
  const modifier = /^(vector|halfvec|sparsevec)$/.test(own) ? 'bittypmodin' : 'array_ndims';
  return [
    `CREATE TYPE ${type}`,
    internal('in', 'cstring', type, 'textin'),
    internal('out', type, 'cstring', 'textout'),
    internal('modifier', 'cstring[]', 'int', modifier),
    `CREATE TYPE ${type} (INPUT = ${helper('in')}, OUTPUT = ${helper('out')},
       TYPMOD_IN = ${helper('modifier')}, LIKE = text)`,
    `CREATE CAST (${type} AS bytea) WITHOUT FUNCTION AS IMPLICIT`,
    `CREATE CAST (text AS ${type}) WITH INOUT AS ASSIGNMENT`,
  ].join(';');
}

function listed(items: readonly string[]): string {
  const shown = items.slice(0, 5).join(', ');
  return items.length > 5 ? `${shown} and ${items.length - 5} more` : shown;
}
