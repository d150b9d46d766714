/**
 * Times loading a scenario with 500 partitions and ten statements: first with PGlite planning it,
 * then from the plan cache. Each load is a new process of the built program, with a private cache.
 * The fastest cached load counts.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Row } from '../table.ts';

const PROGRAM = fileURLToPath(new URL('../../../dist/bin/main.js', import.meta.url));
const MODEL = new URL('../../../dist/workers/simulator-model.js', import.meta.url).href;
const ROUNDS = 9;

const STATEMENTS = [
  "SELECT id FROM events WHERE customer = :c AND day >= '2024-06-01' AND day < '2024-07-01'",
  'SELECT id FROM events WHERE customer = :c',
  'SELECT id, amount FROM events WHERE id = :i',
  "SELECT amount FROM events WHERE id = :i AND day = '2024-06-15'",
  "SELECT count(*) FROM events WHERE day >= '2024-06-01' AND day < '2024-06-03'",
  'SELECT name FROM customers WHERE id = :c',
  "INSERT INTO events (customer, kind, amount, day) VALUES (:c, 1, 2, '2024-03-03')",
  "UPDATE events SET amount = amount + 1 WHERE id = :i AND day = '2024-06-15'",
  "DELETE FROM events WHERE id = :i AND day = '2024-06-15'",
  'SELECT kind, count(*) FROM events WHERE customer = :c GROUP BY kind',
];

const SCENARIO = {
  duration: '1s',
  network: { zones: { a: 'us-east-1' } },
  servers: { main: { zone: 'a', postgresql: { version: 15, shared_buffers: '1GB' } } },
  workload: {
    schema: `CREATE TABLE events (id bigint GENERATED ALWAYS AS IDENTITY, customer int NOT NULL,
        kind int NOT NULL, amount int NOT NULL, day date NOT NULL, PRIMARY KEY (id, day)
      ) PARTITION BY RANGE (day);
      CREATE INDEX ON events (customer);
      CREATE TABLE customers (id int PRIMARY KEY, name text NOT NULL);`,
    // 500 days from the first on
    partitions: { events: { from: '2024-01-01', to: '2025-05-15', every: '1 day' } },
    statistics: {
      events: {
        rows: 5_000_000,
        columns: { customer: { distinct: 100_000 }, kind: { distinct: 10 } },
      },
      customers: { rows: 100_000 },
    },
    transactions: {
      all: `\\set c random(1, 100000)\n\\set i random(1, 5000000)\n${STATEMENTS.join(';\n')};`,
    },
    clients: { app: { zone: 'a', count: 1, run: 'all', connect: 'main' } },
  },
};

/** A script that times loading the scenario, without the time to import the modules. */
const READ = `
  import { readFileSync } from 'node:fs';
  const { model } = await import('${MODEL}');
  const file = process.argv[1];
  const began = performance.now();
  const loaded = await model.load({ file, text: readFileSync(file, 'utf8') }, []);
  if (!loaded.ok) throw new Error('the scenario is wrong');
  process.stdout.write(String((performance.now() - began) / 1000));`;

export async function starting(): Promise<Row[]> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'pgherd-bench-'));
  const file = join(folder.path, 'scenario.yaml');
  writeFileSync(file, JSON.stringify(SCENARIO));
  const cold = secondsOf(folder.path, [PROGRAM, 'check', file]).wall;
  const warm = rounds(() => secondsOf(folder.path, [PROGRAM, 'check', file]).wall);
  const own = ['--input-type=module', '-e', READ, file];
  const read = rounds(() => Number(secondsOf(folder.path, own).printed));
  const row = (what: string, seconds: number): Row => ({
    what: `500 partitions, ten statements: ${what}`,
    nanoseconds: seconds * 1e9,
    per: 'start',
  });
  return [
    row('pgherd check, planning with PGlite', cold),
    row('loading from the plan cache', read),
    row('pgherd check, from the plan cache', warm),
  ];
}

function rounds(measure: () => number): number {
  return Math.min(...Array.from({ length: ROUNDS }, measure));
}

function secondsOf(folder: string, words: readonly string[]): { wall: number; printed: string } {
  const began = performance.now();
  const { status, stdout, stderr } = spawnSync(process.execPath, words, {
    encoding: 'utf8',
    env: { ...process.env, XDG_CACHE_HOME: folder },
  });
  if (status !== 0) throw new Error(stderr);
  return { wall: (performance.now() - began) / 1000, printed: stdout };
}
