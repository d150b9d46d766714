# A trigger that logs each change, after the audit trigger of the PostgreSQL wiki.
duration: 40s
servers: { pg1: {} }
workload:
  schema: |
    CREATE TABLE contacts (id serial PRIMARY KEY, name text, address text, score int)
      WITH (fillfactor = 85);
    CREATE TABLE changes (id bigserial PRIMARY KEY, contact_id int NOT NULL, address text,
      changed_at timestamptz NOT NULL DEFAULT now());
    CREATE INDEX ON changes (contact_id);
    CREATE INDEX ON changes (changed_at);
    CREATE FUNCTION log_change() RETURNS trigger LANGUAGE plpgsql AS $$
    BEGIN
      INSERT INTO changes (contact_id, address) VALUES (OLD.id, OLD.address);
      RETURN NULL;
    END $$;
    CREATE TRIGGER logged AFTER UPDATE ON contacts FOR EACH ROW EXECUTE FUNCTION log_change();
  statistics:
    contacts: { rows: 10k, columns: { address: { width: 90 } } }
    changes: { rows: 40k, columns: { contact_id: { distinct: 10000 }, address: { width: 90 } } }
  transactions:
    change: |
      \set c random(1, 10000)
      UPDATE contacts SET score = score + 1 WHERE id = :c;
    read: |
      \set c random(1, 10000)
      SELECT * FROM contacts WHERE id = :c;
    trail: |
      \set c random(1, 10000)
      SELECT * FROM changes WHERE contact_id = :c ORDER BY id DESC;
  clients:
    app:
      count: 2
      rate: 50/s
      protocol: extended
      run: { change: 5, read: 3, trail: 2 }
