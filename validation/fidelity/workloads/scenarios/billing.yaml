# Invoices with random uuid keys, as pg_stat_statements shows them, after Lago.
duration: 40s
servers: { pg1: {} }
workload:
  schema: |
    CREATE TABLE customers (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), email text, name text);
    CREATE TABLE invoices (id uuid PRIMARY KEY DEFAULT gen_random_uuid(),
      customer_id uuid NOT NULL REFERENCES customers, cents bigint, paid_at timestamptz,
      created_at timestamptz NOT NULL DEFAULT now());
    CREATE INDEX ON invoices (customer_id);
    CREATE TABLE fees (id uuid PRIMARY KEY DEFAULT gen_random_uuid(),
      invoice_id uuid NOT NULL REFERENCES invoices, cents bigint, description text);
    CREATE INDEX ON fees (invoice_id);
  statistics:
    customers: { rows: 1000 }
    invoices: { rows: 12k }
    fees: { rows: 36k }
  transactions:
    list: |
      SELECT * FROM invoices WHERE customer_id = $1 ORDER BY created_at DESC LIMIT $2;
    show: |
      SELECT i.cents, c.email, f.description, f.cents FROM invoices i
        JOIN customers c ON c.id = i.customer_id JOIN fees f ON f.invoice_id = i.id WHERE i.id = $1;
    charge: |
      INSERT INTO fees (invoice_id, cents, description) VALUES ($1, $2, $3) RETURNING id;
    pay: |
      UPDATE invoices SET paid_at = now() WHERE id = $1;
  clients:
    app:
      count: 2
      rate: 50/s
      protocol: extended
      run: { list: 3, show: 3, charge: 2, pay: 2 }
