/** Reads the files that `pgherd import` is given. */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { ImportError, type SourceFile } from '../../import/reader.ts';
import { withoutPasswords } from '../../import/secrets.ts';
import { isFile, isFolder } from '../../platform/paths.ts';
import { readStream } from '../../platform/text-file.ts';

/** A file is read into memory whole, data included. */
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

export function readSource(path: string): SourceFile {
  const name = path === '-' ? 'standard input' : withoutPasswords(path);
  if (path !== '-') checkPath(path, name);
  let text: string;
  try {
    text = readStream(path === '-' ? 0 : path, MAX_SOURCE_BYTES);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    throw new ImportError(
      name,
      code === 'EACCES' ? 'permission denied' : withoutPasswords(message),
    );
  }
  const head = text.slice(0, 1024);
  if (head.startsWith('PGDMP') || (head.startsWith('toc.dat') && head.includes('PGDMP'))) {
    throw new ImportError(name, `is a dump in custom or tar format; ${RESTORE} ${name}`);
  }
  if (head.startsWith('\x1f\uFFFD')) throw new ImportError(name, 'is compressed; run gunzip on it');
  if (head.includes('\0')) throw new ImportError(name, 'is not a text file');
  return { name, text: text.replace(/^\uFEFF+/, '').replace(/\r\n?/g, '\n'), readOther };
}

function readOther(path: string): SourceFile | null {
  try {
    return isFile(path) && path !== '-' ? readSource(path) : null;
  } catch (error) {
    if (error instanceof ImportError) return null;
    throw error;
  }
}

function checkPath(path: string, name: string): void {
  if (isFile(join(path, 'toc.dat'))) {
    throw new ImportError(name, `is a dump in directory format; ${RESTORE} ${name}`);
  }
  if (!isFile(path)) {
    const isConnection = /:\/\/|\b(?:host|dbname|password)=/.test(path);
    const url = 'no such file; a server is given as postgres://USER@HOST:PORT/DATABASE';
    if (isConnection) throw new ImportError(name, url);
    const folder = `is a folder; name the files in it, as in ${join(name, '*.sql')}`;
    throw new ImportError(name, isFolder(path) ? folder : 'no such file');
  }
  if (statSync(path).size > MAX_SOURCE_BYTES) {
    const fix = 'dump without data (pg_dump --schema-only), or import the server by its URL';
    throw new ImportError(name, `is larger than the limit of 256 MiB; ${fix}`);
  }
}
