import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { lexer } from 'marked';
import { describe, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { excerptOf } from '../../scripts/guides/output.ts';
import {
  blocksOf,
  commandsOf,
  fileNameOf,
  folderFor,
  merged,
  PAGES,
  REFERENCE_PAGES,
  textOf,
} from '../../scripts/guides/page.ts';
import { needsServer } from '../../scripts/guides/server.ts';
import { ROOT } from '../../scripts/shared/source.ts';
import { formatProblem, loadScenario } from '../../src/index.ts';
import { filesBeside } from '../../src/plans.ts';
import { examplesOf } from '../../src/site/manual/examples.ts';
import { temporaryFolder } from '../helpers/folder.ts';

const scratch = temporaryFolder();

const isScenario = (value) =>
  ('workload' in value || 'steps' in value) &&
  ['servers', 'clusters', 'design'].some((key) => key in value);

/** Returns the page's scenarios, and each fragment merged into the scenario above it. */
function scenariosOf(text, folder) {
  let last = {};
  return blocksOf(text).flatMap((block) => {
    if (block.kind !== 'yaml') return [];
    const name = fileNameOf(block);
    const yaml = name ? readFileSync(join(folder, name), 'utf8') : block.body;
    const value = parse(yaml);
    if (name?.endsWith('.yml')) return [];
    if (block.options.startsWith('into=')) {
      // A command has written its file, so only `docs.weekly.test.ts` can try it.
      if (!isScenario(last)) return [];
      last = merged(last, value);
      return stringify(last);
    }
    if (!name && !isScenario(value))
      return stringify(block.options === 'replace' ? { ...last, ...value } : merged(last, value));
    last = value;
    return yaml;
  });
}

describe.each(PAGES)('docs/%s.md', (guide) => {
  const text = textOf(guide);

  it('has valid scenarios', () => {
    const folder = folderFor(text, scratch);
    const options = { readFile: filesBeside(join(folder, 'any.yaml')), plans: () => undefined };
    for (const yaml of scenariosOf(text, folder))
      expect.soft(loadScenario(yaml, options).problems?.map(formatProblem), yaml).toBeUndefined();
  });

  it("offers the same scenarios to the site's editor", () => {
    const offered = examplesOf(lexer(text).filter(({ type }) => type === 'code'));
    // The order of keys can change a run, so it is compared too.
    const valuesOf = (yaml) => JSON.stringify(parse(yaml));
    expect([...offered.values()].map((example) => valuesOf(example.text))).toEqual(
      scenariosOf(text, folderFor(text, scratch)).map(valuesOf),
    );
  });

  it('shows output only after a command', () => {
    const shown = commandsOf(text).flatMap(({ outputs }) => outputs);
    expect(blocksOf(text).filter(({ kind }) => kind === 'text')).toEqual(shown);
    expect(shown.filter(({ body }) => body === '')).toEqual([]);
    if (needsServer(text)) expect(shown, "a real server's figures vary").toEqual([]);
  });
});

/** These pages describe nothing that a user can run. */
const WITHOUT_EXAMPLE = ['reference/compatibility'];

describe.each(REFERENCE_PAGES)('docs/%s.md', (page) => {
  const text = textOf(page);

  it.skipIf(WITHOUT_EXAMPLE.includes(page))('runs an example before its first section', () => {
    const [opening] = text.split(/^## /m);
    expect(commandsOf(opening).length).toBeGreaterThan(0);
  });
});

it('the tutorial opens with ten lines, and runs a command after each small addition', () => {
  const blocks = blocksOf(textOf('tutorial'));
  const countLines = ({ body }) => body.trimEnd().split('\n').length;
  expect(isScenario(parse(blocks[0].body))).toBe(true);
  expect(countLines(blocks[0])).toBeLessThanOrEqual(10);
  for (const block of blocks.filter(({ kind }) => kind === 'yaml'))
    expect(countLines(block), block.body).toBeLessThanOrEqual(12);
  expect(blocks.map(({ kind }) => `${kind} `).join('')).toMatch(/^((yaml )?sh text )+$/);
});

it.each(['README.md', 'docs/install.md', 'docs/tutorial.md', 'docs/concepts.md'])(
  '%s shows each output directly under its one command',
  (path) => {
    const text = readFileSync(join(ROOT, path), 'utf8');
    for (const { start } of blocksOf(text).filter(({ kind }) => kind === 'text'))
      expect(text.slice(0, start)).toMatch(/```sh\n(?:npm ci\n)?.+\n```\n\n```text.*\n$/);
  },
);

describe('an excerpt', () => {
  const output = { stdout: 'a\n\nb 1\nc\n\nd\n3 s of real time\n', stderr: 'e\n' };

  it.each([
    ['', 'a\n\nb 1\nc\n\nd\n'],
    ['head=2', 'a\n'],
    ['from="b 1" paragraphs=1', 'b 1\nc\n'],
    ['to=^b', 'a\n\nb 1\n'],
    ['match="a|d"', 'a\nd\n'],
    ['stderr', 'e\n'],
  ])('%s', (options, expected) => expect(excerptOf(output, options)).toBe(expected));

  it.each(['from=z', 'match=z', 'haed=1'])('%s is an error', (options) => {
    expect(() => excerptOf(output, options)).toThrow();
  });
});
