/** Links in the shipped Markdown lead to files that are shipped too. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { expect, test } from 'vitest';
import { pathsUnder, ROOT } from './helpers/source.ts';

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

test('every link leads to a shipped file and an existing heading', () => {
  const broken = PAGES.flatMap(linksOf).filter(
    ({ to, anchor }) =>
      !SHIPPED.includes(to.split('/')[0]) ||
      !existsSync(join(ROOT, to)) ||
      (anchor !== undefined && !anchorsOf(to).includes(anchor)),
  );
  expect(broken).toEqual([]);
});

test('the README links to every page of the manual', () => {
  const linked = linksOf('README.md').map(({ to }) => to);
  const manual = PAGES.filter((page) => dirname(page) === 'docs');
  expect(manual.filter((page) => !linked.includes(page))).toEqual([]);
});
