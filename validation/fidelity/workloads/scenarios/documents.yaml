# JSON documents with a GIN index, after Marten.
duration: 40s
servers: { pg1: {} }
workload:
  schema: |
    CREATE TABLE documents (id uuid PRIMARY KEY, data jsonb NOT NULL, version int NOT NULL,
      modified_at timestamptz DEFAULT now());
    CREATE INDEX ON documents USING gin (data jsonb_path_ops);
  statistics:
    documents:
      rows: 15k
      columns: { data: { width: 300, distinct: 15000, elements: 6, distinct_elements: 6000 } }
  transactions:
    load: |
      SELECT data, version FROM documents WHERE id = $1;
    search: |
      SELECT id, data FROM documents WHERE data @> $1 LIMIT 20;
    store: |
      UPDATE documents SET data = $1, version = version + 1, modified_at = now() WHERE id = $2;
  clients:
    app:
      count: 2
      rate: 50/s
      protocol: extended
      run: { load: 5, search: 2, store: 3 }
