/** Decides by modification times which outputs of the build are out of date. */
import { readdirSync, statSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

export const CHECKOUT = fileURLToPath(new URL('../../', import.meta.url));

const INPUT_FOLDERS = ['src', 'scripts/build', 'scenarios'];
const INPUT_FILES = ['package.json', 'package-lock.json', 'tsconfig.json'];

/**
 * Returns when a path in the checkout last changed, in milliseconds, or 0 if it is missing. It
 * takes the inode's change time, because an older file that is moved into place keeps its mtime.
 */
export function modifiedAt(path: string): number {
  return statSync(CHECKOUT + path, { throwIfNoEntry: false })?.ctimeMs ?? 0;
}

/** Returns the files and folders under a folder of the checkout, relative to that folder. */
export function entriesOf(folder: string): string[] {
  return readdirSync(CHECKOUT + folder, { recursive: true, encoding: 'utf8' });
}

/** Returns when the last input of the build changed. */
export function lastChange(): number {
  const nested = INPUT_FOLDERS.flatMap((folder) =>
    entriesOf(folder).map((name) => `${folder}/${name}`),
  );
  return Math.max(...[...INPUT_FILES, ...INPUT_FOLDERS, ...nested].map(modifiedAt));
}
