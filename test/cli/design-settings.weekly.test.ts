/** `--set` for a design's section is validated against the wired design, and takes effect there. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../helpers/folder.ts';
import { pgherdInProcess } from '../helpers/in-process.ts';

const folder = temporaryFolder();

const SYNCHRONOUS = 'cloudnative_pg.postgresql.synchronous';
const APPLICATION = ['--load', '50/s', '--data', '10GB'];

async function compare(designs: string, set: string[], question = APPLICATION) {
  const words = ['compare', ...question, '--designs', designs, '--estimate', '--json', '-'];
  const options = set.flatMap((each) => ['--set', each]);
  const { status, out, err } = await pgherdInProcess([...words, '--jobs', '1', ...options]);
  return { status, err, ...(out && JSON.parse(out)) };
}

const droppedIn = ({ codedWarnings = [] }) =>
  codedWarnings.filter(({ code }) => code === 'set-conflict').map(({ text }) => text);

test('a setting whose map the design lacks equals the addition that has it', async () => {
  const latencyOf = ({ designs }) => designs[0].figures.commitLatency;
  const set = await compare('cloudnative-pg', [`${SYNCHRONOUS}.number=1`]);
  expect(droppedIn(set)).toEqual([]);
  expect(latencyOf(set)).toEqual(latencyOf(await compare('cloudnative-pg+sync', [])));
  expect(latencyOf(set)).not.toEqual(latencyOf(await compare('cloudnative-pg', [])));
});

test.each([
  ['cloudnative-pg', `${SYNCHRONOUS}.number=3`, 'other instances (2)'],
  ['cloudnative-pg+pair', `${SYNCHRONOUS}.number=2`, 'other instances (1)'],
  ['rds,patroni', 'patroni.tll=60', 'ttl'],
  ['patroni', 'servers.pg9.zone=a', 'pg9 is not a server'],
])('%s refuses --set %s', async (designs, option, why) => {
  const { status, err } = await compare(designs, [option]);
  expect([status, err]).toEqual([2, expect.stringContaining(why)]);
  expect(err).toMatch(/^--set:/);
});

test.each([
  ['patroni', 'servers.pg3.tags.nosync=true'],
  ['patroni', 'haproxy={inter: 1s}'],
  ['patroni', 'fencing=null'],
  ['patroni+pooler', 'pgbouncer.writes.default_pool_size=7'],
  ['cloudnative-pg+replica', `${SYNCHRONOUS}.number=3`],
])('%s takes --set %s', async (design, option) => {
  const answer = await compare(design, [option]);
  expect(answer.designs[0].figures).not.toBeNull();
  expect(droppedIn(answer)).toEqual([]);
});

test("a setting does not turn one of a vendor's designs into another", async () => {
  const answer = await compare('aurora,aurora-serverless', ['aurora.serverless.min=2']);
  expect(droppedIn(answer)).toEqual([expect.stringMatching(/^`?aurora`?: .*serverless\.min,/)]);
});

test("a scenario's own single server does not decide what a design accepts", async () => {
  const file = join(folder, 'one.yaml');
  const clients = { app: { count: 2, rate: '20/s', run: 'simple-update' } };
  const workload = { pgbench: { scale: 1 }, clients };
  writeFileSync(file, JSON.stringify({ duration: '20s', servers: { db: {} }, workload }));
  const answer = await compare('cloudnative-pg', [`${SYNCHRONOUS}.number=2`], [file]);
  expect(answer.designs[0].figures).not.toBeNull();
  expect(droppedIn(answer)).toEqual([]);
});
