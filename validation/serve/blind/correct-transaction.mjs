// Believed correct: an idempotent transaction with timeouts, retried on a new connection.
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';
import { serve } from './http.mjs';

const timeouts = { connectionTimeoutMillis: 2000, query_timeout: 2000 };
const pool = new pg.Pool({ ...timeouts, idle_in_transaction_session_timeout: 3000 });
pool.on('error', (error) => console.error(`pool: ${error.message}`));
pool.on('connect', (client) => client.on('error', () => {}));
await pool.query(`CREATE TABLE IF NOT EXISTS orders (id serial PRIMARY KEY, token text UNIQUE);
  CREATE TABLE IF NOT EXISTS lines (order_id int REFERENCES orders, item int)`);

async function store(token) {
  const client = await pool.connect();
  try {
    await client.query('BEGIN');
    const insert = 'INSERT INTO orders (token) VALUES ($1) ON CONFLICT DO NOTHING RETURNING id';
    const [order] = (await client.query(insert, [token])).rows;
    if (order) await client.query('INSERT INTO lines VALUES ($1, 1), ($1, 2)', [order.id]);
    await client.query('COMMIT');
    client.release();
  } catch (error) {
    client.release(error);
    throw error;
  }
}

serve((token) => store(token).catch(() => sleep(200).then(() => store(token))));
