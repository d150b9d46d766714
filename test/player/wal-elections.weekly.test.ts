/** Validates the WAL and Elections views, as Chromium draws them, against the runs' own figures. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest';
import { openPage, startBrowser } from '../../scripts/shared/browser.ts';
import { PGHERD } from '../../scripts/shared/program.ts';
import { sampleOf } from '../../scripts/tests/sample.ts';
import { SECOND } from '../../src/kernel/time.ts';
import { VIEW_NAMES } from '../../src/player/inside/model.ts';
import { temporaryFolder } from '../helpers/folder.ts';
import { bundled, packed, play } from './play.ts';

vi.setConfig({ testTimeout: 240_000, hookTimeout: 180_000 });

const folder = temporaryFolder();
let browser: Browser;
let opened: Awaited<ReturnType<typeof openPage>> | undefined;

beforeAll(async () => {
  browser = await startBrowser();
});

afterEach(async () => {
  await opened?.page.context().close();
  expect(opened?.problems.splice(0) ?? []).toEqual([]);
});

afterAll(() => browser?.close());

/** Opens a view in the free player at the end of a run, and repeats that run without any view. */
async function opening(name: string, variant: string, view: string) {
  const file = join(folder, `${name}.html`);
  const words = [PGHERD, 'play', name, '--variant', variant, '--export', file];
  execFileSync(process.execPath, words, { stdio: 'pipe' });
  opened = await openPage(browser, pathToFileURL(file).href);
  const { page } = opened;
  page.setDefaultTimeout(120_000);
  await page.getByLabel('View', { exact: true }).selectOption(view);
  await page.locator('.track-row').first().waitFor();
  // Until the result arrives, the player keeps playing at the end, and would run on after a seek.
  await page.locator('.clock small', { hasText: /^of / }).waitFor();
  await page.getByRole('button', { name: 'Go to the end' }).click();
  const slider = await page.getByRole('slider').elementHandle();
  await page.waitForFunction(({ value, max }: HTMLInputElement) => value === max, slider);
  const { frames, result } = play(packed(bundled(name)), { variant });
  const seek = async (second: number) => {
    await slider!.evaluate(async (input: HTMLInputElement, value) => {
      input.valueAsNumber = value;
      input.dispatchEvent(new Event('input'));
    }, second);
    await page.locator('.clock', { hasText: `0:${second.toFixed(3).padStart(6, '0')}` }).waitFor();
    return frames.findLast(({ at }) => at <= second * SECOND)!;
  };
  return { page, frames, seek, metrics: result.metrics };
}

const textsOf = (page: Page, selector: string) => page.locator(selector).allTextContents();

/** Returns the left and right edge of each element, as shares of its track. */
const edgesOf = (page: Page, selector: string) =>
  page.locator(selector).evaluateAll((parts) =>
    parts.map((part) => {
      const track = part.closest('.track-area')!.getBoundingClientRect();
      const { left, right } = part.getBoundingClientRect();
      return [left, right].map((x) => (x - track.left) / track.width);
    }),
  );

test('lost commits lie on the abandoned timeline, and strips end at their LSNs', async () => {
  const { page, metrics, seek } = await opening('failover-loss', 'base', 'WAL');
  expect(await textsOf(page, '.wal-fate')).toEqual([
    `abandoned: ${metrics['commits.lost']} commits lost`,
  ]);
  const [[, fork]] = await edgesOf(page, '.wal-fork');
  const [[from, to]] = await edgesOf(page, '.wal-abandoned');
  expect(from).toBeCloseTo(fork, 2);
  const lost = await edgesOf(page, '.wal-cell:has(.wal-lost)');
  expect(lost.length).toBeGreaterThan(10);
  expect(lost.filter(([left, right]) => right < from || left > to)).toEqual([]);

  const [pg1, pg2] = (await seek(19.55)).servers;
  const [first, , last] = (await textsOf(page, '.wal-axis .track-area span')).map((text) =>
    Number.parseInt(text.slice(2), 16),
  );
  const positions = [
    ['pg1', 'flushed', pg1.flushed],
    ['pg2', 'replayed', pg2.replayed!],
    ['pg2', 'written', pg2.inserted],
  ] as const;
  for (const [server, name, lsn] of positions) {
    const [[, end]] = await edgesOf(page, `[data-server=${server}] .wal-bar.wal-${name}`);
    expect(end).toBeCloseTo((lsn - first) / (last - first), 2);
    expect(await textsOf(page, `[data-server=${server}] .wal-positions span`)).toContain(
      `${name} 0/${lsn.toString(16).toUpperCase()}`,
    );
  }
});

test("the servers' stale reads add up to those of the run", async () => {
  const { page, metrics } = await opening('read-your-writes', 'base', 'WAL');
  const text = (await textsOf(page, '.wal-rereads')).join();
  const sum = (pattern: RegExp) =>
    text.match(pattern)!.reduce((all, each) => all + Number(each), 0);
  expect([sum(/\d+(?= read)/g), sum(/\d+(?= stale)/g)]).toEqual([
    metrics['reads.total'],
    metrics['reads.stale'],
  ]);
  // One standby delays replay by 1 s. The other needs only half a round trip and a flush.
  const strips = (await textsOf(page, '.wal-server')).join();
  const [prompt, late] = [...strips.matchAll(/(?:was|when) ([\d.]+) (\S+) behind/g)].map(
    ([, value, unit]) => Number(value) * { s: 1, ms: 1e-3, µs: 1e-6 }[unit],
  );
  expect(late).toBeCloseTo(1, 1);
  expect(prompt).toBeLessThan(0.005);
});

test('the lease runs out when the key is deleted, and a minority elects no leader', async () => {
  const { page, metrics, frames, seek } = await opening('split-brain', 'base', 'Elections');
  const [[from, to]] = await edgesOf(page, '.vote-split');
  expect((to - from) * 100).toBeCloseTo(metrics['split_brain.duration']!, 0);
  const { at, quorums } = await seek(30);
  const [[, share]] = await edgesOf(page, '.vote-left');
  const deletedAt = frames.find(({ leases }) => leases[0].holder !== 'pg1')!.at;
  // The ttl is 30 s. etcd scans for expired leases twice a second, and frames are 0.1 s apart.
  const delay = (deletedAt - at) / SECOND - share * 30;
  expect(delay).toBeGreaterThan(0);
  expect(delay).toBeLessThan(0.5 + 0.1 + 0.05);
  const count = (selector: string) => page.locator(selector).count();
  expect(await count('.vote-majority .voter')).toBe(quorums[0].reachable.length);
  expect(await textsOf(page, '.vote-minority .vote-server b')).toEqual(quorums[0].cutOff);
  expect([await count('.vote-majority .voter-leader'), await count('.voter-leader')]).toEqual([
    1, 1,
  ]);
  const votes = (await textsOf(page, '.vote-ballot i')).filter(Boolean);
  expect(votes.length).toBeGreaterThanOrEqual(quorums[0].needed);
});

const PAIR = 'servers: {pg1: {zone: a}, pg2: {zone: b, standby_of: pg1}}';
const stored = (kind: string) => PAIR.replace('zone: a', `zone: a, storage: {kind: ${kind}}`);
const patroni = (store: string) => `${PAIR}
patroni: {ttl: 20, loop_wait: 5, retry_timeout: 5}
${store}: {members: [a, b, c]}`;

const TOPOLOGIES = [
  ['one server', 'servers: {pg1: {zone: a}}'],
  ['Neon', stored('neon')],
  ['Aurora', stored('aurora')],
  ['etcd', patroni('etcd')],
  ['ZooKeeper', patroni('zookeeper')],
  ['repmgr', `${PAIR}\nrepmgr: {}`],
  ['two clusters', 'servers: {pg1: {zone: a}, pg2: {zone: b}}'],
];

test.each(sampleOf(TOPOLOGIES, 3))(
  'with %s, the views leave the result alone and place every lost commit',
  (_, topology) => {
    const text = `duration: 30s
warmup: 0s
network: {zones: {a: r, b: r, c: r}}
postgresql: {synchronous_commit: "off"}
${topology}
workload:
  pgbench: {scale: 1}
  clients: {app: {zone: a, count: 2, think: 30ms, run: simple-update, connect: pg1, reread: 20%}}
faults: [{at: 2.15s, power_off: pg1, for: 24s}]`;
    const scenario = packed({ file: 'views.yaml', text });
    const { frames, result } = play(scenario, { views: VIEW_NAMES, message: 'LOG' });
    expect(result).toEqual(play(scenario).result);
    for (const { inside, commitsLost } of frames) {
      const lanes = inside!.wal!.clusters.flatMap((cluster) => cluster.lanes);
      expect(lanes.reduce((sum, { lost }) => sum + lost, 0)).toBe(commitsLost);
    }
  },
);
