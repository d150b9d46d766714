/**
 * A correct web shop on the Unix socket in SOCKET. A request stores an order with a job, and a
 * worker turns each job into a parcel. Each argument plants one mistake:
 *
 * - `swallows` answers with success after an error, and `unlogged` has only an unlogged table.
 * - `sticky` keeps a connection after 25006, and `replica` reads each new order from REPLICA.
 * - `dies` ends the worker at its first error. `deaf` wakes it only by one connection's LISTEN.
 * - `leaks` never returns a connection that has failed, and `idle` has no listener for idle ones.
 * - `resumes` continues a broken transaction on a new connection.
 * - `repeats` commits the parcel before it deletes the job.
 * - `spoils` stores orders in the open transaction of a read that timed out, until the next error.
 * - `fatal` leaks a connection only after the error of a shutdown.
 * - `leased` takes a lease that keeps the next process's worker idle. `locks` ends the worker at
 *   its first error, and then takes that lease.
 */
import { rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';

const has = (flag) => process.argv.includes(flag);
function poolOf(connectionString) {
  const pool = new pg.Pool({
    connectionString,
    query_timeout: 4000,
    connectionTimeoutMillis: 4000,
    ...(has('idle') && { idleTimeoutMillis: 0 }),
  });
  if (!has('idle')) pool.on('error', () => {});
  return pool.on('connect', (client) => client.on('error', () => {}));
}
const pool = poolOf(process.env.DATABASE_URL);
const reader = has('replica') ? poolOf(process.env[process.env.REPLICA]) : pool;

async function query(text, values) {
  const client = await pool.connect();
  try {
    const result = await client.query(text, values);
    client.release();
    return result;
  } catch (error) {
    if (!has('leaks') && !(has('fatal') && error.code === '57P01'))
      client.release(!(has('sticky') && error.code === '25006'));
    throw error;
  }
}

const kind = has('unlogged') ? 'UNLOGGED' : '';
// A busy host can take longer over these than the pool's timeouts allow.
const migrator = new pg.Client(process.env.DATABASE_URL);
await migrator.connect();
await migrator.query(`CREATE ${kind} TABLE IF NOT EXISTS orders (ref text UNIQUE);
  CREATE TABLE IF NOT EXISTS jobs (ref text); CREATE TABLE IF NOT EXISTS parcels (ref text);
  CREATE TABLE IF NOT EXISTS errors (message text);
  CREATE TABLE IF NOT EXISTS beats (at timestamptz);
  CREATE TABLE IF NOT EXISTS leases (id int PRIMARY KEY)`);
const LEASE = 'INSERT INTO leases VALUES (1) ON CONFLICT DO NOTHING';
const isLockedOut = (await migrator.query('SELECT FROM leases')).rowCount > 0;
if (has('leased')) await migrator.query(LEASE);
await migrator.end();

async function resume(ref) {
  const inserts = ['orders', 'jobs'].map((table) => `INSERT INTO ${table} VALUES ('${ref}')`);
  let client = await pool.connect();
  for (const text of ['BEGIN', ...inserts, 'COMMIT'])
    await client.query(text).catch(async () => {
      client.release(true);
      client = await pool.connect();
      await client.query(text);
    });
  client.release();
}

let spoiled = null;
async function readInTransaction() {
  const client = await pool.connect();
  for (const text of ['BEGIN', 'SELECT count(*) FROM errors', 'COMMIT'])
    await client.query(text).catch((error) => {
      spoiled?.release(true);
      spoiled = text.startsWith('SELECT') && /timeout/.test(error.message) ? client : null;
      if (spoiled === null) client.release(true);
      throw error;
    });
  client.release();
}

async function order(ref) {
  if (has('spoils')) {
    await readInTransaction();
    const stored = await spoiled?.query('INSERT INTO orders VALUES ($1)', [ref]).catch(() => null);
    if (stored) return;
  }
  if (has('resumes')) return resume(ref);
  if (has('unlogged')) return query('INSERT INTO orders VALUES ($1)', [ref]);
  await query(
    `WITH new AS (INSERT INTO orders VALUES ($1) ON CONFLICT DO NOTHING RETURNING ref),
      job AS (INSERT INTO jobs SELECT ref FROM new) SELECT pg_notify('jobs', '')`,
    [ref],
  );
  if (has('replica')) await sleep(300);
  const { rowCount } = await reader.query('SELECT FROM orders WHERE ref = $1', [ref]);
  if (rowCount === 0) throw new Error('the order is not there');
}

async function work() {
  if (!has('repeats'))
    return query(
      'WITH job AS (DELETE FROM jobs RETURNING ref) INSERT INTO parcels SELECT ref FROM job',
    );
  for (const { ref } of (await query('SELECT ref FROM jobs')).rows) {
    await query('INSERT INTO parcels VALUES ($1)', [ref]);
    await query('DELETE FROM jobs WHERE ref = $1', [ref]);
  }
}

// Without spare connections, a failure can find all of them in use, and the mistake does no harm.
if (has('idle'))
  for (const spare of await Promise.all(Array.from({ length: 10 }, () => pool.connect())))
    spare.release();

rmSync(process.env.SOCKET, { force: true });
createServer(async (request, response) => {
  const ref = request.url.slice(1);
  await order(ref).catch(async (error) => {
    await query('INSERT INTO errors VALUES ($1)', [`${ref}: ${error.message}`]).catch(() => {});
    if (!has('swallows')) response.statusCode = 503;
  });
  response.end();
}).listen(process.env.SOCKET);

setInterval(() => query('INSERT INTO beats VALUES (now())').catch(() => {}), 300);
if (has('deaf')) {
  const listener = await pool.connect();
  await listener.on('notification', () => work().catch(() => {})).query('LISTEN jobs');
} else
  for (let isAlive = !isLockedOut; isAlive; await sleep(100))
    await work().catch(async () => {
      isAlive = !has('dies') && !has('locks');
      if (has('locks')) await query(LEASE).catch(() => {});
    });
