/** Collects the steps of one DDL statement while it is read. */
import type { CommandStep, IndexName } from '../../../postgres/commands/steps.ts';
import type { LockMode } from '../../../postgres/locking/lock-modes.ts';
import type { CatalogChange } from '../../../postgres/partitioning/catalog-pages.ts';
import type { Verb } from '../../../postgres/protocol/statement.ts';
import type { Token, Tokens } from '../lexer.ts';
import { Refusal } from '../problem.ts';
import { depthChange } from '../statements/computed-values.ts';
import { readTable } from '../statements/table-commands.ts';
import { PLAIN, type Template } from '../template.ts';
import type { SchemaTable, ScriptSchema } from './schema.ts';

export class DdlCommand {
  readonly tokens: Tokens;
  readonly schema: ScriptSchema;
  readonly steps: CommandStep[] = [];
  verb: Verb = 'alter';
  /** The command's name if it cannot run inside a transaction block. */
  outsideBlock: string | null = null;

  constructor(tokens: Tokens, schema: ScriptSchema) {
    this.tokens = tokens;
    this.schema = schema;
  }

  get template(): Template {
    const { verb, steps, outsideBlock } = this;
    const details = { ...PLAIN, tableCommand: { steps, outsideBlock } };
    return { verb, relation: this.schema.base.relation, rows: { kind: 'none' }, details };
  }

  /** Reads `[ONLY] name`. With `ifExists`, an unknown name gives a table without locks or rows. */
  readTable(ifExists = false): SchemaTable {
    const isOnly = this.tokens.skipWords('only');
    const table = this.tableNamed(readTable(this.tokens), ifExists);
    this.tokens.skipSymbol('*');
    if (!isOnly || !table.isPartitioned) return table;
    return { ...table, locks: table.locks.slice(0, 1), leaves: [] };
  }

  readTables(ifExists = false): SchemaTable[] {
    const tables = [this.readTable(ifExists)];
    while (this.tokens.skipSymbol(',')) tables.push(this.readTable(ifExists));
    return tables;
  }

  tableNamed(name: Token, ifExists = false): SchemaTable {
    const table = this.schema.table(name.value);
    if (table !== undefined) return table;
    if (ifExists) {
      this.tokens.warn(name, 'is not a table in the schema, so the statement skips it');
      return this.schema.create(name.value);
    }
    const names = this.schema.base.names!;
    const isShort = names.length <= 4 && names.every((each) => each.startsWith('pgbench_'));
    const why = isShort
      ? `is not a table; expected one of ${names.join(', ')}`
      : 'is not a table in the schema';
    throw new Refusal(name, why, names);
  }

  /** All tables with rows, for a statement that names none. */
  allTables(): SchemaTable[] {
    const tables = (this.schema.base.names ?? []).map((name) => this.schema.table(name)!);
    return tables
      .filter(({ isPartitioned }) => !isPartitioned)
      .map((table) => {
        const leaves = table.leaves.map((leaf) => ({ ...leaf, isPart: true }));
        return { ...table, locks: leaves, leaves };
      });
  }

  /** Reads an index name. Null if its table is one that the script creates. */
  readIndex(ifExists: boolean): IndexName | null {
    const name = readTable(this.tokens, 'an index name');
    const table = this.schema.tableOfIndex(name.value);
    if (table === undefined && !ifExists && this.schema.base.names !== null) {
      const why = 'is not an index in the schema; the statement fails unless a script creates it';
      this.tokens.warn(name, why);
    }
    return table?.locks.length === 0 ? null : this.schema.indexName(name.value);
  }

  lock({ locks }: Pick<SchemaTable, 'locks'>, mode: LockMode, nowait = false): void {
    for (const target of locks) this.steps.push({ kind: 'lock', mode, nowait, ...target });
  }

  /** Writes catalog rows. */
  catalog(change: CatalogChange, table?: SchemaTable): void {
    this.steps.push({ kind: 'catalog', change, table: table?.locks[0]?.table ?? 0 });
  }
}

/** Takes a list in parentheses, and returns the tokens inside. */
export function readParenthesized(tokens: Tokens): Token[] {
  tokens.expectSymbol('(');
  const inside: Token[] = [];
  for (let depth = 1; ; ) {
    if (tokens.isAtEnd) tokens.refuse('expected )');
    const token = tokens.take();
    depth += depthChange(token);
    if (depth === 0) return inside;
    inside.push(token);
  }
}

/** Takes tokens up to the next comma or one of `stops` outside parentheses. */
export function readUntil(tokens: Tokens, ...stops: string[]): Token[] {
  const taken: Token[] = [];
  for (let depth = 0; !tokens.isAtEnd; taken.push(tokens.take())) {
    if (depth === 0 && (tokens.isSymbol(',') || tokens.isWord(...stops))) break;
    depth += depthChange(tokens.next);
  }
  return taken;
}

/** Skips to just after the first `word` outside parentheses. */
export function skipPast(tokens: Tokens, word: string): void {
  do readUntil(tokens, word);
  while (tokens.skipSymbol(','));
  tokens.expectWord(word);
}
