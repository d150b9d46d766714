/** `pgherd size` as a process: its files, exit statuses and independence of `--jobs`. */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { PGHERD } from '../../scripts/shared/program.ts';
import { temporaryFolder } from '../helpers/folder.ts';

const cwd = temporaryFolder();

writeFileSync(
  join(cwd, 'shop.yaml'),
  `name: shop
duration: 5s
hardware:
  db: {instance: m7g.large} # guessed
servers: {pg1: {}}
workload:
  pgbench: {scale: 1}
  clients: {app: {count: 2, rate: 5/s, run: select-only, connect: pg1}}
slo: [latency.p99 < 1s]
size: {instances: [m7g.large, m7g.medium]}
variants:
  larger: {set: {size.instances: m7g.xlarge}}
`,
);

function size(...words: string[]) {
  const command = [PGHERD, 'size', 'shop.yaml', ...words];
  return spawnSync(process.execPath, command, { cwd, encoding: 'utf8' });
}

const read = (name: string) => readFileSync(join(cwd, name), 'utf8');

test('the result does not depend on --jobs, and the winner is written', () => {
  const one = size('--jobs', '1', '--json', '-', '--html', 'shop.html');
  expect(one.status).toBe(0);
  expect(size('--jobs', '2', '--json', '-').stdout).toBe(one.stdout);
  expect(JSON.parse(one.stdout)).toMatchObject({
    winner: { choice: { instance: 'm7g.medium' } },
    ladder: { first: 'today' },
    written: 'shop-sized.yaml',
  });
  expect(read('shop-sized.yaml')).toContain('instance: m7g.medium');
  expect(JSON.parse(one.stdout).warnings[0]).toContain('hardware is a guess');
  expect(read('shop.html')).toContain('no scaling step (such as pooling or sharding) is needed');
});

test('--out replaces another file only with --force, and never the input', () => {
  writeFileSync(join(cwd, 'notes.yaml'), 'mine');
  expect(size('--out', 'notes.yaml').status).toBe(2);
  expect(read('notes.yaml')).toBe('mine');
  expect(size('--out', 'shop.yaml', '--force').status).toBe(2);
  expect(size('--out', 'notes.yaml', '--force', '--variant', 'larger').status).toBe(0);
  expect(read('notes.yaml')).toContain('instance: m7g.xlarge');
});

test('without a winner it exits with 1 and writes no scenario', () => {
  const { status, stdout } = size('--slo', 'latency.p99 < 1us', '--out', 'no.yaml', '--no-ladder');
  expect(status).toBe(1);
  expect(stdout).toContain('closest candidate');
  expect(existsSync(join(cwd, 'no.yaml'))).toBe(false);
});
