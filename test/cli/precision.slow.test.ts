import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { PGHERD } from '../../scripts/shared/program.ts';
import { temporaryFolder } from '../helpers/folder.ts';

const folder = temporaryFolder();

for (const rate of [200, 400]) {
  const clients = `{app: {count: 4, rate: ${rate}/s, run: select-only}}`;
  const text = `duration: 1h\nservers: {pg1: {}}\nworkload: {clients: ${clients}}`;
  writeFileSync(join(folder, `${rate}.yaml`), `name: at-${rate}\n${text}`);
}

function pgherd(command: string) {
  const words = [PGHERD, ...command.split(' ')];
  return spawnSync(process.execPath, words, { cwd: folder, encoding: 'utf8' });
}

test('compare --precision ends every run early, near its arrival rate', () => {
  const { status, stdout } = pgherd(
    'compare 200.yaml 400.yaml --seeds 2 --jobs 1 --precision 5% --json -',
  );
  expect(status).toBe(0);
  const { runs } = JSON.parse(stdout);
  expect(runs).toHaveLength(4);
  for (const { variant, precision, metrics } of runs) {
    expect(precision.status).toBe('reached');
    expect(precision.stoppedAtSeconds).toBeLessThan(600);
    const rate = Number(variant.slice('at-'.length));
    expect(Math.abs(metrics['throughput.tps'] / rate - 1)).toBeLessThan(0.1);
  }
});

test('--fast cannot be combined with --precision', () => {
  const { status, stdout, stderr } = pgherd('run 200.yaml --fast --precision 5%');
  expect({ status, stdout }).toEqual({ status: 2, stdout: '' });
  expect(stderr).toMatch(/--fast.*--precision|--precision.*--fast/);
});
