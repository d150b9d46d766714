/** Queries that need PGlite, typed into an exported and a served page in Chromium. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { openPage, startBrowser } from '../../scripts/shared/browser.ts';
import { PGHERD } from '../../scripts/shared/program.ts';
import { sampleOf } from '../../scripts/tests/sample.ts';
import { packText } from '../../src/player/address/packing.ts';
import { temporaryFolder } from '../helpers/folder.ts';

const QUERY = "SELECT jsonb_build_object('n', 6 * 7);";
const ANSWER = '{"n": 42}';
const ENDLESS = `WITH RECURSIVE r (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM r WHERE n < 1000)
  SELECT count(*) FROM r a, r b, r c, r d`;

let browser: Browser;
beforeAll(async () => {
  browser = await startBrowser();
});
afterAll(() => browser?.close());

const readView = (page: Page): Promise<string | null> =>
  page.locator('.typed[aria-busy=false]').textContent();

async function type(page: Page, sql: string): Promise<string | null> {
  await page.getByLabel('SQL for session a').fill(sql);
  await page.keyboard.press('Enter');
  return readView(page);
}

async function checkExported(): Promise<void> {
  const folder = temporaryFolder(onTestFinished);
  const file = join(folder, 'course.html');
  execFileSync(process.execPath, [PGHERD, 'play', '--export', file], { stdio: 'pipe' });

  const script = packText(JSON.stringify({ sessions: {}, steps: [{ a: QUERY }, { a: ENDLESS }] }));
  const link = `${pathToFileURL(file)}#sessions&step=2&script=${script}`;
  const { page, problems } = await openPage(browser, link);
  expect(await page.getByRole('alert').textContent()).toMatch(/stops at step 2: .* more than 5 s/);
  expect(await readView(page)).toContain(ANSWER);

  await page.getByRole('button', { name: 'Delete step 2' }).click();
  expect(await type(page, QUERY.replace('7', '8'))).toContain('{"n": 48}');
  expect(problems).toEqual([]);
}

async function checkServed(): Promise<void> {
  const server = spawn(process.execPath, [PGHERD, 'play']);
  onTestFinished(() => void server.kill());
  const url = String(await once(server.stdout, 'data')).trim();
  const { page } = await openPage(browser, `${url}#sessions`);

  await page.route('**/embedded-postgres', (route) => route.abort(), { times: 1 });
  expect(await type(page, 'SELECT 111 * 3;')).toContain('333');
  expect(await type(page, QUERY)).toContain('could not be loaded');
  expect(await type(page, QUERY)).toContain(ANSWER);

  await page.keyboard.press('Control+z');
  expect(await readView(page)).not.toContain(ANSWER);
}

const CASES = [
  ['an exported page carries PGlite, and survives an endless query from a link', checkExported],
  ['a served page fetches PGlite only when it is needed, and again after a failure', checkServed],
] as const;

test.each(sampleOf(CASES, CASES.length))('%s', (_, check) => check());
