import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { filesBeside, loadScenarioFile, plansFor } from '../../../src/plans.ts';
import { formatProblem, type Loaded, loadScenario } from '../../../src/run/index.ts';
import { temporaryFolder } from '../../helpers/folder.ts';
import { planningServer } from '../../helpers/planning-server.ts';

const server = planningServer();
const folder = temporaryFolder();
const path = join(folder, 'notes.yaml');
const TEXT = `servers: {pg1: {}}
workload:
  schema: {file: sql/schema.sql}
  statistics: {notes: {rows: 5000}}
  transactions: {read: {file: sql/read.sql}}
  clients: {app: {count: 1, run: read, connect: pg1}}
`;
mkdirSync(join(folder, 'sql'));
writeFileSync(path, TEXT);
writeFileSync(join(folder, 'sql/schema.sql'), 'CREATE TABLE notes (id bigint PRIMARY KEY);');
writeFileSync(join(folder, 'sql/read.sql'), 'SELECT * FROM notes WHERE id = $1;');

afterEach(() => vi.unstubAllEnvs());

const rowsOf = (loaded: Loaded) =>
  loaded.ok
    ? loaded.scenario.workload.plans?.facts['notes']?.rows
    : loaded.problems.map(formatProblem).join('\n');

async function loadWithRows(rows: string): Promise<Loaded> {
  const start = async () => ({ ...server(), close: async () => {} });
  const options = { readFile: filesBeside(path), set: [`workload.statistics.notes.rows=${rows}`] };
  const plans = await plansFor(TEXT, { folders: [], keep: join(folder, 'kept'), start }, options);
  return loadScenario(TEXT, { ...options, plans });
}

test('loadScenarioFile reads the files beside a scenario and plans it', async () => {
  vi.stubEnv('XDG_CACHE_HOME', join(folder, 'cache'));
  expect(rowsOf(await loadScenarioFile(path))).toBe(5000);
});

test('loadScenarioFile rejects a missing scenario and locates a missing file', async () => {
  await expect(loadScenarioFile(join(folder, 'none.yaml'))).rejects.toThrow();
  const other = join(folder, 'other.yaml');
  writeFileSync(other, TEXT.replace('schema.sql', 'lost.sql'));
  expect(rowsOf(await loadScenarioFile(other))).toMatch(/other\.yaml:3:\d+: .*lost\.sql/);
});

test('plansFor plans the scenario as its options change it', async () => {
  expect(rowsOf(await loadWithRows('70'))).toBe(70);
});

test('a table that no disk holds is refused before it is planned', async () => {
  expect(rowsOf(await loadWithRows('1000000000000000'))).toContain('must be at most');
  expect(rowsOf(await loadWithRows('10000000000000'))).toContain('the limit is 16 TB');
});
