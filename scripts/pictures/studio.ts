/** The browser and the scratch folder in which pictures are taken. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import { folderFor, textOf } from '../guides/page.ts';
import { openPage, startBrowser } from '../shared/browser.ts';
import { PGHERD } from '../shared/program.ts';

/** Returns the bytes of a picture's file. */
export type Picture = (studio: Studio) => Promise<Uint8Array>;

/** The size of a window in CSS pixels, and the picture's pixels for each of them. */
export interface Window {
  readonly width: number;
  readonly height: number;
  readonly scale?: number;
}

const PAGE = 'page.html';
const TIMEOUT_MS = 60_000;
/** The player moves the dots on its links by the host's clock, so each picture would differ. */
const STILL_DOTS = '.t-dots { stroke-dashoffset: var(--dots, 0px); }';

export class Studio {
  private readonly folder = mkdtempSync(join(tmpdir(), 'pgherd-pictures-'));
  private readonly browser: Browser;
  private readonly problems: string[][] = [];
  private readonly pages = new Map<string, string>();
  private guide: string | undefined;

  private constructor(browser: Browser) {
    this.browser = browser;
  }

  /**
   * Text is drawn without coloured edges, which suit only one screen and compress badly. Tiles are
   * redrawn whole, so that the edges of shapes do not depend on the order of the page's updates.
   */
  static async start(): Promise<Studio> {
    return new Studio(await startBrowser('--disable-lcd-text', '--disable-partial-raster'));
  }

  /**
   * Runs `pgherd COMMAND FILE` once, where the command ends with the flag for a page, and returns
   * that page's address. It can name the files in the fenced blocks of the Markdown `examples`.
   */
  write(command: string, examples = ''): string {
    const key = command + examples;
    if (!this.pages.has(key)) {
      const cwd = folderFor(examples, this.folder);
      execFileSync(process.execPath, [PGHERD, ...command.split(' '), PAGE], { cwd, stdio: 'pipe' });
      this.pages.set(key, pathToFileURL(join(cwd, PAGE)).href);
    }
    return this.pages.get(key)!;
  }

  /** Like `write`, with the example files of the picture's guide, so that the two agree. */
  writeExample(command: string): string {
    if (!this.guide) throw new Error('the picture has no guide; add it to EXAMPLES in catalog.ts');
    return this.write(command, textOf(this.guide));
  }

  async open(address: string, window: Window = { width: 1280, height: 800 }): Promise<Page> {
    const { scale = 1, ...viewport } = window;
    const options = { viewport, deviceScaleFactor: scale };
    const { page, problems } = await openPage(this.browser, address, options);
    page.setDefaultTimeout(TIMEOUT_MS);
    this.problems.push(problems);
    await page.addStyleTag({ content: STILL_DOTS });
    return page;
  }

  /** Takes a picture and closes its pages. Throws if one of them reported an error. */
  async take(picture: Picture, guide?: string): Promise<Uint8Array> {
    this.guide = guide;
    const bytes = await picture(this);
    for (const context of this.browser.contexts()) await context.close();
    const problems = this.problems.splice(0).flat();
    if (problems.length > 0) throw new Error(problems.join('\n'));
    return bytes;
  }

  async close(): Promise<void> {
    await this.browser.close();
    rmSync(this.folder, { recursive: true });
  }
}

/** Hides the elements that match the selectors. */
export async function hide(page: Page, ...selectors: string[]): Promise<void> {
  await page.addStyleTag({ content: `${selectors.join(', ')} { display: none !important; }` });
}

/** Takes a picture of the area that the matching elements cover, with a margin around it. */
export async function shoot(page: Page, selector: string, margin = 8): Promise<Buffer> {
  const clip = await page.$$eval(
    selector,
    (elements, margin) => {
      const boxes = elements.map((each) => each.getBoundingClientRect());
      const x = Math.max(0, Math.min(...boxes.map(({ left }) => left + scrollX)) - margin);
      const y = Math.max(0, Math.min(...boxes.map(({ top }) => top + scrollY)) - margin);
      const width = Math.max(...boxes.map(({ right }) => right + scrollX)) + margin - x;
      const height = Math.max(...boxes.map(({ bottom }) => bottom + scrollY)) + margin - y;
      return { x, y, width, height };
    },
    margin,
  );
  if (!(clip.width > 0)) throw new Error(`the page has no element ${selector}`);
  return page.screenshot({ clip, fullPage: true, animations: 'disabled' });
}
