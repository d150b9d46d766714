/** Takes the pictures of the terminal and HTML reports in docs/images. Build first. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { ROOT } from '../src/platform/assets.ts';
import { escaped } from '../src/report/html/markup.ts';
import { openPage, startBrowser } from '../test/helpers/browser.ts';
import { built } from './built.ts';
import { VERSION } from './provenance.ts';

const { runProgram }: typeof import('../src/cli/program.ts') = await built('cli/program.js');
const { model }: typeof import('../src/workers/simulator-model.ts') = await built(
  'workers/simulator-model.js',
);
const { threadExecutor }: typeof import('../src/workers/threads.ts') =
  await built('workers/threads.js');

const SCENARIO = 'async-failover';
const STYLE = `pre { display: inline-block; margin: 0; padding: 16px; background: #16181d;
  color: #d4d7dd; font: 14px/17px "DejaVu Sans Mono", monospace }
.sgr1 { font-weight: bold } .sgr2 { color: #8b9099 } .sgr31 { color: #ff7b72 }
.sgr32 { color: #6fd08c } .sgr33 { color: #e3b341 }`;

const path = (name: string): string => fileURLToPath(new URL(name, ROOT));

/** Returns what the command prints on a colour terminal. */
async function terminalOutput(words: readonly string[]): Promise<string> {
  const parts: string[] = [];
  const status = await runProgram(words, {
    stdout: { isTTY: true, columns: 90, write: (text: string) => parts.push(text) },
    stderr: process.stderr,
    env: {},
    version: VERSION,
    model,
    execute: threadExecutor(new URL('dist/workers/worker.js', ROOT)),
    interrupted: new AbortController().signal,
    scenarios: path('scenarios'),
  });
  if (status !== 0) throw new Error(`pgherd ${words.join(' ')} exited with ${status}`);
  return parts.join('');
}

/** Converts the escape sequences of `colourStyle` into spans. */
function colouredHtml(text: string): string {
  const [first, ...rest] = escaped(text).split('\x1b[');
  const tag = (_: string, code: string): string =>
    code === '0' ? '</span>' : `<span class="sgr${code}">`;
  return first + rest.map((part) => part.replace(/^(\d+)m/, tag)).join('');
}

const folder = mkdtempSync(join(tmpdir(), 'pgherd-screenshots-'));
const browser = await startBrowser();
try {
  const text = `$ pgherd run ${SCENARIO}\n${await terminalOutput(['run', SCENARIO])}`;
  const terminal = await browser.newPage();
  await terminal.setContent(`<style>${STYLE}</style><pre>${colouredHtml(text)}</pre>`);
  await terminal.locator('pre').screenshot({ path: path(`docs/images/${SCENARIO}.png`) });

  const report = join(folder, 'report.html');
  await terminalOutput(['run', SCENARIO, '--html', report]);
  const { page, problems } = await openPage(browser, pathToFileURL(report).href);
  await page.screenshot({ path: path('docs/images/report.png') });
  if (problems.length > 0) throw new Error(problems.join('\n'));
} finally {
  await browser.close();
  rmSync(folder, { recursive: true });
}
