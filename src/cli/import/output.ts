/** Writes the files of an import: all of them or none, and never over a source. */
import { renameSync, rmSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { ImportError } from '../../import/reader.ts';
import { identityOf, obstacleTo, writeWhole } from '../../platform/output-files.ts';
import { isFile } from '../../platform/paths.ts';

export interface OutputPaths {
  readonly scenario: string;
  readonly schema: string;
}

/** `shop` for `dir/shop.yaml`. */
export function stemOf(path: string): string {
  return basename(path).replace(/\.ya?ml$/i, '');
}

/** Throws if the files cannot or must not be written. Called before any work is done. */
export function outputPaths(
  output: string,
  sources: readonly string[],
  force: boolean,
): OutputPaths {
  const paths = { scenario: output, schema: join(dirname(output), `${stemOf(output)}.schema.sql`) };
  const inputs = sources.map(identityOf);
  for (const path of Object.values(paths)) {
    const obstacle = obstacleTo(path);
    if (obstacle !== null) throw new ImportError('cannot write', obstacle);
    if (!isFile(path)) continue;
    if (!statSync(path).isFile()) throw new ImportError(path, 'is not a regular file; omit -o');
    if (inputs.includes(identityOf(path))) {
      throw new ImportError(path, 'is a source and would be overwritten; choose another -o');
    }
    if (!force) throw new ImportError(path, 'exists; --force replaces it');
  }
  return paths;
}

/** Writes all files under temporary names first, so that a full disk leaves the old ones whole. */
export function writeAll(files: readonly (readonly [path: string, text: string])[]): void {
  const temporary = (path: string) => join(dirname(path), `.${basename(path)}.${process.pid}.new`);
  try {
    for (const [path, text] of files) {
      const failure = writeWhole(temporary(path), text);
      if (failure !== null)
        throw new ImportError('cannot write', failure.replace(temporary(path), path));
    }
    for (const [path] of files) renameSync(temporary(path), path);
  } catch (error) {
    for (const [path] of files) rmSync(temporary(path), { force: true });
    throw error instanceof ImportError
      ? error
      : new ImportError('cannot write', (error as Error).message);
  }
}
