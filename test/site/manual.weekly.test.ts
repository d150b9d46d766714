/** Builds the manual from the repository's documents, and reads it as files and in Chromium. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { runInNewContext } from 'node:vm';
import { beforeAll, describe, expect, test } from 'vitest';
import { ROOT } from '../../scripts/shared/source.ts';
import { bundledScenarios } from '../../src/cli/bundled.ts';
import { DATA_STORE } from '../../src/site/data.ts';
import { readLink } from '../../src/site/editor/link.ts';
import { SEARCH_DATA } from '../../src/site/manual/search/model.ts';
import { searcher } from '../../src/site/manual/search/query.ts';
import { termOf } from '../../src/site/manual/search/words.ts';
import { overflow, PHONE, SITE, useSite } from './browser.ts';

const open = useSite('manual');

const textOf = (path: string) => readFileSync(join(SITE, path), 'utf8');
const found = (text: string, pattern: RegExp) => [...text.matchAll(pattern)].map((m) => m[1]!);

/** The ids of each page, by its path from the site's root. */
const ids = new Map<string, string[]>();
let search: ReturnType<typeof searcher>;

beforeAll(() => {
  const names = readdirSync(join(SITE, 'manual'), { recursive: true, encoding: 'utf8' });
  for (const path of names.filter((name) => name.endsWith('.html')).map((name) => `manual/${name}`))
    ids.set(path, found(textOf(path), / id="([^"]+)"/g));
  const globals = {};
  runInNewContext(textOf(`assets/${SEARCH_DATA}.js`), globals);
  search = searcher(globals[DATA_STORE][SEARCH_DATA]);
});

describe('the pages', () => {
  test('every link, picture and anchor resolves', () => {
    const scenarios = [...bundledScenarios(join(ROOT, 'scenarios')).keys(), 'index'];
    const ofOtherSections = new Set([
      ...['index', 'course', 'compare', 'editor'].map((name) => `${name}.html`),
      ...scenarios.map((name) => `scenarios/${name}.html`),
    ]);
    const resolves = (page: string, address: string) => {
      const [file, anchor] = decodeURI(address).split('#');
      const path = file ? relative(SITE, join(SITE, dirname(page), file)) : page;
      if (anchor && ids.has(path)) return ids.get(path)!.includes(anchor);
      return ids.has(path) || ofOtherSections.has(path) || existsSync(join(SITE, path));
    };
    const links = [...ids.keys()].flatMap((page) =>
      found(textOf(page), / (?:href|src)="(?!https?:|data:)([^"]*)"/g).map((to) => [page, to]),
    );
    expect(links.filter(([page, to]) => !resolves(page!, to!))).toEqual([]);
    expect(links).toContainEqual(['manual/failover.html', '../scenarios/split-brain.html']);
    expect([...ids].filter(([, all]) => new Set(all).size < all.length)).toEqual([]);
  });

  test("the side bar has every page, with the guides in the order of the manual's index", () => {
    const bar = /<nav id="manual.contents".*?<\/nav>/s.exec(textOf('manual/index.html'))![0];
    const listed = found(bar, /href="(.+?)\.html"/g);
    const guides = found(readFileSync(join(ROOT, 'docs/README.md'), 'utf8'), /^- .*?\((.+?)\.md/gm);
    expect(listed.slice(0, guides.length)).toEqual(guides);
    expect([...listed, 'index'].map((name) => `manual/${name}.html`).sort()).toEqual(
      [...ids.keys()].sort(),
    );
  });
});

describe('the search', () => {
  const SETTING = 'reference/settings.html#wal-and-checkpoints';

  test.each([
    ['synchronous_commit', SETTING],
    ['synchronous_com', SETTING],
    ['synchronus_commit', SETTING],
    ['max wal size', SETTING],
    ['work mem', 'reference/settings.html#memory-io-and-processes'],
    ['split brain', 'failover.html#prevent-split-brain'],
    ['Split-Brain', 'failover.html#prevent-split-brain'],
    ['--designs', 'reference/commands.html#row.--designs'],
    ['pgbouncer', 'reference/routing.html#pgbouncer'],
    ['pgbou', 'reference/routing.html#pgbouncer'],
    ['failvoer', 'failover.html'],
    ['exit code', 'reference/exit-codes.html'],
    ['synchronous', 'replication.html#choose-what-a-commit-waits-for'],
    ['RPO', 'failover.html#measure-downtime-rto-and-data-loss-rpo'],
    ['replication lag', 'replication.html#measure-replication-lag'],
    ['recovery conflict', 'replication.html#recovery-conflicts'],
  ])('%s finds %s first', (query, address) => {
    const hits = search(query);
    expect(hits[0]?.address).toBe(`manual/${address}`);
    for (const [path, anchor] of hits.map((hit) => hit.address.split('#')))
      expect([...ids.get(path!)!, undefined]).toContain(anchor);
  });

  test.each([
    ['failover data loss', 'failover.html#measure-downtime-rto-and-data-loss-rpo'],
    ['conflict with recovery', 'replication.html#recovery-conflicts'],
    ['slot disk full', 'replication.html#add-more-standbys'],
    ['pg_wal fills the disk', 'server.html#space-out-checkpoints'],
    ['ttl', 'reference/high-availability.html#row.ttl'],
    ['too many clients', 'server.html#limit-connections'],
    ['two datacenters etcd', 'failover.html#usual-mistakes'],
    ['how do I read from a replica?', 'routing.html#send-reads-to-standbys'],
    ['clients finding the master', 'failover.html#let-clients-find-the-primary'],
  ])('the question "%s" finds %s among the first three', (query, address) => {
    const first = search(query).slice(0, 3);
    expect(first.map((hit) => hit.address)).toContain(`manual/${address}`);
  });

  test.each([
    'cancel cancels cancelled cancelling',
    'retry retries retried',
    'promote promoted promoting promotion',
    'pool pools pooling',
    'loss losses',
  ])('the forms of a word have one term: %s', (forms) => {
    expect(new Set(forms.split(' ').map(termOf)).size).toBe(1);
  });

  test.each(['', '--', '(.*', 'the', 'qqqqqq', 'q'.repeat(500)])('finds nothing: %#', (query) => {
    expect(search(query)).toEqual([]);
  });
});

describe('in Chromium', () => {
  test('the index is loaded at first use, and the keyboard leads to a row', async () => {
    const page = await open('manual/reference/faults.html');
    expect(await page.getByRole('navigation', { name: 'Manual' }).isVisible()).toBe(true);
    expect(await overflow(page)).toBe(0);
    expect(await page.locator(`script[src*="${SEARCH_DATA}"]`).count()).toBe(0);
    await page.keyboard.press('/');
    await page.keyboard.insertText('member_slots_ttl');
    const selected = page.locator('[role=option][aria-selected=true]');
    expect(await selected.locator('mark').first().textContent()).toBe('member_slots_ttl');
    await page.keyboard.press('ArrowDown');
    expect(await selected.getAttribute('id')).toBe('manual.result.1');
    await page.keyboard.press('Escape');
    expect(await selected.isVisible()).toBe(false);
    await page.keyboard.press('ArrowDown');
    await page.keyboard.press('Enter');
    await page.waitForURL(/high-availability\.html#/);
    expect(await page.locator('tr:target').textContent()).toMatch(/^member_slots_ttl/);
  });

  test('every example can be copied, and a scenario leads to the editor', async () => {
    const permissions = ['clipboard-read', 'clipboard-write'];
    const page = await open('manual/tutorial.html', { permissions });
    const markdown = readFileSync(join(ROOT, 'docs/tutorial.md'), 'utf8');
    const [scenario] = found(markdown, /^```yaml\n(.*?)\n```/gms);
    expect(await page.getByRole('button', { name: 'Copy' }).count()).toBe(
      found(markdown, /^```(\w+)/gm).length,
    );
    const example = page.locator('.example:has([data-language=yaml])').first();
    await example.getByRole('button').click();
    await expect
      .poll(() => page.evaluate('navigator.clipboard.readText()'), { timeout: 90_000 })
      .toBe(scenario);
    const address = await example.getByText('Open in the editor').getAttribute('href');
    const [path, fragment] = address.split('#');
    expect(path).toBe('../editor.html');
    expect(readLink(fragment).text.text).toContain(scenario);
  });

  test('a phone folds the side bar, and scrolls code and tables inside the page', async () => {
    const page = await open('manual/failover.html', PHONE);
    const contents = page.getByRole('navigation', { name: 'Manual' });
    expect(await contents.isVisible()).toBe(false);
    await page.getByRole('combobox').fill('split brain');
    await page.locator('[role=option]').first().click();
    expect(await page.locator('[role=listbox]').isVisible()).toBe(false);
    const heading = (await page.locator(':target').boundingBox())!;
    const bar = (await page.locator('.manual-side').boundingBox())!;
    expect(heading.y).toBeGreaterThanOrEqual(bar.y + bar.height);
    expect(heading.y).toBeLessThan(200);

    const scrolls = (selector: string) =>
      page.$$eval(selector, (all) => all.some((each) => each.scrollWidth > each.clientWidth));
    expect([await overflow(page), await scrolls('pre')]).toEqual([0, true]);
    await page.getByRole('button', { name: 'Contents' }).click();
    await contents.locator('a[href="accuracy.html"]').click();
    await page.waitForURL(/accuracy\.html/);
    expect([await overflow(page), await scrolls('.table')]).toEqual([0, true]);
  });
});
