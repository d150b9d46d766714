/** Takes the screenshots of the player in docs/images. Run it after `npm run build`. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { openPage, startBrowser } from '../test/helpers/browser.ts';
import { PGHERD } from '../test/helpers/program.ts';

const IMAGES = fileURLToPath(new URL('../docs/images/', import.meta.url));
const LESSON = 'recovery-conflicts';
/** The simulated second that the pictures of the diagram show. */
const SECOND = 9;

const folder = mkdtempSync(join(tmpdir(), 'pgherd-screenshots-'));
const course = join(folder, 'course.html');
execFileSync(process.execPath, [PGHERD, 'play', '--export', course]);
const browser = await startBrowser();
try {
  const { page, problems } = await openPage(browser, `${pathToFileURL(course).href}#${LESSON}`);
  const shoot = (name: string) =>
    page.screenshot({ path: join(IMAGES, `${name}.png`), fullPage: true });
  const press = (name: string) => page.getByRole('button', { name, exact: true }).click();
  await page.locator('.drawing svg').nth(1).waitFor();
  await page.getByRole('radio').first().check();
  await shoot('player-lesson');

  await press('Predict and play');
  await press('Skip to the answer');
  await page.locator('.answer').waitFor({ timeout: 120_000 });
  await page.getByRole('slider').fill(String(SECOND));
  await press('Charts');
  await page.getByLabel('Chart', { exact: true }).selectOption('Replay lag in seconds, pg2');
  await shoot('player-reveal');

  await press('Events');
  await press('Results');
  await page.locator('.drawing').getByRole('button', { name: /^pg2,/ }).first().click();
  await shoot('player');
  if (problems.length > 0) throw new Error(problems.join('\n'));
} finally {
  await browser.close();
  rmSync(folder, { recursive: true });
}
