# Scores with a ranking, after Nakama.
duration: 40s
servers: { pg1: {} }
workload:
  schema: |
    CREATE TABLE scores (board int, player int, name text, score int NOT NULL,
      updated_at timestamptz, PRIMARY KEY (board, player));
    CREATE INDEX ON scores (board, score);
  statistics:
    scores:
      rows: 40k
      columns: { board: { distinct: 100 }, player: { distinct: 400 }, score: { distinct: 10000 } }
  transactions:
    submit: |
      \set b random(1, 100)
      \set p random(1, 400)
      \set s random(1, 10000)
      UPDATE scores SET score = :s, updated_at = now() WHERE board = :b AND player = :p;
    top: |
      \set b random(1, 100)
      SELECT name, score FROM scores WHERE board = :b ORDER BY score DESC LIMIT 10;
    rank: |
      \set b random(1, 100)
      \set s random(1, 10000)
      SELECT count(*) FROM scores WHERE board = :b AND score > :s;
  clients:
    app:
      count: 2
      rate: 50/s
      protocol: prepared
      run: { submit: 5, top: 3, rank: 2 }
