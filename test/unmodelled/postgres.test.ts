/** Each setting is harmless for a reason or a gap, and it is the same wherever it is written. */
import { expect, test } from 'vitest';
import {
  findSetting,
  isSettable,
  POSTGRES_VERSIONS,
  REMOVED_SETTINGS,
  settingNames,
} from '../../src/postgres/guc/settings.ts';
import { loadScenario } from '../../src/run/load.ts';
import { effectOfSetting } from '../../src/sql/script/ignored-settings.ts';
import { POSTGRES_SETTINGS } from '../../src/unmodelled/postgres.ts';

test('the table lists every setting of every version', () => {
  const names = POSTGRES_VERSIONS.flatMap((version) =>
    settingNames(version).filter((name) => isSettable(findSetting(name, version))),
  );
  names.push(...REMOVED_SETTINGS);
  expect(names.filter((name) => !POSTGRES_SETTINGS.has(name.toLowerCase()))).toEqual([]);
});

function kindsOf({ postgresql = {}, sql = '', ...client }) {
  const transactions = { t: `${sql} SELECT abalance FROM pgbench_accounts WHERE aid = 1;` };
  const workload = { transactions, clients: { app: { run: 't', ...client } } };
  const loaded = loadScenario({ postgresql, servers: { pg1: {} }, workload });
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  return loaded.scenario.gaps.map(({ kind, when, factor }) => ({ kind, when, factor }));
}

test.each([
  ['log_statement', 'all', ['work']],
  ['log_statement', 'ddl', []],
  ['temp_file_limit', '1GB', ['errors']],
  ['temp_file_limit', '-1', []],
  ['jit_above_cost', '10', ['work']],
  ['jit_above_cost', '-1', []],
  ['TimeZone', 'UTC', []],
  ['session_replication_role', 'replica', ['overstated']],
  ['session_replication_role', 'origin', []],
  ['pgaudit.log', 'all,-read,-misc,-function,-write', []],
  ['pgaudit.log', 'ddl,READ', ['work']],
  ['app.tenant', '7', []],
])('%s = %s leaves %j in a section, in options and in SET', (name, value, kinds) => {
  const inSection = kindsOf({ postgresql: { [name]: value } });
  expect(inSection.map(({ kind }) => kind)).toEqual(kinds);
  expect(kindsOf({ options: `-c ${name}=${value}` })).toEqual(inSection);
  expect(kindsOf({ sql: `SET ${name} = '${value}';` })).toEqual(inSection);
  expect(kindsOf({ sql: `SELECT set_config('${name}', '${value}', true);` })).toEqual(inSection);
});

test('an unknown setting is a gap, except as a variable of a session', () => {
  expect(kindsOf({ postgresql: { 'invented.knob': 1 } })).toHaveLength(1);
  expect(kindsOf({ postgresql: { version: 25, invented_knob: 1 } })).toHaveLength(1);
  const shown = 'name,setting\nwork_mem,4MB\ninvented_knob,1\n';
  expect(kindsOf({ postgresql: shown })).toHaveLength(1);
  expect(kindsOf({ sql: 'SET invented.knob = 1;' })).toEqual([]);
});

test.each([
  ["pg_stat_statements, '$libdir/postgis-3', vectors.so", 'none'],
  ['pg_stat_statements,invented', 'work'],
])('the libraries %s leave the gap %s', (list, gap) => {
  expect(effectOfSetting('shared_preload_libraries', list).gap).toBe(gap);
});
