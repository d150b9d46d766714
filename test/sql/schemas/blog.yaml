name: blog
title: Posts with meta data and terms, as a content management system keeps them (after WordPress)
duration: 1s
network: {zones: {a: us-east-1}}
hardware:
  db: {cores: 4, memory: 8GB, disk: {kind: nvme}}
servers:
  main: {zone: a, hardware: db, postgresql: {version: 15, shared_buffers: 2GB}}

workload:
  schema: |
    CREATE TABLE wp_users (id bigserial PRIMARY KEY, user_login varchar(60) NOT NULL UNIQUE, user_email varchar(100), display_name varchar(250));
    CREATE TABLE wp_posts (id bigserial PRIMARY KEY, post_author bigint NOT NULL, post_date timestamptz NOT NULL DEFAULT now(), post_title text NOT NULL,
      post_content text NOT NULL, post_status varchar(20) NOT NULL DEFAULT 'publish', post_name varchar(200) NOT NULL, post_parent bigint NOT NULL DEFAULT 0,
      post_type varchar(20) NOT NULL DEFAULT 'post', comment_count bigint NOT NULL DEFAULT 0);
    CREATE INDEX type_status_date ON wp_posts (post_type, post_status, post_date, id);
    CREATE INDEX post_parent ON wp_posts (post_parent);
    CREATE INDEX post_name ON wp_posts (post_name);
    CREATE TABLE wp_postmeta (meta_id bigserial PRIMARY KEY, post_id bigint NOT NULL, meta_key varchar(255), meta_value text);
    CREATE INDEX ON wp_postmeta (post_id);
    CREATE INDEX ON wp_postmeta (meta_key);
    CREATE TABLE wp_comments (comment_id bigserial PRIMARY KEY, comment_post_id bigint NOT NULL, comment_parent bigint NOT NULL DEFAULT 0, comment_content text NOT NULL,
      comment_approved varchar(20) NOT NULL DEFAULT '1', comment_date timestamptz DEFAULT now());
    CREATE INDEX ON wp_comments (comment_post_id);
    CREATE INDEX ON wp_comments (comment_parent);
    CREATE TABLE wp_term_taxonomy (term_taxonomy_id bigserial PRIMARY KEY, term_id bigint NOT NULL, taxonomy varchar(32) NOT NULL, count bigint NOT NULL DEFAULT 0);
    CREATE TABLE wp_term_relationships (object_id bigint, term_taxonomy_id bigint, term_order int NOT NULL DEFAULT 0, PRIMARY KEY (object_id, term_taxonomy_id));
    CREATE INDEX ON wp_term_relationships (term_taxonomy_id);
    CREATE TABLE wp_options (option_id bigserial PRIMARY KEY, option_name varchar(191) NOT NULL UNIQUE, option_value text NOT NULL, autoload varchar(20) NOT NULL DEFAULT 'yes');
  statistics:
    wp_users: {rows: 5000}
    wp_posts: {rows: 100k, columns: {post_author: {distinct: 200}, post_title: {width: 40}, post_content: {width: 1500}, post_status: {distinct: 4}, post_type: {distinct: 4}, post_name: {distinct: 100000, width: 30}, post_parent: {distinct: 20000}}}
    wp_postmeta: {rows: 600k, columns: {post_id: {distinct: 100000}, meta_key: {distinct: 60}}}
    wp_comments: {rows: 400k, columns: {comment_post_id: {distinct: 50000}, comment_parent: {distinct: 100000}, comment_content: {width: 200}, comment_approved: {distinct: 3}}}
    wp_term_taxonomy: {rows: 2000, columns: {taxonomy: {distinct: 3}}}
    wp_term_relationships: {rows: 300k, columns: {object_id: {distinct: 100000}, term_taxonomy_id: {distinct: 2000}}}
    wp_options: {rows: 500, columns: {autoload: {distinct: 2}}}
  transactions:
    front: |
      \set tag random(1, 2000)
      SELECT option_name, option_value FROM wp_options WHERE autoload = 'yes';
      SELECT p.id, p.post_title FROM wp_posts p WHERE p.post_type = 'post' AND p.post_status = 'publish' ORDER BY p.post_date DESC LIMIT 10 OFFSET 20;
      SELECT DISTINCT p.id, p.post_date FROM wp_posts p LEFT JOIN wp_term_relationships tr ON p.id = tr.object_id
        WHERE tr.term_taxonomy_id IN (:tag, 17) AND p.post_status = 'publish' ORDER BY p.post_date DESC LIMIT 10;
    page: |
      \set id random(1, 100000)
      SELECT p.*, u.display_name FROM wp_posts p JOIN wp_users u ON u.id = p.post_author WHERE p.id = :id;
      SELECT meta_key, meta_value FROM wp_postmeta WHERE post_id IN (:id, :id + 1, :id + 2) ORDER BY meta_id;
      WITH RECURSIVE thread AS (
        SELECT comment_id, comment_parent, 0 AS depth FROM wp_comments WHERE comment_post_id = :id AND comment_parent = 0
        UNION ALL
        SELECT c.comment_id, c.comment_parent, t.depth + 1 FROM wp_comments c JOIN thread t ON c.comment_parent = t.comment_id WHERE t.depth < 5
      )
      SELECT * FROM thread ORDER BY depth, comment_id;
    write: |
      \set id random(1, 100000)
      BEGIN;
      INSERT INTO wp_comments (comment_post_id, comment_content) VALUES (:id, 'well said');
      UPDATE wp_posts SET comment_count = (SELECT count(*) FROM wp_comments WHERE comment_post_id = :id AND comment_approved = '1') WHERE id = :id;
      INSERT INTO wp_options (option_name, option_value) VALUES ('_transient_' || :id, '1') ON CONFLICT (option_name) DO UPDATE SET option_value = excluded.option_value;
      DELETE FROM wp_postmeta m USING wp_posts p WHERE p.id = m.post_id AND p.post_status = 'auto-draft' AND p.id = :id;
      UPDATE wp_term_taxonomy tt SET count = n.n FROM (
          SELECT term_taxonomy_id, count(*) AS n FROM wp_term_relationships WHERE object_id = :id GROUP BY 1) n
        WHERE tt.term_taxonomy_id = n.term_taxonomy_id;
      COMMIT;
  clients:
    only-front: {zone: a, count: 1, think: 400ms, run: front, connect: main}
    only-page: {zone: a, count: 1, think: 400ms, run: page, connect: main}
    only-write: {zone: a, count: 1, think: 400ms, run: write, connect: main}
    site: {zone: a, count: 8, rate: 15/s, run: {front: 4, page: 8, write: 1}, connect: main}
