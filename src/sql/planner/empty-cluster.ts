/**
 * An initialized data directory for PGlite, which the build stores in the package. Loading it takes
 * about a quarter of the time of running initdb.
 */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';
import type { PGlite } from '@electric-sql/pglite';
import { ASSETS } from '../../platform/assets.ts';
import { contribExtensions } from './contrib.ts';

const SETTINGS = [
  'ignore_checksum_failure=on',
  // One transaction locks every table and index of a schema.
  'max_locks_per_transaction=1024',
];

/** Returns the archive's path. Its name has PGlite's version, as a user may have a newer one. */
export function archive(): URL {
  const entry = createRequire(import.meta.url).resolve('@electric-sql/pglite');
  const { version } = JSON.parse(readFileSync(join(dirname(entry), '../package.json'), 'utf8'));
  return new URL(`pglite-${version}.tar.br`, ASSETS);
}

/** Returns the stored data directory, or null if the installed PGlite has none. */
function emptyCluster(): Blob | null {
  try {
    return new Blob([brotliDecompressSync(readFileSync(archive()))]);
  } catch {
    return null; // the caller runs initdb instead
  }
}

/** Starts PGlite on an empty database. */
export async function createDatabase(): Promise<PGlite> {
  const { PGlite } = await import('@electric-sql/pglite');
  const loadDataDir = emptyCluster();
  return PGlite.create({
    ...(loadDataDir && { loadDataDir }),
    extensions: await contribExtensions(),
    startParams: [...PGlite.defaultStartParams, ...SETTINGS.flatMap((each) => ['-c', each])],
  });
}
