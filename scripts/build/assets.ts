/** Writes the browser scripts, the player's data and PGlite's data directory into `dist/assets`. */
import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { gzipSync } from 'node:zlib';
import { ASSETS, ROOT, type Script } from '../../src/platform/assets.ts';
import type { PackedParser } from '../../src/player/protocol.ts';
import { built } from '../shared/built.ts';
import { bundleForBrowser } from './browser-bundle.ts';
import { compiled } from './modules.ts';

/** The entry point of each browser script, which is bundled into one file. */
export const SCRIPTS: Readonly<Record<Script, string>> = {
  report: 'src/report/browser/main.ts',
  player: 'src/player/page/main.ts',
  'player-worker': 'src/player/worker.ts',
  'player-database': 'src/player/database/main.ts',
};

export async function writeScripts(): Promise<void> {
  mkdirSync(ASSETS, { recursive: true });
  const write = async ([name, entry]: [string, string]): Promise<void> => {
    for (const [extension, text] of await bundleForBrowser(entry))
      writeFileSync(new URL(name + extension, ASSETS), text);
  };
  await Promise.all(Object.entries(SCRIPTS).map(write));
  writeFileSync(new URL('sql-parser.json', ASSETS), JSON.stringify(packParser()));
}

function packParser(): PackedParser {
  const library = createRequire(import.meta.url).resolve('libpg-query');
  const binary = gzipSync(readFileSync(join(library, '../libpg-query.wasm'))).toString('base64');
  // Every page that carries PGlite also carries the parser, so these cover both.
  const notices = ['NOTICE', 'src/site/planner/licences.txt', 'LICENSE'];
  const licences = notices.map((path) => readFileSync(new URL(path, ROOT), 'utf8')).join('\n\n');
  return { binary, licences };
}

/** Runs `page-data.ts` on the compiled modules, which load faster than the source. */
export async function writeData(): Promise<void> {
  const script = (await compiled('scripts/build/page-data.ts')).replaceAll(
    '"../../src/',
    '"./dist/',
  );
  await promisify(execFile)(process.execPath, ['--input-type=module', '-e', script], { cwd: ROOT });
}

/** Stores the data directory of a new database, unless an earlier build has done so. */
export async function writeEmptyCluster(): Promise<void> {
  const { archiveName, newArchive }: typeof import('../../src/sql/planner/empty-cluster.ts') =
    await built('sql/planner/empty-cluster.js');
  const path = new URL(archiveName(), ASSETS);
  if (!existsSync(path)) writeFileSync(path, await newArchive());
}
