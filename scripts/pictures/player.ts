/** The pictures of the player. Each one is set to a simulated time, whatever the host's speed. */
import type { Page } from 'playwright-core';
import { hide, type Picture, type Studio, shoot, type Window } from './studio.ts';

/** The lesson that the guide to the player shows, and the simulated second of its fault menu. */
const LESSON = 'recovery-conflicts';
const SECOND = 9;
/** A guide's column is about 900 px wide, and the player stacks its sides in a narrower window. */
const WIDTH = 1000;

const press = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click();

export const seek = (page: Page, second: number) =>
  page.getByRole('slider').evaluate((slider: HTMLInputElement, value) => {
    slider.valueAsNumber = value;
    slider.dispatchEvent(new Event('input'));
  }, second);

async function openLesson(studio: Studio, lesson: string, window?: Window): Promise<Page> {
  const page = await studio.open(`${studio.write('play --export')}#${lesson}&question`, window);
  await page.locator('.drawing svg').nth(1).waitFor();
  await page.getByRole('radio').first().check();
  return page;
}

/** Opens a lesson, and waits until both of its runs are simulated and playback has stopped. */
export async function playedLesson(studio: Studio, lesson: string, window?: Window): Promise<Page> {
  const page = await openLesson(studio, lesson, window);
  await press(page, 'Predict and play');
  await press(page, 'Skip to the answer');
  await page.locator('.answer').waitFor();
  await page.mouse.move(0, 0);
  return page;
}

/** Replaces a lesson's inside view by the topology on both sides. */
export async function showTopology(page: Page): Promise<void> {
  for (const list of await page.getByLabel('View', { exact: true }).all())
    await list.selectOption('Topology');
}

/** Leaves only the sides on the page, and lets them fill the window. */
export function keepStage(page: Page, ...alsoHidden: string[]): Promise<void> {
  const controls = ['.screen > header', '.side-head button', '.zoom', '.narration', '.dock'];
  return hide(page, '[aria-label=View]', ...controls, ...alsoHidden);
}

/** Opens a guide's example, and waits until it is simulated and playback has stopped. */
async function playedExample(studio: Studio, words: string, height: number) {
  const address = studio.writeExample(`play ${words} --export`);
  const page = await studio.open(address, { width: WIDTH, height });
  await page.locator('.drawing svg').first().waitFor();
  await press(page, 'Go to the end');
  const slider = await page.getByRole('slider').elementHandle();
  await page.waitForFunction(({ value, max }: HTMLInputElement) => value === max, slider);
  return page;
}

/** Shows the cluster between the crash and the promotion. */
export const patroniCluster: Picture = async (studio) => {
  const page = await playedExample(studio, 'cluster.yaml --variant async', 560);
  await seek(page, 25);
  await keepStage(page, '.controls');
  return shoot(page, '.stage');
};

/** Shows the first burst after the warm-up for which several clients queue. */
export const fullPool: Picture = async (studio) => {
  const page = await playedExample(studio, 'pool.yaml --variant five --variant ten', 400);
  const queue = page.locator('.drawing').getByText(/^([5-9]|\d\d) waiting/);
  for (let second = 3; second < 10; second += 0.1) {
    await seek(page, second);
    if ((await queue.count()) === 0) continue;
    await keepStage(page, '.controls', '.commit', '.causes');
    return shoot(page, '.stage');
  }
  throw new Error('no clients queue for the pool in the example of routing.md');
};

export const fanOut: Picture = async (studio) => {
  const page = await playedLesson(studio, 'fan-out', { width: WIDTH, height: 480 });
  await showTopology(page);
  await keepStage(page, '.controls');
  return shoot(page, '.stage');
};

/** Shows the step of the lesson's opening at which replay waits for the standby's query. */
export const recoveryConflict: Picture = async (studio) => {
  const address = `${studio.write('play --export')}#${LESSON}&step=5`;
  const page = await studio.open(address, { width: 1280, height: 650 });
  await page.getByRole('status').getByText('replay waits').waitFor();
  return shoot(page, '.typed-sentence, .typed-stage', 4);
};

export const question: Picture = async (studio) =>
  shoot(await openLesson(studio, LESSON), '.screen', 0);

export const answer: Picture = async (studio) =>
  shoot(await playedLesson(studio, LESSON, { width: 1280, height: 700 }), '.screen', 0);

export const faultMenu: Picture = async (studio) => {
  const page = await playedLesson(studio, LESSON);
  await showTopology(page);
  await seek(page, SECOND);
  await press(page, 'Events');
  await press(page, 'Results');
  await page.locator('.drawing').getByRole('button', { name: /^pg2,/ }).first().click();
  return page.screenshot({ animations: 'disabled' });
};
