/** Bottlenecks in front of the server and inside it: pools, connections, locks and dead rows. */
import { oneOf } from '../../src/testing/choices.ts';
import {
  ANY_ROUTE,
  ASYNCHRONOUS,
  addClients,
  alone,
  appRuns,
  type Bottleneck,
  equip,
  LOOKUP,
  once,
  onManyCores,
  patient,
  UNMANAGED,
} from './bottleneck.ts';
import type { Drawn } from './healthy.ts';

const POOLED = { managers: ['none'], routes: ['pgbouncer'] } as const;
const TOUCH = 'UPDATE pgbench_branches SET bbalance = bbalance + 1 WHERE bid = 1;';
const ANY_ACCOUNT = '\\set aid random(1, 100000)\n';
const UPDATE = `${ANY_ACCOUNT}UPDATE pgbench_accounts SET abalance = 1 WHERE aid = :aid;\n`;

/** Returns a transaction that stays open for some seconds after `sql`. */
function leftOpen({ choices }: Drawn, sql: string): string {
  return `BEGIN;\n${sql}\n\\sleep ${choices.integer(2, 4)} s\nCOMMIT;`;
}

/** Shortens the run to a part of a second, for a load that is expensive to simulate. */
function brief(drawn: Drawn, milliseconds: number): Drawn {
  alone(patient(drawn));
  Object.assign(drawn.scenario, { warmup: `${milliseconds / 2}ms`, duration: `${milliseconds}ms` });
  return drawn;
}

export const QUEUE_ROWS: readonly Bottleneck[] = [
  {
    name: 'sessions: too few for the rate',
    step: 'sessions',
    cause: 'few sessions',
    alike: ['distance'],
    needs: ANY_ROUTE,
    plant(drawn) {
      const { scenario, app, choices } = patient(drawn, 4);
      scenario.network.rtt = { 'same-region': '4ms' };
      Object.assign(app, { count: 1, rate: `${choices.integer(60, 90)}/s`, run: 'simple-update' });
      return 'app';
    },
  },
  {
    name: 'sessions: transactions sleep longer than the requirement allows',
    step: 'sleep',
    cause: 'sleep',
    alike: ['long statement'],
    needs: ANY_ROUTE,
    plant(drawn) {
      const sleep = oneOf(drawn.choices, ['SELECT pg_sleep(0.08);', `${LOOKUP}\n\\sleep 80 ms`]);
      appRuns(patient(drawn), sleep);
      drawn.app.count = 10;
      drawn.scenario.slo = ['latency.mean < 50ms'];
      return undefined;
    },
  },
  {
    name: "pool: reports hold all of PgBouncer's connections",
    step: 'pool',
    cause: 'full pool',
    alike: ['sleep', 'long statement'],
    needs: POOLED,
    plant(drawn) {
      const { scenario, choices } = patient(drawn);
      const count = choices.integer(4, 8);
      scenario.pgbouncer.main.default_pool_size = count;
      addClients(drawn, 'reports', 'SELECT pg_sleep(3);', {
        ...once(drawn),
        count,
        connect: 'pgbouncer.main',
      });
      return 'reports';
    },
  },
  {
    name: "pool: idle transactions hold all of ProxySQL's connections",
    step: 'idle',
    cause: 'full pool',
    needs: ASYNCHRONOUS,
    plant(drawn) {
      const { scenario, app, choices } = patient(drawn);
      const count = choices.integer(4, 8);
      scenario.proxysql = { main: { max_connections: count } };
      app.connect = 'proxysql.main';
      addClients(drawn, 'jobs', leftOpen(drawn, UPDATE), {
        ...once(drawn),
        count,
        connect: app.connect,
      });
      return 'jobs';
    },
  },
  {
    name: "pool: the application's is too small",
    step: 'pool',
    cause: 'full pool',
    alike: ['distance'],
    needs: UNMANAGED,
    plant(drawn) {
      const { scenario, app, choices } = patient(drawn, 4);
      scenario.network.rtt = { 'same-region': '4ms' };
      const pool = { preset: 'hikaricp', maximumPoolSize: 1 };
      Object.assign(app, {
        count: 30,
        rate: `${choices.integer(60, 80)}/s`,
        run: 'simple-update',
        pool,
      });
      return 'app';
    },
  },
  {
    name: 'pool: PgBouncer runs out of CPU',
    step: 'pooler-cpu',
    cause: 'pooler cpu',
    hasNoDecoy: true,
    needs: { ...POOLED, isSynchronous: false },
    plant(drawn) {
      const { scenario, app, choices } = brief(drawn, 160);
      equip(drawn, 'pg1', { cores: 16 });
      scenario.network.rtt = { 'same-region': '0.1ms' };
      Object.assign(scenario.pgbouncer.main, { default_pool_size: 60, min_pool_size: 60 });
      delete app.rate;
      Object.assign(app, {
        count: choices.integer(60, 90),
        run: 'select-only',
        connect: 'pgbouncer.main',
      });
      return 'pgbouncer';
    },
  },
  {
    name: 'connections: the postmaster forks one at a time',
    step: 'postmaster',
    cause: 'postmaster',
    hasNoDecoy: true,
    needs: ASYNCHRONOUS,
    plant(drawn) {
      const { scenario, app, choices } = brief(drawn, 400);
      equip(drawn, 'pg1', { cores: 32 });
      scenario.postgresql.max_connections = 500;
      const rate = `${choices.integer(2500, 3500)}/s`;
      Object.assign(app, { count: 300, rate, run: 'select-only', connection: 'per-transaction' });
      return 'pg1';
    },
  },
  {
    name: 'connections: each request opens one',
    step: 'connecting',
    cause: 'new connections',
    needs: UNMANAGED,
    plant(drawn) {
      const { scenario, app } = patient(drawn);
      scenario.network.rtt = { 'same-region': '0.2ms' };
      Object.assign(app, { run: 'select-only', connection: 'per-transaction' });
      scenario.slo = ['latency.mean < 2ms'];
      return undefined;
    },
  },
  {
    name: 'lock: transactions deadlock, and the rest queue behind them',
    step: 'deadlock',
    cause: 'deadlock',
    needs: ANY_ROUTE,
    plant(drawn) {
      const teller = 'UPDATE pgbench_tellers SET tbalance = 1 WHERE tid = 1;';
      const both = (first: string, second: string) =>
        `BEGIN;\n${first}\n\\sleep 20 ms\n${second}\nCOMMIT;`;
      appRuns(patient(drawn), TOUCH);
      drawn.scenario.postgresql.deadlock_timeout = '3s';
      addClients(drawn, 'one', both(TOUCH, teller), once(drawn));
      addClients(drawn, 'other', both(teller, TOUCH), once(drawn));
      return undefined;
    },
  },
  {
    name: 'connections: the compute must wake first',
    step: 'waking',
    cause: 'scaled to zero',
    hasNoDecoy: true,
    needs: ASYNCHRONOUS,
    plant(drawn) {
      const { scenario, app, at } = patient(drawn);
      alone(drawn);
      scenario.postgresql = {};
      scenario.servers.pg1.storage = { kind: 'neon' };
      scenario.neon = { pg1: { compute_units: { min: 1 }, suspended: true } };
      delete app.rate;
      Object.assign(app, {
        every: '1h',
        starts: `${at}s`,
        connection: 'per-transaction',
        connect: 'neon.pg1',
      });
      return 'pg1';
    },
  },
  {
    name: 'lock: a hot row',
    step: 'row-lock',
    cause: 'row lock',
    alike: ['flush latency', 'distance'],
    needs: ANY_ROUTE,
    plant(drawn) {
      const { scenario, app, choices } = patient(drawn, 4);
      scenario.network.rtt = { 'same-region': '4ms' };
      appRuns(drawn, `BEGIN;\n${TOUCH}\n${LOOKUP}\n${LOOKUP}\nCOMMIT;`);
      Object.assign(app, { count: 12, rate: `${choices.integer(90, 120)}/s` });
      return 'pgbench_branches';
    },
  },
  {
    name: 'lock: a row is held by a transaction that is idle',
    step: 'row-lock',
    cause: 'row lock',
    needs: ANY_ROUTE,
    plant(drawn) {
      appRuns(patient(drawn), TOUCH);
      addClients(drawn, 'console', leftOpen(drawn, TOUCH), once(drawn));
      return 'console';
    },
  },
  {
    name: 'lock: a short stall in a long run',
    step: 'row-lock',
    cause: 'row lock',
    needs: ANY_ROUTE,
    plant(drawn) {
      appRuns(patient(drawn, 60), TOUCH);
      addClients(drawn, 'console', `BEGIN;\n${TOUCH}\n\\sleep 700 ms\nCOMMIT;`, once(drawn));
      return 'console';
    },
  },
  {
    name: 'lock: a slow disk under a hot row',
    step: 'slow-disk',
    cause: 'degraded disk',
    needs: ANY_ROUTE,
    plant(drawn) {
      const { scenario, at } = patient(drawn);
      appRuns(drawn, TOUCH);
      scenario.faults.push({
        at: `${at}s`,
        for: '3s',
        slow_disk: { target: 'pg1', fsync: '150ms' },
      });
      return 'pg1';
    },
  },
  {
    name: 'lock: DDL queues behind a long transaction',
    step: 'table-lock',
    cause: 'table lock',
    needs: ANY_ROUTE,
    plant(drawn) {
      addClients(patient(drawn), 'analyst', leftOpen(drawn, LOOKUP), once(drawn));
      addClients(
        drawn,
        'release',
        'ALTER TABLE pgbench_accounts ADD COLUMN note text;',
        once(drawn, 0.5),
      );
      return 'analyst';
    },
  },
  {
    name: 'lock: an index is built without CONCURRENTLY',
    step: 'table-lock',
    cause: 'table lock',
    alike: ['slow statement'],
    needs: ASYNCHRONOUS,
    plant(drawn) {
      equip(patient(drawn), 'pg1', { speed: 0.1 });
      drawn.scenario.workload.pgbench.scale = 10;
      addClients(drawn, 'release', 'CREATE INDEX ON pgbench_accounts (abalance);', once(drawn));
      return 'release';
    },
  },
  {
    name: 'lock: an advisory lock',
    step: 'advisory-lock',
    cause: 'advisory lock',
    needs: ANY_ROUTE,
    plant(drawn) {
      const lock = 'SELECT pg_advisory_xact_lock(7);';
      appRuns(patient(drawn), lock);
      addClients(drawn, 'cron', leftOpen(drawn, lock), once(drawn));
      return 'cron';
    },
  },
  {
    name: 'lock: NOTIFY commits one at a time',
    step: 'other-lock',
    cause: 'notify lock',
    alike: ['flush latency'],
    needs: ANY_ROUTE,
    plant(drawn) {
      const { app, choices } = patient(drawn, 4);
      equip(drawn, 'pg1', { disk: { kind: 'nvme', fsync: '20ms' } });
      appRuns(drawn, `BEGIN;\n${UPDATE}NOTIFY changes;\nCOMMIT;`);
      Object.assign(app, { count: 15, rate: `${choices.integer(60, 80)}/s` });
      return undefined;
    },
  },
  {
    name: 'lightweight lock: the lock manager',
    step: 'lock-manager',
    cause: 'lock manager',
    hasSchema: true,
    hasNoDecoy: true,
    needs: ASYNCHRONOUS,
    plant(drawn) {
      onManyCores(drawn, '\\set id random(1, 100000)\nSELECT c0 FROM t WHERE id = :id;');
      const columns = Array.from({ length: 24 }, (_, i) => `c${i}`);
      const indexes = columns.map((each) => `CREATE INDEX ON t (${each});`).join('\n');
      const { workload } = drawn.scenario;
      delete workload.pgbench;
      const table = `CREATE TABLE t (id int PRIMARY KEY, ${columns.map((c) => `${c} int`)});`;
      workload.schema = `${table}\n${indexes}`;
      workload.statistics = { t: { rows: 100_000 } };
      workload.clients.app.protocol = 'simple';
      return 'pg1';
    },
  },
  {
    name: 'lightweight lock: WAL insertion',
    step: 'wal-insert',
    cause: 'wal insertion',
    hasNoDecoy: true,
    needs: ASYNCHRONOUS,
    plant(drawn) {
      drawn.scenario.workload.pgbench = { scale: 20, fillfactor: 70 };
      const sql = `BEGIN;\n${UPDATE.replace('100000', '2000000').repeat(8)}END;`;
      return onManyCores(drawn, sql, { full_page_writes: 'off', shared_buffers: '1GB' });
    },
  },
  {
    name: 'lightweight lock: commits',
    step: 'proc-array',
    cause: 'proc array',
    hasNoDecoy: true,
    needs: ASYNCHRONOUS,
    plant(drawn) {
      drawn.scenario.workload.pgbench = { scale: 20, fillfactor: 70 };
      const sql = UPDATE.replace('100000', '2000000');
      return onManyCores(drawn, sql, { full_page_writes: 'off', shared_buffers: '1GB' });
    },
  },
  {
    name: 'lightweight lock: the buffer mapping',
    step: 'buffer-mapping',
    cause: 'buffer mapping',
    hasNoDecoy: true,
    needs: ASYNCHRONOUS,
    plant(drawn) {
      onManyCores(drawn, `${ANY_ACCOUNT}SELECT abalance FROM pgbench_accounts WHERE aid = :aid;`);
      drawn.scenario.hardware.db.cores = drawn.scenario.workload.clients.app.count = 480;
      Object.assign(drawn.scenario, { warmup: '3ms', duration: '5ms' });
      return 'pg1';
    },
  },
  {
    name: 'lightweight lock: all inserts go to one page',
    step: 'buffer-content',
    cause: 'hot page',
    hasSchema: true,
    hasNoDecoy: true,
    needs: ASYNCHRONOUS,
    plant(drawn) {
      onManyCores(drawn, `BEGIN;\n${'INSERT INTO t (c0) VALUES (1);\n'.repeat(8)}END;`);
      const { workload } = drawn.scenario;
      delete workload.pgbench;
      workload.schema = 'CREATE TABLE t (id bigserial PRIMARY KEY, c0 int);';
      workload.statistics = { t: { rows: 100_000 } };
      return 'pg1';
    },
  },
  {
    name: 'subtransactions: savepoints and a long transaction',
    step: 'subtransactions',
    cause: 'subtransactions',
    hasNoDecoy: true,
    needs: ASYNCHRONOUS,
    plant(drawn) {
      const { scenario, choices } = drawn;
      const savepoint =
        'SAVEPOINT s; UPDATE pgbench_tellers SET tbalance = 1 WHERE tid = 1; RELEASE s;\n';
      const row = '\\set aid random(1, 30000)\n';
      const settings = { version: 17, subtransaction_buffers: '128kB', synchronous_commit: 'off' };
      Object.assign(scenario, { warmup: '1330ms', duration: '1350ms' });
      scenario.postgresql = { ...settings, max_connections: 300 };
      scenario.network.rtt = { 'same-zone': '0.2ms' };
      scenario.hardware.db.cores = 16;
      scenario.workload.clients = {};
      delete scenario.servers.spare;
      addClients(drawn, 'forgotten', `BEGIN;\n${TOUCH}\n\\sleep 60 s\nCOMMIT;`, {
        starts: '100ms',
      });
      addClients(drawn, 'batch', `BEGIN;\n${savepoint.repeat(70)}COMMIT;`, {
        starts: '500ms',
        ends: '520ms',
      });
      addClients(
        drawn,
        'writers',
        `${row}UPDATE pgbench_accounts SET abalance = 1 WHERE aid = :aid;`,
        { count: 20, protocol: 'prepared', starts: '560ms', ends: '1250ms' },
      );
      addClients(drawn, 'app', `${row}SELECT abalance FROM pgbench_accounts WHERE aid = :aid;`, {
        zone: 'b',
        count: choices.integer(250, 280),
        connect: 'pg2',
        protocol: 'prepared',
        starts: '1150ms',
      });
      return 'forgotten';
    },
  },
  {
    name: 'dead rows: a long transaction keeps the versions of a hot row',
    step: 'dead-rows',
    cause: 'dead rows',
    hasNoDecoy: true,
    needs: ASYNCHRONOUS,
    plant(drawn) {
      const { scenario, app, choices } = brief(drawn, 4000);
      scenario.network.rtt = { 'same-zone': '0.05ms' };
      scenario.postgresql.synchronous_commit = 'off';
      appRuns(drawn, TOUCH);
      delete app.rate;
      Object.assign(app, { zone: 'a', count: 1 });
      const snapshot = `BEGIN ISOLATION LEVEL REPEATABLE READ;\n${LOOKUP}\n\\sleep 60 s\nCOMMIT;`;
      addClients(drawn, 'analyst', snapshot, { starts: `${choices.integer(100, 400)}ms` });
      return 'analyst';
    },
  },
  {
    name: 'work_mem: a sort spills to a slow disk',
    step: 'work-mem',
    cause: 'work_mem',
    hasSchema: true,
    hasNoDecoy: true,
    needs: ASYNCHRONOUS,
    plant(drawn) {
      const { scenario, app } = patient(drawn, 4);
      alone(drawn);
      equip(drawn, 'pg1', { memory: '256MB', disk: { kind: 'nvme', throughput: '10MB/s' } });
      Object.assign(scenario.postgresql, { shared_buffers: '32MB', work_mem: '1MB' });
      delete scenario.workload.pgbench;
      scenario.workload.schema = 'CREATE TABLE t (id int PRIMARY KEY, rank int, body text);';
      scenario.workload.statistics = { t: { rows: 300_000, columns: { body: { width: 200 } } } };
      appRuns(drawn, 'SELECT * FROM t ORDER BY rank;');
      delete app.rate;
      app.count = 2;
      return 'pg1';
    },
  },
];
