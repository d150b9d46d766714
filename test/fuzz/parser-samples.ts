/** Valid inputs of each parser, from which the fuzzer makes invalid ones. */

export const SCRIPTS = [
  `\\set aid random(1, 100000 * :scale)
\\set n case when :aid % 2 = 0 and not :aid is null then abs(-5) << 2 else hash(:aid, 3) end
\\set z greatest(random_zipfian(1, 100, 1.5), permute(:aid, 10), int(sqrt(2.0) * pi()))
\\if :n > 3
\\sleep 2 ms
\\elif :z
SELECT abalance FROM pgbench_accounts WHERE aid = :aid \\gset p_
\\else
SELECT pg_advisory_xact_lock(:z);
SELECT pg_sleep(0.1);
\\endif`,
  `BEGIN ISOLATION LEVEL SERIALIZABLE; -- a comment
SET LOCAL lock_timeout = '2s';
SAVEPOINT s;
UPDATE pgbench_accounts SET abalance = abalance + 1 WHERE aid IN (1, 2);
SELECT * FROM pgbench_tellers WHERE tid BETWEEN 1 AND 5 FOR UPDATE SKIP LOCKED;
INSERT INTO pgbench_history (tid, bid, aid, delta, mtime) VALUES (1, 1, 1, 1, CURRENT_TIMESTAMP);
ROLLBACK TO s; /* another */
LOCK TABLE pgbench_branches IN SHARE MODE NOWAIT;
END;`,
  `VACUUM (FREEZE, ANALYZE) pgbench_accounts;
ALTER TABLE pgbench_accounts ADD COLUMN note text DEFAULT 'a';
CREATE INDEX CONCURRENTLY i ON pgbench_accounts (bid);
\\startpipeline
DELETE FROM pgbench_accounts WHERE aid = 5;
\\endpipeline`,
];

export const PSQL_SCRIPT = `\\connect shop
CREATE FUNCTION f() RETURNS int AS $body$ SELECT 1; $body$ LANGUAGE sql; -- it's a comment
CREATE FUNCTION g() RETURNS int BEGIN ATOMIC SELECT CASE WHEN true THEN 1 END; END;
/* nested /* comment */ */ CREATE TABLE "t;" (id int PRIMARY KEY, v text DEFAULT E'a\\';');
COPY "t;" (id, v) FROM stdin;
1\tone
\\.
ALTER TABLE ONLY "t;" ADD CONSTRAINT u UNIQUE (v);
`;

export const POSTGRESQL_CONF = `# memory
shared_buffers = 256MB
work_mem 4096
synchronous_standby_names = 'ANY 1 (a, "b c")'  # quorum
checkpoint_timeout = '10min'
log_line_prefix = 'it''s \\'%m'
include_if_exists 'more.conf'
`;

export const SHOW_ALL = `      name       | setting |  description
-----------------+---------+--------------
 max_connections | 200     | Sets a limit.
 shared_buffers  | 128MB   | Sets a size.
 wal_level       | replica | Sets a level.
(3 rows)
`;

export const PG_HBA = `# TYPE DATABASE USER ADDRESS METHOD
host replication all a trust
hostssl shop,postgres all all scram-sha-256
host all all all reject
`;

export const HAPROXY_CFG = `global
  maxconn 100
defaults
  mode tcp
  timeout client 30m
  timeout check 5s
listen primary
  bind *:5000
  option httpchk GET /primary
  default-server inter 3s fall 3 rise 2 on-marked-down shutdown-sessions
  server pg1 10.0.0.1:5432 maxconn 100 check port 8008
  server pg2 10.0.0.2:5432 weight 2 check port 8008 backup
`;

export const PATRONI_YML = `scope: shop
name: pg1
etcd3: {hosts: "e1:2379,e2:2379,e3:2379"}
bootstrap:
  dcs:
    ttl: 30
    synchronous_mode: true
    postgresql:
      use_pg_rewind: true
      parameters:
        max_connections: 200
postgresql:
  bin_dir: /usr/lib/postgresql/16/bin
watchdog:
  mode: required
tags:
  nofailover: false
`;

export const CLUSTER_MANIFEST = `apiVersion: postgresql.cnpg.io/v1
kind: Cluster
metadata:
  name: shop
spec:
  instances: 3
  imageName: ghcr.io/cloudnative-pg/postgresql:17.2
  postgresql:
    synchronous: {method: any, number: 1}
    parameters:
      work_mem: 8MB
  resources:
    limits: {cpu: 1500m, memory: 4Gi}
  storage:
    size: 20Gi
`;

export const COMPOSE = `services:
  db:
    image: postgres:16
    command: postgres -c max_connections=50 -c "work_mem=8MB"
    mem_limit: 2g
    cpus: 2
  replica:
    image: bitnami/postgresql:16
    depends_on: [db]
    environment:
      - POSTGRESQL_REPLICATION_MODE=slave
      - POSTGRESQL_MASTER_HOST=db
`;

export const SETTINGS_CSV = 'name,setting,unit\nshared_buffers,16384,8kB\nwork_mem,4096,kB\n';

export const STATEMENTS_CSV = `query,calls,total_exec_time,rows
"SELECT v FROM t WHERE id = $1",1000,50.5,1000
"UPDATE t SET v = $1 WHERE id = $2",200,30,200
`;
