/** The files of commit 74c2bd89 open whole, and its steps and matches keep their JSON fields. */
import { cpSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { jsonFields, missingFields } from '../../scripts/compatibility/json-fields.ts';
import { MINUTE } from '../../src/kernel/time.ts';
import { planningServer } from '../helpers/planning-server.ts';
import { Workspace } from '../import/harness.ts';
import { load } from '../scenario/support.ts';

const work = new Workspace(planningServer());
cpSync(new URL('v1/74c2bd89/', import.meta.url), work.folder, { recursive: true });

const stored = (name: string) => JSON.parse(work.read(name));

async function readJson(command: string, file: string, ...options: string[]) {
  const { stdout, stderr } = await work.pgherd(command, work.path(file), ...options, '--json', '-');
  expect(stdout, stderr).not.toBe('');
  return JSON.parse(stdout);
}

/** Returns what a scenario on the imported schema says about each statement's parameters. */
function parametersOf(name: string) {
  const set = [`workload.schema=${JSON.stringify(work.read('counters.schema.sql'))}`];
  const { workload } = load(work.read(name), { set, plans: () => undefined }).scenario;
  return Object.fromEntries(workload.fitted.parameters);
}

test("steps repair a cluster by hand, and psql's commands keep their fields", async () => {
  const result = await readJson('run', 'repair.yaml');
  expect(missingFields(jsonFields(stored('repair.json')), result)).toEqual([]);

  const [{ steps, expect: checks }] = result.runs;
  const kindsOf = (all) => all.map(({ kind }) => kind);
  expect(kindsOf(steps)).toEqual(kindsOf(stored('repair.json').runs[0].steps));
  expect(checks.map(({ holds }) => holds)).toEqual([true, true, true, true]);
});

test('an import keeps its table counters and held-out calls, and `verify` its fields', async () => {
  const result = await readJson('verify', 'counters.yaml');
  const released = stored('verified.json');
  expect(missingFields(jsonFields(released), result)).toEqual([]);

  const ofServer = ({ totals: { tables, heldOut } }) =>
    [...tables, ...Object.values(heldOut)].map(({ server }) => server);
  expect(ofServer(result)).toEqual(ofServer(released));
  // The upsert divides its rows in this way only with its `new_key_share`.
  const { server, model } = result.totals.tables.find(({ name }) => name === 'carts');
  expect(Math.abs(model.inserted / server.inserted - 1)).toBeLessThan(0.3);
});

test('a scenario keeps the patterns of its parameters', () => {
  expect(parametersOf('parameters.yaml')).toMatchObject({
    update_users: { unchangedColumns: ['region'] },
    insert_carts: { newKeyShare: 1 },
    insert_jobs: { waitingShares: new Map([['status', 0.8]]) },
  });
});

test('a scenario keeps its faults, its full backups and its checks of availability', async () => {
  const { backups } = load(work.read('keys.yaml')).scenario;
  expect(backups.get('pg1').fullEvery).toBe(7 * 24 * 60 * MINUTE);

  const [{ events, slo }] = (await readJson('run', 'keys.yaml')).runs;
  const times = parse(work.read('keys.yaml')).faults.map(({ at }) => Number.parseFloat(at));
  const injected = events.filter(({ kind }) => kind === 'fault').map(({ t }) => t);
  expect(injected).toEqual(expect.arrayContaining(times));
  expect(slo).toMatchObject([{ holds: true }, { holds: true }]);
});

test('a lost reply breaks the invariant, and the stored remedy prevents that', async () => {
  const invariantsWith = async (...options: string[]) =>
    (await readJson('run', 'duplicate.yaml', ...options)).runs[0].invariants;
  const [remedy] = stored('duplicate.json').remedy.set;
  expect(await invariantsWith()).toMatchObject([{ name: 'noDuplicateCommit', verdict: 'broken' }]);
  expect(await invariantsWith('--set', remedy)).toMatchObject([{ verdict: 'held' }]);
});
