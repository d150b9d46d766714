/** The front page, the course, the comparison form and the scenarios' pages, in Chromium. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { Page } from 'playwright-core';
import { describe, expect, onTestFinished, test } from 'vitest';
import { serveSite } from '../../scripts/shared/site-server.ts';
import { ROOT } from '../../scripts/shared/source.ts';
import type { RunResult } from '../../src/measure/result.ts';
import { loadScenario } from '../../src/run/load.ts';
import { simulate } from '../../src/run/simulate.ts';
import { compareSection } from '../../src/site/compare/section.ts';
import { scenariosSection } from '../../src/site/scenarios/section.ts';
import { DESKTOP, overflow, PHONE, SITE, useSite } from './browser.ts';

const SMALL = { designs: ['single'], load: '10/s', data: '1GB' };
const open = useSite(
  'front',
  'course',
  compareSection(SMALL),
  scenariosSection(['failover-loss', 'pool-exhaustion']),
);

/** Playing keeps a core busy, so most tests ask for a still page. */
const STILL = { reducedMotion: 'reduce' } as const;

const text = readFileSync(join(ROOT, 'scenarios/course/failover-loss.yaml'), 'utf8');
let results: RunResult[] | undefined;
/** The oracle for what the pages show: the runs of that scenario in Node. */
const simulated = () => (results ??= loadScenario(text).runs.map((run) => simulate(run)));
const press = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click();

/** Returns whether the element lies wholly on the first screen. */
async function isOnFirstScreen(page: Page, selector: string): Promise<boolean> {
  const { y, height } = (await page.locator(selector).first().boundingBox())!;
  return y + height <= page.viewportSize()!.height;
}

describe('the front page', () => {
  test('plays without a click under a sub-path, from at most 1.5 MB', async () => {
    const host = await serveSite(SITE);
    onTestFinished(host.close);
    const page = await open('', { base: host.base });
    await page.locator('.narration').getByText('is cut off').waitFor();
    await press(page, 'Pause');
    expect(await isOnFirstScreen(page, '.transport')).toBe(true);
    expect(host.sentBytes()).toBeLessThan(1_500_000);
    expect([...host.sent.keys()]).not.toContain('assets/player-worker.js');

    await page.locator('.side').first().getByText('pg2', { exact: true }).click({ force: true });
    await press(page, 'Crash pg2');
    await page.getByText('your browser is now simulating it').waitFor();
    expect([...host.sent.keys()]).toContain('assets/player-worker.js');
  });

  test('with reduced motion, it stands still on the figures that a run gives', async () => {
    const page = await open('index.html', { ...PHONE, ...STILL });
    await page.getByRole('button', { name: 'Play', exact: true }).waitFor();
    const lost = simulated().map(({ metrics }) => `${metrics['commits.lost']}`);
    expect(await page.locator('.headline strong').allTextContents()).toEqual(lost);
    expect(await isOnFirstScreen(page, '.drawing')).toBe(true);
    expect(await isOnFirstScreen(page, '.transport')).toBe(true);
    const scale = await page.$eval('.drawing svg', (svg: SVGSVGElement) => svg.getScreenCTM()!.a);
    expect(14 * scale).toBeGreaterThanOrEqual(12);
  });
});

describe('the comparison form', () => {
  test('opens with its answer, and a shared address restores its inputs and compares', async () => {
    const page = await open('compare.html', { ...STILL, viewport: { width: 1280, height: 720 } });
    const usual = await page.locator('.comparison h2').first().textContent();
    expect(await isOnFirstScreen(page, '.review')).toBe(true);
    expect(page.workers()).toEqual([]);
    await page.getByRole('textbox', { name: 'Data size' }).fill('2GB');
    await page.getByText('Requirements and hardware').click();
    await page.getByLabel('Requirements').fill('latency.p99 < 1s\nerrors == 0');
    await page.waitForURL(/requirements=/);

    const shared = await open(page.url(), STILL);
    expect(await shared.getByLabel('Requirements').inputValue()).toContain('1s\nerrors == 0');
    expect(await shared.getByRole('textbox', { name: 'Data size' }).inputValue()).toBe('2GB');
    await shared.getByRole('heading', { name: /2(.00)? GB of data/ }).waitFor();
    await shared.evaluate(() => location.assign('#'));
    await shared.getByText(usual!, { exact: true }).waitFor();
    expect(await shared.getByRole('textbox', { name: 'Data size' }).inputValue()).toBe('1GB');
    await shared.evaluate(() => location.assign('#laod=5/s&play=nosuch'));
    await shared.getByText('no input "laod"').waitFor();
    await shared.getByText('no design "nosuch"').waitFor();
  });

  test('an address with wrong inputs shows each with its problem', async () => {
    const page = await open('compare.html#designs=<b>oracle&workload=chess&growth=lots', PHONE);
    await page.locator('#designs-problem').getByText('oracle').waitFor();
    expect(await page.getByLabel('Workload').inputValue()).toBe('chess');
    expect(await page.locator('#growth-problem').isVisible()).toBe(true);
    expect(await overflow(page)).toBe(0);
  });
});

test('the index leads to a scenario, whose page has its file and runs it', async () => {
  const page = await open('scenarios/index.html', STILL);
  await page.getByRole('searchbox').fill('STANDBY failover');
  await page.locator('.gallery li:visible a').click();
  // The element exists before all of its text has been parsed.
  await page.waitForURL(/failover-loss\.html/);
  expect(await page.locator('.source pre').textContent()).toBe(text);
  await press(page, 'Go to the end');
  expect(await page.locator('.digest').textContent()).toBe(simulated()[0].digest);
});

/** Each page, with an element that appears once its script has run. */
const PAGES = [
  ['index.html', '.headline'],
  ['course.html#nosuch', '.course .problems'],
  ['course.html#async-failover&question', '.drawing svg'],
  ['compare.html', '.conclusion'],
  ['scenarios/index.html', '.gallery li'],
  ['scenarios/failover-loss.html', '.drawing svg'],
];

/** Returns whether a link leads somewhere. The manual and the editor have tests of their own. */
function leadsSomewhere(link: string): boolean {
  if (link.startsWith('https:')) return true;
  const path = link.slice(pathToFileURL(SITE).href.length + 1).split('#')[0]!;
  const guide = /^manual\/(.*)\.html$/.exec(path)?.[1]?.replace('index', 'README');
  if (guide) return existsSync(join(ROOT, 'docs', `${guide}.md`));
  return path === 'editor.html' || existsSync(fileURLToPath(link));
}

test('from file:, each page fits a desktop and a phone, and has no broken link', async () => {
  const page = await open(PAGES[0]![0]!, STILL);
  const root = page.url();
  for (const [path, selector] of PAGES) {
    await page.setViewportSize(DESKTOP.viewport);
    await page.goto(new URL(path!, root).href);
    await page.locator(selector!).first().waitFor();
    expect(await overflow(page), path).toBe(0);
    await page.setViewportSize(PHONE.viewport);
    await expect.poll(() => overflow(page), { message: path }).toBe(0);
    const links = await page.evaluate(() => [...document.links].map(({ href }) => href));
    expect(links.filter((link) => !leadsSomewhere(link))).toEqual([]);
  }
});
