name: task-instances
title: Runs of graphs and their task instances under a scheduler (after Airflow)
duration: 1s
network: {zones: {a: us-east-1}}
hardware:
  db: {cores: 4, memory: 8GB, disk: {kind: nvme}}
servers:
  main: {zone: a, hardware: db, postgresql: {version: 15, shared_buffers: 2GB}}

workload:
  schema: |
    CREATE TABLE dag (dag_id varchar(250) PRIMARY KEY, is_paused boolean, is_active boolean, next_dagrun_create_after timestamptz);
    CREATE INDEX ON dag (next_dagrun_create_after);
    CREATE TABLE dag_run (id serial PRIMARY KEY, dag_id varchar(250) NOT NULL, run_id varchar(250) NOT NULL, state varchar(50) DEFAULT 'queued', execution_date timestamptz NOT NULL DEFAULT now(), last_scheduling_decision timestamptz, conf jsonb, UNIQUE (dag_id, run_id));
    CREATE INDEX dag_id_state ON dag_run (dag_id, state);
    CREATE INDEX idx_dag_run_running_dags ON dag_run (state, dag_id) WHERE state = 'running';
    CREATE TABLE task_instance (task_id varchar(250), dag_id varchar(250), run_id varchar(250), map_index int DEFAULT -1, state varchar(20), try_number int DEFAULT 0, pool varchar(256) NOT NULL DEFAULT 'default', priority_weight int DEFAULT 1, queued_dttm timestamptz, job_id int, PRIMARY KEY (dag_id, task_id, run_id, map_index));
    CREATE INDEX ti_state ON task_instance (state);
    CREATE INDEX ti_pool ON task_instance (pool, state, priority_weight);
    CREATE INDEX ti_dag_run ON task_instance (dag_id, run_id);
    CREATE TABLE slot_pool (id int PRIMARY KEY, pool varchar(256) UNIQUE, slots int);
    CREATE TABLE job (id serial PRIMARY KEY, state varchar(20), job_type varchar(30), latest_heartbeat timestamptz);
    CREATE TABLE log (id serial PRIMARY KEY, dttm timestamptz DEFAULT now(), dag_id varchar(250), task_id varchar(250), event varchar(60));
    CREATE TABLE xcom (dag_run_id int, task_id varchar(250), map_index int DEFAULT -1, key varchar(512), value bytea, PRIMARY KEY (dag_run_id, task_id, map_index, key));
  statistics:
    dag: {rows: 500, columns: {dag_id: {width: 20}}}
    dag_run: {rows: 100k, columns: {dag_id: {distinct: 500, width: 20}, run_id: {distinct: 90000, width: 40}, state: {distinct: 4, width: 8, most_common: {success: 0.96, failed: 0.03, running: 0.01}}}}
    task_instance: {rows: 1000k, columns: {task_id: {distinct: 2000, width: 20}, dag_id: {distinct: 500, width: 20}, run_id: {distinct: 90000, width: 40}, map_index: {distinct: 2}, state: {distinct: 8, width: 8, most_common: {success: 0.97, failed: 0.02, scheduled: 0.0005, running: 0.0005}}, pool: {distinct: 10, width: 10}, priority_weight: {distinct: 20}}}
    slot_pool: {rows: 10}
    job: {rows: 20k, columns: {state: {distinct: 4}, job_type: {distinct: 3}}}
    log: {rows: 2000k, columns: {event: {distinct: 30, width: 12}, dag_id: {distinct: 500, width: 20}, task_id: {distinct: 2000, width: 20}}}
    xcom: {rows: 500k, columns: {dag_run_id: {distinct: 100000}, task_id: {distinct: 2000, width: 20}, key: {distinct: 5, width: 12}, value: {width: 100}}}
  transactions:
    schedule: |
      BEGIN;
      SELECT r.id, r.run_id FROM dag_run r JOIN dag d ON d.dag_id = r.dag_id WHERE r.state = 'running' AND NOT d.is_paused ORDER BY r.last_scheduling_decision NULLS FIRST, r.execution_date LIMIT 20 FOR UPDATE OF r SKIP LOCKED;
      SELECT id, slots FROM slot_pool ORDER BY id FOR UPDATE;
      UPDATE task_instance SET state = 'queued', queued_dttm = now() WHERE (dag_id, task_id, run_id, map_index) IN (
        SELECT dag_id, task_id, run_id, map_index FROM task_instance WHERE state = 'scheduled' ORDER BY priority_weight DESC LIMIT 16 FOR UPDATE SKIP LOCKED);
      COMMIT;
    create-run: |
      \set r random(1, 2000000000)
      BEGIN;
      INSERT INTO dag_run (dag_id, run_id, conf) VALUES ('daily_load', 'manual__' || :r, '{"full": true}') ON CONFLICT (dag_id, run_id) DO NOTHING RETURNING id;
      INSERT INTO task_instance (task_id, dag_id, run_id, map_index) SELECT 'step_' || g, 'daily_load', 'manual__' || :r, -1 FROM generate_series(1, 12) g;
      COMMIT;
    finish: |
      \set r random(1, 100000)
      BEGIN;
      UPDATE task_instance ti SET state = 'success' FROM dag_run r WHERE r.dag_id = ti.dag_id AND r.run_id = ti.run_id AND r.id = :r AND ti.state = 'running';
      INSERT INTO xcom (dag_run_id, task_id, key, value) VALUES (:r, 'load', 'return_value', '\x00') ON CONFLICT (dag_run_id, task_id, map_index, key) DO UPDATE SET value = excluded.value;
      INSERT INTO log (dag_id, task_id, event) VALUES ('daily_load', 'load', 'success');
      COMMIT;
    heartbeat: |
      \set j random(1, 20000)
      UPDATE job SET latest_heartbeat = now() WHERE id = :j RETURNING state;
    overview: |
      SELECT pool, state, count(*) FROM task_instance WHERE state IN ('running', 'queued', 'scheduled') GROUP BY pool, state;
      SELECT d.dag_id, last.state, last.execution_date FROM dag d LEFT JOIN LATERAL (SELECT state, execution_date FROM dag_run r WHERE r.dag_id = d.dag_id ORDER BY r.id DESC LIMIT 1) last ON true WHERE d.is_active LIMIT 10;
    clean-up: |
      DELETE FROM xcom x USING dag_run r WHERE r.id = x.dag_run_id AND r.id BETWEEN 100 AND 120;
  clients:
    only-schedule: {zone: a, count: 1, think: 400ms, run: schedule, connect: main}
    only-create-run: {zone: a, count: 1, think: 400ms, run: create-run, connect: main}
    only-finish: {zone: a, count: 1, think: 400ms, run: finish, connect: main}
    only-heartbeat: {zone: a, count: 1, think: 400ms, run: heartbeat, connect: main}
    only-overview: {zone: a, count: 1, think: 400ms, run: overview, connect: main}
    only-clean-up: {zone: a, count: 1, think: 400ms, run: clean-up, connect: main}
    scheduler: {zone: a, count: 2, rate: 3/s, run: {schedule: 3, create-run: 1}, connect: main}
    workers: {zone: a, count: 8, rate: 15/s, run: {finish: 3, heartbeat: 6, overview: 1, clean-up: 1}, connect: main}
