/** Times one feature through one interface. */
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { transformSync } from 'esbuild';
import { startBrowser } from '../../scripts/shared/browser.ts';
import { PGHERD } from '../../scripts/shared/program.ts';
import { ROOT } from '../../src/platform/assets.ts';
import { inWorkspace, type Workspace } from '../commands/catalog.ts';
import { type Measurement, measure } from '../commands/measure.ts';
import { LOG_REPLIES, serving } from '../speed/playing.ts';
import type { Feature, Visit } from './catalog.ts';

export const INTERFACES = ['command', 'library', 'browser'] as const;
export type Interface = (typeof INTERFACES)[number];

export type Timing = Pick<Measurement, 'seconds' | 'cpuSeconds'>;

/** A page that has not finished after this many milliseconds is taken to be broken. */
const PAGE_TIMEOUT = 600_000;

/** Times a feature in a new folder with empty caches. It must have the interface `through`. */
export function timeFeature(feature: Feature, through: Interface, size: number): Promise<Timing> {
  return inWorkspace((workspace) => {
    feature.input.write?.(workspace.cwd, size);
    if (through === 'browser') return timePage(feature.browser!(size), workspace);
    const main = through === 'command' ? PGHERD : installLibrary(workspace.cwd);
    return measure(main, { line: feature[through]!(size) }, workspace);
  });
}

/** Links the package into a folder, and compiles `library.ts` there. Returns the program's path. */
function installLibrary(folder: string): string {
  const modules = join(folder, 'node_modules');
  mkdirSync(modules);
  symlinkSync(ROOT, join(modules, 'pgherd'), 'junction');
  symlinkSync(new URL('node_modules/fast-check', ROOT), join(modules, 'fast-check'), 'junction');
  const source = readFileSync(new URL('library.ts', import.meta.url), 'utf8');
  const main = join(folder, 'main.mjs');
  writeFileSync(main, transformSync(source, { loader: 'ts' }).code);
  return main;
}

/** Times a page from its request until its result, in a new browser that is already open. */
async function timePage({ words, fragment, result }: Visit, workspace: Workspace): Promise<Timing> {
  const browser = await startBrowser();
  try {
    const session = await browser.newBrowserCDPSession();
    const cpuSoFar = async () => {
      const { processInfo } = await session.send('SystemInfo.getProcessInfo');
      return processInfo.reduce((sum, { cpuTime }) => sum + cpuTime, 0);
    };
    const page = await browser.newPage();
    page.setDefaultTimeout(PAGE_TIMEOUT);
    await page.addInitScript(LOG_REPLIES);
    const visit = async (url: string) => {
      const [cpuBefore, began] = [await cpuSoFar(), performance.now()];
      await Promise.all([result(page), page.goto(url + fragment)]);
      const seconds = (performance.now() - began) / 1000;
      return { seconds, cpuSeconds: (await cpuSoFar()) - cpuBefore };
    };
    return await serving(words, visit, workspace);
  } finally {
    await browser.close();
  }
}
