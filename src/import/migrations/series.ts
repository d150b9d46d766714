/** Finds the migrations among the sources, and puts them in the order that their tool uses. */
import { counted } from '../../kernel/format.ts';
import { listOf, type Notes } from '../notes.ts';
import { ImportError, type SourceFile } from '../reader.ts';
import { formattedSql } from './liquibase/changelog.ts';
import { isFormattedSql } from './liquibase/elements.ts';
import { compareVersions, type MigrationName, migrationName, type Role } from './names.ts';
import { followPlan } from './plans.ts';
import { isProject, OTHER_DATABASE, SQL_FILE, USE_A_DUMP } from './project.ts';
import { sectionTool, upSections } from './sections.ts';

/** SQL files that are read as one source. */
export interface Series {
  /** The folder or file, for notes. */
  readonly name: string;
  /** In the order in which they run, without their down sections. */
  readonly files: readonly SourceFile[];
  /** The migration tool; null if the files do not show one. */
  readonly tool: string | null;
  /** Set if nothing gives the order of the files. */
  readonly isUnordered?: boolean;
}

interface Migration extends MigrationName {
  readonly file: SourceFile;
}

const ROLES: readonly Role[] = ['before', 'baseline', 'versioned', 'repeatable', 'after'];
/** Tools that sort names as text, so that 10 comes before 2. */
const SORTS_BY_NAME = ['Prisma', 'dbmate', 'Supabase'];
/** Subfolders of scripts that undo or test migrations, as Sqitch has them. */
const NOT_APPLIED = /(?:^|[\\/])(?:down|undo|rollbacks?|revert|verify)[\\/]/i;
const UNDOES = /[\\/.](?:down|undo|rollback)\.sql$/i;
const PLACEHOLDER = /(?<!\$)\$\{([\w:.-]+)\}/g;

/** Whether a file is read as a migration whatever it contains, even nothing. */
export function isMigration({ name, folder }: SourceFile): boolean {
  return folder !== undefined || (SQL_FILE.test(name) && migrationName(name) !== null);
}

/** Groups SQL files by folder. Any file that is not a migration is a series of its own. */
export function seriesOf(files: readonly SourceFile[], notes: Notes): Series[] {
  const groups = Map.groupBy(files, (file) => {
    const own = isMigration(file) ? migrationName(file.name) : null;
    // Flyway merges all its locations into one order.
    const folder = own?.tool === 'Flyway' ? '' : (file.folder ?? (own ? own.parent || '.' : file));
    return isProject(file) ? file : folder;
  });
  const flywayFolders = new Set(groups.get('')?.map(({ folder }) => folder));
  return [...groups].flatMap(([key, members]) => {
    const [first] = members as [SourceFile];
    if (isProject(first))
      return { name: first.name, files: followPlan(first, notes), tool: first.tool };
    if (typeof key === 'string' && flywayFolders.has(key)) {
      warnOfSkipped(key, members, 'not named like the migrations', notes);
      return [];
    }
    if (members.length === 1 && first.folder === undefined) {
      if (migrationName(first.name)?.role === 'undo') {
        throw new ImportError(first.name, 'undoes a migration; give the folder of migrations');
      }
      const tool = sectionTool(first.text) ?? migrationName(first.name)?.tool ?? null;
      return prepared({ name: first.name, files: members, tool }, notes);
    }
    const name = first.folder ?? (migrationName(first.name)!.parent || '.');
    return prepared(ordered(name, members, notes), notes);
  });
}

function ordered(name: string, all: readonly SourceFile[], notes: Notes): Series {
  const files = applicable(name, all, notes);
  const named = files.flatMap((file) => {
    const own = migrationName(file.name);
    return own === null ? [] : { ...own, file, role: undoes(file, files) ? 'undo' : own.role };
  });
  if (named.length === 0) {
    const byName = new Intl.Collator('en', { numeric: true }).compare;
    const down = files.filter((file) => UNDOES.test(file.name) || undoes(file, files));
    warnOfSkipped(name, down, 'they undo migrations', notes);
    const sorted = files
      .filter((file) => !down.includes(file))
      .sort((a, b) => byName(a.name, b.name));
    const isUnordered = sorted.length > 1;
    if (isUnordered) warnOfOrder(name, 'have no versions, and run by name', sorted, notes);
    return { name, files: sorted, tool: null, isUnordered };
  }
  const tool = toolOf(named);
  // Only Flyway searches subfolders.
  const isFlat = tool !== 'Flyway' && named.some(({ parent }) => parent === name);
  const listed = named.filter(({ parent }) => !isFlat || parent === name);
  const others = files.filter((file) => !listed.some((each) => each.file === file));
  warnOfSkipped(name, others, 'in a subfolder or not named like the migrations', notes);
  const compare = comparison(tool, listed);
  const sorted = listed
    .filter(({ role }) => role !== 'undo')
    .sort((a, b) => ROLES.indexOf(a.role) - ROLES.indexOf(b.role) || compare(a, b));
  const applied = fromBaseline(sorted);
  warnOfDuplicates(name, tool, applied, notes);
  const how = tool === null ? 'by version' : `as ${tool} applies them`;
  notes.mapped(name, `${counted(applied.length, 'migration')}, ${how}`);
  const [undone, replaced] = [listed.length - sorted.length, sorted.length - applied.length];
  if (undone > 0) notes.ignored(name, counted(undone, 'down migration'), 'none');
  if (replaced > 0)
    notes.ignored(name, `${counted(replaced, 'migration')} up to the baseline`, 'none');
  const inOrder = applied.map(({ file }) => file);
  const isUnordered = tool === null && new Set(applied.map(({ parent }) => parent)).size > 1;
  if (isUnordered) warnOfOrder(name, 'are in several folders, and run by number', inOrder, notes);
  return { name, files: inOrder, tool, isUnordered };
}

function warnOfOrder(name: string, how: string, files: readonly SourceFile[], notes: Notes): void {
  const order = `the order is unknown: the files ${how} (${listOf(files.map(shortName))})`;
  notes.warning(name, `${order}; if that is wrong, ${USE_A_DUMP}`, 'none');
  notes.assumed('schema', ['workload', 'schema']);
}

/** Leaves out programs, folders of down migrations, and the variants for other databases. */
function applicable(name: string, all: readonly SourceFile[], notes: Notes): SourceFile[] {
  const own = all.filter((file) => !OTHER_DATABASE.test(shortName(file)));
  if (own.length < all.length) {
    notes.ignored(
      name,
      `${counted(all.length - own.length, 'file')} for other database systems`,
      'none',
    );
  }
  const programs = own.filter((file) => !SQL_FILE.test(file.name));
  const scripts = own.filter((file) => SQL_FILE.test(file.name));
  const files = scripts.filter((file) => !NOT_APPLIED.test(shortName(file)));
  if (files.length < scripts.length) {
    const skipped = counted(scripts.length - files.length, 'file');
    notes.ignored(name, `${skipped} in folders that undo or verify migrations`, 'none');
  }
  if (files.length === 0) {
    throw new ImportError(name, `has no .sql files for PostgreSQL; ${USE_A_DUMP}`);
  }
  warnOfSkipped(name, programs, 'not SQL', notes);
  return files;
}

/** `1_x_down.sql` is a down migration only beside `1_x_up.sql`. */
function undoes({ name }: SourceFile, files: readonly SourceFile[]): boolean {
  const stem = /^(.*)[_-](?:down|rollback|undo)\.sql$/i.exec(name)?.[1];
  const isUp = (other: string) => /^(?:[_-]up)?\.sql$/i.test(other.slice(stem!.length));
  return stem !== undefined && files.some((each) => each.name.startsWith(stem) && isUp(each.name));
}

function toolOf(migrations: readonly Migration[]): string | null {
  for (const { tool, file } of migrations) {
    const found = tool ?? sectionTool(file.text);
    if (found !== null) return found;
  }
  return /supabase[\\/]migrations/.test(migrations[0]!.file.name) ? 'Supabase' : null;
}

function comparison(tool: string | null, all: readonly Migration[]) {
  const asText = (a: string, b: string) => Number(a > b) - Number(a < b);
  const byName = (a: Migration, b: Migration) => asText(a.label, b.label);
  // Diesel compares the text before the first `_`, without dashes (version_from_string).
  const stem = ({ label }: Migration) => label.split('_')[0]!.replaceAll('-', '');
  if (tool === 'Diesel')
    return (a: Migration, b: Migration) => asText(stem(a), stem(b)) || byName(a, b);
  // Dates with and without a time of day are in order only as text.
  const areDates = tool === null && all.every(({ label }) => /^20\d{6}/.test(label));
  if (areDates || SORTS_BY_NAME.includes(tool ?? '')) return byName;
  return (a: Migration, b: Migration) => compareVersions(a.version, b.version) || byName(a, b);
}

/** On an empty database, Flyway starts with the latest baseline and skips what it contains. */
function fromBaseline(sorted: readonly Migration[]): readonly Migration[] {
  const baseline = sorted.findLast(({ role }) => role === 'baseline');
  if (baseline === undefined) return sorted;
  return sorted.filter((each) => {
    if (each.role === 'baseline') return each === baseline;
    return each.role !== 'versioned' || compareVersions(each.version, baseline.version) > 0;
  });
}

function warnOfDuplicates(
  name: string,
  tool: string | null,
  applied: readonly Migration[],
  notes: Notes,
): void {
  if (tool === 'Prisma') return; // its whole name is the version
  const repeated = applied.filter(({ role, version }, at) => {
    const previous = applied[at - 1];
    const isComparable = role === 'versioned' && previous?.role === role;
    return isComparable && compareVersions(version, previous.version) === 0;
  });
  if (repeated.length === 0) return;
  const names = listOf(
    repeated.map(({ file }) => shortName(file)),
    3,
  );
  notes.warning(
    name,
    `the version of ${names} is used twice; such files run in order of name`,
    'none',
  );
}

function warnOfSkipped(
  name: string,
  files: readonly SourceFile[],
  why: string,
  notes: Notes,
): void {
  if (files.length === 0) return;
  notes.warning(name, `not applied, since ${why}: ${listOf(files.map(shortName))}`, {
    kind: 'schema',
    name: 'migrations',
    what: 'some migrations are not applied',
  });
}

/** The path within the folder that was given, or else the file's own name. */
function shortName({ name, folder }: SourceFile): string {
  if (folder === undefined) return name.split(/[\\/]/).at(-1)!;
  return folder === '.' ? name : name.slice(folder.length + 1);
}

/** Removes down sections, and fills in the placeholders that the tool takes from its settings. */
function prepared(series: Series, notes: Notes): Series {
  const filled = new Set<string>();
  const fill = (placeholder: string, key: string) => {
    const value = /schema/i.test(key) ? 'public' : key.replace(/\W/g, '_');
    filled.add(`${placeholder} is ${value}`);
    return value;
  };
  const files = series.files.flatMap((file) => {
    if (isFormattedSql(file)) return formattedSql(file, notes);
    const text = upSections(file.text);
    if (text !== file.text) notes.ignored(series.name, 'the down sections of migrations', 'none');
    const hasPlaceholders = series.tool === 'Flyway' || /\+goose ENVSUB\w* ON/i.test(text);
    return { ...file, text: hasPlaceholders ? text.replace(PLACEHOLDER, fill) : text };
  });
  if (filled.size > 0)
    notes.guessed(series.name, `placeholders: ${listOf([...filled])}`, 'schema', [
      'workload',
      'schema',
    ]);
  return { ...series, files };
}
