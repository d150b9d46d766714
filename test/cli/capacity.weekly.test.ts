import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { PGHERD, withoutProgress } from '../../scripts/shared/program.ts';
import type { CapacityReport } from '../../src/studies/capacity/result.ts';
import { temporaryFolder } from '../helpers/folder.ts';

const folder = temporaryFolder();

const NAPS = `duration: 30s
servers: {pg1: {}}
workload:
  pgbench: {scale: 1}
  transactions: {nap: {script: "SELECT 1;\\n\\\\sleep 100 ms\\n"}}
  clients: {app: {count: 2, rate: 10/s, run: nap, connect: pg1}}
`;

function capacity(text: string, ...args: string[]) {
  writeFileSync(join(folder, 'my.yaml'), text);
  const command = [PGHERD, 'capacity', 'my.yaml', ...args];
  return spawnSync(process.execPath, command, { cwd: folder, encoding: 'utf8' });
}

test('variants give the same JSON for any --jobs, and exit 1 if one fails today', () => {
  const text = `${NAPS}variants: {heavy: {set: {workload.clients.app.rate: 40/s}}}\n`;
  const [one, two] = ['1', '2'].map((jobs) => capacity(text, '--json', '-', '--jobs', jobs));
  expect(one!.status).toBe(1);
  expect(withoutProgress(one!.stderr)).toMatch(
    /^warning: .*rate: cannot be reached .*\(in heavy\)\n$/,
  );
  expect(two!.stdout).toBe(one!.stdout);
  const { variants } = JSON.parse(one!.stdout) as CapacityReport;
  expect(variants.map(({ today }) => today.passes)).toEqual([true, false]);
});

test('exits 3 if no check can be judged in a window', () => {
  const { status, stdout } = capacity(NAPS, '--slo', 'outage.write < 5s', '--jobs', '1');
  expect(stdout).toContain('undecided: outage.write < 5s');
  expect(status).toBe(3);
});

test('points to the clients of a scenario that has only a scheduled job', () => {
  const { status, stderr } = capacity(NAPS.replace('count: 2, rate: 10/s', 'count: 1, every: 5s'));
  expect(withoutProgress(stderr)).toMatch(/^my\.yaml:6:3: .*no load to multiply/);
  expect(status).toBe(2);
});
