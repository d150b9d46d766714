/** Reads the files that a scenario names. */
import { dirname, isAbsolute, join, resolve } from 'node:path';
import { reasonOf } from '../platform/paths.ts';
import { readRegularFile } from '../platform/text-file.ts';
import type { FileText } from '../scenario/resolve/context.ts';
import type { Source } from './model.ts';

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
    return source.files.getOrInsertComputed(name, () => readBeside(source.file, name));
  };
}

/** The paths of a loaded scenario and of the files that it names. `-` is standard input. */
export function inputsOf({ file, files }: Source): string[] {
  const named = [...(files?.values() ?? [])].flatMap((read) => (read.ok && read.path) || []);
  return [file, ...named];
}
