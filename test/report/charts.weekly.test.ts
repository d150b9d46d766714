/** Drives the charts of real reports in Chromium, and compares them with the runs' JSON. */
import { execFileSync } from 'node:child_process';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { openPage, startBrowser } from '../../scripts/shared/browser.ts';
import { PGHERD } from '../../scripts/shared/program.ts';
import type { RunResult } from '../../src/measure/result.ts';
import { unpack } from '../../src/report/charts/packing.ts';
import { formatValue } from '../../src/scenario/checks/display.ts';
import { temporaryFolder } from '../helpers/folder.ts';

const SCENARIO = `
name: charts
duration: 12s
network: {zones: {a: us-east-1, b: us-east-1}}
hardware: {db: {cores: 2, memory: 4GB}}
servers:
  main: {zone: a, hardware: db}
  standby: {zone: b, hardware: db, standby_of: main}
workload:
  pgbench: {scale: 1}
  transactions:
    write: "UPDATE pgbench_accounts SET abalance = abalance + 1 WHERE aid = 7 * :client_id + 1;"
  clients:
    app: {zone: a, count: 2, rate: 40/s, run: write, connect: main}
faults:
  - {at: 3s, crash: standby}
figures:
  - {label: slow writes, metric: latency.write.p99}
variants:
  short: {set: {duration: 6s}}
  busy: {set: {workload.clients.app.rate: 200/s}}
sweep:
  workload.clients.app.rate: [20/s, 300/min, 10/s]
  postgresql.synchronous_commit: ["off", local]
`;

const folder = temporaryFolder();
const file = join(folder, 'report.html');
let browser: Browser;
let page: Page;
let problems: string[];
let runs: RunResult[];

beforeAll(async () => {
  writeFileSync(join(folder, 'charts.yaml'), SCENARIO);
  const options = ['--jobs', '1', '--quiet', '--html', file, '--json', 'runs.json'];
  execFileSync(process.execPath, [PGHERD, 'run', 'charts.yaml', ...options], { cwd: folder });
  ({ runs } = JSON.parse(readFileSync(join(folder, 'runs.json'), 'utf8')));
  browser = await startBrowser();
  ({ page, problems } = await openPage(browser, pathToFileURL(file).href));
  for (const more of await page.getByText('More charts').all()) await more.click();
  await page.waitForFunction(() => !document.querySelector('.chart:not([data-y])'));
  await page.evaluate(() => scrollTo(0, 0));
});

afterEach(() => expect(problems).toEqual([]));

afterAll(() => browser?.close());

const section = (heading: string) => page.locator(`.charts:has(> h2:text-is("${heading}"))`);
const chart = (title: string, heading = 'Over time') =>
  section(heading).locator(`.chart:has(.chart-title:text-is("${title}"))`);
const seriesOf = (variant: string, name: string) =>
  runs.find((run) => run.variant === variant)!.series[name]!;

/** Returns the ranges of uPlot's scales. */
function ranges(charts: Locator, axis: 'x' | 'y'): Promise<number[][]> {
  return charts.evaluateAll(
    (all, key) => all.map((each) => each.dataset[key]!.split(' ').map(Number)),
    axis,
  );
}

async function commonRange(): Promise<number[]> {
  const all = await ranges(section('Over time').locator('.chart'), 'x');
  expect(all.length).toBeGreaterThan(8);
  expect(new Set(all.map(String)).size).toBe(1);
  return all[0]!;
}

/** Returns the position in the window of a share of a chart's x axis. */
async function spot(figure: Locator, share: number): Promise<[number, number]> {
  await figure.evaluate((each) => each.scrollIntoView({ block: 'center', behavior: 'instant' }));
  const { x, y, width, height } = (await figure.locator('.u-over').boundingBox())!;
  return [x + share * width, y + height / 2];
}

test('a chart with a legend stands in the first screen, under the answer', async () => {
  const opening = page.locator('.answer + .opening-charts > .opening-chart').first();
  const { y, height } = (await opening.locator('.u-over').boundingBox())!;
  expect(height).toBeGreaterThan(100);
  expect(y + height).toBeLessThan(page.viewportSize()!.height);
  expect(await opening.getByText('synchronous_commit = off').isVisible()).toBe(true);
});

test('every y range contains its data, and the page is small', async () => {
  for (const heading of ['Sweep', 'Over time']) {
    const { charts } = unpack((await section(heading).locator('script').textContent())!);
    const drawn = await ranges(section(heading).locator('.chart'), 'y');
    expect(drawn).toHaveLength(charts.length);
    charts.forEach(({ title, lines, isStacked }, i) => {
      const values = isStacked
        ? lines[0]!.y.map((_, n) => lines.reduce((sum, { y }) => sum + (y[n] ?? 0), 0))
        : lines.flatMap(({ y }) => y.filter((value) => value !== null));
      expect(drawn[i]![0], title).toBeLessThanOrEqual(Math.min(...values));
      expect(drawn[i]![1], title).toBeGreaterThanOrEqual(Math.max(...values));
    });
  }
  expect(statSync(file).size).toBeLessThan(2e6);
});

test('hiding a variant rescales the charts and hides its own', async () => {
  const peak = (variant: string) => Math.max(...seriesOf(variant, 'throughput.tps').v.map(Number));
  const top = async () => (await ranges(chart('Throughput'), 'y'))[0]![1]!;
  const box = section('Over time').getByRole('checkbox', { name: 'busy' });
  const own = section('Over time').locator('.chart', { hasText: 'wait event, busy' });
  await box.uncheck();
  expect(await top()).toBeLessThan(peak('busy'));
  expect(await top()).toBeGreaterThanOrEqual(peak('base'));
  expect(await own.isVisible()).toBe(false);
  await box.press('Space');
  expect(await top()).toBeGreaterThanOrEqual(peak('busy'));
  expect(await own.isVisible()).toBe(true);
});

test('dragging zooms all time charts, and the button resets them', async () => {
  await page.mouse.move(...(await spot(chart('Throughput'), 0.25)));
  await page.mouse.down();
  await page.mouse.move(...(await spot(chart('Throughput'), 0.5)), { steps: 2 });
  await page.mouse.up();
  const [from, to] = await commonRange();
  expect(from).toBeCloseTo(3, 1);
  expect(to).toBeCloseTo(6, 1);
  await section('Over time').getByRole('button', { name: 'Reset zoom' }).click();
  expect(await commonRange()).toEqual([0, 12]);
});

test('pointing shows values with units, the end of a shorter run, and the fault', async () => {
  const figure = chart('Throughput');
  const { t, v } = seriesOf('busy', 'throughput.tps');
  await page.mouse.move(...(await spot(figure, (t[180]! + t[181]!) / 2 / 12)));
  const rows = await figure.locator('.chart-row').allTextContents();
  expect(rows).toContain(`busy ${formatValue(v[180], 'per second')}`);
  expect(rows).toContain('short no data');
  await page.mouse.move(...(await spot(figure, 3 / 12)));
  const fault = runs[0]!.events.find(({ kind }) => kind === 'fault')!;
  expect(await figure.getByRole('status').textContent()).toContain(`3 s: ${fault.text}`);
  await page.mouse.move(0, 0);
});

test('the keyboard reads values, finds marks and zooms', async () => {
  const figure = chart('Throughput');
  const press = (key: string) => figure.locator('.chart-plot').press(key);
  await press('Home');
  await press('ArrowRight');
  const value = formatValue(seriesOf('short', 'throughput.tps').v[1], 'per second');
  expect(await figure.locator('.chart-row').allTextContents()).toContain(`short ${value}`);
  await press('m');
  expect(await figure.locator('.chart-tip strong').textContent()).toBe('3 s');
  await press('+');
  expect(await commonRange()).toEqual([1.5, 7.5]);
  await press('End');
  expect(await commonRange()).toEqual([6, 12]);
  await press('0');
  expect(await commonRange()).toEqual([0, 12]);
});

test('a chart separates into one for each variant, on a common scale', async () => {
  await chart('Throughput').locator('.chart-separate').press('Enter');
  const parts = section('Over time').locator('.chart', { hasText: 'Throughput, ' });
  const all = await ranges(parts, 'y');
  expect(all).toEqual([all[0], all[0], all[0]]);
  await page.keyboard.press('Enter');
  expect(await chart('Throughput').count()).toBe(1);
});

test('a sweep is ordered by quantity, with a line for each other value', async () => {
  const figure = page.locator('.opening-chart .chart').first();
  expect(await figure.locator('.chart-title').textContent()).toBe('Slow writes');
  await figure.locator('.chart-plot').press('Home');
  const heading = await figure.locator('.chart-tip strong').textContent();
  expect(heading).toBe('rate of the “app” clients: 300/min');
  const expected = runs
    .filter(({ variant }) => variant.includes('300/min'))
    .map(({ set, metrics }) => {
      const value = formatValue(metrics['latency.write.p99'], 'seconds');
      return `synchronous_commit = ${set['postgresql.synchronous_commit']} ${value}`;
    });
  expect(expected).toHaveLength(2);
  expect(await figure.locator('.chart-row').allTextContents()).toEqual(expected);
});
