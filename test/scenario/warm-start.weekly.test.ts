import { describe, expect, test } from 'vitest';
import { SECOND } from '../../src/kernel/index.ts';
import { pageUseOf } from '../../src/run/build/warm-start.ts';
import { buildWorld } from '../../src/run/build/world.ts';
import { loadScenario } from '../../src/run/load.ts';
import { planned } from '../helpers/planned.ts';
import { planningServer } from '../helpers/planning-server.ts';

const COLD = 'start: {buffers: cold, os_cache: cold}\n';
const SMALL = `
duration: 100s
hardware: {db: {memory: 64MB, disk: {kind: nvme}}}
postgresql: {shared_buffers: 8MB, autovacuum: off}
`;

function load(text) {
  const loaded = loadScenario(text);
  if (!loaded.ok) throw new Error(loaded.problems[0].why);
  return loaded.scenario;
}

/** Returns the last server's buffer misses and storage reads per transaction in an interval. */
function misses(scenario, from, to, seed = 1) {
  const { sim, observed } = buildWorld(scenario, seed);
  const { pool, reads } = observed.instances.at(-1).server.storage;
  const totalsAt = (seconds) => {
    sim.run(seconds * SECOND);
    return [pool.reads, reads.requests, observed.workload.acknowledged.count];
  };
  const [before, after] = [totalsAt(from), totalsAt(to)];
  const [buffers, storage, transactions] = after.map((total, i) => total - before[i]);
  return { buffers: buffers / transactions, storage: storage / transactions };
}

/** Compares the first second of a warm start with a cold start that has run for `seconds`. */
function expectAgreement(warm, cold, seconds = 12) {
  const [first, late] = [misses(warm, 0, 1), misses(cold, seconds, seconds + 2)];
  for (const level of ['buffers', 'storage']) {
    const message = `${level}: ${first[level]} at once, ${late[level]} after a warm-up`;
    expect(Math.abs(first[level] - late[level]), message).toBeLessThan(0.2 * late[level] + 0.02);
  }
}

describe('a warm start misses as often as a server after a long warm-up', () => {
  const lookUps = (key, servers = 'pg1: {}', connect = 'pg1') => `${SMALL}
servers: {${servers}}
workload:
  pgbench: {scale: 6}
  transactions:
    look: |
      \\set a ${key}
      SELECT abalance FROM pgbench_accounts WHERE aid = :a;
  clients: {app: {count: 4, rate: 2000/s, run: look, connect: ${connect}}}
`;
  const RANGE = 'random(400000, 500000)';
  test.each([
    ['uniform keys', lookUps('random(1, 600000)')],
    ['a range of keys', lookUps(RANGE)],
    ['recent rows', lookUps('600001 - random_exponential(1, 600000, 8)')],
    ['scattered popular keys', lookUps('1 + permute(random_zipfian(1, 600000, 1.2) - 1, 600000)')],
    ['reads on a standby', lookUps(RANGE, 'pg1: {}, pg2: {standby_of: pg1}', 'pg2')],
    ['separated storage', lookUps(RANGE, 'pg1: {storage: {kind: neon}}')],
  ])('%s', (_, text) => expectAgreement(load(text), load(COLD + text)));

  test('hashed popular keys cause as many disk reads as later in the same run', () => {
    const scenario = load(lookUps('1 + abs(hash(random_zipfian(1, 600000, 1.2))) % 600000'));
    // One seed has too few reads for this bound.
    const reads = (from, to) =>
      [1, 2, 3, 4].reduce((sum, seed) => sum + misses(scenario, from, to, seed).storage, 0);
    expect(Math.abs(reads(0, 2) / reads(14, 18) - 1)).toBeLessThan(0.2);
  });

  const postgres = planningServer();
  test('other hardware shares the pilots of a planned load, and gets the same pages', async () => {
    const on = (hardware, buffers) => `
duration: 10s
hardware: {db: ${hardware}}
postgresql: {shared_buffers: ${buffers}}
servers: {pg1: {}}
workload:
  schema: CREATE TABLE notes (id int PRIMARY KEY, body text);
  statistics: {notes: {rows: 1M, columns: {body: {width: 500}}}}
  transactions:
    read: |
      \\set n random(1, 40000)
      SELECT body FROM notes WHERE id = :n;
  clients: {app: {count: 4, rate: 500/s, run: read}}
`;
    const small = await planned(postgres(), on('{cores: 1, memory: 128MB, disk: gp3}', '8MB'));
    const other = await planned(postgres(), on('{cores: 8, memory: 256MB, speed: 2}', '64MB'));
    const large = { ...other, workload: structuredClone(small.workload) };
    let pilots = 0;
    const usesIn = (scenario) =>
      pageUseOf(scenario, (alone, seed, scripts) => {
        pilots++;
        return buildWorld(alone, seed, scripts);
      })('pg1', true);
    expect(usesIn(large)).toEqual(usesIn(small));
    expect(pilots).toBe(1);
    for (const each of [small, large]) expect(misses(each, 0, 1).storage).toBeLessThan(0.02);
  });

  describe('with a standby', () => {
    const design = (sections, connect) => `${SMALL}${sections}
servers: {pg1: {}, pg2: {standby_of: pg1}}
workload:
  schema: CREATE TABLE notes (id int PRIMARY KEY, body text);
  statistics: {notes: {rows: 1M, columns: {body: {width: 500}}}}
  transactions:
    read: |
      \\set n random(500000, 530000)
      SELECT body FROM notes WHERE id = :n;
  clients: {app: {count: 4, rate: 500/s, run: read, connect: ${connect}}}
`;
    const filesOf = async (text, server) => {
      const uses = pageUseOf(await planned(postgres(), text), buildWorld)(server, true);
      return uses.reduce((a, b) => (b.weight > a.weight ? b : a)).files;
    };

    test('designs whose load goes to the primary share one pilot', async () => {
      const managed = design('patroni: {}\netcd: {}\nhaproxy: {}', 'haproxy.primary');
      const files = await filesOf(design('', 'pg1'), 'pg1');
      expect(files.size).toBe(2);
      expect(await filesOf(managed, 'pg1')).toBe(files);
    });

    test('a load that goes to the standby warms the standby', async () => {
      const scenario = await planned(postgres(), design('', 'pg2'));
      expect((await filesOf(design('', 'pg2'), 'pg2')).size).toBe(2);
      expect(misses(scenario, 0, 1).storage).toBeLessThan(0.02);
    });
  });

  test('an unused table, random inserts, a rare scan and groups of unequal rates', async () => {
    const text = `${SMALL}
servers: {pg1: {}}
workload:
  schema: |
    CREATE TABLE archive (id bigint PRIMARY KEY);
    CREATE TABLE carts (id int PRIMARY KEY, items text);
    CREATE TABLE regions (name text);
    CREATE TABLE clicks (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), page int);
  statistics:
    archive: {rows: 50M}
    carts: {rows: 20k, columns: {items: {width: 500}}}
    regions: {rows: 10k, columns: {name: {width: 200}}}
    clicks: {rows: 5M}
  transactions:
    cart: |
      \\set c random(1, 20000)
      SELECT items FROM carts WHERE id = :c;
    report: SELECT count(*) FROM regions
    click: INSERT INTO clicks (page) VALUES (1)
  clients:
    shop: {count: 4, rate: 1500/s, run: {cart: 300, report: 1}}
    tracker: {count: 4, rate: 100/s, run: click}
`;
    const warm = await planned(postgres(), text);
    const servers = new Map(
      [...warm.servers].map(([name, server]) => [
        name,
        { ...server, start: { ...server.start, buffers: 'cold', osCache: 'cold' } },
      ]),
    );
    const [first, late] = [misses(warm, 0, 4), misses({ ...warm, servers }, 20, 24)];
    expect(Math.abs(first.storage - late.storage)).toBeLessThan(0.25 * late.storage);
    expect(Math.abs(first.buffers - late.buffers)).toBeLessThan(0.25 * late.buffers);
  });

  test('sampled caches hold the used range too', () => {
    const text = `simulation: {buffer_sample: 4MB}${lookUps(RANGE)}`;
    expect(misses(load(text), 0, 1).storage).toBeLessThan(0.02);
  });

  test('a run is the same whether or not its pilots are remembered', () => {
    const digest = (scenario) => {
      const { sim } = buildWorld(scenario, 1);
      sim.run(SECOND / 4);
      return sim.trace.digest;
    };
    const scenario = load(lookUps(RANGE));
    expect(digest(scenario)).toBe(digest(scenario));
  });
});
