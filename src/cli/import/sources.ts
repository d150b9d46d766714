/** Reads the files that `pgherd import` is given. */

import { readdirSync, statSync } from 'node:fs';
import { join, normalize } from 'node:path';
import { formatOf } from '../../import/log/formats.ts';
import { migrationName } from '../../import/migrations/names.ts';
import { SQL_FILE } from '../../import/migrations/project.ts';
import { ImportError, type SourceFile } from '../../import/reader.ts';
import { withoutPasswords } from '../../import/secrets.ts';
import { isFile, isFolder, reasonOf } from '../../platform/paths.ts';
import { noteRead } from '../../platform/read-files.ts';
import { NOT_TEXT } from '../../platform/text-file.ts';
import { SourceBytes } from './bytes.ts';
import { projectIn, withProject } from './project-folder.ts';

/** Any file but a log is read into memory whole, data included. */
export const MAX_SOURCE_BYTES = 256 * 1024 * 1024;

const MAX_SAMPLE_SECONDS = 86_400;

const RESTORE = 'convert it with pg_restore --schema-only -f schema.sql';

/** Throws unless `--sample` and `--period`, in seconds, suit the sources. */
export function checkSampling(
  sample: number | undefined,
  period: number | undefined,
  urls: readonly string[],
): void {
  if (sample === undefined) return;
  if (urls.length === 0 || period !== undefined || sample > MAX_SAMPLE_SECONDS)
    throw new ImportError('--sample', 'needs a postgres:// URL, no --period, and at most 24h');
}

/** Where projects keep their migrations, below the folder of the project or of its tool. */
const USUAL_FOLDERS = ['', 'db', 'database', 'prisma', 'supabase', 'src/main/resources/db'].flatMap(
  (parent) => [join(parent, 'migrations'), join(parent, 'migration')],
);
const PROGRAM = /(?<!_test)\.(?:go|java|kt|scala|[cm]?js|ts|py|rb|rs|php|exs|sh)$/;
const MAX_DEPTH = 4;

/** A source that exists but has no usable text. Unlike a mistyped name, it can be skipped. */
export class UnusableSource extends ImportError {}

/** Whether a source is a folder of files, and not a dump in directory format. */
export function isSourceFolder(path: string): boolean {
  return path !== '-' && isFolder(path) && !isFile(join(path, 'toc.dat'));
}

/** Whether a folder with these files has a plan of migrations, or migrations of a known tool. */
export function hasMigrations(folder: string, paths: readonly string[]): boolean {
  if (USUAL_FOLDERS.some((each) => isFolder(join(folder, each)))) return true;
  const isMigration = (name: string) => SQL_FILE.test(name) && migrationName(name)?.tool;
  return paths.some(isMigration) || projectIn(folder, examineSource)?.folder !== undefined;
}

/**
 * Reads a file, or the migrations in a folder, of which programs come without their text. A folder
 * without migrations gives its logs, if it has any.
 */
export function readSources(path: string): SourceFile[] {
  if (!isSourceFolder(path)) return [withProject(readSource(path), path, examineSource)];
  const project = projectIn(path, examineSource);
  if (project !== null) return [project];
  const usual = USUAL_FOLDERS.map((each) => join(path, each)).find(isFolder);
  const folder = normalize(usual ?? path).replace(/(?<=.)[\\/]$/, '');
  const files = pathsIn(folder, MAX_DEPTH).flatMap((name) => {
    if (/\.(?:p?g?sql)$/i.test(name)) return { ...readSource(name), folder };
    return PROGRAM.test(name) && migrationName(name) !== null ? { name, text: '', folder } : [];
  });
  if (files.length > 0) return files;
  return pathsIn(folder, 0).flatMap((name) => (isFile(name) ? (logAt(name) ?? []) : []));
}

function pathsIn(folder: string, depth: number): string[] {
  let names: string[];
  try {
    names = readdirSync(folder).sort();
  } catch (error) {
    throw new ImportError(folder, reasonOf(error));
  }
  return names
    .filter((name) => !name.startsWith('.') && name !== 'node_modules')
    .map((name) => join(folder, name))
    .flatMap((path) => (isFolder(path) ? (depth > 0 ? pathsIn(path, depth - 1) : []) : path));
}

export function readSource(path: string): SourceFile {
  noteRead(path === '-' ? 0 : path);
  return examineSource(path);
}

/** Reads a file only to learn its kind. It is no input yet, so an output may replace it. */
export function examineSource(path: string): SourceFile {
  const name = path === '-' ? 'standard input' : withoutPasswords(path);
  if (path !== '-') checkPath(path, name);
  const bytes = reading(name, () => new SourceBytes(path === '-' ? 0 : path));
  const log = logOf(name, bytes);
  if (log !== null) return log;
  if (bytes.unpacker) throw new UnusableSource(name, `is compressed; run ${bytes.unpacker} on it`);
  const isLarge = path !== '-' && statSync(path).size > MAX_SOURCE_BYTES;
  const text = isLarge ? null : reading(name, () => bytes.whole(MAX_SOURCE_BYTES));
  if (text === null) {
    const fix = 'dump without data (pg_dump --schema-only), or import the server by its URL';
    throw new UnusableSource(name, `is larger than the limit of 256 MiB; ${fix}`);
  }
  const head = text.slice(0, 1024);
  if (head.startsWith('PGDMP') || (head.startsWith('toc.dat') && head.includes('PGDMP'))) {
    throw new UnusableSource(name, `is a dump in custom or tar format; ${RESTORE} ${name}`);
  }
  if (head.includes('\0')) throw new UnusableSource(name, NOT_TEXT);
  return { name, text: text.replace(/\r\n?/g, '\n'), readOther, listOther };
}

function reading<T>(name: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw new ImportError(name, reasonToRead(error));
  }
}

function reasonToRead(error: unknown): string {
  const { code, message } = error as NodeJS.ErrnoException;
  return code === 'EACCES' ? 'permission denied' : withoutPasswords(message);
}

function logAt(path: string): SourceFile | null {
  const log = reading(path, () => logOf(path, new SourceBytes(path)));
  if (log !== null) noteRead(path);
  return log;
}

/** Returns a source that is streamed if it is a server's log, and null otherwise. */
function logOf(name: string, source: SourceBytes): SourceFile | null {
  const text = source.start();
  if (formatOf(text) === null) return null;
  async function* bytes(): AsyncGenerator<Uint8Array> {
    try {
      yield* source.stream();
    } catch (error) {
      throw new ImportError(name, `could be read only in part: ${reasonToRead(error)}`);
    }
  }
  return { name, text, bytes };
}

function readOther(path: string): SourceFile | null {
  try {
    return isFile(path) && path !== '-' ? readSource(path) : null;
  } catch (error) {
    if (error instanceof ImportError) return null;
    throw error;
  }
}

function listOther(path: string): string[] | null {
  try {
    return readdirSync(path);
  } catch {
    return null;
  }
}

function checkPath(path: string, name: string): void {
  if (isFile(join(path, 'toc.dat'))) {
    throw new UnusableSource(name, `is a dump in directory format; ${RESTORE} ${name}`);
  }
  if (!isFile(path)) {
    const isConnection = /:\/\/|\b(?:host|dbname|password)=/.test(path);
    const url = 'no such file; a server is given as postgres://USER@HOST:PORT/DATABASE';
    if (isConnection) throw new ImportError(name, url);
    const folder = `is a folder; name the files in it, as in ${join(name, '*.sql')}`;
    throw new ImportError(name, isFolder(path) ? folder : 'no such file');
  }
}
