/** Finds the rows that hold the requests' tokens, in all tables of a real server. */
import type { RealServer } from '../real/server.ts';
import { DATABASE } from '../twins/members.ts';
import type { Tokens } from './tokens.ts';

/**
 * The outline of a row, by column: a word, a boolean or a small integer, which may be a state or
 * the number of an attempt. Any other value is `SET` or null.
 */
export type Outline = Readonly<Record<string, string | number | boolean | null>>;

export const SET = '(set)';

export interface Table {
  readonly name: string;
  readonly isUnlogged: boolean;
  /** Whether rows of it are updated or deleted, as in a queue and unlike in a log. */
  readonly isMutable: boolean;
  /** Whether its rows hold no token, but refer by a foreign key to rows that do. */
  readonly isIndirect: boolean;
  /** The rows that hold each token. */
  readonly rows: Map<string, Outline[]>;
}

/** The tables that hold any token, by name. Partitions count as their root. */
export type Census = ReadonlyMap<string, Table>;

const DATABASES =
  'SELECT array(SELECT datname::text FROM pg_database WHERE datallowconn AND NOT datistemplate)';

const TABLES = `SELECT c.oid::regclass::text,
    coalesce(pg_partition_root(c.oid), c.oid)::regclass::text,
    c.relpersistence = 'u', pg_relation_size(c.oid)::float8,
    pg_stat_get_tuples_inserted(c.oid)::float8,
    (pg_stat_get_tuples_updated(c.oid) + pg_stat_get_tuples_deleted(c.oid))::float8
  FROM pg_class c
  WHERE c.relkind = 'r' AND c.relpersistence <> 't' AND c.oid >= 16384 ORDER BY 1`;

/** The foreign keys, with the conditions that join their rows `r` to the referenced rows `p`. */
const KEYS = `SELECT conrelid::regclass::text, confrelid::regclass::text,
    (SELECT string_agg(format('r.%I = p.%I', a.attname, b.attname), ' AND ')
      FROM unnest(conkey, confkey) AS k(own, other)
      JOIN pg_attribute a ON (a.attrelid, a.attnum) = (conrelid, own)
      JOIN pg_attribute b ON (b.attrelid, b.attnum) = (confrelid, other))
  FROM pg_constraint WHERE contype = 'f' ORDER BY 1, 2, conname`;

type Key = [from: string, to: string, condition: string];

type Listed = [
  relation: string,
  root: string,
  isUnlogged: boolean,
  bytes: number,
  inserted: number,
  changed: number,
];

/** The statistics are late and are lost in a failover, so smaller tables are always read. */
const SMALL_TABLE_BYTES = 1024 * 1024;
const WORD = /^[a-z_ -]{1,24}$/i;
const SMALL_INTEGER = 100;

export class CensusTaker {
  private readonly tokens: Tokens;
  /** The size and the writes of each relation at the first census, before any request. */
  private readonly first = new Map<string, { bytes: number; writes: number }>();
  private readonly changed = new Set<string>();
  private readonly mutable: Set<string>;
  /** The foreign key by which each indirect table was first reached, and is from then on. */
  private readonly followed = new Map<string, Key>();
  private hasBegun = false;

  /** `mutable` has the tables that are known to be so, and gets those that turn out to be. */
  constructor(tokens: Tokens, mutable: Set<string>) {
    this.tokens = tokens;
    this.mutable = mutable;
  }

  /** Rejects if the server stops, or if a table stays locked. */
  async take(server: RealServer): Promise<Census> {
    const census = new Map<string, Table>();
    const [databases] = (await server.ask(DATABASES)) as [string[]];
    for (const database of databases) {
      const qualified = (name: string): string =>
        database === DATABASE ? name : `${database}.${name}`;
      const keys = (await server.read(database, KEYS)) as Key[];
      const tables = ((await server.read(database, TABLES)) as Listed[]).filter((listed) => {
        const [relation, root, , , , changed] = listed;
        if (changed > 0) this.mutable.add(qualified(root));
        return this.mayHaveChanged(qualified(relation), listed);
      });
      const isDirect = (table: string) => census.get(qualified(table))?.isIndirect === false;

      const read = async (parts: readonly Listed[], key?: Key): Promise<boolean> => {
        for (const [relation, root, isUnlogged] of parts) {
          const name = qualified(root);
          const rows = census.get(name)?.rows ?? new Map<string, Outline[]>();
          await this.collect(server, database, relation, key, rows);
          const [isMutable, isIndirect] = [this.mutable.has(name), key !== undefined];
          if (rows.size > 0) census.set(name, { name, isUnlogged, isMutable, isIndirect, rows });
        }
        return parts.some(([, root]) => census.has(qualified(root)));
      };

      // All partitions of a table are read by the same key.
      const byName = Map.groupBy(tables, ([, root]) => qualified(root));
      for (const [name, parts] of byName) await read(parts, this.followed.get(name));
      for (const [name, parts] of byName) {
        if (census.has(name) || this.followed.has(name)) continue;
        const own = keys.filter(
          ([from, to]) => isDirect(to) && parts.some(([relation]) => relation === from),
        );
        // Each partition repeats the keys of its table.
        for (const key of new Map(own.map((each) => [each.slice(1).join(), each])).values())
          if (await read(parts, key)) {
            this.followed.set(name, key);
            break;
          }
      }
    }
    this.hasBegun = true;
    return census;
  }

  private mayHaveChanged(relation: string, [, , , bytes, inserted, changed]: Listed): boolean {
    const writes = inserted + changed;
    if (!this.hasBegun) this.first.set(relation, { bytes, writes });
    const first = this.first.get(relation);
    if (bytes !== first?.bytes || (writes > 0 && writes !== first.writes))
      this.changed.add(relation);
    return this.hasBegun && bytes > 0 && (bytes <= SMALL_TABLE_BYTES || this.changed.has(relation));
  }

  /** The names are quoted, because the server has written them. */
  private async collect(
    server: RealServer,
    database: string,
    relation: string,
    key: Key | undefined,
    rows: Table['rows'],
  ): Promise<void> {
    const [holder, join] = key ? ['p', `JOIN ${key[1]} AS p ON ${key[2]}`] : ['r', ''];
    const query = `SELECT to_jsonb(r.*), to_jsonb(${holder}.*)::text
      FROM ONLY ${relation} AS r ${join} WHERE (${holder}.*)::text ~* $1`;
    const found = await server.read(database, query, [this.tokens.pattern]).catch((error) => {
      if (error.code === '42P01') return []; // The application has just dropped it.
      throw error;
    });
    for (const [row, text] of found as [Record<string, unknown>, string][]) {
      const outline = outlineOf(row);
      for (const token of this.tokens.findIn(text))
        rows.set(token, [...(rows.get(token) ?? []), outline]);
    }
  }
}

function outlineOf(row: Readonly<Record<string, unknown>>): Outline {
  const isPlain = (value: unknown): value is Outline[string] =>
    value === null ||
    typeof value === 'boolean' ||
    (typeof value === 'string' && WORD.test(value)) ||
    (Number.isInteger(value) && Math.abs(value as number) < SMALL_INTEGER);
  return Object.fromEntries(
    Object.entries(row).map(([column, value]) => [column, isPlain(value) ? value : SET]),
  );
}

export function rowsOf(census: Census, table: string, token: string): readonly Outline[] {
  return census.get(table)?.rows.get(token) ?? [];
}
