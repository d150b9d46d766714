/** Checks that a reader of the built site can see and click the control that leads on. */
import type { Locator, Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { asset } from '../../src/platform/assets.ts';
import type { CourseData } from '../../src/player/protocol.ts';
import { PHONE, useSite } from './browser.ts';

const open = useSite('course');
const { lessons }: CourseData = JSON.parse(asset('course.json'));

const SIZES = [PHONE.viewport, { width: 1280, height: 720 }, { width: 1920, height: 970 }];
/** Both sides of each width at which the layout changes, and a phone that is held sideways. */
const EDGES = [
  ...[640, 641, 760, 761, 896, 897].map((width) => ({ width, height: 700 })),
  { width: 844, height: 390 },
];
/** A lesson that opens with a close-up, and one that opens with terminals. */
const WITH_EDGES = ['durability', 'split-brain'];
const ONWARD = /^(Next step|Next run|Now under load|To the question)$/;

const findButton = (page: Page, name: string | RegExp): Locator =>
  page.getByRole('button', { name, exact: true });

const waitForFrame = (page: Page): Promise<number> =>
  page.evaluate(() => new Promise(requestAnimationFrame));

/** Runs in the page. Returns why a click on the control would fail, or null. */
async function findObstacle(control: Element): Promise<string | null> {
  // A diagram fits itself one frame after its container has changed.
  await new Promise(requestAnimationFrame);
  scrollTo(0, 0);
  const { left, right, top, bottom, width, height } = control.getBoundingClientRect();
  if (left < 0 || top < 0 || right > innerWidth || bottom > innerHeight)
    return `it spans ${left}, ${top} to ${right}, ${bottom}`;
  for (const across of [0.1, 0.5, 0.9]) {
    for (const down of [0.1, 0.5, 0.9]) {
      const hit = document.elementFromPoint(left + across * width, top + down * height)!;
      if (!control.contains(hit)) return `${hit.tagName} ${hit.className} lies over it`;
    }
  }
  return null;
}

/** Runs in the page. Returns the texts of the lines that are not wholly within their terminal. */
function listHidden(lines: Element[]): string[] {
  const hidden = lines.filter((line) => {
    const { top, bottom } = line.getBoundingClientRect();
    const screen = line.closest('.terminal-screen')!.getBoundingClientRect();
    return top < screen.top - 1 || bottom > screen.bottom + 1;
  });
  return hidden.map(({ textContent }) => textContent!);
}

async function expectReachable(control: Locator, place: string, sizes = SIZES): Promise<void> {
  const page = control.page();
  const mainLines = page.locator('.latest > :nth-child(1 of .terminal-error)');
  // Resizing is the dearest part, so the current size comes first.
  const isLarge = page.viewportSize()!.width === sizes.at(-1)!.width;
  for (const size of isLarge ? sizes.toReversed() : sizes) {
    await page.setViewportSize(size);
    // The page learns its size in the next frame, and may then replace the control's element.
    await waitForFrame(page);
    const message = `${place} at ${size.width} × ${size.height}`;
    expect.soft(await control.evaluate(findObstacle), message).toBeNull();
    expect.soft(await mainLines.evaluateAll(listHidden), message).toEqual([]);
  }
}

/** Goes through a lesson's opening and its question, to the first caption of its run. */
async function visitLesson(page: Page, id: string): Promise<void> {
  const all = WITH_EDGES.includes(id) ? [...SIZES, ...EDGES] : SIZES;
  const onward = findButton(page, ONWARD);
  const predict = findButton(page, 'Predict and play');
  for (let stop = 0; ; stop++) {
    await page.locator('main:not([aria-busy=true])').locator(onward.or(predict)).waitFor();
    if (await predict.isVisible()) break;
    await expectReachable(onward, `${id}, stop ${stop}`, stop === 1 ? all : SIZES);
    const address = page.url();
    await onward.dispatchEvent('click');
    await page.waitForURL(({ href }) => href !== address);
    if (page.url().endsWith('&question')) await predict.waitFor();
  }
  await page.locator('.drawing svg').nth(1).waitFor();
  await page.getByRole('radio').first().dispatchEvent('click');
  await expectReachable(predict, `${id}, the question`);
  await predict.dispatchEvent('click');
  await findButton(page, 'Key moment 1').dispatchEvent('click');
  await expectReachable(findButton(page, 'Play'), `${id}, the run`, all);
  // On a phone, the page scrolls to each caption instead.
  await expectReachable(findButton(page, 'Continue'), `${id}, the caption`, SIZES.slice(1));
}

test('every lesson keeps its next control within reach', async () => {
  // The lessons share one page, whose workers have compiled the simulator after the first.
  const page = await open('course.html', { reducedMotion: 'reduce' });
  for (const { id, title } of lessons) {
    await page.evaluate((to) => location.assign(to), `#${id}`);
    await page.getByRole('heading', { level: 1, name: title }).waitFor();
    await visitLesson(page, id);
  }
}, 900_000);

test('a lesson from the end of the list opens at its top', async () => {
  const page = await open('course.html', PHONE);
  await page.getByRole('link', { name: lessons.at(-1)!.title }).click();
  await page.locator('.drawing svg').nth(1).waitFor();
  await page.waitForFunction(() => scrollY === 0);
});

test('the terminals keep Next step within reach', async () => {
  const page = await open('course.html#sessions');
  await findButton(page, 'Wait').click();
  await findButton(page, 'Back').click();
  await expectReachable(findButton(page, 'Next step'), 'the terminals', [...EDGES, ...SIZES]);
});

test('a slide shows a failed statement and the main line of its error', async () => {
  const viewport = { width: 1366, height: 768 };
  const page = await open('course.html#recovery-conflicts&run=base&step=7', { viewport });
  await findButton(page, 'Present').click();
  const lines = page.locator('.latest').getByText(/SELECT balance|^FATAL/);
  await lines.nth(1).waitFor();
  await waitForFrame(page);
  expect(await lines.evaluateAll(listHidden)).toEqual([]);
});
