import { readdirSync, statSync } from 'node:fs';
import { basename, dirname, extname, isAbsolute, join, resolve, sep } from 'node:path';
import { whileBlocked } from '../platform/interrupt.ts';
import { readRegularFile, readStream } from '../platform/text-file.ts';
import type { FileText } from '../scenario/resolve/context.ts';
import { nearest } from '../scenario/suggest.ts';
import type { Source } from '../workers/model.ts';

const STANDARD_INPUT = 0;

export type Found = { ok: true; source: Source } | { ok: false; message: string };

/** A scenario by its path (`-` is standard input) or by the name of a bundled one. */
export function findScenario(name: string, folder: string): Found {
  const bundled = bundledScenarios(folder);
  const path = name === '-' || isFile(name) ? name : bundled.get(name.replace(/\.ya?ml$/, ''));
  if (path === undefined) return { ok: false, message: notFound(name, [...bundled.keys()]) };
  try {
    const text = whileBlocked(() => readStream(path === '-' ? STANDARD_INPUT : path));
    return { ok: true, source: { file: path, text } };
  } catch (error) {
    return { ok: false, message: `${path}: ${reasonOf(error)}` };
  }
}

/** Reads a regular file that another one names, by a path relative to that one. */
export function readBeside(file: string, name: string): FileText {
  const path = isAbsolute(name) ? name : join(dirname(file), name);
  try {
    return { ok: true, text: readRegularFile(path), path };
  } catch (error) {
    return { ok: false, why: `${resolve(path)}: ${reasonOf(error)}` };
  }
}

/**
 * A `readFile` option for a scenario. Each file is read once and kept in `source.files`, so that
 * all runs and worker threads see the same text.
 */
export function filesOf(
  source: Pick<Source, 'file' | 'files' | 'sealed'>,
): (name: string) => FileText {
  return (name) => {
    source.files ??= new Map();
    if (source.sealed) return source.files.get(name) ?? { ok: false, why: `${name}: was not sent` };
    const read = source.files.get(name) ?? readBeside(source.file, name);
    source.files.set(name, read);
    return read;
  };
}

/** The bundled scenarios: path by name, in order of name. */
export function bundledScenarios(folder: string): Map<string, string> {
  const paths = isFolder(folder)
    ? readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((path) =>
        /\.ya?ml$/.test(path),
      )
    : [];
  const named = paths.map((path): [string, string] => [
    basename(path, extname(path)),
    join(folder, path),
  ]);
  return new Map(named.sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0)));
}

function notFound(name: string, bundled: readonly string[]): string {
  if (isFolder(name)) return `${name}: is a folder, not a scenario`;
  if (name.includes(sep) || name.includes('/')) return `${name}: no such file`;
  const guess = nearest(name, bundled);
  const hint = guess ? `did you mean ${guess}?` : '`pgherd list` shows the bundled ones';
  return `${name}: no such file, and no bundled scenario of that name; ${hint}`;
}

/** Whether the path exists and is not a folder: a file, a pipe or a device. */
export function isFile(path: string): boolean {
  return kindOf(path) === 'file';
}

export function isFolder(path: string): boolean {
  return kindOf(path) === 'folder';
}

function kindOf(path: string): 'file' | 'folder' | 'nothing' {
  try {
    return statSync(path).isDirectory() ? 'folder' : 'file';
  } catch {
    return 'nothing'; // also where a part of the path is no folder, or is too long
  }
}

const REASONS: Readonly<Record<string, string>> = {
  ENOENT: 'no such file or folder',
  EACCES: 'permission denied',
  EISDIR: 'is a folder',
  ENOTDIR: 'part of the path is not a folder',
  ENOSPC: 'no space left on the disk',
  EROFS: 'the file system is read-only',
};

/** Describes a file system error in words. */
export function reasonOf(error: unknown): string {
  const { code, message } = error as NodeJS.ErrnoException;
  return REASONS[code ?? ''] ?? message;
}
