// https://github.com/graphile/worker/issues/185
// After a long disconnection, the worker no longer polls for jobs.
import { run } from 'graphile-worker';
import pg from 'pg';
import { serve } from './http.mjs';

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
pool.on('error', (error) => console.error(`pool: ${error.message}`));
await pool.query('CREATE TABLE IF NOT EXISTS orders (token text PRIMARY KEY)');

// The report's process stays alive, as Node.js 14 did after an unhandled rejection.
process.on('unhandledRejection', (error) => console.error(`unhandled: ${error.message}`));

const runner = await run({
  connectionString: process.env.DATABASE_URL,
  pollInterval: 1000,
  taskList: {
    order: async ({ token }) => {
      await pool.query('INSERT INTO orders VALUES ($1) ON CONFLICT DO NOTHING', [token]);
    },
  },
});

serve((token) => runner.addJob('order', { token }));
