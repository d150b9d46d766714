import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { RealPostgres } from '../../../scripts/shared/real-postgres.ts';
import { runProgram } from '../../../src/cli/program.ts';
import { Database } from '../../../src/workers/queue/database.ts';
import { Store } from '../../../src/workers/queue/store.ts';
import { stubIo } from '../../cli/stub.ts';

let server: RealPostgres;

beforeAll(async () => {
  server = await RealPostgres.start();
});

afterAll(() => server.stop());

/** Returns a store in a new database. */
function newStore(name: string): Store {
  server.sql('postgres', `CREATE DATABASE ${name}`);
  const database = new Database(server.url(name));
  onTestFinished(() => database.close());
  return new Store(database, 'build');
}

it('hands out tasks in the order of their list', async () => {
  const store = newStore('ordered');
  const { database } = store;
  const ids = Array.from({ length: 30 }, () => randomUUID());
  const tasks = new Map(ids.map((id, seed) => [id, { run: 0, seed }]));
  await database.transaction(() => store.install());
  await database.transaction(() => store.enqueue(randomUUID(), tasks));
  for (const id of [...ids, undefined]) {
    expect((await database.transaction(() => store.claim()))?.id).toBe(id);
  }
});

it('gives a task up after its third abandoned attempt', async () => {
  const store = newStore('abandoned');
  const { database } = store;
  const id = randomUUID();
  await database.transaction(async () => {
    await store.install();
    await store.enqueue(randomUUID(), new Map([[id, { run: 0, seed: 1 }]]));
  });
  for (const isLastAttempt of [false, false, true]) {
    await database.transaction(async () => {
      expect(await store.stalled([id])).toEqual([]);
      expect(await store.claim()).toMatchObject({ id, isLastAttempt });
      await database.query("UPDATE pgherd_queue.job SET started_on = now() - interval '1 min'");
      expect(await store.retryAbandoned()).toBe(1);
    });
  }
  expect(await database.transaction(() => store.stalled([id]))).toEqual([{ id, state: 'failed' }]);
});

it('leaves no tables if the transaction that installs them fails', async () => {
  const store = newStore('aborted');
  const { database } = store;
  const failing = database.transaction(async () => {
    await store.install();
    await database.query('SELECT 1 / 0');
  });
  await expect(failing).rejects.toThrow('division by zero');
  const select = "SELECT FROM pg_namespace WHERE nspname = 'pgherd_queue'";
  expect(await database.transaction(() => database.query(select))).toEqual([]);
});

it('says in one line how to replace the queue of an earlier release', async () => {
  // 24 is the schema version of pg-boss 10, which pgherd 0.8.0 uses.
  server.sql(
    'postgres',
    `CREATE SCHEMA pgherd_queue; CREATE TABLE pgherd_queue.members ();
     CREATE TABLE pgherd_queue.version AS SELECT 24 AS version`,
  );
  for (const words of [['run', 'alpha'], ['worker']]) {
    const io = stubIo();
    expect(await runProgram([...words, '--queue', server.url('postgres')], io)).toBe(2);
    expect(io.stderr.text).toMatch(
      /^pgherd: --queue.*earlier release.*DROP SCHEMA pgherd_queue CASCADE.*\n$/,
    );
  }
});
