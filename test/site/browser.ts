/** Builds sections of the site, and opens their pages in Chromium. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, expect } from 'vitest';
import { loadSections, writeSite } from '../../scripts/build/site.ts';
import { startBrowser } from '../../scripts/shared/browser.ts';
import type { Section } from '../../src/site/section.ts';

export const DESKTOP = { viewport: { width: 1280, height: 800 } };
export const PHONE = { viewport: { width: 390, height: 844 } };

/** The folder into which this process builds the site. */
export const SITE = mkdtempSync(join(tmpdir(), 'pgherd-site-'));
process.once('exit', () => rmSync(SITE, { recursive: true, force: true }));

/** Firefox logs every breach of the security policy; Chromium omits one that the page catches. */
const REPORT_VIOLATIONS = `addEventListener('securitypolicyviolation', ({ blockedURI }) =>
  console.error('blocked by the security policy:', blockedURI))`;

const built = new Set<Section>();

/** Builds each section once per process. A section is given by its name, or is a smaller twin. */
export async function buildSections(...wanted: (string | Section)[]): Promise<void> {
  const named = await loadSections(wanted.filter((each) => typeof each === 'string'));
  const sections = [...named, ...wanted.filter((each) => typeof each !== 'string')];
  const missing = sections.filter((section) => !built.has(section));
  for (const section of missing) built.add(section);
  await writeSite(missing, SITE);
}

export interface OpenOptions extends BrowserContextOptions {
  /** The address of the site's root, with its final slash. By default, `SITE` as a `file:` URL. */
  readonly base?: string;
}

/**
 * Builds the sections and starts Chromium for a test file. Returns a function that opens a page,
 * such as `editor.html#scenario=split-brain`. After each test, its pages are closed, and it fails
 * on any console error, exception or request outside the site. Such requests are blocked.
 */
export function useSite(...sections: (string | Section)[]) {
  let browser: Browser;
  const problems: string[] = [];
  beforeAll(async () => {
    await buildSections(...sections);
    browser = await startBrowser();
  });
  afterEach(async () => {
    for (const context of browser.contexts()) await context.close();
    expect(problems.splice(0)).toEqual([]);
  });
  afterAll(() => browser?.close());
  return async (path: string, options: OpenOptions = {}): Promise<Page> => {
    const { base = `${pathToFileURL(SITE).href}/`, ...ofContext } = options;
    const context = await browser.newContext({ ...DESKTOP, ...ofContext });
    // A wait ends with its condition, so this only limits how long a failure takes.
    context.setDefaultTimeout(120_000);
    await context.route(
      ({ href }) => !href.startsWith(base) && !/^(blob|data):/.test(href),
      (route) => {
        problems.push(`request: ${route.request().url()}`);
        return route.abort();
      },
    );
    await context.addInitScript(REPORT_VIOLATIONS);
    const page = await context.newPage();
    page.on('console', (message) => {
      if (message.type() === 'error') problems.push(`console: ${message.text()}`);
    });
    page.on('pageerror', (error) => problems.push(`exception: ${error.message}`));
    await page.goto(new URL(path, base).href);
    return page;
  };
}

/** Returns the pixels by which the page is wider than its window. */
export function overflow(page: Page): Promise<number> {
  return page.evaluate(
    'document.documentElement.scrollWidth - document.documentElement.clientWidth',
  );
}
