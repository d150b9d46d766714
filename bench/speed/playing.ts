/** Serves the player for a measurement in Chromium. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Page } from 'playwright-core';
import { PGHERD } from '../../scripts/shared/program.ts';
import type { Workspace } from '../commands/catalog.ts';

/** A script that makes a page log the kind of each reply of its workers. */
export const LOG_REPLIES = `window.Worker = class extends Worker {
  constructor(...given) {
    super(...given);
    this.addEventListener('message', ({ data }) => console.log(data.kind));
  }
};`;

/** Waits until a page that runs `LOG_REPLIES` receives a reply of this kind. */
export function nextReply(page: Page, kind: string): Promise<unknown> {
  return page.waitForEvent('console', (message) => message.text() === kind);
}

/** Runs `pgherd play` with `words`, and calls `use` with its address. */
export async function serving<Value>(
  words: readonly string[],
  use: (url: string) => Promise<Value>,
  workspace?: Workspace,
): Promise<Value> {
  const child = spawn(process.execPath, [PGHERD, 'play', ...words, '--no-open'], {
    ...workspace,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  try {
    const [line] = await Promise.race([once(child.stdout, 'data'), once(child.stdout, 'end')]);
    if (line === undefined) throw new Error('pgherd play ended without serving a page');
    return await use(String(line).trim());
  } finally {
    child.kill('SIGINT');
  }
}
