/** The date of a design review, and the bill and the names that a comparison prints. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readReviewDate } from '../../src/cli/compare/review-date.ts';
import { temporaryFolder } from '../helpers/folder.ts';
import { BUNDLED, pgherdInProcess } from '../helpers/in-process.ts';

const folder = temporaryFolder();

const [PAGE, JSON_FILE] = [join(folder, 'review.html'), join(folder, 'review.json')];
const QUESTION = ['compare', '--designs', 'rds,rds-multi-az', '--load', '50/s', '--estimate'];
const OUTPUTS = ['--bill', '--html', PAGE, '--json', JSON_FILE];

const ask = (epoch: string) =>
  pgherdInProcess([...QUESTION, ...OUTPUTS], BUNDLED, { env: { SOURCE_DATE_EPOCH: epoch } });

async function outputsAt(epoch: string) {
  const { status, out, err } = await ask(epoch);
  expect(status, err).toBe(0);
  return { out, page: readFileSync(PAGE, 'utf8'), json: readFileSync(JSON_FILE, 'utf8') };
}

test('the date changes nothing but itself, and only in the page', async () => {
  const early = await outputsAt('0');
  const late = await outputsAt('1000000000');
  expect(early.page).toContain('<time>1970-01-01</time>');
  expect(late).toEqual({ ...early, page: early.page.replace('1970-01-01', '2001-09-09') });
});

test.each([undefined, ''])('with SOURCE_DATE_EPOCH %j, the date is the present', (epoch) => {
  const before = Date.now();
  expect(Number(readReviewDate(epoch))).toBeGreaterThanOrEqual(before);
});

test.each(['2027-01-04', '-1', '1800000000000'])('the epoch %s is refused', async (epoch) => {
  const { status, err } = await ask(epoch);
  expect([status, err]).toEqual([2, expect.stringContaining('seconds since 1970')]);
});

test('--bill prints the items of the recommended design, which add up to its cost', async () => {
  const { out, json } = await outputsAt('0');
  const { designs, recommendation } = JSON.parse(json);
  const { name, figures } = designs.find((each) => each.name === recommendation.design);
  const table = out.split('\n\n').find((each) => each.startsWith(`monthly bill of \`${name}\``));
  const amounts = [...table.matchAll(/\$([\d.]+)$/gm)].map(([, dollars]) => Number(dollars));
  expect(amounts.pop()).toBeCloseTo(figures.monthly, 1);
  expect(amounts.reduce((sum, each) => sum + each)).toBeCloseTo(figures.monthly, 1);
  expect(out).toContain('price keys and sources');
});

test.each([
  [['one'], ['one', 'busy']],
  [
    ['one', 'two'],
    ['one', 'one/busy', 'two', 'two/busy'],
  ],
])('the files %j as written, with a variant, have the columns %j', async (names, columns) => {
  const files = names.map((name) => {
    const file = join(folder, `${name}.yaml`);
    writeFileSync(
      file,
      `name: ${name}
duration: 2s
warmup: 0s
servers: {pg1: {}}
workload: {pgbench: {scale: 1}, clients: {app: {count: 1, rate: 5/s, run: select-only}}}
variants: {busy: {set: {workload.clients.app.rate: 10/s}}}`,
    );
    return file;
  });
  const options = ['--as-written', '--no-availability', '--variant', 'busy', '--json', '-'];
  const { out } = await pgherdInProcess(['compare', ...files, ...options]);
  expect(JSON.parse(out).designs.map(({ name }) => name)).toEqual(columns);
});
