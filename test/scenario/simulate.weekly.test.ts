import { expect, test } from 'vitest';
import { SECOND } from '../../src/kernel/index.ts';
import { loadScenario } from '../../src/run/index.ts';
import { simulate } from '../../src/run/simulate.ts';

const TEXT = `
name: x
duration: 2s
warmup: WARMUP
hardware: {db: {disk: {kind: nvme}}}
servers: {main: {hardware: db}}
workload:
  pgbench: {scale: 10}
  clients: {app: {count: 4, run: tpcb-like, connect: main}}
`;

function run(warmup: string, until?: number) {
  const loaded = loadScenario(TEXT.replace('WARMUP', warmup), { file: 'x.yaml' });
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  const heard: number[] = [];
  const options = { onProgress: (at: number) => heard.push(at), ...(until && { until }) };
  const result = simulate(loaded.runs[0]!, options);
  if ('refused' in result) throw new Error('refused');
  return { ...result, heard };
}

test('the warm-up ends on time regardless of the progress steps', () => {
  const whole = run('0s');
  const half = run('1s');
  const last = run('1.999s'); // within the last of 200 steps
  const share = ({ metrics }: typeof whole) =>
    metrics['commits.acknowledged']! / whole.metrics['commits.acknowledged']!;
  expect(share(half)).toBeCloseTo(0.5, 1);
  expect(share(last)).toBeGreaterThan(0);
  expect(share(last)).toBeLessThan(0.002);
  expect(new Set([whole.digest, half.digest, last.digest]).size).toBe(1);
});

test('progress advances to the end, including an early end', () => {
  const whole = run('0s').heard;
  expect(whole.slice(0, 2).map((at) => at / SECOND)).toEqual([0.01, 0.02]);
  expect(whole.every((at, i) => i === 0 || at > whole[i - 1]!)).toBe(true);
  expect(Math.max(...whole)).toBeLessThan(2 * SECOND);
  expect(Math.max(...run('0s', SECOND).heard)).toBeLessThan(SECOND);
  expect(run('0s', SECOND).digest).not.toBe(run('0s').digest);
});

test('an argument that is not a run is rejected with a clear message', () => {
  const loaded = loadScenario(TEXT.replace('WARMUP', '0s'), { file: 'x.yaml' });
  expect(() => simulate(loaded as never)).toThrow(/one run of a scenario: .*runs\[0\]/);
  expect(() => simulate(undefined as never)).toThrow(/one run of a scenario/);
});

test('a claim is judged by the run that it names', () => {
  const text = `${TEXT.replace('WARMUP', '0s').replace('2s', '100ms')}
variants: {slow: {set: {hardware.db.disk.fsync: 40ms}}}
claims:
  - {id: D1, says: it is fast, source: a book, expect: latency.mean < 20ms}
  - {id: D2, says: a disk can be slow, source: a book, variant: slow, expect: latency.mean > 20ms}
`;
  const loaded = loadScenario(text, { file: 'x.yaml' });
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  const judged = loaded.runs.map((each) => {
    const result = simulate(each);
    return 'refused' in result ? [] : result.claims.map(({ id, verdict }) => `${id} ${verdict}`);
  });
  expect(judged).toEqual([['D1 holds'], ['D2 holds']]);
});

test('two primaries under Patroni are flagged as a likely mistake', () => {
  const loaded = loadScenario(
    'servers: {pg1: {}, pg2: {}}\npatroni: {}\nworkload: {clients: {app: {}}}',
  );
  expect(JSON.stringify(loaded.warnings)).toMatch(/pg2.*a cluster of its own.*add standby_of if/);
});

test('tables that do not fit on the disk are rejected at their server', () => {
  const text = TEXT.replace('WARMUP', '0s');
  const sized = (size: string) => {
    const loaded = loadScenario(text.replace('nvme', `nvme, size: ${size}`), { file: 'x.yaml' });
    if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
    return simulate(loaded.runs[0]!, { until: SECOND });
  };
  const refused = sized('100MB');
  if (!('refused' in refused)) throw new Error('it ran');
  const { why } = refused.refused[0]!;
  expect(why).toMatch(
    /^its tables and WAL need \d{3} MB, but its disk has 100 MB; use a larger disk or less data$/,
  );
  expect('refused' in sized('2GB')).toBe(false);
});

test('a server whose shared_buffers exceed its memory does not start', () => {
  const small = TEXT.replace('WARMUP', '0s').replace(
    'hardware:',
    'postgresql: {shared_buffers: 99GB}\nhardware:',
  );
  const loaded = loadScenario(small);
  const refused = loaded.ok && simulate(loaded.runs[0]!);
  expect(JSON.stringify(refused)).toMatch(/could not map anonymous shared memory: [^"]* 99 GB/);
});

/** The messages of `postgres -D data -c ...` in 15.18, 16.14 and 17.10. */
test.each([
  ['wal_level: minimal', 'WAL streaming (max_wal_senders > 0) requires wal_level "replica" or '],
  ['wal_level: minimal, max_wal_senders: 0', null],
  [
    'wal_level: minimal, max_wal_senders: 0, archive_mode: on',
    'WAL archival cannot be enabled when wal_level is "minimal"',
  ],
  [
    'max_connections: 10, superuser_reserved_connections: 10',
    'superuser_reserved_connections (10) must be less than max_connections (10)',
  ],
  ['max_connections: 10, superuser_reserved_connections: 9', null],
  [
    'version: 16, max_connections: 10, superuser_reserved_connections: 10',
    'superuser_reserved_connections (10) plus reserved_connections (0) must be less than max_',
  ],
  [
    'version: 17, max_connections: 10, superuser_reserved_connections: 10',
    '"superuser_reserved_connections" (10) plus "reserved_connections" (0) must be less than "max_',
  ],
  [
    'version: 17, wal_level: minimal',
    'WAL streaming ("max_wal_senders" > 0) requires "wal_level" to be "replica" or "logical"',
  ],
  [
    'version: 17, wal_level: minimal, max_wal_senders: 0, archive_mode: on',
    'WAL archival cannot be enabled when "wal_level" is "minimal"',
  ],
])('with {%s} the postmaster says %s', (given, says) => {
  const version = given.startsWith('version') ? '' : 'version: 15, ';
  const settings = `postgresql: {${version}${given}}`;
  const loaded = loadScenario(
    TEXT.replace('WARMUP', '0s').replace('hardware:', `${settings}\nhardware:`),
  );
  const result = loaded.ok && simulate(loaded.runs[0]!, { until: SECOND / 1000 });
  if (!result) throw new Error('it does not load');
  if (says === null) expect(result).not.toHaveProperty('refused');
  else expect(result).toMatchObject({ refused: [{ why: expect.stringContaining(says) }] });
});

test('the monthly cost covers the servers, and a small VM for the third DCS member', () => {
  const loaded = loadScenario(`
hardware: {db: {instance: db.r6g.large}}
network: {zones: {a: us-east-1, b: us-east-1, c: us-east-1}}
servers: {pg1: {zone: a}, pg2: {zone: b, standby_of: pg1}}
patroni: {}
etcd: {members: [a, b, c]}
workload: {clients: {app: {rate: 1/s}}}
`);
  const result = loaded.ok && simulate(loaded.runs[0]!, { until: SECOND / 100 });
  const each = 0.225 * 730 + 500 * 0.115; // the instance by the hour, its volume by the GiB
  const member = 0.035 * 730;
  const metrics = result && 'metrics' in result ? result.metrics : {};
  expect(metrics['cost.monthly']! - metrics['cost.zone_traffic']!).toBeCloseTo(
    2 * each + member,
    6,
  );
});

test('a managed database uses its provider’s price, whatever the hardware is named', () => {
  const monthly = (leader: string) => {
    const loaded = loadScenario(`
hardware: {db: {instance: r6g.large, disk: {kind: gp3, size: 100GB}}, app: {instance: r6g.large}}
servers: {pg1: {hardware: db}, pg2: {hardware: db, standby_of: pg1}}
hosts: {shop: {hardware: app}}
network: {zones: {a: us-east-1, b: us-east-1, c: us-east-1}}
${leader}
workload: {clients: {app: {rate: 1/s, host: shop}}}
`);
    const result = loaded.ok && simulate(loaded.runs[0]!, { until: SECOND / 100 });
    return result && 'metrics' in result && result.metrics['cost.monthly'];
  };
  const own = 0.101 * 730 + 100 * 0.08;
  const shop = 0.101 * 730 + 500 * 0.08;
  expect(monthly('')).toBeCloseTo(2 * own + shop, 0);
  expect(monthly('rds: {}')).toBeCloseTo(2 * (0.225 * 730 + 100 * 0.115) + shop, 0);
  expect(monthly('aurora: {}')).toBeCloseTo(2 * 0.26 * 730 + shop, 0);
});

test('start.xid_age sets the age of the tables in transactions', () => {
  const aged = (age: string) => {
    const start = `start: {xid_age: ${age}}\npostgresql: {autovacuum_naptime: 1s}`;
    const text = `${TEXT.replace('WARMUP', '0s').replace('scale: 10', 'scale: 1')}${start}\n`;
    const loaded = loadScenario(text, { file: 'x.yaml' });
    if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
    const result = simulate(loaded.runs[0]!);
    if ('refused' in result) throw new Error('refused');
    const vacuums = result.events.filter(({ kind }) => kind === 'vacuum').map(({ text }) => text);
    return { vacuums, errors: result.metrics['errors'] };
  };
  const forced = /autovacuum \(aggressive\) of pgbench_accounts/;
  expect(aged('199M').vacuums.filter((text) => forced.test(text))).toEqual([]);
  const { vacuums, errors } = aged('201M');
  expect(vacuums.filter((text) => forced.test(text)).length).toBe(1);
  expect(errors).toBe(0);
  expect(aged('2145M').errors, 'no new ids').toBeGreaterThan(0);
});

test('a standby’s tables are as old as its primary’s: vacuum freezes them for both', () => {
  const naptime = 'postgresql: {autovacuum_naptime: 1s, autovacuum_vacuum_threshold: 1}\n';
  const text = TEXT.replace('WARMUP', '0s').replace('scale: 10', 'scale: 1') + naptime;
  const servers = '{main: {hardware: db}, other: {hardware: db, standby_of: main}}';
  const both = text.replace('{main: {hardware: db}}', servers).replace('2s', '1.2s');
  const loaded = loadScenario(both);
  const result = loaded.ok && simulate(loaded.runs[0]!);
  const metrics = (result && 'metrics' in result && result.metrics) || {};
  const age = (server: string) => metrics[`servers.${server}.tables.pgbench_tellers.xid_age.end`];
  expect(metrics['servers.main.tables.pgbench_tellers.vacuums']).toBeGreaterThan(0);
  expect(age('main')).toBeGreaterThan(0);
  expect(age('other')).toBe(age('main'));
});

test('slot: true retains WAL for an absent standby, which cannot rejoin without it', () => {
  const away = (slot: boolean) => {
    const text = `
name: x
duration: 25s
hardware: {db: {disk: {kind: nvme}}}
postgresql: {max_wal_size: 64MB, min_wal_size: 32MB, checkpoint_completion_target: 0.1}
servers: {main: {hardware: db}, other: {hardware: db, standby_of: main, slot: ${slot}}}
workload:
  pgbench: {scale: 10}
  clients: {app: {count: 8, think: 10ms, run: simple-update, connect: main}}
faults: [{at: 1s, crash: other, for: 12s}]
`;
    const loaded = loadScenario(text, { file: 'x.yaml' });
    if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
    const result = simulate(loaded.runs[0]!);
    if ('refused' in result) throw new Error(JSON.stringify(result.refused));
    const { metrics } = result;
    return {
      kept: metrics['servers.main.wal.size.max']! / 2 ** 20,
      behind: metrics['servers.other.replication.flush_lag.bytes.end']! / 2 ** 20,
    };
  };
  const [without, having] = [away(false), away(true)];
  expect(without.kept).toBeLessThanOrEqual(96);
  expect(having.kept).toBeGreaterThan(without.kept);
  expect(having.behind, 'it has caught up').toBeLessThan(1);
  expect(without.behind).toBeGreaterThan(64);
});

test('the tables of a standby grow as those of its primary do', () => {
  const loaded = loadScenario(`
duration: 3s
hardware: {db: {disk: {kind: nvme}}}
servers: {main: {hardware: db}, other: {hardware: db, standby_of: main}}
workload: {clients: {app: {count: 4, rate: 200/s, run: tpcb-like, connect: main}}}
`);
  const result = loaded.ok && simulate(loaded.runs[0]!);
  if (!result || 'refused' in result) throw new Error('not played');
  const bytes = (name: string) =>
    result.metrics[`servers.${name}.tables.pgbench_history.bytes.p90`]!;
  expect(bytes('other')).toBeGreaterThan(0);
  expect(bytes('other') / bytes('main')).toBeCloseTo(1, 1);
});

test('a standby inherits its upstream’s version and cannot have a different one', () => {
  const load = (own: string) => {
    const servers = `{pg1: {postgresql: {version: 17}}, pg2: {standby_of: pg1${own}}}`;
    const loaded = loadScenario(`servers: ${servers}\nworkload: {clients: {app: {connect: pg1}}}`);
    if (!loaded.ok) throw new Error('it does not load');
    return loaded.runs[0]!;
  };
  expect(load('').scenario.servers.get('pg2')!.version).toBe(17);
  // 15.18 on a copy of 17.10's
  const result = simulate(load(', postgresql: {version: 15}'), { until: SECOND / 1000 });
  const says = 'initialized by PostgreSQL version 17, which is not compatible with this version 15';
  expect(result).toMatchObject({ refused: [{ why: expect.stringContaining(says) }] });
});
