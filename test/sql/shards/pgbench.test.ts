import { describe, expect, it } from 'vitest';
import type { Keys } from '../../../src/postgres/protocol/statement.ts';
import { loadScenario } from '../../../src/run/load.ts';
import { scriptRefusals, tablesOf } from '../../../src/scenario/scripts.ts';
import { shardedText, statementsOf, tasksOf } from './sharded.ts';

const distribute = {
  pgbench_accounts: 'aid',
  pgbench_history: 'aid',
  pgbench_tellers: 'tid',
  pgbench_branches: 'reference',
};

function load(script: string | object, given: object = distribute) {
  return loadScenario(shardedText({ pgbench: { scale: 4 }, distribute: given }, script));
}

function scenarioOf(script: string | object) {
  const loaded = load(script);
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  return loaded.runs[0]!.scenario;
}

describe("pgbench's tables, distributed", () => {
  it('are divided among the workers, and reference tables are whole', () => {
    const scenario = scenarioOf('SELECT 1;');
    const rows = (name: string) =>
      tablesOf(scenario, scenario.servers.get(name)!).map((table) => table.rows);
    expect(rows('w1').slice(0, 2)).toEqual([200_000, 4]);
    expect(rows('coord')).toEqual([0, 4, 0, 0]);
  });

  it('route tpcb-like by its keys', () => {
    const all = statementsOf(scenarioOf({ builtin: 'tpcb-like' }));
    const account = all[1]!.key;
    expect(all.map(({ route }) => route && [route.kind, route.writes, ...route.values])).toEqual([
      undefined,
      ['values', true, account],
      ['values', false, account],
      ['values', true, all[3]!.key],
      ['reference', true],
      ['values', true, account],
      undefined,
    ]);
  });

  it('route an INSERT by the value of its column', () => {
    const script = '\\set a 77\nINSERT INTO pgbench_history (tid, aid) VALUES (1, :a), (2, 9);';
    const [insert] = statementsOf(scenarioOf(script));
    expect(insert!.route!.values).toEqual([77, 9]);
    const task = insert!.route!.task(insert!, { shard: 3, values: [9] });
    expect(task.details!.rows).toMatchObject({ list: { length: 1 } });
  });

  it('give each shard of a node its own part of a range', () => {
    const script = 'UPDATE pgbench_accounts SET abalance = 0 WHERE aid BETWEEN 5 AND 104;';
    const ranges = tasksOf(statementsOf(scenarioOf(script))[0]!).map(
      ({ details }) => details!.rows as Extract<Keys, { kind: 'range' }>,
    );
    expect(ranges.reduce((sum, { first, last }) => sum + last - first + 1, 0)).toBe(100);
    for (const at of [0, 2, 4]) expect(ranges[at]!.last).toBeLessThan(ranges[at + 2]!.first);
  });

  it.each([
    ['SELECT * FROM pgbench_accounts WHERE aid IN (1, 2) FOR UPDATE;', 'FOR UPDATE/SHARE'],
    ['INSERT INTO pgbench_history (tid) VALUES (1);', 'without a partition column value'],
    ['CREATE UNIQUE INDEX ON pgbench_accounts (bid);', 'unique indexes on non-partition'],
  ])('reject %s', (script, words) => {
    expect(scriptRefusals(scenarioOf(script))[0]?.why).toContain(words);
  });

  it.each([
    [{ pgbench_accounts: 'bid' }, 'cannot create constraint on \\"pgbench_accounts\\"'],
    [{ pgbench_accounts: 'id' }, 'column \\"id\\" of relation'],
    [{ accounts: 'aid' }, 'relation \\"accounts\\" does not exist'],
  ])('reject the distribution %j', (given, words) => {
    const loaded = load('SELECT 1;', given);
    expect(JSON.stringify(loaded.ok || loaded.problems)).toContain(words);
  });
});
