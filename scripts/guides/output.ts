/** Runs a guide's command, and selects the part of its output that a block shows. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { PGHERD, UNCACHED } from '../shared/program.ts';
import { ROOT } from '../shared/source.ts';
import { type Command, merged } from './page.ts';

export interface Output {
  readonly stdout: string;
  readonly stderr: string;
}

/** Lines that depend on the speed of the host. */
const HOST_DEPENDENT = /real time|estimated run time|^progress: /;

/** Runs the command in `cwd` with the package installed. Throws on an unexpected exit status. */
export function runCommand(command: Command, cwd: string, env = process.env): Output {
  const { line, status, edits } = command;
  for (const { file, yaml } of edits) {
    const path = join(cwd, file);
    writeFileSync(path, stringify(merged(parse(readFileSync(path, 'utf8')), parse(yaml))));
  }
  if (!existsSync(join(cwd, 'node_modules'))) {
    mkdirSync(join(cwd, 'node_modules'));
    symlinkSync(ROOT, join(cwd, 'node_modules/pgherd'));
  }
  const script = `node() { "$NODE" "$@"; }\npgherd() { node "$PGHERD" "$@"; }\n${line}`;
  const ran = spawnSync('bash', ['-o', 'pipefail', '-c', script], {
    cwd,
    encoding: 'utf8',
    env: {
      PGHERD,
      ...UNCACHED,
      ...env,
      NODE: process.execPath,
      FORCE_COLOR: undefined,
      COLUMNS: undefined,
    },
  });
  if (ran.status === status) return ran;
  throw new Error(`${line}\nexited with ${ran.status}, not ${status}\n${ran.stdout}${ran.stderr}`);
}

const SELECTORS: Record<string, (lines: string[], value: string) => string[]> = {
  from: (lines, pattern) => lines.slice(indexOf(lines, pattern)),
  to: (lines, pattern) => lines.slice(0, indexOf(lines, pattern) + 1),
  match: (lines, pattern) => lines.filter((line) => new RegExp(pattern).test(line)),
  head: (lines, count) => lines.slice(0, Number(count)),
  fields: (lines, count) => lines.map((line) => line.split(',', Number(count)).join(',')),
  paragraphs: (lines, count) =>
    lines.join('\n').split('\n\n').slice(0, Number(count)).join('\n\n').split('\n'),
};

function indexOf(lines: readonly string[], pattern: string): number {
  const index = lines.findIndex((line) => new RegExp(pattern).test(line));
  if (index < 0) throw new Error(`no line matches "${pattern}" in:\n${lines.join('\n')}`);
  return index;
}

/** Applies the selectors of a `text` block in order. Throws if they leave nothing. */
export function excerptOf(output: Output, options: string): string {
  const selectors = [...options.matchAll(/(\w+)(?:=(?:"([^"]*)"|(\S+)))?/g)];
  const whole = selectors.some(([word]) => word === 'stderr') ? output.stderr : output.stdout;
  let lines = whole
    .split('\n')
    .filter((line) => !HOST_DEPENDENT.test(line))
    .map((line) => line.trimEnd());
  for (const [, name, quoted, bare] of selectors) {
    if (name === 'stderr') continue;
    if (!(name in SELECTORS)) throw new Error(`"${name}" is not a selector of output`);
    lines = SELECTORS[name](lines, quoted ?? bare);
  }
  const excerpt = lines.join('\n').replace(/^\n+|\n+$/g, '');
  if (excerpt === '') throw new Error(`"${options}" selects nothing from:\n${whole}`);
  return `${excerpt}\n`;
}
