import { describe, expect, it } from 'vitest';
import { simulate } from '../../src/run/simulate.ts';
import { worldAt } from '../../src/run/world-at.ts';
import { load, minimal, problems, warnings } from '../scenario/support.ts';

const S = 1_000_000_000;
const QUICK = 'health_check_interval: 1, unreachable_threshold: 2';
const INSTANCE = `rds: {${QUICK}, attachment: 1s}`;
const CLUSTER = `rds: {${QUICK}, deployment: cluster}`;
const AURORA = `aurora: {${QUICK}, restart: 1s}`;
const ALLOYDB = `alloydb: {${QUICK}, startup: 4s}`;
const CNPG =
  'cloudnative_pg: {version: 1.29, zone: c, nodeMonitorGracePeriod: 10s, switchoverDelay: 5}';
const PATRONI = 'patroni: {ttl: 20, loop_wait: 2, retry_timeout: 3}\nkubernetes: {members: [c]}';
const DNS = 'dns: {db: {ttl: 3s}}';

const group = (run, host) =>
  `{zone: c, rate: 3/s, run: ${run}, socket_timeout: 2s, ` +
  `connect: {hosts: [${host}], connect_timeout: 2}}`;

const text = (sections, servers, clients, faults, duration = 30) => `
duration: ${duration}s
network: {zones: {a: us-east-1, b: us-east-1, c: us-east-1}}
postgresql: {shared_buffers: 16MB}
servers: {${servers}}
${sections}
workload:
  pgbench: {scale: 1}
  transactions: {write: {builtin: simple-update}, read: {builtin: select-only}}
  clients: {${clients}}
faults: [${faults}]
`;

function run(scenario) {
  const result = simulate(load(scenario).runs[0]);
  if ('refused' in result) throw new Error(JSON.stringify(result.refused));
  expect(result.lawsBroken).toEqual([]);
  const changes = result.outages.map(({ kind, from, to }) => `${kind} ${from} ${to}`);
  return { metrics: result.metrics, changes };
}

const instancesAt = (scenario, seconds) =>
  worldAt(load(scenario).runs[0], 1, seconds * S).cluster.instances;

describe('read replicas on RDS', () => {
  const pair = 'main: {zone: a}, own: {zone: b, standby_of: main}';
  const trio = `${pair}, own2: {zone: c, standby_of: main}`;
  const replicas = 'r1: {zone: c, standby_of: main, slot: true}, r2: {zone: c, standby_of: r1}';
  const clients = `app: ${group('write', 'dns.db')}, reports: ${group('read', 'r2')}`;
  const OFF = '{at: 5s, power_off: main}';
  const ABSENT = '{at: 2s, for: 14s, power_off: r1}';

  it.each([
    ['an instance', INSTANCE, pair, OFF],
    ['a cluster', CLUSTER, trio, OFF],
    ['an instance, although they were down', INSTANCE, pair, `${ABSENT}, ${OFF}`],
  ])('follow the new primary of %s', (_, rds, own, faults) => {
    const scenario = text(`${rds}\n${DNS}`, `${own}, ${replicas}`, clients, faults, 40);
    const instances = instancesAt(scenario, 39);
    const [primary, ...others] = [...instances.values()].filter(
      ({ server }) => server.state === 'primary',
    );
    expect([primary.server.name.slice(0, 3), others.length]).toEqual(['own', 0]);
    expect(primary.syncRep.setting).not.toContain('r1');
    expect(instances.get('r1').upstream.server.name).toBe(primary.server.name);
    expect(instances.get('r2').upstream.server.name).toBe('r1');
    const earlier = instancesAt(scenario, 37).get(primary.server.name).server.wal.flushed.value;
    expect(instances.get('r2').replay.position.value).toBeGreaterThanOrEqual(earlier);
  });

  it('serve reads during a failover, and are never promoted', () => {
    const faults = `{at: 4s, power_off: own}, ${OFF}`;
    const scenario = text(`${INSTANCE}\n${DNS}`, `${pair}, ${replicas}`, clients, faults);
    expect(run(scenario).metrics).toMatchObject({
      'failover.count': 0,
      'clients.reports.errors': 0,
    });
  });

  it('can be named, and must leave the standbys of the deployment', () => {
    const servers = '{pg1: {}, copy: {standby_of: pg1}, mirror: {standby_of: pg1}}';
    const { brain } = load(minimal('rds: {read_replicas: [copy]}', servers)).scenario;
    expect(brain).toMatchObject({ idle: ['mirror'], readReplicas: ['copy'] });
    const refused = (list) =>
      problems(minimal(`rds: {deployment: instance, read_replicas: ${list}}`, servers)).join();
    expect(refused('[copy, mirror]')).toContain('found 0');
    expect(refused('[pg1, copy]')).toContain('not a standby');
    const below = '{pg1: {}, pg2: {standby_of: pg1}, pg3: {standby_of: pg2}}';
    expect(problems(minimal('rds: {}', below)).join()).toContain('runs no Postgres');
  });
});

describe('the one address of an AlloyDB instance', () => {
  const servers = 'n1: {zone: a}, n2: {zone: b, standby_of: n1}, pool: {zone: c, standby_of: n1}';

  it('does not lead to a former active node, while the read pool serves reads', () => {
    const clients = `app: ${group('write', 'dns.db')}, reports: ${group('read', 'pool')}`;
    const sections = `${ALLOYDB}\ndns: {db: {ttl: 1s, update: 10s}}`;
    const result = run(text(sections, servers, clients, '{at: 3s, for: 7s, power_off: n1}'));
    expect(result.changes).toEqual(['failover n1 n2']);
    expect(result.metrics['errors.25006'] ?? 0).toBe(0);
    expect(result.metrics['clients.reports.errors']).toBe(0);
  });

  it('warns of clients of the standby node', () => {
    const scenario = text(ALLOYDB, servers, `reports: ${group('read', 'n2')}`, '');
    expect(warnings(scenario).join()).toContain('takes no connections');
  });
});

describe('shards on managed services and operators', () => {
  const pairs = 'db: {zone: a, replicas: 2}, s: {zone: b, replicas: 2, standby_of: db}';
  const trios = `${pairs}, t: {zone: c, replicas: 2, standby_of: db}`;
  const app = 'app: {zone: c, count: 2, rate: 4/s, run: write, socket_timeout: 2s}';

  it.each([
    [INSTANCE, pairs],
    [CLUSTER, trios],
    [AURORA, pairs],
    [ALLOYDB, pairs],
    [CNPG, pairs],
  ])('fail over one by one under %s', (manager, servers) => {
    const sections = `${manager}\nshards: {servers: [db], by: hash, key: aid}`;
    const result = run(text(sections, servers, app, '{at: 5s, power_off: db-2}', 40));
    expect(result.changes).toEqual([expect.stringMatching(/^failover db-2 [st]-2$/)]);
    expect(result.metrics['split_brain.duration']).toBe(0);
  });

  it.each([
    [CNPG, 'cloudnative_pg.rw', 'cloudnative_pg.db-2-rw'],
    [PATRONI, 'patroni.primary', 'patroni.db-2-primary'],
  ])('have a service for each primary under %s', (manager, first, second) => {
    const clients = `one: ${group('write', first)}, two: ${group('write', second)}`;
    const scenario = text(manager, pairs, clients, '{at: 5s, power_off: db-2}', 50);
    const { metrics, changes } = run(scenario);
    expect(changes).toEqual(['failover db-2 s-2']);
    expect(metrics['clients.one.errors']).toBe(0);
    expect(instancesAt(scenario, 49).get('s-2').server.backends.size).toBeGreaterThan(0);
  });

  it.each([INSTANCE, AURORA, ALLOYDB])('exclude Citus under %s', (manager) => {
    const sections = `${manager}\ncitus: {coordinator: db-1, workers: [db-2]}`;
    const result = simulate(load(text(sections, pairs, app, '')).runs[0]);
    expect(JSON.stringify(result)).toContain('does not offer the Citus extension');
  });
});

describe("Patroni's replica service", () => {
  const servers =
    'pg1: {zone: a}, pg2: {zone: b, standby_of: pg1}, pg3: {zone: c, standby_of: pg1}';
  const reports = `reports: ${group('read', 'patroni.replica').replace('{', '{count: 8, ')}`;

  it('leads to running replicas only', () => {
    const scenario = text(PATRONI, servers, reports, '{at: 3s, power_off: pg2}', 70);
    const sessions = (at) =>
      [...instancesAt(scenario, at).values()].map((i) => i.server.backends.size);
    expect(sessions(2)[0]).toBe(0);
    expect(sessions(69)).toEqual([0, 0, 8]);
  });

  it('needs Kubernetes', () => {
    const scenario = text('patroni: {}\netcd: {members: [c]}', servers, '', '').replace(
      'clients: {}',
      'clients: {app: {run: read, connect: patroni.replica}}',
    );
    expect(problems(scenario).join()).toContain('if its DCS is `kubernetes`');
  });
});

describe('flow control of a Multi-AZ DB cluster', () => {
  const servers = (delay) =>
    `main: {zone: a}, b: {zone: b, standby_of: main}, c: {zone: c, standby_of: main, ${delay}}`;
  const tps = (target, delay) => {
    const rds = `rds: {deployment: cluster, target_standby_apply_lag: ${target}}`;
    const app = 'app: {zone: a, think: 100ms, run: write, connect: main}';
    return run(text(rds, servers(delay), app, '', 20)).metrics['throughput.tps'];
  };

  it('slows the writer only while a reader lags by more than the target', () => {
    const free = tps('1min', 'recovery_min_apply_delay: 1h');
    expect(tps('1s', 'recovery_min_apply_delay: 1h')).toBeLessThan(0.9 * free);
    expect(tps('1s', 'recovery_min_apply_delay: 0')).toBeGreaterThan(0.9 * free);
  });
});

describe('what the services always do', () => {
  const MB = 2 ** 20;
  const big = 'hardware: {db: {instance: db.r6g.12xlarge}}';
  const settingsOf = (sections, servers) =>
    [...load(minimal(sections, servers)).scenario.servers.values()].at(-1).settings;

  it('RDS archives a whole segment for each small write, five minutes apart', () => {
    const app = 'app: {every: 5min, run: write, connect: pg1}';
    const scenario = text('hardware: {db: {instance: db.t3.medium}}', 'pg1: {}', app, '', 1000);
    const { wal } = instancesAt(scenario, 990).get('pg1').server;
    expect(wal.archiver.archived).toBe(3);
    expect(Math.floor(wal.insertLsn / (64 * MB))).toBe(3);
  });

  it.each(['', 'aurora: {}'])('parallel workers follow the vCPUs, and TLS is on: %s', (service) => {
    expect(settingsOf(`${big}\n${service}`)).toMatchObject({
      max_parallel_workers: 48 / 2,
      max_worker_processes: 48 * 2,
      ssl: true,
    });
  });

  it('Aurora keeps hot_standby_feedback on', () => {
    const sections = 'aurora: {}\npostgresql: {hot_standby_feedback: off}';
    expect(settingsOf(sections).hot_standby_feedback).toBe(true);
    expect(warnings(minimal(sections)).join()).toContain('always turns it on');
  });

  it('wal_segment_size is a power of two, and the same in a cluster', () => {
    const refusal = (...given) => JSON.stringify(simulate(load(minimal(...given)).runs[0]).refused);
    expect(problems(minimal('postgresql: {wal_segment_size: 24MB}'))[0]).toContain('power of two');
    const servers = '{pg1: {postgresql: {wal_segment_size: 32MB}}, pg2: {standby_of: pg1}}';
    expect(refusal('', servers)).toContain('the same wal_segment_size');
  });

  it('Citus on an RDS class runs with a warning', () => {
    const sections = `${big}\ncitus: {coordinator: pg1, workers: [pg2]}`;
    expect(warnings(minimal(sections, '{pg1: {}, pg2: {}}')).join()).toContain(
      'RDS does not offer',
    );
  });
});

describe('the mirror of a Multi-AZ instance', () => {
  const pair = 'pg1: {zone: a}, pg2: {zone: b, standby_of: pg1}';
  const under = (faults) =>
    run(text(`${INSTANCE}\n${DNS}`, pair, `app: ${group('write', 'dns.db')}`, faults, 90));

  it('is rebuilt on the former primary, which can then take over again', () => {
    const cut = '{at: 5s, for: 20s, partition: [[a], [b, c]]}';
    const { changes, metrics } = under(`${cut}, {at: 40s, for: 20s, partition: [[b], [a, c]]}`);
    expect(changes).toEqual(['failover pg1 pg2', 'failover pg2 pg1']);
    expect([metrics['commits.lost'], metrics['split_brain.duration']]).toEqual([0, 0]);
  });

  it('cannot take over if it has missed the writes of the new primary', () => {
    const { changes } = under('{at: 5s, for: 30s, power_off: pg1}, {at: 30s, power_off: pg2}');
    expect(changes).toContain('failover pg1 pg2');
    expect(changes).not.toContain('failover pg2 pg1');
  });
});

it('stops an Aurora writer that recovers during a failover before its successor serves', () => {
  const aurora = 'aurora: {health_check_interval: 1, unresponsive_threshold: 3, restart: 10s}';
  const pair = 'pg1: {zone: a}, pg2: {zone: b, standby_of: pg1}';
  const clients = `app: ${group('write', 'dns.db')}`;
  const scenario = text(`${aurora}\n${DNS}`, pair, clients, '{at: 2s, for: 6s, pause: pg1}');
  expect(simulate(load(`${scenario}invariants: [noSplitBrain]`).runs[0])).toMatchObject({
    outages: expect.arrayContaining([expect.objectContaining({ to: 'pg2' })]),
    invariants: [{ verdict: 'held' }],
  });
});
