/** The commands of the manual and of the help must work in bash, zsh and PowerShell 5.1 alike. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { pathsUnder, ROOT } from '../../scripts/shared/source.ts';
import { programFor, runProgram } from '../../src/cli/program.ts';
import { stubIo } from '../cli/stub.ts';

/** Each pattern is matched against a command without its comment and its quoted text. */
const UNQUOTED: Readonly<Record<string, RegExp>> = {
  'PowerShell 5.1 has no && or ||': /&|\|\|/,
  'PowerShell has no <': /</,
  'PowerShell does not continue a line with a backslash': /\\/,
  'PowerShell cannot set a variable for one command': /^\w+=/,
  'shells differ on wildcards and brackets': /[*?[\]{}()`]/,
  'PowerShell turns a comma into a space': /(?<!--(?:designs|growth) \S+),/,
  'Windows lacks the program': /(?:^|\| *)(?:awk|cut|export|grep|head|sed|tail|touch|wc)\b/,
};

/** Each pattern is matched against a quoted part of a command. */
const QUOTED: Readonly<Record<string, RegExp>> = {
  'PowerShell 5.1 drops double quotes inside an argument': /^.+".+$/,
  'PowerShell takes ? and : for parts of a variable': /^".*\$\w+[?:]/,
};

const QUOTATION = /'[^']*'|"[^"]*"/g;

/** These commands are typed on the hosts of a cluster. */
const ON_SERVERS = 'docs/reference/running-cluster.md';

function problemsOf(command: string): string[] {
  const unquoted = command.replace(QUOTATION, 'TEXT').replace(/(?:^| )#.*/, '');
  const quoted = command.match(QUOTATION) ?? [];
  return [
    ...Object.keys(UNQUOTED).filter((why) => UNQUOTED[why].test(unquoted)),
    ...Object.keys(QUOTED).filter((why) => quoted.some((part) => QUOTED[why].test(part))),
  ].map((why) => `${command}: ${why}`);
}

/** Returns the lines of a page's shell blocks, and the commands and options in its prose. */
function commandsIn(path: string): string[] {
  const text = readFileSync(join(ROOT, path), 'utf8');
  const blocks = [...text.matchAll(/^```sh\b.*\n([\s\S]*?)^```/gm)];
  const spans = [...text.replace(/^```[\s\S]*?^```/gm, '').matchAll(/`([^`]+)`/g)];
  const inProse = spans
    .map(([, span]) => span.replaceAll('\n', ' '))
    // The synopsis of a command or an option has placeholders in brackets.
    .filter((span) => /^(?:pgherd|npm|npx) |^--\w/.test(span) && !/ [<[][\w=.-]+[>\]]/.test(span));
  return [...blocks.flatMap(([, body]) => body.split('\n')), ...inProse];
}

test.each([
  'npm ci && npm test',
  'helm template -f - < values.yaml',
  'pgherd import a.sql \\',
  'EXHAUSTIVE=1 vitest run',
  'pgherd check *.yaml',
  'pgherd run a.yaml --set a=b,c',
  'pgherd run a.yaml --csv - | cut -f1',
  `jq '.metrics["errors"]'`,
  'pgherd import "$URL?sslmode=prefer"',
])('%s is found out', (command) => {
  expect(problemsOf(command)).toHaveLength(1);
});

test("the manual's commands", () => {
  const pages = pathsUnder('docs').filter((path) => path.endsWith('.md') && path !== ON_SERVERS);
  const commands = ['README.md', 'CONTRIBUTING.md', ...pages].flatMap(commandsIn);
  expect(commands).toContain('pgherd run failover-loss');
  expect(commands.flatMap(problemsOf)).toEqual([]);
});

test('the examples of the help', async () => {
  const io = stubIo();
  await runProgram(['--help'], io);
  for (const command of programFor(io, () => {}).commands)
    await runProgram([command.name(), '--help'], io);
  // Two spaces separate an example from its description.
  const examples = io.stdout.text.match(/(?<=^ {2}\$ ).*?(?= {2}|$)/gm);
  expect(examples).toContain('pgherd run failover-loss');
  expect(examples.flatMap(problemsOf)).toEqual([]);
});

test("the package's scripts need no more than cmd.exe", () => {
  const { scripts } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
  const commands = Object.values<string>(scripts).flatMap((script) => script.split(' && '));
  const isPortable = (command: string) =>
    /^(?:biome|node|npm|tsc|vitest) [\w ./=:-]+$/.test(command);
  expect(commands.filter((command) => !isPortable(command))).toEqual([]);
});
