// The pattern of https://github.com/gopaljilab/Clinical-Insight-Engine/issues/1422
// Every query is retried after a transient error, including an INSERT that may have committed.
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';
import { serve } from './http.mjs';

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
pool.on('error', (error) => console.error(`pool: ${error.message}`));

const isTransient = (error) => !(error instanceof pg.DatabaseError) || /^(08|57P)/.test(error.code);

async function query(text, values) {
  for (let attempt = 1; ; attempt++) {
    try {
      return await pool.query(text, values);
    } catch (error) {
      if (attempt === 5 || !isTransient(error)) throw error;
      await sleep(100 * 2 ** attempt);
    }
  }
}

await query('CREATE TABLE IF NOT EXISTS orders (id serial PRIMARY KEY, token text NOT NULL)');
serve((token) => query('INSERT INTO orders (token) VALUES ($1)', [token]));
