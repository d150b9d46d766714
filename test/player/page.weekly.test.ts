/** Drives the player in Chromium. The command line's digest is the oracle for every run. */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { openPage, startBrowser } from '../../scripts/shared/browser.ts';
import { PGHERD } from '../../scripts/shared/program.ts';
import { servePage } from '../../src/cli/play/server.ts';
import { temporaryFolder } from '../helpers/folder.ts';

const HOSTILE = `</script><!--<img class=injected src=//a.invalid onerror=alert(1)>"'&amp;`;
const SCENARIO = {
  name: 'pair',
  title: `title ${HOSTILE}`,
  lesson: `**lesson** ${HOSTILE} [link](javascript:alert(1))`,
  seed: 7,
  duration: '20s',
  warmup: '1s',
  network: { zones: { a: HOSTILE, b: HOSTILE } },
  servers: { pg1: { zone: 'a' }, pg2: { zone: 'b', standby_of: 'pg1' } },
  workload: {
    pgbench: { scale: 1 },
    transactions: { update: { builtin: 'simple-update' } },
    clients: { app: { zone: 'a', count: 2, rate: '10/s', run: 'update', connect: 'pg1' } },
  },
  faults: [{ at: '4s', for: '2s', crash: 'pg2' }],
  expect: ['commits.acknowledged > 0'],
  variants: {
    sync: {
      title: `variant ${HOSTILE}`,
      set: { 'postgresql.synchronous_standby_names': 'pg2' },
    },
  },
};
const LESSON = {
  title: `heading ${HOSTILE}`,
  sides: ['base', 'sync'],
  setup: `setup ${HOSTILE}`,
  ask: `question ${HOSTILE}`,
  choices: [
    { text: `wrong ${HOSTILE}`, right_if: 'base.commits.acknowledged < 140' },
    { text: `right ${HOSTILE}`, right_if: 'base.commits.acknowledged >= 140' },
  ],
  watch: `watch ${HOSTILE}`,
  moments: [
    { at: '1s', caption: `early ${HOSTILE}` },
    { at: '1s', caption: 'simultaneous' },
    { event: 'server.promoted', caption: 'never' },
    { event: 'fault.began', side: 'sync', caption: 'at the fault' },
  ],
  figures: [{ label: `figure ${HOSTILE}`, metric: 'commits.acknowledged' }],
  explanation: `explanation ${HOSTILE}`,
  experiment: {
    set: { duration: '10s' },
    prompt: `prompt ${HOSTILE}`,
    expect: 'commits.acknowledged > 0',
    explanation: `outcome ${HOSTILE}`,
  },
};

const folder = temporaryFolder();
const [file, exported] = [join(folder, '<img class=injected>.yaml'), join(folder, 'pair.html')];
let browser: Browser;
let opened: Awaited<ReturnType<typeof openPage>>;
let runs: { digest: string; metrics: Record<string, number> }[];

const pgherd = (...words: string[]) =>
  execFileSync(process.execPath, [PGHERD, ...words], { encoding: 'utf8', stdio: 'pipe' });
const runsOf = (path: string): typeof runs =>
  JSON.parse(pgherd('run', path, '--json', '-', '--jobs', '1')).runs;
const press = (page: Page, name: string) =>
  page.getByRole('button', { name, exact: true }).first().click();
const until = <Value>(read: () => Promise<Value>) => expect.poll(read);
const clock = (page: Page) => page.getByRole('timer').textContent();
const textOf = (page: Page, selector = '#player') => page.locator(selector).textContent();

async function open(url: string): Promise<Page> {
  opened = await openPage(browser, url, { reducedMotion: 'reduce' });
  return opened.page;
}

async function digestsAtEnd(page: Page): Promise<string[]> {
  await press(page, 'Go to the end');
  await until(() => clock(page)).toBe('0:20.000');
  await page.locator('.digest').first().waitFor();
  return page.locator('.digest').allTextContents();
}

async function seek(page: Page, seconds: number): Promise<void> {
  await page.getByRole('slider').fill(String(seconds));
  await until(() => clock(page)).toBe(`0:${seconds.toFixed(3).padStart(6, '0')}`);
}

/** Chooses `fault` in the menu of a part of the diagram, and waits until the rerun has ended. */
async function inject(page: Page, at: number, part: RegExp, fault: RegExp): Promise<string[]> {
  await seek(page, at);
  await page.locator('.drawing').getByRole('button', { name: part }).first().press('Enter');
  await page.getByRole('dialog').getByRole('button', { name: fault }).click();
  await page.getByRole('dialog').waitFor({ state: 'detached' });
  return digestsAtEnd(page);
}

async function changeSetting(page: Page, path: string, value: string): Promise<void> {
  await page.getByLabel('Setting', { exact: true }).selectOption({ label: 'Another key…' });
  await page.getByLabel('Key', { exact: true }).fill(path);
  await page.getByLabel('Value', { exact: true }).fill(value);
  await press(page, 'Rerun');
}

beforeAll(async () => {
  writeFileSync(file, stringify(SCENARIO));
  runs = runsOf(file);
  pgherd('play', file, '--export', exported);
  browser = await startBrowser();
});

afterEach(async () => {
  const { page, problems } = opened;
  const injected = await page.locator('.injected, a[href^=javascript]').count();
  await page.context().close();
  expect({ injected, problems }).toEqual({ injected: 0, problems: [] });
});

afterAll(() => browser?.close());

test("the served player plays, steps and compares, with the command line's digests", async () => {
  const stop = new AbortController();
  const served = await servePage(readFileSync(exported, 'utf8'), 0, stop.signal);
  if (!served.ok) throw new Error(served.why);
  try {
    const page = await open(served.url);
    expect(await textOf(page, 'h1')).toBe(SCENARIO.title);
    expect(await textOf(page, '.about')).toContain('lesson </script><!--<img class=injected');
    await page.getByRole('slider').press('Space');
    await until(() => clock(page)).not.toBe('0:00.000');
    expect(await digestsAtEnd(page)).toEqual([runs[0]!.digest]);

    await seek(page, 3);
    expect(await textOf(page)).not.toContain('pg2 crashes');
    await page.keyboard.press('n');
    await until(() => textOf(page)).toContain('pg2 crashes');
    const atEvent = await clock(page);
    expect(atEvent).toMatch(/^0:04\./);
    await page.keyboard.press('ArrowRight');
    await until(() => clock(page)).not.toBe(atEvent);
    await page.keyboard.press('ArrowLeft');
    await until(() => clock(page)).toBe(atEvent);

    await press(page, 'Side by side');
    expect(await digestsAtEnd(page)).toEqual(runs.map(({ digest }) => digest));
    expect(await page.locator('option').allTextContents()).toContain(`sync: variant ${HOSTILE}`);
    await press(page, 'Charts');
    await page.locator('.plots canvas').first().waitFor();
    expect(await page.evaluate(() => document.documentElement.scrollHeight)).toBe(800);
  } finally {
    stop.abort();
  }
});

test('faults and settings alter an exported run, and the saved scenario repeats it', async () => {
  const page = await open(pathToFileURL(exported).href);
  const digests = await digestsAtEnd(page);
  expect(digests).toEqual([runs[0]!.digest]);
  digests.push(...(await inject(page, 8, /^Link: pg1 to pg2/, /^Cut/)));
  digests.push(...(await inject(page, 10.5, /^Link: pg1 to pg2/, /^Heal/)));
  digests.push(...(await inject(page, 15, /^pg1,/, /^Power off pg1/)));
  expect(await textOf(page, '.log')).toMatch(/0:15\.000.*loses power.*0:10\.500.*heals/s);

  await changeSetting(page, 'postgresql.synchronous_commit', HOSTILE);
  await until(() => textOf(page, '#setting-problems')).toContain('synchronous_commit');
  expect(await page.locator('.changes li').count()).toBe(3);
  await changeSetting(page, 'postgresql.synchronous_commit', 'off');
  await until(() => page.locator('.changes li').count()).toBe(4);
  digests.push(...(await digestsAtEnd(page)));
  expect(new Set(digests).size).toBe(5);

  const [download] = await Promise.all([
    page.waitForEvent('download'),
    press(page, 'Save as scenario'),
  ]);
  const saved = join(folder, 'saved.yaml');
  await download.saveAs(saved);
  expect(runsOf(saved)[0]!.digest).toBe(digests[4]);

  await press(page, 'Undo');
  await until(() => page.locator('.changes li').count()).toBe(3);
  expect(await digestsAtEnd(page)).toEqual([digests[3]]);
});

/** Exports the scenario with these questions, and returns the page's address. */
function addressWith(questions: object): string {
  const [source, page] = [join(folder, 'lesson.yaml'), join(folder, 'lesson.html')];
  writeFileSync(source, stringify({ ...SCENARIO, questions }));
  pgherd('play', source, '--export', page);
  return pathToFileURL(page).href;
}

test('a lesson reveals nothing until the student has predicted', async () => {
  const page = await open(addressWith({ first: LESSON, second: LESSON }));
  await page.getByRole('link', { name: LESSON.title }).first().click();
  await page.locator('.drawing svg').nth(1).waitFor();
  await page.keyboard.press('End');
  const before = await textOf(page);
  const [wrong, right] = LESSON.choices.map(({ text }) => text);
  for (const text of [LESSON.setup, LESSON.ask, wrong, right, SCENARIO.variants.sync.title])
    expect(before).toContain(text);
  expect(before).not.toMatch(/explanation|watch|figure|lesson <|crashes|digest|median latency/);
  expect(await page.getByRole('button', { name: 'Predict and play' }).isDisabled()).toBe(true);

  await page.getByRole('radio').first().check();
  await press(page, 'Predict and play');
  await page.locator('.caption').waitFor();
  await press(page, 'Go to the start');
  await until(() => textOf(page)).toContain(LESSON.watch);
  expect(await textOf(page)).not.toContain(LESSON.explanation);
  await press(page, 'Skip to the answer');
  const answer = await textOf(page, '.answer');
  const verdicts = () => page.locator('.answer [role=status] p').allTextContents();
  const marked = [`✗ Your prediction: ${wrong}`, `✓ Right answer: ${right}`];
  expect(await verdicts()).toEqual(marked);
  expect(answer).toContain(LESSON.explanation);
  const figures = () => page.locator('.answer tbody td').allTextContents();
  const commits = runs.map(({ metrics }) => String(metrics['commits.acknowledged']));
  expect(await figures()).toEqual(commits);
  await press(page, 'Try it');
  await until(figures).toEqual([expect.stringMatching(`^${commits[0]} → \\d+$`), commits[1]]);
  expect(await page.locator('.experiment .outcome').textContent()).toBe(`outcome ${HOSTILE}`);
  // The experiment halves the commits, but the unchanged run decides.
  expect(await verdicts()).toEqual(marked);
  expect(await page.locator('.moment, .caption').count()).toBe(0);

  // Going back to the address restores the experiment, and the unchanged run still decides.
  const [address, changed] = [page.url(), await figures()];
  await page.evaluate((to) => location.assign(to), address.split('&view=')[0]!);
  await page.locator('.changes li').waitFor({ state: 'detached' });
  await page.evaluate((to) => location.assign(to), address);
  await page.locator('.changes li').waitFor({ state: 'attached' });
  await page.keyboard.press('End');
  await until(figures).toEqual(changed);
  expect(await verdicts()).toEqual(marked);

  await page.getByRole('link', { name: 'Next' }).click();
  await page.getByRole('radiogroup').waitFor();
  expect(page.url()).toMatch(/#second$/);
});

test('a lesson pauses at the moments that happen, until the student continues', async () => {
  const page = await open(addressWith({ only: LESSON }));
  await page.getByRole('radio').last().check();
  await press(page, 'Predict and play');
  const caption = () => textOf(page, '.caption p');
  expect(await caption()).toBe(LESSON.moments[0]!.caption);
  const size = await page.locator('.caption p').evaluate((each) => getComputedStyle(each).fontSize);
  expect(Number.parseFloat(size)).toBeGreaterThanOrEqual(14);
  await press(page, 'Continue');
  await until(caption).toBe('simultaneous');
  expect(await clock(page)).toBe('0:01.000');
  await page.keyboard.press('Space');
  await until(caption).toBe('Bat the fault');
  expect(await clock(page)).toMatch(/^0:04\.0/);
  await page.getByLabel('Speed').selectOption('60');
  await press(page, 'Continue');
  expect(await textOf(page, '.answer [role=status]')).toMatch(/^✓ Your prediction is right[^✗]*$/);

  await press(page, 'Key moment 2');
  await until(caption).toBe('simultaneous');
  await page.keyboard.press('p');
  await until(caption).toBe(LESSON.moments[0]!.caption);
  await page.keyboard.press('n');
  await until(caption).toBe('simultaneous');
  await page.getByRole('link', { name: 'Explore' }).click();
  await page.getByRole('button', { name: 'Side by side' }).waitFor();
});
