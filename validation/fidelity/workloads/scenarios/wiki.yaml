# Pages whose revisions are stored out of line, after MediaWiki.
duration: 40s
servers: { pg1: {} }
workload:
  schema: |
    CREATE TABLE pages (id serial PRIMARY KEY, title text UNIQUE, touched_at timestamptz);
    CREATE TABLE revisions (id serial PRIMARY KEY, page_id int NOT NULL REFERENCES pages,
      summary text, body text, created_at timestamptz NOT NULL DEFAULT now());
    CREATE INDEX ON revisions (page_id, id);
  statistics:
    pages: { rows: 600 }
    revisions: { rows: 3000, columns: { body: { width: 5000 } } }
  transactions:
    view: |
      \set p random(1, 600)
      SELECT * FROM pages WHERE title = :p;
      SELECT * FROM revisions WHERE page_id = :p ORDER BY id DESC LIMIT 1;
    history: |
      \set p random(1, 600)
      SELECT id, summary, created_at FROM revisions WHERE page_id = :p ORDER BY id DESC;
    edit: |
      \set p random(1, 600)
      \set text random(1, 200)
      BEGIN;
      INSERT INTO revisions (page_id, summary, body) VALUES (:p, repeat('s', 31), :text);
      UPDATE pages SET touched_at = now() WHERE id = :p;
      COMMIT;
  clients:
    app:
      count: 2
      rate: 50/s
      protocol: extended
      run: { view: 7, history: 1, edit: 2 }
