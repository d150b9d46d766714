/** Lists the relations that match a pattern (describe.c: listTables). */
import { PAGE_BYTES } from '../../../hardware/sizes.ts';
import type { PsqlOutput } from '../../../measure/transcript.ts';
import { type ResultSet, Unsupported } from '../../../postgres/rows/messages.ts';
import type { RowSession, Waits } from '../../../postgres/rows/row-session.ts';
import {
  listEntries,
  listShapes,
  type RelationEntry,
} from '../../../sql/compile/steps/commands/relations.ts';
import type { Environment } from '../../../sql/compile/steps/environment.ts';
import { quoteName } from '../../../sql/compile/steps/expressions/regclass.ts';
import { formatSize } from '../../../sql/compile/steps/expressions/scalar-functions.ts';
import { remarkOnOmission } from '../system/relations.ts';
import type { Description } from './commands.ts';

const NOUNS: Readonly<Record<string, string>> = {
  t: 'tables',
  i: 'indexes',
  v: 'views',
  s: 'sequences',
};
/** More wildcards could make the regular expression slow. */
const MOST_STARS = 3;

export function* listRelations(
  session: RowSession,
  { letter, isVerbose, pattern }: Description,
  environment: Environment,
): Waits<PsqlOutput> {
  if (letter === 'i' && isVerbose) throw new Unsupported('\\di+', 'leave out the +');
  const matcher = readPattern(pattern || '*');
  if (/^[^.]*[*?][^.]*$/.test(pattern)) remarkOnOmission(session, 'System catalogs are left out.');

  const entries = listShapes(session)
    .flatMap(listEntries)
    .filter(
      ({ name, type }) => matcher.test(name) && (letter ? type[0] === letter : type !== 'index'),
    )
    .sort((a, b) => (a.name < b.name ? -1 : 1));
  const noun = NOUNS[letter] ?? 'relations';
  if (entries.length === 0)
    return { errors: [`Did not find any ${noun}${pattern && ` named "${pattern}"`}.`] };

  const hasMethod = letter === '' || letter === 't';
  const rows: string[][] = [];
  for (const entry of entries) {
    const { name, type } = entry;
    const row = ['public', name, type, 'postgres', ...(type === 'index' ? [entry.table] : [])];
    const method = hasMethod ? [type === 'table' ? 'heap' : ''] : [];
    if (isVerbose)
      row.push('permanent', ...method, formatSize(yield* measure(session, entry, environment)), '');
    rows.push(row);
  }

  const more = isVerbose ? `,Persistence${hasMethod ? ',Access method' : ''},Size,Description` : '';
  const heading = `Schema,Name,Type,Owner${letter === 'i' ? ',Table' : more}`;
  return { listings: [{ title: `List of ${noun}`, ...tabulate(heading, rows) }] };
}

function* measure(
  session: RowSession,
  { name, type }: RelationEntry,
  environment: Environment,
): Waits<bigint> {
  if (type !== 'table') return BigInt(type === 'view' ? 0 : PAGE_BYTES);
  const size = yield* environment.findFunction('pg_table_size')!.call(session, [quoteName(name)]);
  return BigInt(String(size));
}

export function readPattern(pattern: string): RegExp {
  const name = pattern.replace(/^(?:public|"public")\./i, '');
  const isSimple = /^(?:"[^"]*"|[\p{L}\d_*?$-])+$/u.test(name);
  if (!isSimple || /^"?pg_/i.test(name) || name.split('*').length > MOST_STARS + 1)
    throw new Unsupported(`the pattern ${pattern}`, 'name a table in the schema public');

  const translate = (part: string): string => {
    if (part === '*') return '.*';
    if (part === '?') return '.';
    const text = part[0] === '"' ? part.slice(1, -1).replaceAll('""', '"') : part.toLowerCase();
    return RegExp.escape(text);
  };
  return new RegExp(`^${name.replace(/(?:"[^"]*")+|[A-Z*?$]/g, translate)}$`, 'su');
}

export function tabulate(heading: string, rows: string[][]): ResultSet {
  return { columns: heading.split(',').map((name) => ({ name, type: 'text' })), rows };
}
