/** Chooses the file for the winner of `pgherd size`, without replacing another file by surprise. */
import { readFileSync } from 'node:fs';
import { collisionOf, isDevice, obstacleTo } from '../../platform/output-files.ts';
import { isFile } from '../../platform/paths.ts';
import { WINNER_HEADER } from '../../report/terminal/sizing.ts';
import { inputsOf } from '../../workers/source-files.ts';
import type { Search } from '../search.ts';
import { exists, fileNameOf, holds } from './counterexample.ts';

interface Outputs {
  out?: string;
  force?: boolean;
  json?: string;
  html?: string;
}

export type WinnerPath = { ok: true; path: string } | { ok: false; message: string };

/**
 * Returns the path that `--out` gives, or the first of NAME-sized.yaml, NAME-sized-2.yaml and so on
 * that is free or already holds `text`. Before the search, `text` is null.
 */
export function winnerPath(search: Search, options: Outputs, text: string | null): WinnerPath {
  const others = [options.json, options.html].filter((path) => path && path !== '-') as string[];
  const collision = (path: string) => collisionOf([...others, path], inputsOf(search.source));
  const isUsable = (path: string) =>
    collision(path) === null && (!exists(path) || (text !== null && holds(path, text)));
  const path = options.out ?? firstName(`${fileNameOf(search.scenario.name)}-sized`, isUsable);
  if (path === '-') return { ok: false, message: '--out needs a file; --json - has the scenario' };
  const message = obstacleTo(path) ?? collision(path) ?? (options.force ? null : overwrite(path));
  return message === null ? { ok: true, path } : { ok: false, message };
}

function firstName(stem: string, isUsable: (path: string) => boolean): string {
  for (let number = 1; ; number++) {
    const path = number === 1 ? `${stem}.yaml` : `${stem}-${number}.yaml`;
    if (isUsable(path)) return path;
  }
}

/** An empty file or an earlier winner may be replaced. */
function overwrite(path: string): string | null {
  if (!isFile(path) || isDevice(path)) return null;
  const refusal = `${path}: exists and is not an earlier winner; choose another or add --force`;
  try {
    const text = readFileSync(path, 'utf8');
    return text === '' || text.startsWith(WINNER_HEADER) ? null : refusal;
  } catch {
    return refusal;
  }
}
