/** An import has the CPU time per call of its busiest measured load, and extrapolates nothing. */
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { planningServer } from '../helpers/planning-server.ts';
import { Workspace } from './harness.ts';

const work = new Workspace(planningServer());
const TABLES = ['sessions', 'users', 'members', 'teams', 'roles'];
const CPU = 0.075;

const lookup = (table, id) => `SELECT name FROM ${table} WHERE id = ${id}`;
const schema = work.write(
  'app.sql',
  TABLES.map((table) => `CREATE TABLE ${table} (id bigint PRIMARY KEY, name text);`).join('\n'),
);
const counters = { calls: 3000, total_exec_time: 120, rows: 3000, shared_blks_hit: 9000 };
const top = work.write(
  'top.json',
  JSON.stringify(TABLES.map((table) => ({ query: lookup(table, '$1'), ...counters }))),
);

/** Returns the log of 50 requests a second, each with five lookups in a row. */
function logOf(hasBegin) {
  const requests = Array.from({ length: 300 }, (_, n) => {
    const lookups = TABLES.map((table, i) => lookup(table, 1 + ((n * 7919 + i * 4729) % 100_000)));
    const at = new Date(Date.UTC(2025, 2, 4) + 20 * n).toISOString().replace(/[TZ]/g, ' ');
    const texts = hasBegin ? ['BEGIN', ...lookups, 'COMMIT'] : lookups;
    return texts.map((text) => `${at}UTC [${811 + (n % 8)}] LOG:  statement: ${text}\n`);
  });
  return requests.flat().join('');
}

async function imported(name, hasBegin, ...more) {
  const { status, stderr } = await work.pgherd(
    ...['import', schema, top, work.write('app.log', logOf(hasBegin)), '-o', work.path(name)],
    ...['--period', '60s', '--cores', '1', '--cpu', `${100 * CPU}%`, ...more],
  );
  expect(status, stderr).toBe(0);
  return name;
}

/** Offers `factor` times the load. Returns the multiple that was carried, and the utilization. */
async function runAt(name, factor) {
  const rate = Number.parseFloat(parse(work.read(name)).workload.clients.app.rate);
  const set = ['duration=3s', 'warmup=500ms', `workload.clients.app.rate=${factor * rate}/s`];
  const metrics = await work.metrics(name, set);
  return {
    carried: metrics['latency.count'] / 2.5 / rate,
    cpu: metrics['servers.pg1.cpu.utilization'],
  };
}

test('BEGIN does not change the capacity, which is at most load ÷ utilization', async () => {
  const capacities = [];
  for (const hasBegin of [false, true]) {
    const name = await imported(`${hasBegin}.yaml`, hasBegin);
    capacities.push((await runAt(name, 3 / CPU)).carried);
  }
  expect(Math.max(...capacities) / Math.min(...capacities), `${capacities}`).toBeLessThan(1.1);
  expect(Math.max(...capacities) * CPU).toBeLessThan(1.05);
});

test.each([
  [8, 0.48],
  [3, 0.1],
  [2, 0.3],
])('with %d times the load at %d, that load decides the capacity', async (factor, measured) => {
  const name = await imported(`${factor}.yaml`, false, '--cpu-at', `${factor}x=${100 * measured}%`);
  const { carried, cpu } = await runAt(name, factor);
  expect((cpu * factor) / carried / measured).toBeCloseTo(1, 1);

  const full = factor / measured;
  expect((await runAt(name, 3 * full)).carried / full).toBeCloseTo(1, 1);
});

test.each([
  [['--cpu-at', '3x=60%'], 'add --cpu'],
  [['--cpu', '20%', '--cpu-at', '60%'], 'such as 3x=60%'],
  [['--cpu', '20%', '--cpu-at', '1.1x=22%'], 'must differ'],
  [['--cpu', '20%', '--cpu-at', '3x=10%'], 'higher CPU utilization'],
  [['--cpu', '20%', '--cpu-at', '9x=100%'], 'saturated'],
])('%j is rejected', async (words, message) => {
  const { status, stderr } = await work.pgherd('import', schema, top, '--cores', '1', ...words);
  expect([status, stderr]).toEqual([2, expect.stringContaining(message)]);
});
