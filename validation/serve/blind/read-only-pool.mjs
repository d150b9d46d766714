// The pattern of https://github.com/sqlalchemy/sqlalchemy/issues/7839, with Knex's pool.
// The pool keeps a connection to the former writer, although every write on it fails.
import knex from 'knex';
import { serve } from './http.mjs';

const db = knex({
  client: 'pg',
  connection: { connectionString: process.env.DATABASE_URL, connectionTimeoutMillis: 2000 },
});

await db.raw('CREATE TABLE IF NOT EXISTS orders (token text NOT NULL)');
serve((token) => db('orders').insert({ token }));
