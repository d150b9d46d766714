/** Loads the file of `--agent`. This is the only place where pgherd runs code that a user names. */

import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { isMainThread } from 'node:worker_threads';
import type { AgentScripts } from '../ha/agents/agent.ts';
import { AgentError } from '../ha/agents/agent-error.ts';
import { importModule } from '../platform/import-module.ts';
import { loadedModules } from '../platform/loaded-modules.ts';
import { isFile } from '../platform/paths.ts';
import { noteRead } from '../platform/read-files.ts';

type Exports = Readonly<Record<string, unknown>>;

const loaded = new Map<string, Promise<AgentScripts>>();

/** Returns a module's exports, loading it once per thread. Throws an `AgentError` on failure. */
export function loadAgentFile(file: string): Promise<AgentScripts> {
  const path = resolve(file);
  noteRead(path);
  return loaded.getOrInsertComputed(path, () => importScripts(file, path));
}

async function importScripts(file: string, path: string): Promise<AgentScripts> {
  const failure = (why: string, cause?: unknown) =>
    new AgentError(`--agent ${file}: ${why}`, { cause });
  if (!isFile(path)) throw failure('no such file');
  try {
    const all: Exports = await importModule(pathToFileURL(path).href);
    // Only the main thread writes outputs, which must not replace what the file imports.
    if (isMainThread) for (const each of loadedModules()) noteRead(each);
    // The exports of a CommonJS module arrive as its default export.
    const { default: inner } = all;
    return { ...(typeof inner === 'object' ? inner : all) } as AgentScripts;
  } catch (thrown) {
    throw failure(`cannot be loaded: ${String(thrown)}`, thrown);
  }
}
