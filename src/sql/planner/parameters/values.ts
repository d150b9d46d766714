/** Literals that stand for the n-th value of a column, in any type. */
import { quoted } from '../../compile/tables/statistics.ts';
import type { PlanningSession } from '../session.ts';

/** A type as Postgres describes it; a domain is described by its base type. */
export interface SqlType {
  readonly name: string;
  /** pg_type.typcategory: N numeric, S string, D date and time, B boolean, E enum, A array ... */
  readonly category: string;
  readonly element: SqlType | null;
  readonly labels: readonly string[];
}

export async function describeType(session: PlanningSession, name: string): Promise<SqlType> {
  const [row] = await session.must(`SELECT format_type(oid, -1) AS name,
      typcategory::text AS category,
      CASE WHEN typtype = 'd' THEN format_type(typbasetype, -1) END AS base,
      CASE WHEN typcategory = 'A' THEN format_type(typelem, -1) END AS element,
      ARRAY(SELECT enumlabel::text FROM pg_enum WHERE enumtypid = t.oid
        ORDER BY enumsortorder) AS labels
    FROM pg_type t WHERE oid = ${quoted(name)}::regtype`);
  const { base, element, ...own } = row as unknown as Omit<SqlType, 'element'> &
    Record<'base' | 'element', string | null>;
  if (base !== null) return describeType(session, base);
  return { ...own, element: element === null ? null : await describeType(session, element) };
}

/** Value n of a time column is `first + (n - 1) * step` seconds after 1970. */
export interface Clock {
  readonly first: number;
  readonly step: number;
}

/** Value `n` of a type, ascending for numbers, times, text and uuids; null for unknown types. */
export function nthValue(type: SqlType, n: number, clock: Clock): string | null {
  const { name, category, element, labels } = type;
  if (element !== null) {
    const value = nthValue(element, n, clock);
    return value === null ? '{}' : `{${JSON.stringify(value)}}`;
  }
  const place = Math.abs(Math.round(n));
  if (name === 'regconfig') return 'english';
  if (name === 'regclass') return 'pg_class';
  if (name === 'smallint') return String(Math.min(n, 32_767));
  if (name === 'uuid') return `00000000-0000-4000-8000-${place.toString(16).padStart(12, '0')}`;
  if (name === 'json' || name === 'jsonb') return `{"key": ${place}}`;
  if (name === 'jsonpath') return '$.key';
  if (name === 'interval') return `${place} hour`;
  if (name === 'inet' || name === 'cidr') return `10.0.${(place >> 8) & 255}.${place & 255}`;
  if (/^time( |$)/.test(name)) return '12:00:00';
  if (category === 'N') return String(n);
  if (category === 'B') return String(place % 2 === 0);
  if (category === 'E') return labels[(place + labels.length - 1) % labels.length] ?? null;
  if (category === 'D') {
    const seconds = Math.min(Math.max(0, clock.first + (n - 1) * clock.step), LAST_SECOND);
    return new Date(seconds * 1000).toISOString().replace('T', ' ').replace('Z', '+00');
  }
  if (category === 'R') return 'empty';
  const isText = category === 'S' || ['bytea', 'tsquery', 'tsvector', 'ltree'].includes(name);
  return isText ? String(place).padStart(10, '0') : null;
}

/** The end of the year 9999. */
const LAST_SECOND = 253_402_300_799;
