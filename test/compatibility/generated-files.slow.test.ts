/** The imports, counterexamples and saved scenarios of commit b6086cd7 still open whole. */
import { spawnSync } from 'node:child_process';
import { appendFileSync, cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { jsonFields, missingFields } from '../../scripts/compatibility/json-fields.ts';
import { PGHERD } from '../../scripts/shared/program.ts';
import { temporaryFolder } from '../helpers/folder.ts';

const DRILL = 'drill ledger.yaml --failure partition:node1 --moments 1 --rpo 0 --save .';

const folder = temporaryFolder();
cpSync(new URL('v1/b6086cd7/', import.meta.url), folder, { recursive: true });
const stored = (name: string) => JSON.parse(readFileSync(join(folder, name), 'utf8'));

/** Runs a command in a copy of the stored files, checks its status, and returns its output. */
function pgherd(line: string, expectedStatus: number): { stdout: string; stderr: string } {
  const env = { ...process.env, XDG_CACHE_HOME: folder };
  const options = { cwd: folder, env, encoding: 'utf8', maxBuffer: 2 ** 26 } as const;
  const output = spawnSync(process.execPath, [PGHERD, ...line.split(' '), '--json', '-'], options);
  expect(output.status, output.stderr).toBe(expectedStatus);
  return output;
}

const run = (line: string, status: number) =>
  JSON.parse(pgherd(`run ${line}`, status).stdout).runs[0];

test('an import from a log runs the loops of the scripts in its folder', () => {
  const { metrics, statements } = run('logged.yaml --set duration=60s', 0);
  expect(metrics.errors).toBe(0);
  const calls = (start: string): number =>
    statements.reduce((sum, each) => sum + (each.query.startsWith(start) ? each.calls : 0), 0);
  // Each logged transaction had one update, and from two to six of these lookups.
  expect(calls('SELECT scans') / calls('UPDATE')).toBeCloseTo(4, 0);
});

test("a counterexample for a user's agent still has its split brain", () => {
  const { invariants } = run('found.yaml --agent naive.ts', 1);
  expect(invariants).toMatchObject([{ name: 'noSplitBrain', verdict: 'broken' }]);
});

test('a counterexample for a check still fails it', () => {
  expect(run('slow.yaml', 1).slo).toMatchObject([{ text: 'outage.write<5s', holds: false }]);
});

test('a saved design keeps the items of its bill, with backups and reserved prices', () => {
  const items = ({ bill }) => bill.map(({ subject, priceKey }) => `${subject} ${priceKey}`);
  const [{ figures }] = stored('application.json').designs;
  expect(items(run('single.yaml --base-only', 0))).toEqual(items(figures));
});

test('the checksum of a saved failure shows an edit', () => {
  const edited = join(folder, 'edited', 'partition-node1.yaml');
  cpSync(new URL('v1/b6086cd7/partition-node1.yaml', import.meta.url), edited);
  appendFileSync(edited, '# my note\n');
  expect(pgherd(`${DRILL}/edited`, 2).stderr).toContain('was edited');
});

test('the drill of an imported cluster keeps its fields, and gives remedies for its files', () => {
  const { stdout } = pgherd(DRILL, 1);
  expect(missingFields(jsonFields(stored('drill.json')), JSON.parse(stdout))).toEqual([]);
  expect(stdout).toContain('patronictl -c patroni.yml edit-config');
});
