import { spawn } from 'node:child_process';
import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { withoutProgress } from '../../scripts/shared/program.ts';
import { temporaryFolder } from '../helpers/folder.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const folder = temporaryFolder();

function start(words: string[]) {
  const entry = join(root, 'test/cli/stub-main.ts');
  return spawn(process.execPath, [entry, ...words], { cwd: root });
}

type Child = ReturnType<typeof start>;

function finished(child: Child) {
  let [out, err] = ['', ''];
  child.stdout.on('data', (data) => {
    out += data;
  });
  child.stderr.on('data', (data) => {
    err += data;
  });
  return new Promise<{ status: number | null; out: string; err: string }>((resolve) => {
    child.on('close', (status) => resolve({ status, out, err: withoutProgress(err) }));
  });
}

function scenario(text: string): string {
  const path = join(folder, 'it.yaml');
  writeFileSync(path, text);
  return path;
}

describe('the process', () => {
  it('runs in threads, prints the report and exits with the status', async () => {
    const file = scenario('runs: {base: {}, other: {verdict: failed}}');
    const { status, out, err } = await finished(start(['run', file, '--jobs', '2']));
    expect(status).toBe(1);
    expect(out).toMatch(/base +other\n +throughput +107\/s +107\/s/);
    expect(err).toBe('');
  });

  it('reads a scenario from standard input', async () => {
    const child = start(['run', '-', '--quiet']);
    child.stdin.end('runs: {base: {verdict: inconclusive}}');
    expect(await finished(child)).toEqual({ status: 3, out: '', err: '' });
  });

  it('exits with 130 on an interrupt and leaves no partial output', async () => {
    const started = join(folder, 'started');
    const file = scenario(`runs: {base: {takes: 60000, touches: ${started}}}`);
    const child = start(['run', file, '--json', join(folder, 'out.json')]);
    const ended = finished(child);
    while (!existsSync(started)) await new Promise((resolve) => setTimeout(resolve, 20));
    child.kill('SIGINT');
    expect(await ended).toEqual({ status: 130, out: '', err: '' });
    expect(readdirSync(folder)).toEqual(['it.yaml', 'started']);
  });

  it('prints the variants that had finished before an interrupt', async () => {
    const started = join(folder, 'second-started');
    const file = scenario(`runs: {quick: {}, endless: {takes: 60000, touches: ${started}}}`);
    const child = start(['run', file, '--jobs', '1', '--json', join(folder, 'out.json')]);
    const ended = finished(child);
    while (!existsSync(started)) await new Promise((resolve) => setTimeout(resolve, 20));
    child.kill('SIGINT');
    const { status, out } = await ended;
    expect(status).toBe(130);
    expect(out).toMatch(/^Unfinished: interrupted after 1 of 2 variants\./);
    expect(out).toMatch(/throughput +107\/s/);
    expect(out).not.toContain('endless');
    expect(readdirSync(folder)).not.toContain('out.json');
  });

  it('exits quietly when its output pipe closes', async () => {
    const variants = Array.from({ length: 400 }, (_, i) => `v${i}: {}`).join(', ');
    const child = start(['run', scenario(`runs: {${variants}}`), '--json', '-']);
    const ended = finished(child);
    child.stdout.once('data', () => child.stdout.destroy());
    expect((await ended).err).toBe('');
  });

  it('rejects bad input without a terminal', async () => {
    const { status, out, err } = await finished(start(['run', 'no-such-scenario']));
    expect([status, out]).toEqual([2, '']);
    expect(err).toContain('no such file, and no bundled scenario of that name');
  });
});
