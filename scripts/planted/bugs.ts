import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/** A one-line bug, described by a patch. */
export interface Bug {
  readonly name: string;
  /** A description of the bug. */
  readonly story: string;
  /** The scenario in `clusters` that is searched for it. */
  readonly cluster: string;
  /** The check and the schedule that find it; null if it has not been searched for yet. */
  readonly found: { readonly by: string; readonly schedule: number } | null;
  /** Relative to the project root. */
  readonly path: string;
  /** 1-based. If the line has moved, it is found by its text. */
  readonly line: number;
  readonly before: string;
  /** Null if the bug deletes the line. */
  readonly after: string | null;
}

const FOLDER = fileURLToPath(new URL('./bugs/', import.meta.url));

export function readBugs(): Bug[] {
  const files = readdirSync(FOLDER).filter((file) => file.endsWith('.patch'));
  return files.sort().map((file) => {
    const text = readFileSync(`${FOLDER}${file}`, 'utf8');
    const [head, patch] = text.split('\n--- a/') as [string, string];
    const [path, , hunk, ...changed] = patch.split('\n') as [string, string, string, ...string[]];
    const field = (name: string) => new RegExp(`^${name}: (.*)$`, 'm').exec(head)?.[1];
    const by = field('found by');
    return {
      name: file.replace('.patch', ''),
      story: head.split('\n')[0]!,
      cluster: field('cluster')!,
      found: by === undefined ? null : { by, schedule: Number(field('schedule')) },
      path,
      line: Number(/-(\d+)/.exec(hunk)![1]),
      before: changed.find((line) => line.startsWith('-'))!.slice(1),
      after: changed.find((line) => line.startsWith('+'))?.slice(1) ?? null,
    };
  });
}

/** Records in a patch what found its bug. */
export function record({ name }: Bug, { by, schedule }: NonNullable<Bug['found']>): void {
  const path = `${FOLDER}${name}.patch`;
  const text = readFileSync(path, 'utf8').replace(/^(found by|schedule): .*\n/gm, '');
  const lines = `found by: ${by}\nschedule: ${schedule}\n`;
  writeFileSync(
    path,
    text.replace(/^cluster: .*\n/m, (line) => line + lines),
  );
}
