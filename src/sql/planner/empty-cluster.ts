/**
 * An initialized data directory for PGlite, which the build stores in the package. Loading it takes
 * about a quarter of the time of running initdb.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib';
import type { PGlite } from '@electric-sql/pglite';
import { ASSETS } from '../../platform/assets.ts';

/** The name has PGlite's version, because a user's installation may have a newer one. */
function archive(): URL {
  const entry = createRequire(import.meta.url).resolve('@electric-sql/pglite');
  const { version } = JSON.parse(readFileSync(join(dirname(entry), '../package.json'), 'utf8'));
  return new URL(`pglite-${version}.tar.br`, ASSETS);
}

/** Returns the stored data directory, or null if the installed PGlite has none. */
export function emptyCluster(): Blob | null {
  try {
    return new Blob([brotliDecompressSync(readFileSync(archive()))]);
  } catch {
    return null; // the caller runs initdb instead
  }
}

/** Stores the data directory of a new database, unless an earlier build has done so. */
export async function storeEmptyCluster(start: () => Promise<PGlite>): Promise<void> {
  if (existsSync(archive())) return;
  const database = await start();
  await database.exec('CHECKPOINT');
  const tar = await (await database.dumpDataDir('none')).arrayBuffer();
  await database.close();
  // A 16 MB window finds the repetition between the three databases that initdb creates.
  const params = { [constants.BROTLI_PARAM_QUALITY]: 5, [constants.BROTLI_PARAM_LGWIN]: 24 };
  writeFileSync(archive(), brotliCompressSync(tar, { params }));
}
