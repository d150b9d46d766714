/** The statements whose CPU time is measured in each protocol, and the tables that they use. */

export const PROTOCOLS = ['prepared', 'simple', 'extended'] as const;
export type Protocol = (typeof PROTOCOLS)[number];

const [CUSTOMERS, ORDERS, LINES, PRODUCTS] = [20_000, 60_000, 120_000, 5_000];
const [PARTITIONS, EVENTS] = [64, 64_000];
export const PGBENCH = { scale: 1, fillfactor: 80 };

const INDEXED = ['owner', 'team', 'queue', 'kind', 'state', 'priority', 'origin'];
/** The free space keeps updates HOT, so that the tables do not change during the measurement. */
const FREE_SPACE = 'WITH (fillfactor = 80)';

const partition = (index: number): string => {
  const size = EVENTS / PARTITIONS;
  const bounds = `FROM (${index * size + 1}) TO (${(index + 1) * size + 1})`;
  return `CREATE TABLE events_${index} PARTITION OF events FOR VALUES ${bounds} ${FREE_SPACE};`;
};
const tickets = (name: string, key: string): string[] => [
  `CREATE TABLE ${name} (id ${key} PRIMARY KEY, ${INDEXED.join(' int, ')} int, views int)
    ${FREE_SPACE};`,
  ...INDEXED.map((column) => `CREATE INDEX ON ${name} (${column});`),
];

export const SCHEMA = [
  `CREATE TABLE customers (id int PRIMARY KEY, name text, email text, city text, plan int,
    logins int, balance bigint, is_active boolean, locale text, zone text,
    created_at timestamptz, updated_at timestamptz) ${FREE_SPACE};`,
  `CREATE TABLE orders (id int PRIMARY KEY, customer_id int, state int, total bigint)
    ${FREE_SPACE};`,
  'CREATE INDEX ON orders (customer_id);',
  'CREATE TABLE lines (id int PRIMARY KEY, order_id int, product_id int, quantity int);',
  'CREATE INDEX ON lines (order_id);',
  `CREATE TABLE products (id int PRIMARY KEY, name text, sold int) ${FREE_SPACE};`,
  'CREATE TABLE history (customer_id int, delta int, at timestamptz);',
  `CREATE TABLE messages (id bigserial PRIMARY KEY, sender int, receiver int, subject text,
    body text, kind int, is_read boolean, created_at timestamptz, updated_at timestamptz);`,
  ...tickets('tickets', 'int'),
  ...tickets('new_tickets', 'bigserial'),
  'CREATE TABLE events (id int PRIMARY KEY, seen int) PARTITION BY RANGE (id);',
  ...Array.from({ length: PARTITIONS }, (_, index) => partition(index)),
].join('\n');

const fill = (table: string, rows: number, values: string): string =>
  `INSERT INTO ${table} SELECT g, ${values} FROM generate_series(1, ${rows}) g;`;

export const DATA = [
  fill(
    'customers',
    CUSTOMERS,
    "'name ' || g, g || '@example.com', 'Lisbon', 1, 0, 0, true, 'en', 'UTC', now(), now()",
  ),
  fill('orders', ORDERS, `1 + g % ${CUSTOMERS}, g % 3, g`),
  fill('lines', LINES, `1 + g % ${ORDERS}, 1 + g % ${PRODUCTS}, 1`),
  fill('products', PRODUCTS, "'product ' || g, 0"),
  fill('tickets', CUSTOMERS, `${INDEXED.map(() => 'g').join(', ')}, 0`),
  fill('events', EVENTS, '0'),
].join('\n');

/** The same data, as a scenario describes it. */
export const STATISTICS = {
  customers: { rows: CUSTOMERS },
  orders: {
    rows: ORDERS,
    columns: { customer_id: { distinct: CUSTOMERS }, state: { distinct: 3 } },
  },
  lines: {
    rows: LINES,
    columns: { order_id: { distinct: ORDERS }, product_id: { distinct: PRODUCTS } },
  },
  products: { rows: PRODUCTS },
  history: { rows: 1000 },
  messages: { rows: 1000 },
  tickets: { rows: CUSTOMERS },
  new_tickets: { rows: 1000 },
  events: { rows: EVENTS },
};

export interface Shape {
  readonly name: string;
  /** Whether it has guided a cost. Set this when you use a shape so, and add another. */
  readonly isFitted: boolean;
  /** A pgbench script. */
  readonly script: string;
  /** The script is pgbench's own, on its tables. */
  readonly isBuiltIn?: true;
}

const byKey = (rows: number, sql: string): string => `\\set id random(1, ${rows})\n${sql};\n`;
const fitted = (name: string, rows: number, sql: string): Shape => {
  return { name, isFitted: true, script: byKey(rows, sql) };
};
const heldOut = (name: string, rows: number, sql: string): Shape => {
  return { ...fitted(name, rows, sql), isFitted: false };
};

/** A script that gives `sqlOf` a list of `count` random keys. */
function byList(count: number, rows: number, sqlOf: (list: string) => string): string {
  const keys = Array.from({ length: count }, (_, index) => `k${index}`);
  const draws = keys.map((key) => `\\set ${key} random(1, ${rows})\n`);
  return `${draws.join('')}${sqlOf(`:${keys.join(', :')}`)};\n`;
}

const TPCB_LIKE = `\\set aid random(1, 100000)
\\set tid random(1, 10)
\\set bid 1
\\set delta random(-5000, 5000)
BEGIN;
UPDATE pgbench_accounts SET abalance = abalance + :delta WHERE aid = :aid;
SELECT abalance FROM pgbench_accounts WHERE aid = :aid;
UPDATE pgbench_tellers SET tbalance = tbalance + :delta WHERE tid = :tid;
UPDATE pgbench_branches SET bbalance = bbalance + :delta WHERE bid = :bid;
INSERT INTO pgbench_history (tid, bid, aid, delta, mtime)
  VALUES (:tid, :bid, :aid, :delta, CURRENT_TIMESTAMP);
END;
`;

export const SHAPES: readonly Shape[] = [
  fitted('lookup', CUSTOMERS, 'SELECT balance FROM customers WHERE id = :id'),
  fitted('update', CUSTOMERS, 'UPDATE customers SET logins = logins + 1 WHERE id = :id'),
  fitted('insert', CUSTOMERS, 'INSERT INTO history VALUES (:id, 1, CURRENT_TIMESTAMP)'),
  fitted(
    'wide-insert',
    CUSTOMERS,
    `INSERT INTO messages (sender, receiver, subject, body, kind, is_read, created_at, updated_at)
      VALUES (:id, :id, 'subject', 'body', 1, false, now(), now()) RETURNING id, created_at`,
  ),
  fitted(
    'ordered-page',
    CUSTOMERS,
    'SELECT id, total FROM orders WHERE customer_id = :id ORDER BY total DESC LIMIT 10',
  ),
  fitted(
    'join-of-two',
    ORDERS,
    `SELECT o.total, c.name FROM orders o JOIN customers c ON c.id = o.customer_id
      WHERE o.id = :id`,
  ),
  fitted(
    'join-of-three',
    ORDERS,
    `SELECT o.total, l.quantity, p.name FROM orders o JOIN lines l ON l.order_id = o.id
      JOIN products p ON p.id = l.product_id WHERE o.id = :id`,
  ),
  fitted('lookup-8-indexes', CUSTOMERS, 'SELECT views FROM tickets WHERE id = :id'),
  fitted('update-8-indexes', CUSTOMERS, 'UPDATE tickets SET views = views + 1 WHERE id = :id'),
  fitted('lookup-64-partitions', EVENTS, 'SELECT seen FROM events WHERE id = :id'),
  fitted(
    'aggregate',
    CUSTOMERS,
    'SELECT state, count(*), max(total) FROM orders WHERE customer_id = :id GROUP BY state',
  ),
  fitted(
    'join-of-four',
    ORDERS,
    `SELECT c.name, o.total, l.quantity, p.name FROM orders o
      JOIN customers c ON c.id = o.customer_id JOIN lines l ON l.order_id = o.id
      JOIN products p ON p.id = l.product_id WHERE o.id = :id`,
  ),
  fitted('locking-lookup', ORDERS, 'SELECT total FROM orders WHERE id = :id FOR UPDATE'),
  heldOut('wide-lookup', CUSTOMERS, 'SELECT * FROM customers WHERE id = :id AND is_active LIMIT 1'),
  heldOut(
    'wide-update',
    CUSTOMERS,
    `UPDATE customers SET city = 'Porto', plan = 2, balance = :id, updated_at = now()
      WHERE id = :id RETURNING id, updated_at`,
  ),
  heldOut(
    'upsert',
    PRODUCTS,
    `INSERT INTO products VALUES (:id, 'product', 1)
      ON CONFLICT (id) DO UPDATE SET sold = products.sold + 1`,
  ),
  heldOut(
    'insert-8-indexes',
    CUSTOMERS,
    `INSERT INTO new_tickets (${INDEXED.join(', ')}, views)
      VALUES (${INDEXED.map(() => ':id').join(', ')}, 0)`,
  ),
  heldOut('update-64-partitions', EVENTS, 'UPDATE events SET seen = seen + 1 WHERE id = :id'),
  {
    name: 'list-of-ten',
    isFitted: false,
    script: byList(10, PRODUCTS, (list) => `SELECT name FROM products WHERE id IN (${list})`),
  },
  {
    name: 'list-of-five',
    isFitted: false,
    script: byList(
      5,
      ORDERS,
      (list) => `SELECT id, state, total FROM orders WHERE id IN (${list})`,
    ),
  },
  heldOut('count', ORDERS, 'SELECT count(*) FROM lines WHERE order_id = :id'),
  fitted(
    'exists',
    CUSTOMERS,
    `SELECT name FROM customers c WHERE id = :id
      AND EXISTS (SELECT FROM orders o WHERE o.customer_id = c.id AND o.state = 1)`,
  ),
  heldOut(
    'sorted-left-join',
    ORDERS,
    `SELECT l.quantity, p.name FROM lines l LEFT JOIN products p ON p.id = l.product_id
      WHERE l.order_id = :id ORDER BY l.id LIMIT 20`,
  ),
  heldOut(
    'aggregated-join',
    CUSTOMERS,
    `SELECT o.id, sum(l.quantity) FROM orders o JOIN lines l ON l.order_id = o.id
      WHERE o.customer_id = :id GROUP BY o.id`,
  ),
  heldOut('shared-lock', CUSTOMERS, 'SELECT name, plan FROM customers WHERE id = :id FOR SHARE'),
  heldOut(
    'update-by-subquery',
    ORDERS,
    `UPDATE customers SET logins = logins + 1
      WHERE id = (SELECT customer_id FROM orders WHERE id = :id)`,
  ),
  fitted(
    'insert-of-three',
    CUSTOMERS,
    'INSERT INTO history VALUES (:id, 1, now()), (:id, 2, now()), (:id, 3, now())',
  ),
  // Rails, uniqueness validation: https://github.com/charkost/prosopite/issues/1
  heldOut(
    'uniqueness-check',
    CUSTOMERS,
    'SELECT 1 AS one FROM tickets WHERE tickets.owner = :id AND tickets.id <> :id LIMIT 1',
  ),
  // Django REST framework: https://github.com/encode/django-rest-framework/issues/9359
  heldOut(
    'keyset-page',
    ORDERS,
    `SELECT orders.id, orders.customer_id, orders.state, orders.total FROM orders
      WHERE orders.id < :id ORDER BY orders.id DESC LIMIT 21`,
  ),
  // Prisma, count of a relation: https://github.com/prisma/prisma-engines/pull/4893
  heldOut(
    'relation-count',
    CUSTOMERS,
    `SELECT c.id, c.name, c.email, COALESCE(n.placed, 0) AS placed FROM customers c
      LEFT JOIN (SELECT customer_id, count(*) AS placed FROM orders GROUP BY customer_id) n
      ON c.id = n.customer_id WHERE c.id = :id`,
  ),
  // TypeORM, find with relations: https://github.com/typeorm/typeorm/issues/8231
  heldOut(
    'distinct-of-subquery',
    ORDERS,
    `SELECT DISTINCT d.o_id FROM (SELECT o.id AS o_id, o.customer_id AS o_customer_id,
      o.state AS o_state, o.total AS o_total, l.id AS l_id, l.quantity AS l_quantity
      FROM orders o LEFT JOIN lines l ON l.order_id = o.id WHERE o.id = :id) d
      ORDER BY d.o_id LIMIT 1`,
  ),
  // Mastodon, an account's visible statuses: https://github.com/mastodon/mastodon/pull/6202
  heldOut(
    'or-with-subquery',
    CUSTOMERS,
    `SELECT o.id, o.total FROM orders o WHERE o.customer_id = :id AND o.state IN (0, 1)
      OR o.customer_id = :id AND o.id IN (SELECT t.origin FROM tickets t WHERE t.owner = :id)
      ORDER BY o.id DESC LIMIT 20`,
  ),
  // pq, a job queue, claiming a job: https://github.com/malthe/pq/pull/34
  heldOut(
    'claim-job',
    CUSTOMERS,
    `WITH due AS (SELECT id FROM tickets WHERE queue = :id ORDER BY priority LIMIT 1
      FOR UPDATE SKIP LOCKED)
      UPDATE tickets t SET views = t.views + 1 FROM due WHERE t.id = due.id RETURNING t.id, t.kind`,
  ),
  // Django, bulk_update: https://github.com/django/django/pull/18864
  heldOut(
    'update-by-case',
    CUSTOMERS - 2,
    `UPDATE customers SET plan = CASE WHEN id = :id THEN 1 WHEN id = :id + 1 THEN 2
      WHEN id = :id + 2 THEN 3 END WHERE id IN (:id, :id + 1, :id + 2)`,
  ),
  // Ecto, insert that ignores a duplicate: https://github.com/elixir-ecto/ecto/issues/3910
  heldOut(
    'insert-or-ignore',
    PRODUCTS,
    `INSERT INTO products (id, name, sold) VALUES (:id, 'product', 0)
      ON CONFLICT DO NOTHING RETURNING id`,
  ),
  // Discourse: https://github.com/discourse/discourse/blob/016f7bed17/app/models/post_timing.rb
  heldOut(
    'guarded-insert',
    CUSTOMERS,
    `INSERT INTO history (customer_id, delta, at) SELECT :id, 1, now()
      WHERE NOT EXISTS (SELECT 1 FROM orders WHERE customer_id = :id AND state = 3)`,
  ),
  // Discourse: https://github.com/discourse/discourse/blob/016f7bed17/app/models/post_timing.rb
  heldOut(
    'delete-of-none',
    CUSTOMERS,
    'DELETE FROM orders WHERE customer_id = :id AND state IN (3, 4)',
  ),
  { name: 'tpcb-like', isFitted: false, isBuiltIn: true, script: TPCB_LIKE },
];
