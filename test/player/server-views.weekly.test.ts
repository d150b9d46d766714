/** Validates what the Snapshots, Buffers and Sessions views draw against the run's own figures. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { Browser } from 'playwright-core';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { openPage, startBrowser } from '../../scripts/shared/browser.ts';
import { PGHERD } from '../../scripts/shared/program.ts';
import { CELL } from '../../src/player/inside/buffers-model.ts';
import { LastSecond } from '../../src/player/inside/last-second.ts';
import { DeadVersions, ROOT } from '../../src/postgres/heap/dead-versions.ts';
import type { World } from '../../src/run/build/world.ts';
import { loadScenario } from '../../src/run/index.ts';
import { simulate } from '../../src/run/simulate.ts';
import { pgStatActivity } from '../../src/run/views/activity.ts';
import { temporaryFolder } from '../helpers/folder.ts';
import { bundled, packed, play } from './play.ts';

const FILE = fileURLToPath(new URL('server-views.yaml', import.meta.url));
const folder = temporaryFolder();
let browser: Browser;
let opened: Awaited<ReturnType<typeof openPage>>;
let end: ReturnType<typeof unwatched>;

/** Runs the scenario without the player, until its end or for `seconds`. */
function unwatched(seconds = 4) {
  const loaded = loadScenario(
    readFileSync(FILE, 'utf8').replace('duration: 4s', `duration: ${seconds}s`),
  );
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  const worlds: World[] = [];
  const result = simulate(loaded.runs[0], { onBuilt: (world) => void worlds.push(world) });
  if ('refused' in result) throw new Error(JSON.stringify(result));
  const activity = pgStatActivity
    .look(worlds[0])
    .flatMap(({ rows: [head, ...rows] }) =>
      rows.map((row) => (column: string) => row[head.indexOf(column)]),
    );
  const metric = (name: string) => Number(result.metrics[name] ?? Number.NaN);
  const session = (name: string) => activity.filter((row) => row('application_name') === name)[0];
  return { activity, session, metric, events: result.events };
}

const find = (selector: string) => opened.page.locator(`.inside ${selector}`);

async function numbersIn(selector: string): Promise<number[]> {
  const text = (await find(selector).first().innerHTML()).replace(/<.*?>/g, ' ');
  return (text.match(/\b\d[\d,]*(\.\d+)?/g) ?? []).map((each) => Number(each.replaceAll(',', '')));
}

/** Returns where a shape is on the screen, as shares of its parent's width. */
function extentOf(selector: string): Promise<{ left: number; width: number }> {
  return find(selector)
    .first()
    .evaluate((shape) => {
      const [own, lane] = [shape, shape.parentElement ?? shape].map((e) =>
        e.getBoundingClientRect(),
      );
      return { left: (own.left - lane.left) / lane.width, width: own.width / lane.width };
    });
}

const show = (label: string) =>
  opened.page.getByLabel('View', { exact: true }).selectOption({ label });

beforeAll(async () => {
  const file = join(folder, 'page.html');
  execFileSync(process.execPath, [PGHERD, 'play', FILE, '--export', file], { stdio: 'pipe' });
  end = unwatched();
  browser = await startBrowser();
  opened = await openPage(browser, pathToFileURL(file).href);
  opened.page.setDefaultTimeout(120_000);
  await show('Snapshots');
  await find('.xid-axis').waitFor();
  await opened.page.locator('.clock small', { hasText: /^of / }).waitFor();
  await opened.page.getByRole('button', { name: 'Go to the end' }).dispatchEvent('click');
  await opened.page.locator('.clock', { hasText: /^0:04\.000/ }).waitFor();
});

afterEach(() => expect(opened.problems).toEqual([]));

afterAll(() => browser?.close());

test('snapshots and the horizon stand at the IDs of pg_stat_activity', async () => {
  await show('Snapshots');
  const [first, last] = await numbersIn('.xid-axis');
  const share = (xid: string) => (Number(xid) - first) / (last - first);
  const horizon = share(end.session('holder/1')('backend_xid'));
  for (const shape of ['.xid-horizon', '.holder:has-text("holder/1 (idle in transaction") i'])
    expect((await extentOf(shape)).left).toBeCloseTo(horizon, 2);
  const report = await extentOf('.holder:has-text("analyst/1 (running a query") i');
  expect(report.left).toBeCloseTo(share(end.session('analyst/1')('backend_xmin')), 2);
  expect((await extentOf('.xid-cleanup')).left).toBeGreaterThan(report.left);
  const [, removable, kept] = await numbersIn('.dead-counts');
  const dead = (table: string) => end.metric(`servers.pg1.tables.${table}.dead_tuples.end`);
  expect(removable + kept).toBe(dead('pgbench_tellers') + dead('pgbench_branches'));
  // There has been an update every 5 ms for 2 s, less the time that the holder took to connect.
  expect(kept / 400).toBeCloseTo(1, 1);
});

test('the countdown ends when a longer run cancels the query', async () => {
  await show('Snapshots');
  const [{ t }] = unwatched(13).events.filter(({ kind }) => kind === 'conflict');
  const [left] = await numbersIn('.conflict b');
  expect(Math.abs(4 + left - t)).toBeLessThan(0.1);
  expect((await extentOf('.delay-left i')).width).toBeCloseTo((t - 4) / 10, 2);
});

test('hits and misses are those that the last second adds to the metrics', async () => {
  await show('Buffers');
  const before = unwatched(3);
  const [hits, misses] = ['hits', 'reads']
    .map((name) => `servers.pg1.buffers.${name}`)
    .map((name) => end.metric(name) - before.metric(name));
  const [drawnHits, drawnMisses, , evicted] = await numbersIn('.request-counts');
  // The view's second begins at a frame, which may be 1/75 s earlier.
  for (const ratio of [drawnHits / hits, drawnMisses / misses, evicted / misses])
    expect(Math.abs(ratio - 1)).toBeLessThan(0.02);
  expect((await extentOf('.requests .fill-solid')).width).toBeCloseTo(misses / (hits + misses), 2);
  const [clean, dirty] = await numbersIn('h3 .why');
  expect(clean + dirty).toBe(1024 / 8);
});

test('each session has a square, beside what it waits for', async () => {
  await show('Sessions');
  const squares = (text: string) => find(`.session-row:has-text("${text}") i`).count();
  const waiting = (event: string) => end.activity.filter((row) => row('wait_event') === event);
  await find('.session-row').first().waitFor();
  expect(await squares('waiting in pgbouncer.pool')).toBe(end.metric('pgbouncer.pool.waiting.end'));
  expect(await find('.session-row i').count()).toBe(end.activity.length + 10 - 3);
  // The first waiter holds the tuple lock, for which the others queue.
  const [next] = waiting('transactionid');
  expect(await squares('waiting for holder/1')).toBe(1);
  expect(await squares(`waiting for ${next('application_name')} `)).toBe(waiting('tuple').length);
});

test('a checkpoint clears the images, and writes the dirty pages on its schedule', () => {
  const set = ['duration=59s', 'workload.clients.app.rate=30/s'];
  const text = bundled('fpw-sawtooth').text.replace(/^questions:.*/ms, '');
  const { frames, result } = play(packed({ file: 'a.yaml', text }, set), { views: ['buffers'] });
  const at = (seconds: number) =>
    frames.filter((frame) => frame.at >= seconds * 1e9).flatMap((f) => f.inside?.buffers ?? [])[0];
  const images = (seconds: number) => at(seconds).tables[0].cells.filter((c) => c & CELL.imaged);
  expect(images(29.9).length).toBeGreaterThan(10 * images(30.1).length);
  const { pages = 0, left = 0 } = at(30 + (0.9 * 30) / 2).checkpoint ?? {};
  expect(pages).toBe(result.metrics['servers.main.checkpoints.buffers']);
  expect(left / pages).toBeCloseTo(0.5, 1);
  expect([at(29).checkpoint, at(58).checkpoint]).toEqual([null, null]);
});

test.each([1000, 100])('a survey of %i entries counts the dead versions that remain', (limit) => {
  const versions = new DeadVersions();
  let head = -1;
  for (let xid = 0; xid < 1000; xid++) head = versions.add(head, xid, ROOT, 2);
  versions.removeBelow(head, 400);
  const counts: number[] = [];
  expect(versions.survey(limit, (_, count) => counts.push(count))).toBe(limit === 1000);
  expect(counts.reduce((a, b) => a + b)).toBe(2 * 600);
});

test('a rate stays level when its total is reset', () => {
  const recent = new LastSecond<'waits'>();
  const rates = [0, 1, 2, 3, 1, 2, 3].map((waits, i) => recent.rates(i * 0.25e9, { waits }).waits);
  expect(rates).toEqual([0, 4, 4, 4, 4, 4, 4]);
});
