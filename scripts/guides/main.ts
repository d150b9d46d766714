/** `npm run docs:output [PAGE...]` rewrites the output that the manual shows. */
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { build } from '../tests/compile.ts';
import { excerptOf, runCommand } from './output.ts';
import { commandsOf, folderFor, PAGES, pathOf, textOf } from './page.ts';
import { needsServer } from './server.ts';

/** Rewrites the page's blocks. A command that fails is reported, and its blocks stay. */
function refresh(guide: string, scratch: string): void {
  const text = textOf(guide);
  if (needsServer(text)) return;
  const cwd = folderFor(text, scratch);
  let written = '';
  let copied = 0;
  for (const command of commandsOf(text)) {
    try {
      const began = performance.now();
      const output = runCommand(command, cwd);
      const seconds = Math.round((performance.now() - began) / 1000);
      process.stdout.write(`${guide}: ${seconds} s: ${command.line}\n`);
      for (const { start, body, options } of command.outputs) {
        written += text.slice(copied, start) + excerptOf(output, options);
        copied = start + body.length;
      }
    } catch (error) {
      fail(guide, (error as Error).message);
    }
  }
  const refreshed = written + text.slice(copied);
  if (textOf(guide) !== text)
    fail(guide, 'the page changed while its commands ran; refresh it again');
  else if (refreshed !== text) writeFileSync(pathOf(guide), refreshed);
}

function fail(guide: string, why: string): void {
  process.stderr.write(`docs/${guide}.md: ${why}\n`);
  process.exitCode = 1;
}

build();
const named = process.argv.slice(2).map((page) => page.replace(/^docs\/|\.md$/g, ''));
using scratch = mkdtempDisposableSync(join(tmpdir(), 'pgherd-docs-'));
for (const guide of named.length > 0 ? named : PAGES) refresh(guide, scratch.path);
