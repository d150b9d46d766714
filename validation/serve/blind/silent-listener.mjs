// https://github.com/brianc/node-postgres/issues/3003
// The listener relies on the client's events, and a host that goes silent causes none.
import pg from 'pg-8.11.0';
import { serve } from './http.mjs';

const config = { connectionString: process.env.DATABASE_URL, connectionTimeoutMillis: 2000 };
const pool = new pg.Pool({ ...config, query_timeout: 2000 });
pool.on('error', (error) => console.error(`pool: ${error.message}`));
await pool.query('CREATE TABLE IF NOT EXISTS orders (token text NOT NULL)');

async function listen() {
  const client = new pg.Client(config);
  const broken = new Promise((resolve) => client.on('error', resolve).on('end', resolve));
  client.on('notification', ({ payload }) => console.log(`new order ${payload}`));
  try {
    await client.connect();
    await client.query('LISTEN orders');
    await broken;
  } catch (error) {
    console.error(`listener: ${error.message}`);
  }
  client.end();
  setTimeout(listen, 1000);
}
listen();

const insert = "INSERT INTO orders VALUES ($1) RETURNING pg_notify('orders', token)";
serve((token) => pool.query(insert, [token]));
