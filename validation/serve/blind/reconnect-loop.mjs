// https://github.com/porsager/postgres/issues/1193
// If a new connection is closed cleanly, the driver reconnects without a delay or a time limit.
import postgres from 'postgres';
import { serve } from './http.mjs';

const sql = postgres(process.env.DATABASE_URL, { connect_timeout: 2, onnotice: () => {} });

await sql`CREATE TABLE IF NOT EXISTS orders (token text NOT NULL)`;
serve((token) => sql`INSERT INTO orders VALUES (${token})`);
