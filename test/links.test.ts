/** Links in the shipped Markdown lead to shipped files, and the source names only real pages. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { expect, test } from 'vitest';
import { pathsUnder, ROOT } from '../scripts/shared/source.ts';

const read = (path) => readFileSync(join(ROOT, path), 'utf8');
const SHIPPED = [...JSON.parse(read('package.json')).files, 'README.md', 'LICENSE'];
const PAGES = ['README.md', 'CHANGELOG.md', ...pathsUnder('docs', 'reports')].filter((path) =>
  path.endsWith('.md'),
);

const anchorsOf = (page) =>
  [...read(page).matchAll(/^#+ (.*)$/gm)].map(([, heading]) =>
    heading
      .toLowerCase()
      .replace(/[^\w -]/g, '')
      .replaceAll(' ', '-'),
  );

function linksOf(page) {
  return [...read(page).matchAll(/\]\((?!https?:)([^)#\s]*)(?:#([^)]+))?\)/g)].map(
    ([, path, anchor]) => ({ page, anchor, to: path ? posix.join(dirname(page), path) : page }),
  );
}

const isBroken = ({ to, anchor }) =>
  !existsSync(join(ROOT, to)) || (anchor !== undefined && !anchorsOf(to).includes(anchor));

test('every link leads to a shipped file and an existing heading', () => {
  const broken = PAGES.flatMap(linksOf).filter(
    (link) => !SHIPPED.includes(link.to.split('/')[0]) || isBroken(link),
  );
  expect(broken).toEqual([]);
});

test('the contents link to every page of the manual', () => {
  const linked = ['docs/README.md', ...linksOf('docs/README.md').map(({ to }) => to)];
  const manual = PAGES.filter((page) => dirname(page) === 'docs');
  expect(manual.filter((page) => !linked.includes(page))).toEqual([]);
});

const SOURCES = [
  'CONTRIBUTING.md',
  ...pathsUnder('src', 'test', 'bench', 'scripts', 'validation', 'scenarios'),
].filter((path) => !path.includes('/node_modules/'));

test('links beside the source lead to existing files and headings', () => {
  const pages = SOURCES.filter((path) => path.endsWith('.md'));
  expect(pages.flatMap(linksOf).filter(isBroken)).toEqual([]);
});

/** Code that cites the docs folder of the project that it models. */
const CITES_OTHERS = /^src\/(ha\/orchestrator|storage\/neon)\/.*\.ts$/;
const MENTION = /(?<![\w/])(docs\/(?:reference\/)?[\w-]+\.md)(?:#([\w-]+))?/g;

test('pages that messages, comments and scenarios name exist', () => {
  const mentions = SOURCES.filter((path) => /\.(ts|md|yaml)$/.test(path))
    .filter((path) => !CITES_OTHERS.test(path))
    .flatMap((page) =>
      [...read(page).matchAll(MENTION)].map(([, to, anchor]) => ({ page, to, anchor })),
    );
  expect(mentions.length).toBeGreaterThan(0);
  expect(mentions.filter(isBroken)).toEqual([]);
});
