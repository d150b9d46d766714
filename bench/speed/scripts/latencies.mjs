/**
 * `node latencies.mjs SQL RATE SECONDS` sends a statement to `DATABASE_URL` at a fixed rate, and
 * prints the latencies in milliseconds as JSON. The first second is a warm-up, and is left out.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';

const SESSIONS = 8;

const [sql, ...numbers] = process.argv.slice(2);
const [rate, seconds] = numbers.map(Number);
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL, max: SESSIONS });
await pool.query('CREATE TABLE IF NOT EXISTS numbers (id int)');
await Promise.all(Array.from({ length: SESSIONS }, () => pool.query('SELECT 1')));

async function timeOne() {
  const sent = performance.now();
  await pool.query(sql);
  return performance.now() - sent;
}

const start = performance.now();
const latencies = [];
for (let i = 0; i < rate * (1 + seconds); i++) {
  await sleep(Math.max(0, start + (i * 1000) / rate - performance.now()));
  latencies.push(timeOne());
}
console.log(JSON.stringify((await Promise.all(latencies)).slice(rate)));
await pool.end();
