name: sessions
title: Realms, users and sessions of an identity provider (after Keycloak)
duration: 1s
network: {zones: {a: us-east-1}}
hardware:
  db: {cores: 4, memory: 8GB, disk: {kind: nvme}}
servers:
  main: {zone: a, hardware: db, postgresql: {version: 15, shared_buffers: 2GB}}

workload:
  schema: |
    CREATE TABLE realm (id varchar(36) PRIMARY KEY, name varchar(255) UNIQUE);
    CREATE TABLE user_entity (id varchar(36) PRIMARY KEY, email varchar(255), username varchar(255), realm_id varchar(255), enabled boolean NOT NULL DEFAULT true, UNIQUE (realm_id, username));
    CREATE INDEX ON user_entity (email);
    CREATE TABLE credential (id varchar(36) PRIMARY KEY, user_id varchar(36) REFERENCES user_entity, type varchar(255), secret_data text, credential_data text);
    CREATE INDEX ON credential (user_id);
    CREATE TABLE user_attribute (id varchar(36) PRIMARY KEY, user_id varchar(36), name varchar(255), value varchar(255));
    CREATE INDEX ON user_attribute (user_id);
    CREATE TABLE keycloak_role (id varchar(36) PRIMARY KEY, name varchar(255), realm_id varchar(255));
    CREATE TABLE composite_role (composite varchar(36), child_role varchar(36), PRIMARY KEY (composite, child_role));
    CREATE TABLE user_role_mapping (role_id varchar(36), user_id varchar(36), PRIMARY KEY (role_id, user_id));
    CREATE INDEX ON user_role_mapping (user_id);
    CREATE TABLE offline_user_session (user_session_id varchar(36), offline_flag varchar(4), user_id varchar(255), realm_id varchar(36), created_on int NOT NULL, last_session_refresh int NOT NULL DEFAULT 0, data text, version int DEFAULT 0, PRIMARY KEY (user_session_id, offline_flag));
    CREATE INDEX ON offline_user_session (user_id, realm_id);
    CREATE INDEX ON offline_user_session (realm_id, offline_flag, last_session_refresh);
    CREATE TABLE offline_client_session (user_session_id varchar(36), client_id varchar(255), offline_flag varchar(4), timestamp int, data text, PRIMARY KEY (user_session_id, client_id, offline_flag));
    CREATE TABLE event_entity (id varchar(36) PRIMARY KEY DEFAULT gen_random_uuid()::varchar, realm_id varchar(255), type varchar(255), event_time bigint, user_id varchar(255));
    CREATE INDEX ON event_entity (realm_id, event_time);
  statistics:
    realm: {rows: 20, columns: {id: {width: 37}}}
    user_entity: {rows: 200k, columns: {id: {width: 37}, email: {distinct: 200000, width: 24}, username: {distinct: 200000, width: 12}, realm_id: {distinct: 20, width: 37}}}
    credential: {rows: 220k, columns: {id: {width: 37}, user_id: {distinct: 200000, width: 37}, type: {distinct: 3}, secret_data: {width: 200}, credential_data: {width: 90}}}
    user_attribute: {rows: 600k, columns: {id: {width: 37}, user_id: {distinct: 200000, width: 37}, name: {distinct: 20}, value: {width: 20}}}
    keycloak_role: {rows: 1000, columns: {id: {width: 37}, realm_id: {distinct: 20, width: 37}}}
    composite_role: {rows: 3000, columns: {composite: {distinct: 300, width: 37}, child_role: {distinct: 900, width: 37}}}
    user_role_mapping: {rows: 500k, columns: {role_id: {distinct: 900, width: 37}, user_id: {distinct: 200000, width: 37}}}
    offline_user_session: {rows: 400k, columns: {user_session_id: {distinct: 400000, width: 37}, offline_flag: {distinct: 2, width: 2}, user_id: {distinct: 150000, width: 37}, realm_id: {distinct: 20, width: 37}, last_session_refresh: {distinct: 50000}, data: {width: 300}}}
    offline_client_session: {rows: 600k, columns: {user_session_id: {distinct: 400000, width: 37}, client_id: {distinct: 200, width: 37}, offline_flag: {distinct: 2, width: 2}, data: {width: 400}}}
    event_entity: {rows: 1000k, columns: {realm_id: {distinct: 20, width: 37}, type: {distinct: 30, width: 10}, event_time: {distinct: 900000, correlation: 1}, user_id: {distinct: 150000, width: 37}}}
  transactions:
    login: |
      \set u random(1, 200000)
      BEGIN;
      SELECT u.id, u.email FROM user_entity u WHERE u.realm_id = 'main' AND u.username = lower('user' || :u);
      SELECT c.type, c.secret_data FROM credential c WHERE c.user_id = md5(:u::text) ORDER BY c.id;
      WITH RECURSIVE roles AS (SELECT role_id AS id FROM user_role_mapping WHERE user_id = md5(:u::text) UNION SELECT child_role FROM composite_role JOIN roles ON composite = roles.id)
      SELECT r.name FROM keycloak_role r JOIN roles USING (id);
      INSERT INTO offline_user_session (user_session_id, offline_flag, user_id, realm_id, created_on, data) VALUES (gen_random_uuid()::varchar, '0', md5(:u::text), 'main', 1700000000, '{}');
      INSERT INTO event_entity (realm_id, type, event_time, user_id) VALUES ('main', 'LOGIN', 1700000000000, md5(:u::text));
      COMMIT;
    refresh: |
      \set s random(1, 400000)
      BEGIN;
      SELECT data, version FROM offline_user_session WHERE user_session_id = md5(:s::text) AND offline_flag = '0' FOR NO KEY UPDATE;
      UPDATE offline_user_session SET last_session_refresh = greatest(last_session_refresh, 1700000100), version = version + 1 WHERE user_session_id = md5(:s::text) AND offline_flag = '0';
      INSERT INTO offline_client_session VALUES (md5(:s::text), 'portal', '0', 1700000100, '{}')
        ON CONFLICT (user_session_id, client_id, offline_flag) DO UPDATE SET timestamp = excluded.timestamp, data = excluded.data;
      COMMIT;
    expire: |
      \set t random(1, 49990)
      DELETE FROM offline_client_session c USING offline_user_session u WHERE u.user_session_id = c.user_session_id AND u.offline_flag = c.offline_flag AND u.realm_id = 'main' AND u.offline_flag = '0' AND u.last_session_refresh BETWEEN :t AND :t + 5;
    admin: |
      \set u random(1, 200000)
      SELECT u.id, json_agg(json_build_object('name', a.name, 'value', a.value)) FROM user_entity u LEFT JOIN user_attribute a ON a.user_id = u.id WHERE u.id = md5(:u::text) GROUP BY u.id;
      SELECT type, count(*) FROM event_entity WHERE realm_id = 'main' AND event_time > 899000 GROUP BY type ORDER BY 2 DESC;
  clients:
    only-login: {zone: a, count: 1, think: 400ms, run: login, connect: main}
    only-refresh: {zone: a, count: 1, think: 400ms, run: refresh, connect: main}
    only-expire: {zone: a, count: 1, think: 400ms, run: expire, connect: main}
    only-admin: {zone: a, count: 1, think: 400ms, run: admin, connect: main}
    apps: {zone: a, count: 8, rate: 20/s, run: {login: 4, refresh: 8, expire: 1, admin: 1}, connect: main}
