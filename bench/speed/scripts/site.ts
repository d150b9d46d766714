/**
 * Measures the site's front page in Chromium: `npm run site && node
 * bench/speed/scripts/site.ts`. The time is that from the start of navigation until the failover's
 * clock first moves. Each visit has an empty cache and a throttled connection. Exits with 1 if the
 * median time or the size misses its target.
 */

import { WEBSITE } from '../../../scripts/build/site.ts';
import { startBrowser } from '../../../scripts/shared/browser.ts';
import { serveSite } from '../../../scripts/shared/site-server.ts';

const MOST_SECONDS = 2;
const MOST_BYTES = 1_500_000;
const VISITS = 5;

/** 10 Mbit/s, with a round trip of 40 ms. */
const CONNECTION = {
  offline: false,
  latency: 40,
  downloadThroughput: 1_250_000,
  uploadThroughput: 1_250_000,
};

/** Sets `playingAt` to the page's time, in milliseconds, when the clock shows its second value. */
const NOTE_PLAYING = `{
  const shown = new Set();
  new MutationObserver(() => {
    if (!document.querySelector('.transport [aria-label=Pause]')) return;
    shown.add(document.querySelector('[role=timer]').textContent);
    if (shown.size > 1) window.playingAt ??= performance.now();
  }).observe(document, { subtree: true, childList: true, characterData: true });
}`;

const host = await serveSite(WEBSITE);
const browser = await startBrowser();
try {
  const times: number[] = [];
  for (let visit = 0; visit < VISITS; visit++) {
    const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
    const session = await page.context().newCDPSession(page);
    await session.send('Network.enable');
    await session.send('Network.emulateNetworkConditions', CONNECTION);
    await page.addInitScript(NOTE_PLAYING);
    await page.goto(host.base);
    const playingAt = await page.waitForFunction(() => Reflect.get(window, 'playingAt'));
    times.push((await playingAt.jsonValue()) / 1000);
    await page.close();
  }
  const median = [...times].sort((a, b) => a - b)[VISITS >> 1]!;
  const all = times.map((time) => time.toFixed(2)).join(', ');
  console.log(`The front page is playing after ${median.toFixed(2)} s (the median of ${all}).`);
  const kilobytes = Math.round(host.sentBytes() / 1000);
  console.log(`It loads ${host.sent.size} files, which are ${kilobytes} kB with gzip.`);
  if (median >= MOST_SECONDS || host.sentBytes() > MOST_BYTES) process.exitCode = 1;
} finally {
  await browser.close();
  host.close();
}
