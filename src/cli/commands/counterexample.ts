/** Saves what a hunt found, without ever losing it or replacing another file by surprise. */
import { lstatSync, readFileSync, rmSync } from 'node:fs';
import { writeWhole } from '../../platform/output-files.ts';

/** Leaves room for a number, an extension and the temporary name within 255 bytes. */
const MOST_NAME_CHARACTERS = 50;

export class CounterexampleFile {
  /** The path that `--out` gave; without it, a free name in the current folder is chosen. */
  private readonly out: string | undefined;
  /** The path of the last successful `save`. */
  path: string | null = null;
  /** Whether this hunt created the file at `path`. */
  private isOwn = false;

  constructor(out: string | undefined) {
    this.out = out;
  }

  /** Writes `text` in place of the version saved before. Returns an error message, or null. */
  save(scenario: string, invariant: string, text: string): string | null {
    const stem = `${fileNameOf(scenario)}-${invariant}`;
    const path = this.out ?? this.freeName(stem, text);
    const existed = path !== this.path && exists(path);
    const failure = writeWhole(path, text);
    if (failure !== null) return failure;
    if (this.path !== null && this.path !== path && this.isOwn) rmSync(this.path, { force: true });
    if (path !== this.path) this.isOwn = !existed;
    this.path = path;
    return null;
  }

  /** `stem.yaml`, or `stem-2.yaml` and so on while the name holds something else. */
  private freeName(stem: string, text: string): string {
    for (let number = 1; ; number++) {
      const path = number === 1 ? `${stem}.yaml` : `${stem}-${number}.yaml`;
      if (!exists(path) || (path === this.path && this.isOwn) || holds(path, text)) return path;
    }
  }
}

/** Turns a scenario's name into a file name that cannot leave the folder or pass for an option. */
export function fileNameOf(name: string): string {
  const safe = name.replace(/[^\p{L}\p{N} _.=,+()-]+/gu, '_').replace(/^[ ._-]+/, '');
  return [...safe].slice(0, MOST_NAME_CHARACTERS).join('') || 'scenario';
}

export function exists(path: string): boolean {
  return lstatSync(path, { throwIfNoEntry: false }) !== undefined;
}

export function holds(path: string, text: string): boolean {
  const stats = lstatSync(path);
  const isAlike = stats.isFile() && stats.size === Buffer.byteLength(text);
  return isAlike && readFileSync(path, 'utf8') === text;
}
