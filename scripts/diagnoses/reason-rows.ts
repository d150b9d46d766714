/** Limits whose name is not enough: the sentence must say what holds them or makes them busy. */
import { oneOf } from '../../src/testing/choices.ts';
import {
  ASYNCHRONOUS,
  addClients,
  alone,
  appRuns,
  type Bottleneck,
  costlyLookups,
  equip,
  LOOKUP,
  patient,
} from './bottleneck.ts';
import type { Drawn } from './healthy.ts';

/** Lets mostly idle `workers` open `count` connections before the clients `app` start. */
function occupy(drawn: Drawn, count: number): void {
  const { app, at } = patient(drawn);
  addClients(drawn, 'workers', LOOKUP, { count, starts: '0s', think: '2s', connect: app.connect });
  app.starts = `${at}s`;
}

function fillSlots(drawn: Drawn): string {
  const limit = drawn.choices.integer(20, 40);
  drawn.scenario.postgresql.max_connections = limit;
  drawn.app.connect = 'pg1';
  occupy(drawn, limit - 3);
  return 'workers.* idle';
}

/** Spreads a table over several small Citus workers, and makes `app` query it without a pause. */
function distribute(drawn: Drawn, condition: string): void {
  const { scenario, app, choices } = patient(drawn);
  alone(drawn);
  Object.assign(scenario, { warmup: '1s', duration: '2s' });
  scenario.hardware.small = { cores: 1, memory: '1GB', profile: costlyLookups(2) };
  scenario.servers.node = { zone: 'a', hardware: 'small', replicas: choices.integer(2, 5) };
  scenario.postgresql.max_prepared_transactions = 100;
  scenario.citus = { coordinator: 'pg1', workers: ['node'], shard_count: 20 };
  delete scenario.workload.pgbench;
  Object.assign(scenario.workload, {
    schema: 'CREATE TABLE parcels (id int PRIMARY KEY, code int); CREATE INDEX ON parcels (code);',
    statistics: { parcels: { rows: 100_000, columns: { code: { distinct: -1 } } } },
    distribute: { parcels: 'id' },
  });
  appRuns(drawn, `SELECT * FROM parcels WHERE ${condition};`);
  delete app.rate;
  app.count = 8;
}

export const REASON_ROWS: readonly Bottleneck[] = [
  {
    name: 'reason: idle workers hold all connection slots',
    step: 'idle',
    cause: 'connection limit',
    needs: ASYNCHRONOUS,
    plant(drawn) {
      if (oneOf(drawn.choices, [true, false])) drawn.app.connection = 'per-transaction';
      return fillSlots(drawn);
    },
  },
  {
    name: 'reason: a pool hides that idle workers hold all connection slots',
    step: 'idle',
    cause: 'connection limit',
    needs: ASYNCHRONOUS,
    plant(drawn) {
      drawn.app.pool = {
        preset: 'hikaricp',
        connectionTimeout: oneOf(drawn.choices, ['1s', '30s']),
      };
      const holders = fillSlots(drawn);
      const { workers } = drawn.scenario.workload.clients;
      Object.assign(workers, {
        count: 2,
        pool: { preset: 'hikaricp', maximumPoolSize: workers.count },
      });
      return holders;
    },
  },
  {
    name: 'reason: idle workers hold a session pool',
    step: 'pool',
    cause: 'session pool',
    alike: ['full pool'],
    needs: { managers: ['none'], routes: ['pgbouncer'] },
    plant(drawn) {
      const size = drawn.choices.integer(5, 15);
      Object.assign(drawn.scenario.pgbouncer.main, {
        pool_mode: 'session',
        default_pool_size: size,
      });
      occupy(drawn, size);
      return 'workers';
    },
  },
  {
    name: 'reason: a query fans out to every shard',
    step: 'cpu',
    cause: 'fan-out',
    alike: ['cpu'],
    hasSchema: true,
    hasNoDecoy: true,
    needs: ASYNCHRONOUS,
    plant(drawn) {
      distribute(drawn, 'code = 7');
      return '20 shards';
    },
  },
  {
    name: 'reason: all queries go to one shard',
    step: 'cpu',
    cause: 'hot shard',
    alike: ['cpu'],
    hasSchema: true,
    hasNoDecoy: true,
    needs: ASYNCHRONOUS,
    plant(drawn) {
      distribute(drawn, 'id = 7');
      return 'node';
    },
  },
  {
    name: 'reason: too many connections for the cores',
    step: 'cpu',
    cause: 'many connections',
    alike: ['cpu'],
    hasNoDecoy: true,
    needs: ASYNCHRONOUS,
    plant(drawn) {
      const { scenario, app, choices } = patient(drawn);
      alone(drawn);
      equip(drawn, 'pg1', { cores: 1 });
      Object.assign(scenario, { warmup: '1200ms', duration: '1500ms' });
      scenario.postgresql.max_connections = 200;
      delete app.rate;
      Object.assign(app, { count: choices.integer(90, 120), run: 'select-only' });
      return `${app.count} connections`;
    },
  },
];
