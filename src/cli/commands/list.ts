import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { shorten } from '../../report/style.ts';
import { EXIT, type ExitStatus } from '../exit.ts';
import { bundledScenarios } from '../files.ts';
import type { Io } from '../io.ts';
import { styleFor } from '../terminal.ts';

/** `pgherd list`: the bundled scenarios with their titles. */
export async function listCommand(io: Io): Promise<ExitStatus> {
  const bundled = bundledScenarios(io.scenarios);
  const width = Math.max(0, ...[...bundled.keys()].map((name) => name.length));
  const style = styleFor(io.stdout, io.env);
  for (const [name, file] of bundled) {
    const title = titleIn(readFileSync(file, 'utf8'));
    const room = io.stdout.isTTY ? style.width - width - 2 : title.length;
    io.stdout.write(`${style.strong(name.padEnd(width))}  ${shorten(title, room)}\n`);
  }
  return EXIT.held;
}

/** Parses only the title, because loading every scenario takes seconds. */
function titleIn(text: string): string {
  const [entry = ''] = /^title:.*(\n[ \t]+.*)*/m.exec(text) ?? [];
  return String(parse(entry)?.title ?? '');
}
