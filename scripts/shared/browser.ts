/** Opens pages in the system's Chromium, and records console errors and outside requests. */
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { type Browser, type BrowserContextOptions, chromium } from 'playwright-core';

const NAMES = ['chromium', 'chromium-browser', 'google-chrome'];

/** Starts the browser that `PGHERD_TEST_CHROMIUM` names, or the first one on the PATH. */
export function startBrowser(...flags: string[]): Promise<Browser> {
  const folders = (process.env['PATH'] ?? '').split(delimiter);
  const executablePath =
    process.env['PGHERD_TEST_CHROMIUM'] ??
    folders.flatMap((folder) => NAMES.map((name) => join(folder, name))).find(existsSync);
  if (!executablePath)
    throw new Error('this needs Chromium; install it or set PGHERD_TEST_CHROMIUM');
  return chromium.launch({ executablePath, args: ['--disable-gpu', '--disable-quic', ...flags] });
}

/**
 * Opens `url` in a new context. `problems` collects console errors, uncaught exceptions, dialogs,
 * and requests for anything but the page's own file or origin; those requests are blocked.
 */
export async function openPage(browser: Browser, url: string, options: BrowserContextOptions = {}) {
  const context = await browser.newContext({ viewport: { width: 1280, height: 800 }, ...options });
  // A wait ends with its condition, so this only limits how long a failure takes.
  context.setDefaultTimeout(120_000);
  const problems: string[] = [];
  const own = url.startsWith('file:') ? url.split('#')[0]! : `${new URL(url).origin}/`;
  await context.route(
    ({ href }) => !href.startsWith(own) && !/^(blob|data):/.test(href),
    (route) => {
      problems.push(`request: ${route.request().url()}`);
      return route.abort();
    },
  );
  const page = await context.newPage();
  page.on('console', (message) => {
    if (message.type() === 'error') problems.push(`console: ${message.text()}`);
  });
  page.on('pageerror', (error) => problems.push(`exception: ${error.message}`));
  page.on('dialog', (dialog) => {
    problems.push(`dialog: ${dialog.message()}`);
    return dialog.dismiss();
  });
  await page.goto(url);
  return { page, problems };
}
