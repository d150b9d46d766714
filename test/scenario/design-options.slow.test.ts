import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { lawSeed } from '../../scripts/shared/seeds.ts';
import { DESIGNS } from '../../src/components/wiring/catalog.ts';
import { loadScenario, simulate } from '../../src/index.ts';
import { designStarter } from '../../src/report/designs/scenario-text.ts';

const WORKLOAD = 'workload: {pgbench: {scale: 1}, clients: {app: {rate: 5/s}}}';
const WRITTEN = `
network: {zones: {x: eu-west-1, y: eu-west-1}}
hardware: {big: {instance: r6g.2xlarge}}
postgresql: {work_mem: 9MB, synchronous_standby_names: copy}
servers:
  main: {zone: y}
  copy: {zone: x, standby_of: main}
workload:
  pgbench: {scale: 1}
  clients:
    app: {rate: 5/s}
    reports: {rate: 1/s, run: select-only, connect: copy}
`;

function load(text, ...set) {
  const loaded = loadScenario(text, { set });
  expect(loaded.problems).toBeUndefined();
  return loaded;
}

const valuesOf = (text, ...set) => load(text, ...set).runs[0].values;

describe('a design in a scenario', () => {
  test('does not depend on the order of its additions', () => {
    const [one, other] = ['+pooler+replica', '+replica+pooler'].map((added) =>
      valuesOf(`design: aurora${added}\n${WORKLOAD}`),
    );
    expect(one).toEqual(other);
    expect(one.routing.app).toEqual({ writes: 'pgbouncer.writes', reads: ['pgbouncer.reads'] });
  });

  test('keeps the primary with its settings and machine, and readers on standbys', () => {
    const { scenario, runs } = load(WRITTEN, 'design=aurora');
    const primary = scenario.servers.get('main');
    expect([primary.zone, primary.settings.work_mem]).toEqual(['y', 9 * 1024 * 1024]);
    expect(scenario.hosts.get(primary.host).machine.instance.name).toBe('db.r6g.2xlarge');
    expect(scenario.servers.has('copy')).toBe(false);
    expect(runs[0].values.workload.clients.reports.connect).toBe('dns.readers');
    const regions = [...scenario.network.zones.values()].map(({ region }) => region);
    expect(regions).toEqual(['eu-west-1', 'eu-west-1', 'eu-west-1']);
  });

  test('says what it replaces in the file that names it', () => {
    const { warnings } = load(`design: patroni\n${WRITTEN}`);
    expect(warnings.map(({ code, line }) => [code, line])).toEqual([['ignored-key', 1]]);
    expect(warnings[0].why).toContain('servers.copy');
  });

  test("yields to the file's and a variant's own keys, which another design drops", () => {
    const { runs } = load(`
design: patroni
patroni: {ttl: 45}
${WORKLOAD}
variants:
  pooled: {design: +pooler, set: {pgbouncer.writes.default_pool_size: 7}}
  moved: {set: {servers.pg3.zone: a}}
  managed: {design: rds-multi-az}
`);
    const [base, pooled, moved, managed] = runs.map(({ values }) => values);
    expect([base.patroni.ttl, pooled.patroni.ttl]).toEqual([45, 45]);
    expect(pooled.pgbouncer.writes).toMatchObject({
      default_pool_size: 7,
      server: 'haproxy.primary',
    });
    expect(moved.servers.pg3).toEqual({ ...base.servers.pg3, zone: 'a' });
    expect(managed).not.toHaveProperty('patroni');
  });

  test.each([
    ['auroa', /did you mean aurora/],
    ['aurora+poller', /did you mean pooler/],
    ['patroni+cache+cache', /only once/],
    ['+pooler', /needs a primary/],
  ])('refuses %s at its line', (name, why) => {
    const { problems } = loadScenario(`${WORKLOAD}\ndesign: ${name}`);
    expect(problems).toMatchObject([{ line: 2, why: expect.stringMatching(why) }]);
  });

  test('moves a service out of a region of another cloud', () => {
    const text = `design: rds\nnetwork: {zones: {a: europe-west3}}\n${WORKLOAD}`;
    const [{ scenario, warnings }] = loadScenario(text).runs;
    expect(scenario.network.zones.get('a').region).toBe('eu-central-1');
    expect(warnings.map(({ why }) => why).join()).toMatch(/not sold in europe-west3/);
  });

  test('never throws, whatever the other sections hold', async () => {
    const paths = [
      ...['servers', 'servers.main', 'servers.main.hardware', 'servers.main.zone', 'hardware'],
      ...['hardware.big', 'hardware.big.disk', 'network', 'network.zones', 'postgresql', 'hosts'],
      ...['workload', 'workload.clients', 'workload.clients.app.connect', 'dns', 'dns.a', 'rds'],
      ...['routing.a', 'pgbouncer.a', 'servers.main.tags', 'workload.clients.app.count'],
    ];
    const designs = [
      '+replica+pooler+cache',
      ...DESIGNS.map(({ name }) => `${name}+replica+pooler`),
    ];
    const [design, path] = [designs, paths].map((each) => fc.constantFrom(...each));
    await fc.assert(
      fc.property(design, path, fc.jsonValue({ maxDepth: 2 }), (name, key, value) => {
        const set = [`design=${name}`, `${key}=${JSON.stringify(value)}`];
        expect(loadScenario(WRITTEN, { set })).toHaveProperty('ok');
      }),
      { numRuns: 400, seed: lawSeed(1) },
    );
  });
});

test.each(DESIGNS.map(({ name }) => name))(
  'the starter of %s is the design written out',
  (name) => {
    const { runs, warnings } = load(designStarter('mine', name));
    expect(warnings.filter(({ code }) => code !== 'assumed-value')).toEqual([]);
    const { servers, hardware } = valuesOf(`design: ${name}\n${WORKLOAD}`);
    expect(runs[0].values).toMatchObject({ servers, hardware });
  },
);

test("a group's TCP timeouts end its wait on a dead host", () => {
  const text = `design: aurora\nduration: 70s\n${WORKLOAD}\nfaults: [{at: 5s, power_off: pg1}]`;
  const outage = (...set) => {
    const { metrics } = simulate(load(text, ...set).runs[0]);
    return [metrics['outage.write'], metrics['outage.write.ongoing']];
  };
  const [lasted, ongoing] = outage();
  expect([lasted < 60, ongoing]).toEqual([true, 0]);
  expect(outage('workload.clients.app.tcp_user_timeout=10min')[1]).toBeGreaterThan(60);
});
