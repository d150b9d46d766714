import { statSync } from 'node:fs';
import { sep } from 'node:path';
import { whileReading } from '../platform/interrupt.ts';
import { isFile, isFolder, reasonOf } from '../platform/paths.ts';
import { readStream } from '../platform/text-file.ts';
import { nearest } from '../scenario/suggest.ts';
import type { Source } from '../workers/model.ts';
import { bundledScenarios } from './bundled.ts';
import { designNamed } from './hints/designs.ts';

const STANDARD_INPUT = 0;

export type Found = { ok: true; source: Source; isDesign?: true } | { ok: false; message: string };

/** The texts of pipes, which can be read only once. */
const piped = new Map<string, string>();

/** A scenario by its path (`-` is standard input) or by the name of a bundled one. */
export function findScenario(name: string, folder: string): Found {
  const bundled = bundledScenarios(folder);
  const stem = name.replace(/\.ya?ml$/, '');
  const path = name === '-' || isFile(name) ? name : bundled.get(stem);
  if (path === undefined) return { ok: false, message: notFound(name, [...bundled.keys()]) };
  try {
    const read = () => readStream(path === '-' ? STANDARD_INPUT : path);
    const text =
      path === '-' || !statSync(path).isFile() ? piped.getOrInsertComputed(path, read) : read();
    return { ok: true, source: { file: path, text } };
  } catch (error) {
    return { ok: false, message: `${path}: ${reasonOf(error)}` };
  }
}

/**
 * Finds the scenario that a command is given, or else writes one for the design of that name.
 * Ctrl-C ends a wait for a pipe or a terminal.
 */
export async function openScenario(name: string, folder: string): Promise<Found> {
  const found = await whileReading(() => findScenario(name, folder));
  // A folder named `patroni` holds the user's own cluster, for which the design must not pass.
  if (found.ok || isFile(name) || isFolder(name) || designNamed(name) !== name) return found;
  return (await import('./design-source.ts')).designSource(name);
}

function notFound(name: string, bundled: readonly string[]): string {
  if (isFolder(name)) return `${name}: is a folder, not a scenario`;
  if (name.includes(sep) || name.includes('/')) return `${name}: no such file`;
  const guess = nearest(name, bundled);
  const design = designNamed(name);
  const meant = guess ?? (design && design !== name && `the design ${design}`);
  const hint = meant ? `did you mean ${meant}?` : '`pgherd list` shows the bundled ones';
  return `${name}: no such file, and no bundled scenario of that name; ${hint}`;
}
