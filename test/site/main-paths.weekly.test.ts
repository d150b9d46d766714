/**
 * Walks the main paths in Chromium, on the built site, in `pgherd play` and in an exported course.
 * Controls are found as a user finds them, by their role and name.
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Locator, Page } from 'playwright-core';
import { expect, onTestFinished, test } from 'vitest';
import { PGHERD } from '../../scripts/shared/program.ts';
import { serveSite } from '../../scripts/shared/site-server.ts';
import { compareSection } from '../../src/site/compare/section.ts';
import { temporaryFolder } from '../helpers/folder.ts';
import { pgherdInProcess } from '../helpers/in-process.ts';
import { SITE, useSite } from './browser.ts';

const DESIGN = 'rds-multi-az';
/** The build answers the form's first question, so the site gets a small one. */
const open = useSite('course', compareSection({ designs: ['single'], load: '10/s', data: '1GB' }));
const folder = temporaryFolder();

const findButton = (page: Page, name: string): Locator =>
  page.getByRole('button', { name, exact: true });
const press = (page: Page, name: string): Promise<void> => findButton(page, name).click();
const follow = (page: Page, name: string | RegExp): Promise<void> =>
  page.getByRole('link', { name }).first().click();
const readClipboard = (page: Page): Promise<string> =>
  page.evaluate(() => navigator.clipboard.readText());
const waitForStatus = (page: Page, hasText: string): Promise<void> =>
  page.getByRole('status').filter({ hasText }).waitFor();

/** Each starts a host of the course, and returns its address and the course's path under it. */
const HOSTS: Record<string, () => Promise<{ base: string; path: string }>> = {
  async 'the built site'() {
    const { base, close } = await serveSite(SITE);
    onTestFinished(close);
    return { base, path: 'course.html' };
  },
  async 'pgherd play'() {
    const server = spawn(process.execPath, [PGHERD, 'play', '--no-open']);
    onTestFinished(() => void server.kill());
    const [line] = await once(server.stdout, 'data');
    return { base: String(line).trim(), path: '' };
  },
  async 'an exported course'() {
    const file = join(folder, 'course.html');
    execFileSync(process.execPath, [PGHERD, 'play', '--export', file], { stdio: 'pipe' });
    return { base: pathToFileURL(file).href, path: '' };
  },
};

async function answerLesson(page: Page): Promise<void> {
  await follow(page, 'Replay lag and stale reads');
  await press(page, 'Next step');
  await page.getByRole('log').getByText('INSERT 0 1').first().waitFor();
  await follow(page, 'Skip to the question');
  await page.getByRole('radio', { name: 'Usually the old row' }).check();
  await press(page, 'Predict and play');
  await press(page, 'Skip to the answer');
  await waitForStatus(page, 'Your prediction is right');
  const cells = page.getByRole('row', { name: 'stale reads' }).getByRole('cell');
  expect(await cells.allTextContents()).toEqual([expect.stringMatching(/^[1-9]/), '0']);
}

async function handInExercise(page: Page): Promise<void> {
  await follow(page, 'Exercise: Read your own write');
  await waitForStatus(page, 'The goal is not met');
  for (const value of ['[prompt]', 'prompt', 'remote_apply']) await press(page, value);
  await waitForStatus(page, 'The goal is met');
  await press(page, 'Copy link');
  await expect.poll(() => readClipboard(page)).toBe(page.url());

  const answers = mkdtempSync(join(folder, 'answers-'));
  writeFileSync(join(answers, 'link.txt'), await readClipboard(page));
  const [saved] = await Promise.all([page.waitForEvent('download'), press(page, 'Save my answer')]);
  await saved.saveAs(join(answers, 'saved.yaml'));
  const { out } = await pgherdInProcess(['mark', 'read-your-writes', answers]);
  expect(out).toContain('2 of 2 answers meet the goal');
}

async function typeSql(page: Page): Promise<void> {
  const send = async (session: string, sql: string, reply: string): Promise<void> => {
    const terminal = page.getByRole('region', { name: `Session ${session}` });
    await terminal.getByRole('textbox').fill(sql);
    await page.keyboard.press('Enter');
    await terminal.getByRole('log').getByText(reply).waitFor();
  };
  await follow(page, 'All lessons');
  await follow(page, 'Type your own SQL');
  await send('a', 'CREATE TABLE t (n int); INSERT INTO t VALUES (111);', 'INSERT 0 1');
  await send('b', 'SELECT n * n FROM t; SELECT pg_sleep(60);', '12321');
  await page.keyboard.press('Control+c');
  await page.getByRole('log').getByText('canceling statement due to user request').waitFor();
}

async function playDesign(page: Page): Promise<void> {
  await follow(page, 'All lessons');
  // Without these inputs, the form would begin with a costly comparison of all designs.
  const link = (await page.getByRole('link', { name: /^Compare/ }).getAttribute('href'))!;
  const inputs = `${link.startsWith('#') ? '/' : '#'}designs=${DESIGN}&data=1GB&load=none`;
  await page.evaluate((to) => location.assign(to), link + inputs);
  await waitForStatus(page, 'Correct the marked input');
  await page.getByRole('textbox', { name: 'Peak load' }).fill('20/s');
  const question = page.getByRole('heading', { name: /20 transactions.* 1(.00)? GB/ });
  await question.waitFor();
  await waitForStatus(page, 'The runs have finished');
  await page.getByRole('rowheader', { name: DESIGN }).first().waitFor();
  await press(page, 'Play the failover');
  await page.getByRole('row', { name: 'write downtime' }).getByText(/\d s/).first().waitFor();
  await follow(page, 'Back to the comparison');
  await question.waitFor();
}

test.each(Object.keys(HOSTS))(
  '%s leads through a lesson, its exercise, the terminals and the form',
  async (host) => {
    const { base, path } = await HOSTS[host]!();
    const permissions = ['clipboard-read', 'clipboard-write'];
    // Playing keeps a core busy, so the walk asks for still pages.
    const page = await open(path, { base, permissions, reducedMotion: 'reduce' });
    await answerLesson(page);
    await handInExercise(page);
    await typeSql(page);
    await playDesign(page);
  },
  400_000,
);
