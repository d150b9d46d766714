import { describe, expect, test } from 'vitest';
import { failuresOf } from '../../src/components/failures/catalog.ts';
import { serviceOf } from '../../src/components/services/lookup.ts';
import { simulate } from '../../src/run/simulate.ts';
import { topologyFrom } from '../../src/studies/estimate/topology.ts';
import { load, minimal, problems, warnings } from './support.ts';

const MIB = 1024 * 1024;
const GIB = 1024 * MIB;
const ZONES = 'network: {zones: {a: x, b: x, c: x}}';
const PAIR = '{pg1: {}, pg2: {standby_of: pg1}}';

const on = (instance: string, more = '') => `hardware: {db: {instance: ${instance}, ${more}}}`;
const scenarioOf = (lines: string[], servers?: string) =>
  load(minimal(lines.join('\n'), servers)).scenario;
const settingsOf = (lines: string[], servers?: string, name = 'pg1') =>
  scenarioOf(lines, servers).servers.get(name)!.settings;

describe('parameter groups', () => {
  test.each([
    ['a db. class', [on('db.r6g.xlarge')], undefined],
    ['an rds section', [on('r6g.xlarge'), 'rds: {}'], PAIR],
  ])('%s gives a quarter of the memory to shared buffers', (_, lines, servers) => {
    const settings = settingsOf(lines, servers);
    expect(settings.shared_buffers).toBe(8 * GIB);
    // The Aurora User Guide lists 3,479 for this class, after the memory that Amazon reserves.
    expect(settings.max_connections / 3479).toBeCloseTo(1, 1);
    expect(settings.hot_standby_feedback).toBe(false);
  });

  test.each([
    ['EC2', [on('r6g.xlarge')]],
    ['Patroni', [on('db.r6g.xlarge'), 'patroni: {}']],
  ])('%s keeps the defaults of PostgreSQL', (_, lines) => {
    expect(settingsOf(lines)).toMatchObject({ shared_buffers: 128 * MIB, max_connections: 100 });
  });

  test('Aurora has larger shared buffers and standby feedback', () => {
    const settings = settingsOf([on('db.r6g.xlarge'), ZONES, 'aurora: {}'], PAIR, 'pg2');
    expect(settings.shared_buffers / (32 * GIB)).toBeCloseTo(2 / 3, 2);
    expect(settings.hot_standby_feedback).toBe(true);
    expect(settings.max_standby_streaming_delay).toBe(14e9);
  });

  test('settings in the scenario win, even where they equal the default of PostgreSQL', () => {
    const lines = [on('db.r6g.xlarge'), 'postgresql: {Max_Connections: 100}'];
    const settings = settingsOf(lines, '{pg1: {postgresql: {shared_buffers: 128MB}}}');
    expect(settings).toMatchObject({ shared_buffers: 128 * MIB, max_connections: 100 });
  });

  test('a smaller standby has its own buffers and the limits of its primary', () => {
    const lines = ['hardware: {big: {instance: db.r6g.4xlarge}, small: {instance: db.r6g.large}}'];
    const servers = '{pg1: {hardware: big}, pg2: {hardware: small, standby_of: pg1}}';
    const settings = settingsOf(lines, servers, 'pg2');
    expect(settings).toMatchObject({ shared_buffers: 4 * GIB, max_connections: 5000 });
  });
});

describe('RDS storage', () => {
  // RDS User Guide, "Amazon RDS DB instance storage"
  test.each([
    ['gp3', 399, 3000, undefined, 125],
    ['gp3', 400, 12_000, undefined, 500],
    ['gp2', 399, 3000, 1197, 250],
    ['gp2', 1336, 12_000, 4008, 1000],
    ['gp2', 65_536, 64_000, undefined, 1000],
  ])('%s of %d GiB: %d IOPS, baseline %s, %d MiB/s', (kind, gib, iops, baseline, mib) => {
    const { hardware } = scenarioOf([on('db.r6g.large', `disk: {kind: ${kind}, size: ${gib}GB}`)]);
    const rate = (limit: string) =>
      hardware.get('db')!.disk.limits.find(({ name }) => name === limit)?.perSecond;
    expect(['iops', 'iops credits', 'throughput'].map(rate)).toEqual([iops, baseline, mib * MIB]);
  });
});

describe('hardware that is not sold', () => {
  test.each([
    ['r6g.large', 'nvme', 'has no local drive'],
    ['r6gd.large', '{kind: nvme, size: 1TB}', 'hold only 118 GB'],
    ['db.r6gd.large', 'nvme', 'not on nvme'],
    ['n2-standard-4', 'gp3', 'cannot attach a gp3 volume'],
    ['n4-standard-4', 'pd-ssd', 'only hyperdisk-balanced'],
    ['db.m5.large', '{kind: gp3, size: 100GB, iops: 6000}', 'fixes gp3 at 3,000 IOPS'],
    ['db.m5.large', '{kind: gp3, size: 10GB}', 'from 20 GiB'],
    ['db.m5.large', '{kind: io1, size: 100GB, iops: 6000}', '0.5 to 50 IOPS per GiB'],
  ])('%s with %s gives a warning', (instance, disk, why) => {
    expect(warnings(minimal(on(instance, `disk: ${disk}`))).join()).toContain(why);
  });

  test.each([
    ['m8gd.4xlarge', '{kind: nvme, size: 950GB}'],
    ['db.m5.large', '{kind: gp3, size: 500GB, iops: 12000, throughput: 500MB/s}'],
    ['db.m5.large', '{kind: io1, size: 4000GB, iops: 100000}'],
  ])('%s with %s is sold', (instance, disk) => {
    expect(warnings(minimal(on(instance, `disk: ${disk}`)))).toEqual([]);
  });

  test('a Multi-AZ DB cluster needs a class with local drives', () => {
    const servers = '{pg1: {}, r: {standby_of: pg1, replicas: 2}}';
    const cluster = (instance: string) =>
      warnings(minimal(`${on(instance)}\n${ZONES}\nrds: {deployment: cluster}`, servers)).join();
    expect(cluster('db.r6g.large')).toContain('needs a class with local drives');
    expect(cluster('db.r6gd.large')).not.toContain('needs a class');
  });
});

describe('surplus CPU credits', () => {
  const run = (hardware: string, clients: string) => {
    const { scenario, runs } = load(`
duration: 150ms
warmup: 100ms
${hardware}
servers: {pg1: {}}
workload:
  pgbench: {scale: 1}
  transactions: {read: {builtin: select-only}}
  clients: {app: {${clients}}}`);
    const result = simulate(runs[0]!);
    if (!('metrics' in result)) throw new Error('the run was refused');
    return { price: scenario.hardware.get('db')!.priceMonthly!, metrics: result.metrics };
  };

  test.each([
    ['t3.large', 0.3, 0.05],
    ['t4g.medium', 0.2, 0.04],
    ['db.t4g.micro', 0.1, 0.075],
  ])('%s pays for the utilization above %d', (instance, baseline, dollars) => {
    const { metrics, price } = run(on(instance), 'count: 8');
    const surplus = (Number(metrics['servers.pg1.cpu.utilization']) - baseline) * 2 * 730 * dollars;
    expect(surplus).toBeGreaterThan(0);
    expect(metrics['cost.cpu_credits']).toBeCloseTo(surplus, 3);
    expect(metrics['cost.monthly']).toBeCloseTo(price + surplus, 3);
  });

  test('nothing is added below the baseline, or to a price in the scenario', () => {
    const idle = run(on('t3.large'), 'count: 1, rate: 50/s');
    expect(idle.metrics['cost.monthly']).toBe(idle.price);
    expect(run(on('t3.large', 'price: 70'), 'count: 8').metrics['cost.monthly']).toBe(70);
  });
});

describe('read replicas without a standby that takes over', () => {
  const RDS = 'instance: db.m7g.large';
  const file = (machine: string, section: string, primary = '') => `duration: 1s
warmup: 0s
${ZONES}
hardware: {db: {${machine}}}
servers: {main: {${primary}}, copy: {standby_of: main, replicas: 2}}
workload:
  pgbench: {scale: 1}
  clients:
    app:
      {count: 16, rate: 50/s, run: select-only, connect: {hosts: copy, load_balance_hosts: random}}
${section}`;
  const factsOf = (text: string) => {
    const [run] = load(text).runs;
    const { scenario } = run;
    const { metrics } = simulate(run);
    const service = serviceOf(scenario, scenario.servers.get('main'));
    return {
      service: service.name,
      sla: service.sla(scenario),
      patches: service.patching(scenario.servers.get('main'), scenario),
      cost: metrics['cost.instances'],
      replacedAfter: failuresOf(scenario, run.values).find(({ id }) => id === 'host:copy-1').lasts,
      members: topologyFrom(run).members,
      reached: ['copy-1', 'copy-2'].map((name) => metrics[`servers.${name}.connections.max`] > 0),
    };
  };

  test.each([
    ['rds: {deployment: single-az}', RDS],
    ['rds: {read_replicas: copy}', RDS],
    ['rds: {read_replicas: [copy-1, copy-2]}', RDS],
    ['cloud_sql: {availability: zonal}', 'instance: db-perf-optimized-N-2'],
    ['azure_flexible: {read_replicas: copy}', 'instance: GP_Standard_D2ds_v5'],
    ['alloydb: {availability: zonal}', 'cores: 2, memory: 16GB', 'storage: {kind: alloydb}'],
  ])('%s is the same as its servers without a section', (section, machine, primary = '') => {
    const facts = factsOf(file(machine, section));
    expect(facts).toEqual(factsOf(file(machine, '', primary)));
    expect(facts.reached).toEqual([true, true]);
    expect(facts.cost).toBeGreaterThan(0);
  });

  test('an RDS standby that is not listed still takes over', () => {
    const { brain } = load(file(RDS, 'rds: {read_replicas: copy-2}')).scenario;
    expect(brain).toMatchObject({ deployment: 'instance', idle: ['copy-1'] });
  });

  test.each([
    ['rds: {multi_az: false}', 'deployment'],
    ['rds: {deployment: single}', 'single-az'],
    ['cloud_sql: {read_replicas: copy}', 'availability'],
    ['alloydb: {read_replicas: copy}', 'availability'],
    ['azure_flexible: {high_availability: false}', 'read_replicas'],
  ])('the guess %s is answered with %s', (section, meant) => {
    expect(problems(file(RDS, section))).toEqual([expect.stringMatching(`(mean|use) .*${meant}`)]);
  });
});
