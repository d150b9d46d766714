/** Drives the editor in Chromium. The command line's digest is the oracle for every run. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { dataFile } from '../../src/site/data.ts';
import { editorFragment, readLink } from '../../src/site/editor/link.ts';
import { SCENARIO_LIST, scenarioDataName } from '../../src/site/scenarios/model.ts';
import { scenarioData } from '../../src/site/scenarios/pack.ts';
import { BUNDLED, pgherdInProcess } from '../helpers/in-process.ts';
import { overflow, PHONE, SITE, useSite } from './browser.ts';

const MARKUP = '<img class=injected src=x>';
const OWN = `title: Title ${MARKUP}
lesson: Lesson ${MARKUP}
duration: 4s
warmup: 0s
servers: { pg1: {}, pg2: { standby_of: pg1 } }
workload:
  clients:
    app: { count: 2, rate: 5/s, run: simple-update }
variants:
  sync: { title: Variant ${MARKUP}, set: { postgresql.synchronous_standby_names: pg2 } }
figures: [{ label: Figure ${MARKUP}, metric: errors + 7 }]
`;

/** A bundled scenario with a schema of its own. */
const NAME = 'breaking-migration';
const bundled = scenarioData(NAME, join(BUNDLED, 'server', `${NAME}.yaml`), BUNDLED);
const open = useSite('editor', 'planner', {
  files: () => [dataFile(SCENARIO_LIST, [NAME]), dataFile(scenarioDataName(NAME), bundled)],
});

const OPTIONS = { reducedMotion: 'reduce', permissions: ['clipboard-read', 'clipboard-write'] };
const until = (read) => expect.poll(read, { timeout: 90_000, interval: 200 });
const press = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click();
const textOf = (page: Page, selector: string) => page.locator(selector).allTextContents();

const clock = (page: Page) => page.getByRole('timer').textContent();

/** Pauses at a second, as soon as that is simulated. */
async function seek(page: Page, second: number): Promise<void> {
  await press(page, 'Previous frame');
  await until(async () => {
    await page.getByRole('slider').fill(String(second));
    return clock(page);
  }).toContain(second.toFixed(3));
}

async function remarks(page: Page): Promise<string> {
  return (await page.locator('.remarks[aria-busy=false]').textContent({ timeout: 90_000 }))!;
}

async function write(page: Page, text: string): Promise<string> {
  await page.getByRole('textbox').focus();
  await page.keyboard.press('Control+a');
  await page.keyboard.insertText(text);
  // The address follows the text when its check begins.
  await until(() => readLink(new URL(page.url()).hash).text?.text).toBe(text);
  return remarks(page);
}

/** Downloads a file with a button, and returns the digests that `pgherd run` gives it. */
async function digestsOfDownload(page: Page, name: string) {
  const button = page.getByRole('button', { name, exact: true }).last();
  const [download] = await Promise.all([page.waitForEvent('download'), button.click()]);
  const file = join(SITE, download.suggestedFilename());
  await download.saveAs(file);
  const { out } = await pgherdInProcess(['run', file, '--json', '-']);
  return { text: readFileSync(file, 'utf8'), digests: JSON.parse(out).runs.map((r) => r.digest) };
}

test('a mistake is marked, the run is that of the command, and a link restores both', async () => {
  const page = await open('editor.html', OPTIONS);
  expect(await remarks(page)).toContain('The scenario is valid. It has 2 runs.');
  expect(await write(page, `${OWN}postgresql: { work_mme: 8MB }`)).toMatch(
    /line 12, column 15.*did you mean work_mem/,
  );
  expect(await textOf(page, '.cm-lintRange-error')).toEqual(['work_mme']);
  expect(await page.getByRole('button', { name: 'Run' }).isDisabled()).toBe(true);

  await write(page, OWN);
  const { text, digests } = await digestsOfDownload(page, 'Download');
  expect(text).toBe(OWN);
  await press(page, 'Run');
  await page.locator('.answer-text').nth(1).waitFor({ timeout: 90_000 });
  expect((await textOf(page, '.screen')).join()).toMatch(/Title <img.*Variant <img.*Lesson <img/s);
  expect((await textOf(page, '.summaries'))[0]).toMatch(/Assumptions.*hardware\.db/);
  expect((await page.locator('.summaries summary').last().boundingBox())!.y).toBeLessThan(400);
  expect(await textOf(page, '.stated-figures')).toEqual(Array(2).fill(`Figure ${MARKUP}: 7`));
  expect(await page.locator('.injected').count()).toBe(0);
  await press(page, 'Results');
  expect((await textOf(page, '.results tbody th')).slice(0, 2)).toEqual([
    'verdict',
    `Figure ${MARKUP}`,
  ]);
  expect(await textOf(page, '.digest')).toEqual(digests);

  await press(page, 'Side by side');
  await page.getByLabel('Variant').selectOption('sync');
  await page.getByRole('button', { name: /^pg2,/ }).press('Enter');
  await press(page, 'Power off pg2');
  await page.getByLabel('Setting', { exact: true }).selectOption('seed');
  await press(page, '3');
  await until(() => page.locator('.changes li').count()).toBe(2);
  const changes = await textOf(page, '.changes li');
  const changed = await digestsOfDownload(page, 'Save as scenario');
  expect(changed.text).toMatch(/synchronous_standby_names.*seed: 3.*power_off: pg2/s);
  await seek(page, 1.5);
  await page.getByLabel('View', { exact: true }).selectOption('wal');
  await press(page, 'Copy link');
  await page.getByText('Link copied').waitFor();
  expect(await page.evaluate('navigator.clipboard.readText()')).toBe(page.url());

  await page.reload();
  await page.getByText('Press Run to simulate it').waitFor();
  expect(await textOf(page, '.invitation h1')).toEqual([`Title ${MARKUP}`]);
  expect(await page.locator('.cm-line, .screen, .injected').count()).toBe(0);
  await press(page, 'Run');
  await until(() => textOf(page, '.changes li')).toEqual(changes);
  await press(page, 'Results');
  await until(() => textOf(page, '.digest')).toEqual(changed.digests);
  expect(await clock(page)).toContain('0:01.500');
  expect(await page.locator('.inside-wal').count()).toBe(1);
  expect(await overflow(page)).toBe(0);
});

const ASKING = `${OWN}questions:
  waits:
    title: Heading ${MARKUP}
    sides: [base, sync]
    setup: Setup ${MARKUP}
    ask: Ask ${MARKUP}
    choices:
      - { text: Wrong ${MARKUP}, right_if: base.commits.lost > 0 }
      - { text: Right ${MARKUP}, right_if: base.commits.lost == 0 }
    view: sessions
    moments: [{ at: 1s, caption: Caption ${MARKUP} }]
    query: Query ${MARKUP}
    explanation: Explanation ${MARKUP}
`;

test('a question is played and shared as text, and its standby can be promoted', async () => {
  const page = await open(`editor.html${editorFragment(ASKING)}&question=gone`, OPTIONS);
  const shows = async (text: string) => {
    await page.getByText(`${text} ${MARKUP}`).first().waitFor({ timeout: 90_000 });
    expect(await page.locator('.injected').count()).toBe(0);
  };
  const share = async () => {
    await press(page, 'Copy link');
    await page.reload();
    await shows('Heading');
    expect(await page.getByText('Explanation').count()).toBe(0);
    await press(page, 'Run');
  };
  expect(await remarks(page)).toContain('It has 2 runs and 1 question.');
  expect((await textOf(page, '.notice'))[0]).toContain('the question "gone"');
  await press(page, 'Run');
  await share();
  await shows('Ask');
  await page.getByRole('radio').first().check();
  await press(page, 'Predict and play');
  await shows('Caption');
  await page.getByLabel('View', { exact: true }).first().selectOption('Topology');

  await share();
  await shows('Caption');
  expect(new URL(page.url()).hash).toMatch(/&question=waits&t=1[.\d]*&show=topology,sessions$/);
  expect(await clock(page)).toContain('0:01.000');
  expect(await page.locator('.inside-sessions').count()).toBe(1);
  const standby = page.getByRole('button', { name: /^pg2,/ });
  expect(await standby.textContent()).toMatch(/pg2 +standby/);
  await standby.press('Enter');
  await press(page, 'Promote pg2');
  await shows('Explanation');
  await shows('Right answer: Right');
  expect(page.url()).not.toContain('&t=');
  await seek(page, 3);
  await page.getByRole('button', { name: /^pg2, primary/ }).press('Enter');
  await page.getByRole('button', { name: 'Crash pg2' }).waitFor();
  expect((await textOf(page, '.menu')).join()).not.toContain('Promote');
  await page.keyboard.press('Escape');

  await page.getByLabel('Lesson', { exact: true }).selectOption('Explore');
  await page.getByRole('button', { name: 'Side by side' }).waitFor();
  expect(new URL(page.url()).hash).toBe(editorFragment(ASKING));
});

test('after Run, the play controls are in view, and Back returns to the text', async () => {
  const viewport = { width: 1280, height: 500 };
  const page = await open(`editor.html${editorFragment(OWN)}`, { ...OPTIONS, viewport });
  await remarks(page);
  await press(page, 'Run');
  await page.locator('.answer-text').nth(1).waitFor({ timeout: 90_000 });
  const { y, height } = (await page.getByRole('slider').boundingBox())!;
  expect(y + height).toBeLessThanOrEqual(viewport.height);
  await page.goBack();
  await until(async () => (await textOf(page, '.cm-line')).join('\n')).toBe(OWN);
});

test('a link to the text opens the text, and Run brings back the changes', async () => {
  const page = await open(`editor.html${editorFragment(OWN)}&t=2`, OPTIONS);
  const edit = async () => {
    await press(page, 'Edit');
    await remarks(page);
    expect(new URL(page.url()).hash).toBe(editorFragment(OWN));
  };
  await edit();
  await press(page, 'Run');
  await press(page, 'Side by side');
  await page.getByLabel('Setting', { exact: true }).selectOption('seed');
  await press(page, '3');
  await until(() => page.locator('.changes li').count()).toBe(1);
  const changes = await textOf(page, '.changes li');
  await edit();
  await press(page, 'Run');
  await until(() => textOf(page, '.changes li')).toEqual(changes);

  await page.goBack();
  await remarks(page);
  await page.goForward();
  await page.getByText('Press Run to simulate it').waitFor();
  await edit();
  await write(page, `${OWN}seed: 5`);
  await press(page, 'Run');
  expect(new URL(page.url()).hash).toBe(editorFragment(`${OWN}seed: 5`));
});

test('on a phone, bad links lose nothing, and a bundled scenario can be changed', async () => {
  const page = await open(`editor.html#scenario=${NAME}`, { ...PHONE, ...OPTIONS });
  const follow = (fragment) => page.evaluate(`location.hash = ${JSON.stringify(fragment)}`);
  expect(await remarks(page)).toContain('The scenario is valid.');
  expect(await overflow(page)).toBe(0);
  const lighter = bundled.text.replaceAll('rate: 50/s', 'rate: 2/s');
  expect(lighter).not.toBe(bundled.text);
  expect(await write(page, lighter)).toContain('The scenario is valid.');
  expect(new URL(page.url()).hash).toBe(editorFragment(lighter, NAME));
  expect(await page.locator('script[src*=planner]').count()).toBe(0);

  await follow('#scenario=../editor');
  await until(() => textOf(page, '.notice')).toEqual([expect.stringMatching(/^No bundled/)]);
  const damaged = editorFragment(OWN).slice(0, -20);
  await follow(damaged);
  await until(() => textOf(page, '.notice')).toEqual([expect.stringMatching(/link is damaged/)]);
  expect(new URL(page.url()).hash).toBe(damaged);
  const { text, digests } = await digestsOfDownload(page, 'Download');
  expect(text).toBe(lighter);

  await press(page, 'Run');
  await press(page, 'Results');
  await until(() => textOf(page, '.digest')).toEqual(digests.slice(0, 2));
  expect(await overflow(page)).toBe(0);
  await follow(`${new URL(page.url()).hash}&view=1.cut`);
  await page.getByRole('alert').getByText('This link is damaged').waitFor();
  await press(page, 'Edit');
  expect(await remarks(page)).toContain('The scenario is valid.');
});

const PLANNED = `duration: 2s
warmup: 0s
servers: { pg1: {} }
workload:
  schema: |
    CREATE EXTENSION citext;
    CREATE TABLE orders (id bigint PRIMARY KEY, customer int, note citext);
    CREATE INDEX ON orders (customer);
  statistics:
    orders: { rows: 1M, columns: { customer: { distinct: 100k } } }
  transactions:
    list: SELECT note FROM orders WHERE customer = 7;
  clients:
    app: { count: 2, rate: 5/s, run: list }
variants:
  before: { set: { workload.statistics.orders.rows: 1000k } }
  busy:
    set: { workload.clients.app.rate: 50/s }
    expect: [throughput.tps < base.throughput.tps]
`;

/** Records every status that comes with a progress bar, however briefly it is shown. */
const RECORD_STEPS = `globalThis.steps = new Set();
new MutationObserver(() => steps.add(document.querySelector('label:has(progress)')?.textContent))
  .observe(document.body, { subtree: true, childList: true, characterData: true });`;

test('Postgres plans changed rows as for the command, and every run is judged', async () => {
  const page = await open('editor.html', OPTIONS);
  await remarks(page);
  await page.evaluate(RECORD_STEPS);
  expect(await write(page, PLANNED.replace('SELECT note', 'SELECT nope'))).toMatch(
    /line 12.*column "nope" does not exist/,
  );
  expect(await page.evaluate('[...steps].join()')).toMatch(
    /Loading Postgres.*MB.*Starting.*Planning/,
  );
  expect(await write(page, PLANNED)).toContain('The scenario is valid.');
  expect(await write(page, PLANNED.replace('rows: 1M', 'rows: 2M'))).toContain('is valid.');
  const { digests } = await digestsOfDownload(page, 'Download');
  expect(digests[0]).not.toBe(digests[1]);

  await press(page, 'Run');
  await until(() => textOf(page, '.verdicts code')).toEqual(digests);
  expect((await textOf(page, '.verdicts'))[0]).toMatch(
    /1 failed \(busy\).*✗ throughput\.tps < base/,
  );
  await until(() => textOf(page, '.digest')).toEqual(digests.slice(0, 2));
});

test('opens steps as sessions to type into', async () => {
  const page = await open('editor.html', OPTIONS);
  await remarks(page);
  await write(page, 'servers: { pg1: {} }\nsteps: [a: SELECT 1]');
  await press(page, 'Run');
  await page.getByLabel('SQL for session a').fill('SELECT 111 * 111;');
  await page.keyboard.press('Enter');
  await until(() => page.getByLabel('Session a', { exact: true }).textContent()).toContain('12321');
});
