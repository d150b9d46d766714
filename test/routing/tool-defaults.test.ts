/** Rules from the sources of ProxySQL, Odyssey, PgBouncer, HikariCP and Citus. */
import { describe, expect, test } from 'vitest';
import { MINUTE, SECOND } from '../../src/kernel/time.ts';
import { formatProblem, loadScenario } from '../../src/run/index.ts';
import { simulate } from '../../src/run/simulate.ts';

function load(sections, clients, workload = {}) {
  const file = {
    duration: '3s',
    warmup: '0s',
    servers: { db: {} },
    ...sections,
    workload: { pgbench: { scale: 1 }, clients, ...workload },
  };
  return loadScenario(JSON.stringify(file, null, 1), { file: 'test.yaml' });
}

function run(...args) {
  const loaded = load(...args);
  if (!loaded.ok) throw new Error(loaded.problems.map(formatProblem).join('\n'));
  const result = simulate(loaded.runs[0]);
  if ('refused' in result) throw new Error(result.refused.map(formatProblem).join('\n'));
  expect(result.lawsBroken).toEqual([]);
  return result.metrics;
}

/** Zones that are 200 ms apart, so that a latency counts round trips. */
const FAR = { zones: { a: 'east', b: 'west' }, rtt: { 'a~b': '200ms' } };
const roundTrips = (metrics) => Math.round(metrics['latency.max'] / 0.2);
const ONCE = { zone: 'a', count: 1, starts: '100ms', every: '1min', run: 'select-only' };

describe('ProxySQL asks the standby for its lag', () => {
  const shuns = (standby, faults, rate = '20/s') => {
    const sections = {
      duration: '6s',
      postgresql: { wal_sender_timeout: '1s' },
      servers: { db: {}, copy: { standby_of: 'db', ...standby } },
      proxysql: { p: { max_replication_lag: '1s', monitor_interval: '500ms' } },
      faults,
    };
    const app = { rate, run: 'simple-update', connect: 'proxysql.p' };
    return run(sections, { app })['proxysql.p.shuns'];
  };

  test('one that receives nothing has none', () => {
    expect(shuns({}, [{ at: '1s', partition: [['db'], ['copy']] }])).toBe(0);
  });

  test('one with WAL to replay has the age of its last commit, in whole seconds', () => {
    expect(shuns({ recovery_min_apply_delay: '1500ms' }, [])).toBe(0);
    expect(shuns({ recovery_min_apply_delay: '2500ms' }, [])).toBe(1);
  });
});

describe('Odyssey', () => {
  test.each([
    [{}, 15 + 3 * 5],
    [{ keepalive: 4, keepalive_keep_interval: 2, keepalive_probes: 2 }, 4 + 2 * 2],
  ])('gives up a silent server after its keepalives: %o', (keys, seconds) => {
    const errorsBy = (end) => {
      const sections = {
        duration: `${end}s`,
        odyssey: { o: { server: 'db', ...keys } },
        faults: [{ at: '1s', power_off: 'db' }],
      };
      const app = { count: 1, run: 'nap', connect: 'odyssey.o' };
      const transactions = { nap: 'SELECT pg_sleep(100);' };
      return run(sections, { app }, { transactions })['odyssey.o.errors'];
    };
    expect([errorsBy(seconds - 1), errorsBy(seconds + 2)]).toEqual([0, 1]);
  });

  test.each([
    [{ keepalive_usr_timeout: -1 }, 29.5 * SECOND],
    [{ keepalive_usr_timeout: 7000 }, 7 * SECOND],
    [{ keepalive_usr_timeout: 7000, keepalive: 0 }, 0],
  ])('sets the user timeout for %o', (keys, expected) => {
    const { scenario } = load({ odyssey: { o: { server: 'db', ...keys } } }, { app: {} });
    expect(scenario.odyssey.get('o').model.socket.userTimeout).toBe(expected);
  });
});

describe('PgBouncer', () => {
  const through = (keys, ssl) => {
    const sections = {
      network: FAR,
      servers: { db: { zone: 'b', postgresql: { ssl } } },
      pgbouncer: { p: { zone: 'a', server: 'db', pool_mode: 'transaction', ...keys } },
    };
    const app = { ...ONCE, starts: '1ms', connection: 'per-transaction', connect: 'pgbouncer.p' };
    return run(sections, { app });
  };

  test('asks the server for TLS from 1.20', () => {
    const plain = roundTrips(through({ version: '1.19' }, true));
    expect(roundTrips(through({ version: '1.20' }, true))).toBe(plain + 2);
    expect(roundTrips(through({}, false))).toBe(plain + 1);
  });

  test('takes a pool size of 0 as unlimited only from 1.24', () => {
    const isStuck = (version) => {
      const pgbouncer = {
        p: { server: 'db', pool_mode: 'transaction', default_pool_size: 0, version },
      };
      const app = { count: 3, think: '100ms', connect: 'pgbouncer.p' };
      const metrics = run({ pgbouncer, warmup: '2s' }, { app });
      expect(Object.values(metrics).filter(Number.isNaN)).toEqual([]);
      return metrics['pgbouncer.p.waiting.max'] === 3 && metrics['throughput.tps'] === 0;
    };
    expect([isStuck('1.23'), isStuck('1.24')]).toEqual([true, false]);
  });
});

describe('HikariCP', () => {
  const withPool = (keys) =>
    load({}, { app: { pool: { preset: 'hikaricp', minimumIdle: 1, ...keys } } });
  const poolOf = ({ scenario }) => scenario.workload.clients.get('app').pool;

  test.each([
    [{ idleTimeout: '9s' }, 10 * MINUTE, true],
    [{ idleTimeout: '10s' }, 10 * SECOND, false],
    [{ idleTimeout: '59s', maxLifetime: '1min' }, 59 * SECOND, false],
    [{ idleTimeout: '59500ms', maxLifetime: '1min' }, 0, true],
    [{ idleTimeout: '1h', maxLifetime: '0s' }, 60 * MINUTE, false],
    [{ maxLifetime: '5min' }, 0, false],
    [{ idleTimeout: '20s', minimumIdle: 10 }, 0, true],
  ])('adjusts the idleTimeout of %o', (keys, expected, warns) => {
    const loaded = withPool(keys);
    expect(poolOf(loaded).shared.idleTimeout).toBe(expected);
    expect(loaded.warnings.some(({ code }) => code === 'adjusted-value')).toBe(warns);
  });

  test('takes 0 as no limit for connectionTimeout, but not for validationTimeout', () => {
    expect(poolOf(withPool({ connectionTimeout: '0s' })).connectionTimeout).toBe(2147483647e6);
    expect(withPool({ validationTimeout: '0s' }).ok).toBe(false);
  });
});

describe('Citus', () => {
  const cluster = (keys, app, worker = {}) => [
    {
      network: FAR,
      servers: { front: { zone: 'a' }, back: { zone: 'b', ...worker } },
      citus: { coordinator: 'front', workers: 'back', ...keys },
    },
    { app: { ...ONCE, connect: 'front', ...app } },
    { distribute: { pgbench_accounts: 'aid' } },
  ];

  test('connects to workers with TLS, unless node_conninfo says otherwise', () => {
    const trips = (node_conninfo) => roundTrips(run(...cluster({ node_conninfo })));
    const plain = trips('sslmode=disable');
    const others = [undefined, "sslmode = 'require' sslnegotiation=direct", ''].map(trips);
    expect(others.map((each) => each - plain)).toEqual([2, 1, 1]);
  });

  test.each(['sslmode=always', 'dbname=x', 'keepalives_idle=soon', 'require'])(
    'refuses the node_conninfo %s',
    (node_conninfo) => {
      const { problems } = load(...cluster({ node_conninfo }));
      expect(problems.map(formatProblem).join()).toMatch(/test.yaml:\d+:\d+: citus.node_conninfo/);
    },
  );

  test('-1 turns the shared pool and the periodic work off', () => {
    const off = {
      max_shared_pool_size: -1,
      max_cached_connection_lifetime: -1,
      recover_2pc_interval: -1,
      distributed_deadlock_detection_factor: -1,
    };
    const metrics = run(...cluster(off, { count: 9 }, { postgresql: { max_connections: 8 } }));
    expect(metrics['citus.shared_pool_waits']).toBe(0);
    expect(metrics['servers.back.connections.refused']).toBe(9 - (8 - 3));
  });
});
