name: rental
title: Films, stores and rentals (after the sample database Pagila)
duration: 1s
network: {zones: {a: us-east-1}}
hardware:
  db: {cores: 4, memory: 8GB, disk: {kind: nvme}}
servers:
  main: {zone: a, hardware: db, postgresql: {version: 15, shared_buffers: 2GB}}

workload:
  schema: |
    CREATE TABLE film (film_id serial PRIMARY KEY, title text NOT NULL, description text, release_year int, language_id smallint NOT NULL, rental_duration smallint DEFAULT 3,
      rental_rate numeric(4,2) DEFAULT 4.99, length smallint, rating text, special_features text[], fulltext tsvector);
    CREATE INDEX film_fulltext ON film USING gist (fulltext);
    CREATE INDEX ON film (title);
    CREATE TABLE actor (actor_id serial PRIMARY KEY, first_name text, last_name text);
    CREATE TABLE film_actor (actor_id int REFERENCES actor, film_id int REFERENCES film, PRIMARY KEY (actor_id, film_id));
    CREATE INDEX ON film_actor (film_id);
    CREATE TABLE category (category_id serial PRIMARY KEY, name text);
    CREATE TABLE film_category (film_id int, category_id int, PRIMARY KEY (film_id, category_id));
    CREATE TABLE customer (customer_id serial PRIMARY KEY, store_id smallint, first_name text, last_name text, email text, active boolean DEFAULT true);
    CREATE TABLE inventory (inventory_id serial PRIMARY KEY, film_id int NOT NULL, store_id smallint NOT NULL);
    CREATE INDEX ON inventory (store_id, film_id);
    CREATE TABLE rental (rental_id serial PRIMARY KEY, rental_date timestamptz NOT NULL DEFAULT now(), inventory_id int NOT NULL, customer_id int NOT NULL, return_date timestamptz);
    CREATE INDEX ON rental (inventory_id);
    CREATE INDEX ON rental (customer_id);
    CREATE TABLE payment (payment_id bigserial PRIMARY KEY, customer_id int NOT NULL, rental_id int NOT NULL, amount numeric(5,2) NOT NULL, payment_date timestamptz NOT NULL DEFAULT now());
    CREATE INDEX ON payment (customer_id);
    CREATE VIEW customer_list AS SELECT customer_id AS id, first_name || ' ' || last_name AS name, store_id FROM customer WHERE active;
  statistics:
    film: {rows: 10000, columns: {rating: {distinct: 5}, length: {distinct: 140}, description: {width: 90}, fulltext: {width: 140}, language_id: {distinct: 6}}}
    actor: {rows: 2000}
    film_actor: {rows: 55k, columns: {actor_id: {distinct: 2000}, film_id: {distinct: 10000}}}
    category: {rows: 16}
    film_category: {rows: 10k, columns: {film_id: {distinct: 10000}, category_id: {distinct: 16}}}
    customer: {rows: 60k, columns: {store_id: {distinct: 20}}}
    inventory: {rows: 46k, columns: {film_id: {distinct: 10000}, store_id: {distinct: 20}}}
    rental: {rows: 1600k, columns: {inventory_id: {distinct: 46000}, customer_id: {distinct: 60000}, return_date: {null_fraction: 0.02}}}
    payment: {rows: 1600k, columns: {customer_id: {distinct: 60000}, rental_id: {distinct: 1600000}}}
  transactions:
    rent: |
      \set c random(1, 60000)
      \set f random(1, 10000)
      \set s random(1, 20)
      BEGIN;
      SELECT i.inventory_id FROM inventory i WHERE i.film_id = :f AND i.store_id = :s
        AND NOT EXISTS (SELECT FROM rental r WHERE r.inventory_id = i.inventory_id AND r.return_date IS NULL) LIMIT 1 FOR UPDATE OF i SKIP LOCKED;
      WITH rented AS (INSERT INTO rental (inventory_id, customer_id) SELECT inventory_id, :c FROM inventory WHERE film_id = :f AND store_id = :s LIMIT 1 RETURNING rental_id, customer_id)
      INSERT INTO payment (customer_id, rental_id, amount) SELECT customer_id, rental_id, 4.99 FROM rented;
      COMMIT;
    return: |
      \set c random(1, 60000)
      UPDATE rental SET return_date = now() WHERE rental_id = (SELECT min(rental_id) FROM rental WHERE customer_id = :c AND return_date IS NULL);
    search: |
      \set a random(1, 2000)
      SELECT film_id, title FROM film WHERE fulltext @@ to_tsquery('fate & india');
      SELECT f.title, array_agg(a.last_name) FROM film f JOIN film_actor fa USING (film_id) JOIN actor a USING (actor_id)
        WHERE f.film_id IN (SELECT film_id FROM film_actor WHERE actor_id = :a) GROUP BY f.film_id, f.title;
      SELECT title, special_features FROM film WHERE special_features @> ARRAY['Trailers'] AND rating = 'PG' ORDER BY title LIMIT 10 OFFSET 10;
      SELECT id, name FROM customer_list WHERE store_id = 3 ORDER BY name LIMIT 25;
    report: |
      SELECT c.name, sum(p.amount), rank() OVER (ORDER BY sum(p.amount) DESC) FROM payment p JOIN rental r USING (rental_id) JOIN inventory i USING (inventory_id)
        JOIN film_category fc USING (film_id) JOIN category c USING (category_id) WHERE p.payment_id > 1590000 GROUP BY c.name;
      SELECT i.store_id, f.rating, count(*) FROM inventory i JOIN film f USING (film_id) GROUP BY ROLLUP (i.store_id, f.rating);
  clients:
    only-rent: {zone: a, count: 1, think: 400ms, run: rent, connect: main}
    only-return: {zone: a, count: 1, think: 400ms, run: return, connect: main}
    only-search: {zone: a, count: 1, think: 400ms, run: search, connect: main}
    only-report: {zone: a, count: 1, think: 400ms, run: report, connect: main}
    stores: {zone: a, count: 8, rate: 15/s, run: {rent: 6, return: 5, search: 8, report: 1}, connect: main}
