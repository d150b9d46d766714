/** Runs the commands of the manual, each page in an empty folder, and compares their output. */
import { beforeAll, describe, expect, it } from 'vitest';
import { excerptOf, runCommand } from '../scripts/guides/output.ts';
import { commandsOf, folderFor, PAGES, textOf } from '../scripts/guides/page.ts';
import { needsServer, startServer } from '../scripts/guides/server.ts';
import { sampleOf } from '../scripts/tests/sample.ts';
import { temporaryFolder } from './helpers/folder.ts';

const scratch = temporaryFolder();

const commandCount = (guide) => commandsOf(textOf(guide)).length;

describe.each(sampleOf(PAGES.filter(commandCount), 6, commandCount))('docs/%s.md', (guide) => {
  const text = textOf(guide);
  const cwd = folderFor(text, scratch);
  const env = { ...process.env, XDG_CACHE_HOME: scratch };
  beforeAll(async () => {
    if (!needsServer(text)) return;
    const { url, stop } = await startServer();
    env.DATABASE_URL = url;
    return stop;
  });

  it.each(commandsOf(text).map((command) => [command.line, command]))('%s', (_, command) => {
    const output = runCommand(command, cwd, env);
    for (const { body, options } of command.outputs)
      expect(excerptOf(output, options), `run \`npm run docs:output ${guide}\``).toBe(body);
  });
});
