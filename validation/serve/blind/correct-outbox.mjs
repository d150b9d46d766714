// Believed correct: a queue whose worker moves jobs in one statement. The worker listens for
// notifications, also polls every second, and replaces its connection after any error or timeout.
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';
import { serve } from './http.mjs';

const timeouts = { connectionTimeoutMillis: 2000, query_timeout: 2000 };
const pool = new pg.Pool(timeouts);
pool.on('error', (error) => console.error(`pool: ${error.message}`));
await pool.query(`CREATE TABLE IF NOT EXISTS outbox (token text PRIMARY KEY);
  CREATE TABLE IF NOT EXISTS orders (token text NOT NULL)`);

const enqueue = "INSERT INTO outbox VALUES ($1) RETURNING pg_notify('outbox', '')";
serve((token) => pool.query(enqueue, [token]));

const move = 'WITH jobs AS (DELETE FROM outbox RETURNING token) INSERT INTO orders TABLE jobs';
while (true) {
  const client = new pg.Client(timeouts).on('error', () => {});
  let notified;
  client.on('notification', () => notified?.resolve());
  try {
    await client.connect();
    await client.query('LISTEN outbox');
    while (true) {
      notified = Promise.withResolvers();
      await client.query(move);
      await Promise.race([notified.promise, sleep(1000)]);
    }
  } catch (error) {
    console.error(`worker: ${error.message}`);
  }
  client.end();
  await sleep(500);
}
