/** Drives the pages of run, capacity and size in Chromium. */
import { spawnSync } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openPage, startBrowser } from '../../scripts/shared/browser.ts';
import { PGHERD } from '../../scripts/shared/program.ts';
import type { RunResult } from '../../src/measure/result.ts';
import { summarize } from '../../src/measure/statistics/summary.ts';
import { reportAssets } from '../../src/platform/assets.ts';
import { renderHtml } from '../../src/report/html/page.ts';
import { temporaryFolder } from '../helpers/folder.ts';
import { failover, warned } from './fixtures.ts';

const folder = temporaryFolder();
let browser: Browser;
beforeAll(async () => {
  browser = await startBrowser();
});
afterAll(() => browser?.close());

/** Text that would end an attribute, a script, a style or a comment, and add an element. */
const hostile = (field: string) => `${field}"></script></style></title><img src=x onerror=f()><!--`;
const FILE = '<img src=x onerror=f()>".yaml';

const PLAIN = {
  name: 'plain',
  duration: '3s',
  servers: { pg1: {}, pg2: { standby_of: 'pg1' } },
  workload: {
    pgbench: { scale: 1 },
    transactions: { pay: 'UPDATE pgbench_accounts SET abalance = 1 WHERE aid = :client_id + 1;' },
    clients: { app: { count: 2, rate: '40/s', run: 'pay', connect: 'pg1' } },
  },
  slo: ['latency.p99 < 1s'],
};

const HOSTILE = {
  ...PLAIN,
  name: hostile('name'),
  title: hostile('title'),
  lesson: `${hostile('lesson')}\n\n![picture](picture.png) [link](javascript:f())`,
  workload: {
    ...PLAIN.workload,
    transactions: {
      pay: `UPDATE pgbench_accounts SET filler = '${hostile('sql')}'
        WHERE aid = :client_id + 1;`,
    },
  },
  variants: { alone: { title: hostile('subtitle'), set: { 'servers.pg2': null } } },
  claims: [{ id: 'D1', says: hostile('says'), source: hostile('source'), expect: ['errors == 0'] }],
};

/** Runs a command on the scenario, and returns the path of its page. */
function pageOf(command: string, scenario: object, ...options: string[]): string {
  writeFileSync(join(folder, FILE), JSON.stringify(scenario));
  rmSync(join(folder, 'out.html'), { force: true });
  const words = [PGHERD, command, FILE, '--html', 'out.html', '--quiet', '--jobs', '1', ...options];
  const { status, stderr } = spawnSync(process.execPath, words, { cwd: folder, encoding: 'utf8' });
  expect(status, stderr).toBe(0);
  return join(folder, 'out.html');
}

/** Renders copies of a fixture under the given names, over two seeds, and returns the path. */
function renderedPage(variants: readonly string[], text = 'plain'): string {
  const statement = {
    ...{ server: text, query: text, transactions: [text], calls: 1, errors: 0, totalTime: 1 },
    ...{ meanTime: 1, maxTime: 1, rows: 1, buffersHit: 1, buffersRead: 1, walBytes: 1 },
  };
  const runs = variants.flatMap((variant) =>
    failover.runs.slice(0, 2).map(
      (run, seed): RunResult => ({
        ...run,
        ...{ variant, seed, digest: variant, statements: [statement], ...warned(text) },
        events: [{ t: 60, kind: 'fault', text }],
      }),
    ),
  );
  const path = join(folder, 'rendered.html');
  writeFileSync(path, renderHtml({ ...failover, runs, summary: summarize(runs) }, reportAssets()));
  return path;
}

const open = (path: string) => openPage(browser, pathToFileURL(path).href);

/** Describes the matching elements whose content is wider than they are. */
const clipped = (page: Page, selector: string) =>
  page.$$eval(selector, (all) =>
    all
      .filter((each) => each.checkVisibility() && each.scrollWidth > each.clientWidth)
      .map((each) => `${each.closest('section')?.id}: ${each.scrollWidth} > ${each.clientWidth}`),
  );

test('hostile text stays text in every field, and the command reproduces the page', async () => {
  const set = `lesson=${JSON.stringify(`${HOSTILE.lesson} ${hostile('set')}`)}`;
  const path = pageOf('run', HOSTILE, '--set', set);
  const { page, problems } = await open(path);
  await page.locator('.u-over').first().hover();
  const text = (await page.textContent('header'))! + (await page.textContent('main'));
  const fields = ['name', 'title', 'lesson', 'sql', 'subtitle', 'says'];
  for (const field of [...fields, 'source']) expect(text).toContain(hostile(field));
  expect(await page.title()).toBe(hostile('title'));
  expect(await page.locator('img, [onerror], a[href^=javascript]').count()).toBe(0);
  expect(problems).toEqual([]);

  const command = (await page.textContent('.command'))!;
  const pgherd = `pgherd() { "$0" "$PGHERD" "$@" --html again.html --quiet; }`;
  const env = { ...process.env, PGHERD };
  spawnSync('sh', ['-c', `${pgherd}; ${command}`, process.execPath], { cwd: folder, env });
  expect(readFileSync(join(folder, 'again.html'), 'utf8')).toBe(readFileSync(path, 'utf8'));
});

test('names that a scenario file cannot contain also stay text', async () => {
  const variant = '"></script><img><!--'; // with `=`, it would be shortened as a sweep point
  const { page, problems } = await open(renderedPage(['base', variant], hostile('text')));
  await page.locator('.u-over').first().hover();
  expect(await page.textContent('#results')).toContain(variant);
  for (const section of ['#statements .statements .why', '#warnings', '#checks'])
    expect(await page.textContent(section)).toContain(hostile('text'));
  expect(await page.locator('img, [onerror]').count()).toBe(0);
  expect(problems).toEqual([]);
});

test('eight variants fit on screen, in print and in a narrow window', async () => {
  const names = Array.from({ length: 7 }, (_, i) => `a-long-name-for-variant-${i}`);
  const { page, problems } = await open(renderedPage(['base', ...names]));
  expect(await clipped(page, 'html, .wide')).toEqual([]);

  await page.focus('#statements-0');
  await page.keyboard.press('ArrowRight');
  const panels = page.locator('#statements .tabs > div:visible');
  expect(await panels.locator('h3').allTextContents()).toEqual(['a-long-name-for-variant-0']);

  const background = () => page.$eval('body', (body) => getComputedStyle(body).backgroundColor);
  const light = await background();
  await page.emulateMedia({ colorScheme: 'dark' });
  expect(await background()).not.toBe(light);

  await page.setViewportSize({ width: 700, height: 1000 }); // A4 within its margins
  await page.emulateMedia({ media: 'print' });
  expect(await background()).toBe(light);
  expect(await panels.count()).toBe(8);
  expect(await clipped(page, '.wide')).toEqual([]);

  await page.emulateMedia({ media: 'screen' });
  await page.setViewportSize({ width: 380, height: 700 });
  await expect.poll(() => clipped(page, 'html')).toEqual([]);
  expect(problems).toEqual([]);
});

/** Returns the headings of columns that take more than two lines. */
const tallHeadings = (page: Page) =>
  page.$$eval('thead th', (all) =>
    all.flatMap((each) => {
      const range = document.createRange();
      range.selectNodeContents(each);
      const line = Number.parseFloat(getComputedStyle(each).lineHeight);
      return range.getBoundingClientRect().height > 2.5 * line ? [each.textContent] : [];
    }),
  );

/** Records each label that is drawn beyond the edge of its canvas, in `clippedLabels`. */
const WATCH_LABELS = `{
  window.clippedLabels = [];
  const { fillText } = CanvasRenderingContext2D.prototype;
  CanvasRenderingContext2D.prototype.fillText = function (text, x, y) {
    const box = this.measureText(text);
    const ends = [x - box.actualBoundingBoxLeft, x + box.actualBoundingBoxRight];
    const points = ends.map((end) => this.getTransform().transformPoint({ x: end, y }));
    const { width, height } = this.canvas;
    if (points.some((at) => at.x < 0 || at.x > width || at.y > height)) clippedLabels.push(text);
    fillText.call(this, text, x, y);
  };
}`;

const LONG_FIGURES = ['first', 'second', 'third', 'fourth', 'fifth', 'sixth'].map((word, i) => ({
  label: `the ${word} time that any client has to wait`,
  metric: `latency.p50 * ${i + 1}000000`,
}));
const LEVELS = ['remote_write', 'remote_apply', 'local', 'on', 'off'];
const RATES = Array.from({ length: 9 }, (_, i) => `${10 * (i + 1)}/s`);
const CHART = '.opening-chart .u-over';

test.each([
  ['a lone run', {}, '.large-figures'],
  ['variants', { variants: { alone: { set: { 'servers.pg2': null } } } }, '.changes td i'],
  ['an incident', { faults: [{ at: '500ms', crash: 'pg2' }] }, '.large-figures'],
  ['a sweep of names', { sweep: { 'postgresql.synchronous_commit': LEVELS } }, CHART],
  ['a long sweep', { sweep: { 'workload.clients.app.rate': RATES } }, CHART],
])('%s: the conclusion and its figures open the page, unclipped', async (_, keys, picture) => {
  const conclusion = { says: 'There are {base.errors} errors.', expect: ['errors == 0'] };
  const scenario = { ...PLAIN, duration: '1s', figures: LONG_FIGURES, conclusion, ...keys };
  const { page, problems } = await open(pageOf('run', scenario));
  await page.addInitScript(WATCH_LABELS);
  expect(await page.textContent('#answer')).toBe('There are 0 errors.');
  expect(await tallHeadings(page)).toEqual([]);
  for (const width of [1280, 390]) {
    await page.setViewportSize({ width, height: 800 });
    await page.reload();
    const { y, height } = (await page.locator(picture).first().boundingBox())!;
    expect(y + height).toBeLessThan(800);
    await page.locator('.u-over').first().waitFor();
    // A logarithmic axis has the longest labels, such as "16 min 40 s".
    if (picture === CHART) await page.getByText('linear scale').first().click();
    expect(await page.evaluate('clippedLabels')).toEqual([]);
    expect(await clipped(page, 'html, .changes th, .changes td, .large-figures')).toEqual([]);
  }
  expect(problems).toEqual([]);
});

test.each([
  ['capacity', /^Capacity is/, ['--base-only', '--transactions', '100']],
  ['size', /^The cheapest/, ['--no-ladder', '--out', 'sized.yaml']],
])('the page of %s has the answer, a chart and the command', async (command, answer, options) => {
  const size = { instances: ['m6i.large', 'm6i.xlarge'], disks: ['gp3'] };
  const scenario = { ...PLAIN, name: hostile('name'), size };
  const { page, problems } = await open(pageOf(command, scenario, ...options));
  expect(await page.textContent('#answer')).toMatch(answer);
  expect(await page.textContent('h1')).toContain(hostile('name'));
  expect(await page.textContent('.command')).toContain(`pgherd ${command} '${FILE}'`);
  await page.locator('.u-over').first().hover();
  expect(await page.locator('img').count()).toBe(0);
  expect(problems).toEqual([]);
});
