# A catalog with paging, rentals and a report, after Pagila.
duration: 40s
servers: { pg1: {} }
workload:
  schema: |
    CREATE TABLE films (id serial PRIMARY KEY, category int, title text UNIQUE, description text);
    CREATE TABLE copies (id serial PRIMARY KEY, film_id int NOT NULL REFERENCES films);
    CREATE INDEX ON copies (film_id);
    CREATE TABLE rentals (id serial PRIMARY KEY, copy_id int NOT NULL REFERENCES copies,
      amount numeric(6,2), rented_at timestamptz NOT NULL DEFAULT now(), returned_at timestamptz);
    CREATE INDEX ON rentals (copy_id);
  statistics:
    films: { rows: 1000, columns: { category: { distinct: 16 }, description: { width: 100 } } }
    copies: { rows: 4500, columns: { film_id: { correlation: 1 } } }
    rentals: { rows: 16k, columns: { returned_at: { null_fraction: 0.05 } } }
  transactions:
    browse: |
      \set skip 20 * random(0, 4)
      SELECT * FROM films ORDER BY title LIMIT 20 OFFSET :skip;
    in_stock: |
      \set f random(1, 1000)
      SELECT c.id FROM copies c WHERE c.film_id = :f
        AND NOT EXISTS (SELECT FROM rentals r WHERE r.copy_id = c.id AND r.returned_at IS NULL);
    rent: |
      \set c random(1, 4500)
      INSERT INTO rentals (copy_id, amount) VALUES (:c, 2.99);
    revenue: |
      SELECT f.category, sum(r.amount) FROM rentals r JOIN copies c ON c.id = r.copy_id
        JOIN films f ON f.id = c.film_id GROUP BY 1;
  clients:
    app:
      count: 2
      rate: 50/s
      protocol: simple
      run: { browse: 20, in_stock: 15, rent: 14, revenue: 1 }
