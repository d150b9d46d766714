/** The oracle is the rows that the test itself has written to a real server. */
import pg from 'pg';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { RealPostgres } from '../../../scripts/shared/real-postgres.ts';
import { CensusTaker, rowsOf } from '../../../src/serve/requests/census.ts';
import { Tokens } from '../../../src/serve/requests/tokens.ts';
import { DATABASE } from '../../../src/serve/twins/members.ts';

/** Of the keys of `lines`, the one to `coupons` is the first by name. */
const SCHEMA = `DROP TABLE IF EXISTS lines, coupons, orders;
  CREATE TABLE coupons (id int PRIMARY KEY, token text);
  CREATE TABLE orders (id int PRIMARY KEY, token text);
  CREATE TABLE lines (order_id int REFERENCES orders, coupon_id int REFERENCES coupons)`;
const PARTITIONS = `PARTITION BY LIST (order_id);
  CREATE TABLE lines_1 PARTITION OF lines FOR VALUES IN (1);
  CREATE TABLE lines_2 PARTITION OF lines DEFAULT`;

let postgres: RealPostgres;
const clients = new Map<string, pg.Client>();

beforeAll(async () => {
  postgres = await RealPostgres.start({ fsync: 'off' });
  postgres.sql('postgres', `CREATE DATABASE ${DATABASE}`);
  for (const database of ['postgres', DATABASE])
    clients.set(database, await new pg.Client(postgres.url(database)).connect());
});

afterAll(async () => {
  for (const client of clients.values()) await client.end();
  postgres?.stop();
});

/** The part of a `RealServer` that a census uses. */
const server = {
  read: async (database: string, text: string, values: unknown[] = []) =>
    (await clients.get(database)!.query({ text, values, rowMode: 'array' })).rows,
  ask: async (text: string) => (await server.read('postgres', text))[0],
};

describe.for([
  ['a table', ''],
  ['a partitioned table', PARTITIONS],
])('%s that only refers to the tokens', ([, partitions]) => {
  /**
   * Stores the orders 1 and 2. Returns a function that runs SQL, takes a census, and returns the
   * number of lines of each order's token. Coupon 1 has the token of order 2.
   */
  async function begin() {
    const tokens = new Tokens();
    const [first, second] = [tokens.next(), tokens.next()];
    const taker = new CensusTaker(tokens, new Set());
    const write = (sql: string) => clients.get(DATABASE)!.query(sql);
    await write(`${SCHEMA} ${partitions}`);
    await taker.take(server);
    await write(`INSERT INTO orders VALUES (1, '${first}'), (2, '${second}')`);
    return async (sql: string) => {
      await write(sql.replace('TOKEN', `'${second}'`));
      const census = await taker.take(server);
      return [first, second].map((token) => rowsOf(census, 'lines', token).length);
    };
  }
  const COUPON = 'INSERT INTO coupons VALUES (1, TOKEN)';

  test('is read by the key that was learned, although another now leads to a token', async () => {
    const linesAfter = await begin();
    expect(await linesAfter('INSERT INTO lines VALUES (1), (1)')).toEqual([2, 0]);
    expect(await linesAfter(`${COUPON}; UPDATE lines SET coupon_id = 1`)).toEqual([2, 0]);
  });

  test('keeps that key when it no longer leads to any token', async () => {
    const linesAfter = await begin();
    expect(await linesAfter('INSERT INTO lines VALUES (1)')).toEqual([1, 0]);
    expect(
      await linesAfter(`${COUPON}; UPDATE lines SET (order_id, coupon_id) = (NULL, 1)`),
    ).toEqual([0, 0]);
    expect(await linesAfter('INSERT INTO lines VALUES (1)')).toEqual([1, 0]);
  });

  test('is not learned by a key that leads to no token', async () => {
    const linesAfter = await begin();
    expect(await linesAfter(`${COUPON}; INSERT INTO lines VALUES (1), (2)`)).toEqual([1, 1]);
    expect(await linesAfter('INSERT INTO lines VALUES (2)')).toEqual([1, 2]);
  });
});
