// https://github.com/brianc/node-postgres/issues/2635
// The pool has an error listener, but the client that tests the connection is never released.
import pg from 'pg-8.7.1';
import { serve } from './http.mjs';

const pool = new pg.Pool({
  connectionString: process.env.DATABASE_URL,
  max: 50,
  idleTimeoutMillis: 60_000,
  connectionTimeoutMillis: 60_000,
});
pool.on('error', (error) => console.error(`pool: ${error.message}`));
await pool.connect();

await pool.query('CREATE TABLE IF NOT EXISTS orders (token text NOT NULL)');
serve((token) => pool.query('INSERT INTO orders VALUES ($1)', [token]));
