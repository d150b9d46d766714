// https://github.com/kysely-org/kysely/issues/1990
// A controlled transaction keeps its connection if BEGIN, COMMIT or ROLLBACK fails.
import { Kysely, PostgresDialect } from 'kysely';
import pg from 'pg';
import { serve } from './http.mjs';

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
pool.on('error', (error) => console.error(`pool: ${error.message}`));
pool.on('connect', (client) => client.on('error', () => {}));
await pool.query('CREATE TABLE IF NOT EXISTS orders (token text NOT NULL)');
const db = new Kysely({ dialect: new PostgresDialect({ pool }) });

serve(async (token) => {
  const transaction = await db.startTransaction().execute();
  try {
    await transaction.insertInto('orders').values({ token }).execute();
    await transaction.commit().execute();
  } catch (error) {
    await transaction.rollback().execute();
    throw error;
  }
});
