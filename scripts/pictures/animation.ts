/** The README's animation: the failover lesson, stepped through frame by frame. */
import type { Page } from 'playwright-core';
import { animatedGif, type Frame } from './encoding.ts';
import { keepStage, playedLesson, seek, showTopology } from './player.ts';
import type { Picture } from './studio.ts';

/** The picture is 880 by 418 pixels. The player stacks its sides in a window that narrow. */
const WINDOW = { width: 1000, height: 475, scale: 0.88 };
const FRAME_MS = 100;
/** The last frame stays for this long, so that the result can be read. */
const HOLD_MS = 2000;
/** The distance in pixels that the dots on the links move in each frame. */
const DOT_STEP = 4;
/** The simulated second at which the lesson's scenario cuts the primary off, and crashes it. */
const [CUT, CRASH] = [18, 20];

/** Adds the caption, and enlarges the two zones that have servers, so that they can be read. */
const STYLE = `
.transport::before { content: attr(data-caption); flex: none; width: 40rem; padding-left: .3rem;
  font-size: 1.15rem; font-weight: 600; }
.drawing { overflow: hidden; }
.drawing > svg { transform: translateY(-4px) scale(1.485); transform-origin: left center; }
.drawing::after { content: "The third etcd member is in a zone that is not shown.";
  position: absolute; left: 0; bottom: 0;
  color: var(--faint); font-size: 13px; line-height: 1.2; }`;

interface Scene {
  readonly caption: string;
  /** The simulated seconds at which it starts and ends. */
  readonly from: number;
  readonly to: number;
  readonly frames: number;
}

/** The lesson's own captions are too long to be read in the seconds that a scene lasts. */
function scenes(promotion: number, end: number): Scene[] {
  return [
    { caption: 'Two Patroni clusters take writes on pg1.', from: CUT - 2, to: CUT, frames: 18 },
    {
      caption: 'pg1 is cut off from pg2. On side B, commits wait for pg2.',
      from: CUT,
      to: CRASH,
      frames: 28,
    },
    {
      caption: 'pg1 loses power. pg2 waits for the leader key to expire.',
      from: CRASH,
      to: promotion,
      frames: 30,
    },
    {
      caption: 'pg2 is promoted. A loses commits, and B loses none.',
      from: promotion,
      to: end,
      frames: 24,
    },
  ];
}

const secondOf = (page: Page) => page.getByRole('slider').inputValue().then(Number);

export const failoverAnimation: Picture = async (studio) => {
  const page = await playedLesson(studio, 'async-failover', WINDOW);
  await showTopology(page);
  const end = await secondOf(page);
  // The lesson's fourth key moment is the promotion.
  await page.locator('.moment').nth(3).dispatchEvent('click');
  const promotion = await secondOf(page);
  const controls = ['.transport > :is(button, select)', '.toggle', '.moment', '.clock small'];
  await keepStage(page, '.commit', '.causes', '.scripts', '.printed', ...controls);
  await page.addStyleTag({ content: STYLE });
  const frames: Frame[] = [];
  const add = async (second: number, milliseconds: number) => {
    await seek(page, second);
    const offset = `${-DOT_STEP * frames.length}px`;
    await page.evaluate((value) => document.body.style.setProperty('--dots', value), offset);
    frames.push({ png: await page.screenshot({ animations: 'disabled' }), milliseconds });
  };
  for (const { caption, from, to, frames: count } of scenes(promotion, end)) {
    await page.$eval('.transport', (bar, text) => bar.setAttribute('data-caption', text), caption);
    for (let i = 0; i < count; i++) await add(from + ((to - from) * i) / count, FRAME_MS);
  }
  await add(end, HOLD_MS);
  return animatedGif(frames);
};
