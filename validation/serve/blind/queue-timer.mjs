// https://github.com/timgit/pg-boss/issues/365
// The queue's periodic tasks do not catch errors, so the error listener does not receive them.
import pg from 'pg';
import PgBoss from 'pg-boss';
import { serve } from './http.mjs';

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
pool.on('error', (error) => console.error(`pool: ${error.message}`));
await pool.query('CREATE TABLE IF NOT EXISTS orders (token text PRIMARY KEY)');

const boss = new PgBoss(process.env.DATABASE_URL);
boss.on('error', (error) => console.error(`queue: ${error.message}`));
await boss.start();
await boss.work('order', { teamSize: 20, teamConcurrency: 5 }, ({ data }) =>
  pool.query('INSERT INTO orders VALUES ($1) ON CONFLICT DO NOTHING', [data.token]),
);

serve((token) => boss.send('order', { token }, { retryLimit: 10, expireInSeconds: 10 }));
