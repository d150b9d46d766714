/**
 * Measures the player in Chromium: `npm run build && node bench/speed/scripts/player.ts`.
 * Start-up is the time from starting `pgherd play` until the page has its first frame, in a browser
 * that is already open. A lesson's speed is that of its slower side, with both running at once in
 * new workers. Exits with 1 if start-up takes 2 s or more, or if a lesson is slower than real time.
 */
import type { Page } from 'playwright-core';
import { startBrowser } from '../../../scripts/shared/browser.ts';
import {
  DATA_ID,
  type PlayerData,
  WORKER_ID,
  type WorkerReply,
} from '../../../src/player/protocol.ts';
import { LOG_REPLIES, nextReply, serving } from '../playing.ts';

const MOST_START_SECONDS = 2;

async function measureStart(page: Page, words: string[], hash = ''): Promise<void> {
  const started = performance.now();
  const elapsed = () => (performance.now() - started) / 1000;
  await serving(words, async (url) => {
    const served = elapsed();
    const hasFrame = nextReply(page, 'frames');
    await page.goto(url + hash);
    const shown = elapsed();
    await hasFrame;
    const total = elapsed();
    console.log(
      `${['pgherd play', ...words].join(' ')}: served after ${served.toFixed(2)} s, ` +
        `shown after ${shown.toFixed(2)} s, first frame after ${total.toFixed(2)} s`,
    );
    if (total >= MOST_START_SECONDS) process.exitCode = 1;
  });
  await page.goto('about:blank');
}

/** Runs in the page. Returns simulated seconds per second for the slower side of a lesson. */
async function speedOf([index, dataId, workerId]: readonly [number, string, string]) {
  const data: PlayerData = JSON.parse(document.getElementById(dataId)!.textContent!);
  const code = new Blob([JSON.parse(document.getElementById(workerId)!.textContent!)]);
  const lesson = data.lessons[index]!;
  const scenario = data.scenarios.find(({ name }) => name === lesson.scenario);
  const started = performance.now();
  const speeds = lesson.sides.map(
    ({ variant }) =>
      new Promise<number>((resolve, reject) => {
        const worker = new Worker(URL.createObjectURL(code));
        worker.addEventListener('message', ({ data: reply }: MessageEvent<WorkerReply>) => {
          if (reply.kind === 'problems') reject(new Error(reply.problems.join('\n')));
          if (reply.kind !== 'finished') return;
          worker.terminate();
          resolve((1000 * reply.result.cost.simulatedSeconds) / (performance.now() - started));
        });
        const run = { variant, seed: null, changes: [], faults: [], moments: lesson.moments };
        worker.postMessage({ scenario, run });
      }),
  );
  return Math.min(...(await Promise.all(speeds)));
}

const browser = await startBrowser();
try {
  const page = await browser.newPage();
  await page.addInitScript(LOG_REPLIES);
  await measureStart(page, ['split-brain']);
  await measureStart(page, [], '#durability&question');
  await serving([], async (url) => {
    await page.goto(url);
    const data: PlayerData = JSON.parse((await page.locator(`#${DATA_ID}`).textContent())!);
    for (const [index, { id }] of data.lessons.entries()) {
      const speed = await page.evaluate(speedOf, [index, DATA_ID, WORKER_ID] as const);
      console.log(`${id.padEnd(20)} ${speed.toFixed(1)} times real time`);
      if (speed < 1) process.exitCode = 1;
    }
  });
} finally {
  await browser.close();
}
