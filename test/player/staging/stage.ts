/** Real servers and sessions that last until the current test ends. */
import pg from 'pg';
import { expect, onTestFinished } from 'vitest';
import { RealPostgres } from '../../../scripts/shared/real-postgres.ts';

/** Stages a lesson, given its query and its message, or the part of it that the lesson matches. */
export type Staging = (query: string, message: string) => Promise<void>;

export const PAY = 'UPDATE accounts SET balance = balance + 1 WHERE id = 1';
export const BALANCE = 'SELECT balance FROM accounts WHERE id = 1';

/** Starts a server with a table of ten accounts, and connects to it. */
export async function startPrimary(settings: Readonly<Record<string, string>> = {}) {
  const server = await RealPostgres.start({ autovacuum: 'off', fsync: 'off', ...settings });
  onTestFinished(() => server.stop());
  const primary = await connect(server);
  await primary.query(`CREATE TABLE accounts (id int PRIMARY KEY, balance int);
    INSERT INTO accounts SELECT id, 0 FROM generate_series(1, 10) id`);
  return { server, primary };
}

/** Opens a session, which ends at the latest with its server. */
export async function connect(server: RealPostgres, database = 'postgres'): Promise<pg.Client> {
  const client = new pg.Client(server.url(database));
  client.on('error', () => {});
  await client.connect();
  return client;
}

/** Returns the rows of all the statements in `sql`. */
export async function rows(client: pg.Client, sql: string): Promise<pg.QueryResultRow[]> {
  return [await client.query(sql)].flat().flatMap((result) => result.rows);
}

/** Returns a column of the first row as a number, by default the first column. */
export async function number(client: pg.Client, sql: string, column?: string): Promise<number> {
  const row = (await rows(client, sql))[0]!;
  return Number(column === undefined ? Object.values(row)[0] : row[column]);
}

/** Resolves with `done`, or with the error as psql prints it. */
export function outcomeOf(request: Promise<unknown>): Promise<string> {
  return request.then(
    () => 'done',
    (error: pg.DatabaseError) => `${error.severity}:  ${error.message}`,
  );
}

/** Polls until the assertion passes. The timeout only ends a test that has failed. */
export function until<Value>(read: () => Value) {
  return expect.poll(read, { timeout: 60_000, interval: 50 });
}

/** Changes a setting of the whole server, and waits until this session has the new value. */
export async function configure(client: pg.Client, name: string, value: string): Promise<void> {
  await client.query(`ALTER SYSTEM SET ${name} = ${client.escapeLiteral(value)}`);
  await client.query('SELECT pg_reload_conf()');
  await until(() => rows(client, `SHOW ${name}`)).toEqual([{ [name]: value }]);
}

/** Runs `sql`, and makes its counts visible in the statistics views. */
export async function runCounted(client: pg.Client, sql: string): Promise<void> {
  await client.query(sql);
  await client.query('SELECT pg_stat_force_next_flush()');
}

/** Waits until exactly `count` processes have this wait event. */
export async function untilWaiting(client: pg.Client, event: string, count = 1): Promise<void> {
  const waiting = `SELECT count(*) FROM pg_stat_activity WHERE wait_event = '${event}'`;
  await until(() => number(client, waiting)).toBe(count);
}

/** Runs `sql`, and returns its notices and warnings as psql prints them. */
export async function noticesOf(client: pg.Client, sql: string): Promise<string> {
  const lines: string[] = [];
  client.on('notice', ({ severity, message, detail }) => {
    lines.push(`${severity}:  ${message}`, ...(detail ? [`DETAIL:  ${detail}`] : []));
  });
  await client.query(sql);
  return lines.join('\n');
}
