name: catalog
title: Products with attributes by entity, and stock of a shop (after Magento)
duration: 1s
network: {zones: {a: us-east-1}}
hardware:
  db: {cores: 4, memory: 8GB, disk: {kind: nvme}}
servers:
  main: {zone: a, hardware: db, postgresql: {version: 15, shared_buffers: 2GB}}

workload:
  schema: |
    CREATE TABLE catalog_product_entity (entity_id bigserial PRIMARY KEY, attribute_set_id int NOT NULL DEFAULT 4, type_id varchar(32) NOT NULL DEFAULT 'simple', sku varchar(64) NOT NULL UNIQUE, updated_at timestamp DEFAULT now());
    CREATE TABLE eav_attribute (attribute_id int PRIMARY KEY, attribute_code varchar(255), backend_type varchar(8));
    CREATE TABLE catalog_product_entity_varchar (value_id bigserial PRIMARY KEY, attribute_id int NOT NULL, store_id int NOT NULL DEFAULT 0, entity_id bigint NOT NULL, value varchar(255), UNIQUE (entity_id, attribute_id, store_id));
    CREATE INDEX ON catalog_product_entity_varchar (attribute_id);
    CREATE TABLE catalog_product_entity_decimal (value_id bigserial PRIMARY KEY, attribute_id int NOT NULL, store_id int NOT NULL DEFAULT 0, entity_id bigint NOT NULL, value numeric(20,6), UNIQUE (entity_id, attribute_id, store_id));
    CREATE TABLE catalog_category_entity (entity_id int PRIMARY KEY, parent_id int NOT NULL, path varchar(255), level int);
    CREATE INDEX ON catalog_category_entity (parent_id);
    CREATE TABLE catalog_category_product (category_id int, product_id bigint, position int DEFAULT 0, PRIMARY KEY (category_id, product_id));
    CREATE INDEX ON catalog_category_product (product_id);
    CREATE TABLE cataloginventory_stock_item (item_id bigserial PRIMARY KEY, product_id bigint NOT NULL UNIQUE, qty numeric(12,4), is_in_stock smallint NOT NULL DEFAULT 1);
    CREATE TABLE price_index (entity_id bigint, customer_group_id int, price numeric(20,6), PRIMARY KEY (entity_id, customer_group_id));
    CREATE TABLE quote_item (item_id bigserial PRIMARY KEY, quote_id bigint NOT NULL, product_id bigint, qty numeric(12,4) DEFAULT 1);
    CREATE INDEX ON quote_item (quote_id);
  statistics:
    catalog_product_entity: {rows: 100k, columns: {sku: {width: 12}}}
    eav_attribute: {rows: 150}
    catalog_product_entity_varchar: {rows: 1200k, columns: {attribute_id: {distinct: 40}, store_id: {distinct: 3}, entity_id: {distinct: 100000}, value: {width: 24}}}
    catalog_product_entity_decimal: {rows: 400k, columns: {attribute_id: {distinct: 5}, store_id: {distinct: 2}, entity_id: {distinct: 100000}}}
    catalog_category_entity: {rows: 2000, columns: {parent_id: {distinct: 300}, level: {distinct: 6}}}
    catalog_category_product: {rows: 250k, columns: {category_id: {distinct: 2000}, product_id: {distinct: 100000}}}
    cataloginventory_stock_item: {rows: 100k, columns: {product_id: {distinct: 100000}}}
    price_index: {rows: 400k, columns: {entity_id: {distinct: 100000}, customer_group_id: {distinct: 4}}}
    quote_item: {rows: 300k, columns: {quote_id: {distinct: 100000}, product_id: {distinct: 50000}}}
  transactions:
    browse: |
      \set c random(1, 2000)
      SELECT e.entity_id, e.sku, name.value, p.price FROM catalog_product_entity e JOIN catalog_category_product cp ON cp.product_id = e.entity_id
        LEFT JOIN catalog_product_entity_varchar name ON name.entity_id = e.entity_id AND name.attribute_id = 31 AND name.store_id = 1
        JOIN price_index p ON p.entity_id = e.entity_id AND p.customer_group_id = 2 WHERE cp.category_id = :c ORDER BY cp.position, e.entity_id LIMIT 36;
      WITH RECURSIVE below AS (SELECT entity_id, level FROM catalog_category_entity WHERE entity_id = :c UNION ALL SELECT k.entity_id, k.level FROM catalog_category_entity k JOIN below b ON k.parent_id = b.entity_id)
      SELECT count(DISTINCT cp.product_id) FROM catalog_category_product cp WHERE cp.category_id IN (SELECT entity_id FROM below);
    product: |
      \set e random(1, 100000)
      SELECT a.attribute_code, v.value FROM catalog_product_entity_varchar v JOIN eav_attribute a USING (attribute_id) WHERE v.entity_id = :e
        UNION ALL SELECT a.attribute_code, d.value::varchar FROM catalog_product_entity_decimal d JOIN eav_attribute a USING (attribute_id) WHERE d.entity_id = :e;
    cart: |
      \set q random(1, 100000)
      \set e random(1, 100000)
      BEGIN;
      INSERT INTO quote_item (quote_id, product_id) VALUES (:q, :e);
      SELECT s.product_id, s.qty FROM cataloginventory_stock_item s WHERE s.product_id IN (SELECT product_id FROM quote_item WHERE quote_id = :q) FOR UPDATE;
      UPDATE cataloginventory_stock_item s SET qty = s.qty - q.qty FROM (SELECT product_id, sum(qty) AS qty FROM quote_item WHERE quote_id = :q GROUP BY product_id) q WHERE s.product_id = q.product_id;
      DELETE FROM quote_item WHERE quote_id = :q;
      COMMIT;
    reindex: |
      \set e random(1, 99900)
      INSERT INTO price_index (entity_id, customer_group_id, price)
        SELECT d.entity_id, g, d.value FROM catalog_product_entity_decimal d CROSS JOIN generate_series(1, 4) g WHERE d.entity_id BETWEEN :e AND :e + 20 AND d.attribute_id = 3 AND d.store_id = 1
        ON CONFLICT (entity_id, customer_group_id) DO UPDATE SET price = excluded.price;
      INSERT INTO catalog_product_entity_varchar (attribute_id, store_id, entity_id, value) VALUES (31, 1, :e, 'a'), (31, 2, :e, 'b'), (32, 1, :e, 'c')
        ON CONFLICT (entity_id, attribute_id, store_id) DO UPDATE SET value = excluded.value;
  clients:
    only-browse: {zone: a, count: 1, think: 400ms, run: browse, connect: main}
    only-product: {zone: a, count: 1, think: 400ms, run: product, connect: main}
    only-cart: {zone: a, count: 1, think: 400ms, run: cart, connect: main}
    only-reindex: {zone: a, count: 1, think: 400ms, run: reindex, connect: main}
    shop: {zone: a, count: 8, rate: 15/s, run: {browse: 5, product: 5, cart: 3, reindex: 1}, connect: main}
