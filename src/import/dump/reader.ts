/** Reads a plain-format dump or concatenated migrations: the DDL is kept, the data only counted. */

import { counted } from '../../kernel/format.ts';
import { loadParser, type Node, namesOf, nodeAs, type RangeVar } from '../../sql/parse/parser.ts';
import { type ScriptStatement, scriptItems } from '../../sql/parse/psql-script.ts';
import type { Draft } from '../draft.ts';
import { listOf } from '../notes.ts';
import { ImportError, positionAt, type Reader, type SourceFile } from '../reader.ts';
import { figuresOf, tableKey } from '../workload.ts';
import { cleanDefinition } from './clean-definition.ts';
import { classify, withoutStrings } from './definitions.ts';
import { addCopyData, addRestoredStatistics } from './dump-statistics.ts';

/** Limits on the schema itself, which is loaded into an embedded Postgres for planning. */
export const MAX_TABLES = 5000;
export const MAX_SCHEMA_BYTES = 16 * 1024 * 1024;

const MAX_ERRORS_SHOWN = 3;

const CREATE = /CREATE\s+(?:\w+\s+){0,2}(?:TABLE|INDEX|SCHEMA|TYPE|VIEW|FUNCTION|EXTENSION)/.source;
const SQL_START = new RegExp(
  `(?:^|;)[ \\t]*(?:${CREATE}|ALTER\\s+TABLE|INSERT\\s+INTO|-- PostgreSQL database)\\b`,
  'im',
);

export const dumpReader: Reader = {
  kind: 'a SQL dump',
  recognizes: ({ text }) => SQL_START.test(text),
  async read(file, draft) {
    await loadParser();
    new DumpReading(file, draft).readAll();
  },
};

/** Throws if a schema exceeds the limits. */
export function checkSchemaSize(source: string, tables: number, bytes: number): void {
  if (tables <= MAX_TABLES && bytes <= MAX_SCHEMA_BYTES) return;
  const limit = tables > MAX_TABLES ? counted(MAX_TABLES, 'table') : '16 MB of definitions';
  const fix = 'import a dump of the part that matters (pg_dump --schema or --table)';
  throw new ImportError(source, `has more than ${limit}; ${fix}`);
}

class DumpReading {
  private readonly file: SourceFile;
  private readonly draft: Draft;
  private readonly ignored = new Set<string>();
  private readonly errors: { offset: number; message: string }[] = [];
  private readonly withRows = new Set<string>();
  private tables = 0;
  private kept = 0;
  private bytes = 0;
  private masked = 0;

  constructor(file: SourceFile, draft: Draft) {
    this.file = file;
    this.draft = draft;
  }

  readAll(): void {
    const { name, text } = this.file;
    const { notes } = this.draft;
    const version = /^-- Dumped from database version (\d+)/m.exec(text.slice(0, 4096))?.[1];
    if (version !== undefined) this.draft.version ??= Number(version);
    checkSchemaSize(name, text.match(/^CREATE TABLE /gm)?.length ?? 0, 0);
    let database: string | null = null;
    for (const item of scriptItems(text)) {
      if (item.kind === 'sql') this.readStatement(item);
      else if (/^(?:c|connect)$/.test(item.name)) {
        if (this.tables > 0 && database !== null && item.argument !== database) {
          notes.ignored(name, 'all databases but the first one that has tables');
          break;
        }
        database = item.argument;
      } else if (/^(?:ir?|include\w*)$/.test(item.name)) {
        notes.warning(name, `\\${item.name} is not followed; pass the included files as sources`);
      }
    }
    this.report();
  }

  private readStatement({ node, error, text, copyData }: ScriptStatement): void {
    const { workload } = this.draft;
    if (node === null) {
      // Postgres quotes the offending token, which may be a value.
      const message = error!.message.replace(/ at or near .*/s, '');
      this.errors.push({ offset: error!.offset, message });
      return;
    }
    this.countRows(node, copyData);
    const definition = withoutStrings(node, text);
    const verdict = classify(node, definition);
    if (verdict === 'skip') return;
    if (verdict !== 'keep') {
      this.ignored.add(verdict.ignored);
      return;
    }
    const sql = cleanDefinition(definition, () => this.masked++).trimEnd();
    workload.schema.push({ source: this.file.name, sql: sql.endsWith(';') ? sql : `${sql};` });
    this.kept += 1;
    this.bytes += sql.length;
    if (nodeAs(node, 'CreateStmt') !== undefined) this.tables += 1;
    checkSchemaSize(this.file.name, this.tables, this.bytes);
  }

  private countRows(node: Node, copyData: string | null): void {
    const { workload } = this.draft;
    const tableOf = ({ schemaname, relname }: RangeVar) => {
      const key = tableKey(schemaname, relname!);
      const table = figuresOf(workload, key);
      // Counted data replaces an estimate from statistics.
      if (!this.withRows.has(key)) table.rows = 0;
      this.withRows.add(key);
      return table;
    };
    const copy = nodeAs(node, 'CopyStmt');
    const insert = nodeAs(node, 'InsertStmt');
    const values = nodeAs(insert?.selectStmt, 'SelectStmt')?.valuesLists;
    if (copy?.relation !== undefined && copyData !== null) {
      const isText = (copy.options ?? []).length === 0;
      addCopyData(tableOf(copy.relation), isText ? namesOf(copy.attlist) : [], copyData);
    } else if (values !== undefined) {
      const table = tableOf(insert!.relation!);
      table.rows = table.rows! + values.length;
    } else if (addRestoredStatistics(workload, node) !== null) {
      this.ignored.add('most common values and histograms');
    }
  }

  private report(): void {
    const { name, text } = this.file;
    const { notes } = this.draft;
    const [first] = this.errors;
    if (first !== undefined && this.tables === 0 && this.withRows.size === 0) {
      const why = `${first.message}; a dump must be PostgreSQL's SQL, as pg_dump writes it`;
      throw new ImportError(name, why, positionAt(text, first.offset));
    }
    for (const { offset, message } of this.errors.slice(0, MAX_ERRORS_SHOWN)) {
      const { line, column } = positionAt(text, offset);
      notes.warning(`${name}:${line}:${column}`, `${message}; the statement is left out`);
    }
    const more = this.errors.length - MAX_ERRORS_SHOWN;
    if (more > 0) notes.warning(name, `${counted(more, 'more statement')} with syntax errors`);
    if (this.kept > 0) {
      notes.mapped(name, `${counted(this.tables, 'table')} (${counted(this.kept, 'definition')})`);
    }
    if (this.withRows.size > 0) {
      notes.mapped(name, `row counts of ${counted(this.withRows.size, 'table')}, from the data`);
    }
    if (this.ignored.size > 0) notes.ignored(name, listOf([...this.ignored], 12));
    if (this.masked > 0) {
      notes.ignored(name, `${counted(this.masked, 'string')} that may be credentials, in the DDL`);
    }
  }
}
