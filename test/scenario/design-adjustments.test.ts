/** Keys beside `design` adjust it. The oracle is the design alone, with the key written into it. */
import { describe, expect, test } from 'vitest';
import { load, problems, warnings } from './support.ts';

const WORKLOAD = 'workload: {clients: {app: {rate: 5/s}}}';

const fileOf = (design: string, more = '') => `design: ${design}\n${more}\n${WORKLOAD}`;
const valuesOf = (text: string, ...set: string[]) => load(text, { set }).runs[0].values;
const ignored = (text: string, ...set: string[]) =>
  load(text, { set }).warnings.filter(({ code }) => code === 'ignored-key');

describe('an entry of `servers`', () => {
  const { servers } = valuesOf(fileOf('patroni+pooler'));

  test("adds a standby, on its upstream's hardware", () => {
    const text = fileOf('patroni+pooler', 'servers: {pg4: {zone: a, standby_of: pg1}}');
    const pg4 = { zone: 'a', standby_of: 'pg1', hardware: servers.pg1.hardware };
    expect(valuesOf(text).servers).toEqual({ ...servers, pg4 });
    expect(ignored(text)).toEqual([]);
  });

  test.each(['pg1', 'pg2', 'pg3'])('adjusts %s, and leaves other adjustments in force', (name) => {
    const more = `servers: {${name}: {tags: {nosync: true}}}\npatroni: {failsafe_mode: true}`;
    const text = fileOf('patroni+pooler', more);
    expect(valuesOf(text).servers).toEqual({
      ...servers,
      [name]: { ...servers[name], tags: { nosync: true } },
    });
    expect(valuesOf(text).patroni.failsafe_mode).toBe(true);
    expect(ignored(text)).toEqual([]);
  });

  test("adjusts the primary beside a standby that continues the design's numbering", () => {
    const more = 'servers: {pg1: {tags: {nosync: true}}, pg4: {zone: a, standby_of: pg1}}';
    const text = fileOf('patroni+pooler', more);
    expect(valuesOf(text).servers).toEqual({
      ...servers,
      pg1: { ...servers.pg1, tags: { nosync: true } },
      pg4: { zone: 'a', standby_of: 'pg1', hardware: servers.pg1.hardware },
    });
    expect(ignored(text)).toEqual([]);
  });

  test.each([
    ['{pg1: {}, pg4: {standby_of: pg1}}', 'servers: is taken to adjust .* pg1, pg2, pg3, pg4;'],
    ['{main: {}, pg2: {zone: c}}', 'servers: is taken to adjust .* main, pg2, pg3;'],
    ['{main: {}, copy: {standby_of: main}}', 'design: replaces servers.copy;'],
    ['{pg4: {standby_of: pg1}}', '^$'],
    ['{pg2: {zone: c}}', '^$'],
  ])('is named where its name decides what %s means', (written, text) => {
    expect(warnings(fileOf('patroni', `servers: ${written}`)).join()).toMatch(new RegExp(text));
  });

  test('names the primary beside an adjusted standby', () => {
    const values = valuesOf(fileOf('patroni', 'servers: {pg2: {zone: c}, main: {}}'));
    expect(Object.keys(values.servers)).toEqual(['main', 'pg2', 'pg3']);
    expect(values.servers.pg2).toMatchObject({ zone: 'c', standby_of: 'main' });
  });

  test('puts a server on a written host', () => {
    const more = `hosts: {big: {zone: c}}
servers: {pg2: {host: big}}
variants: {v: {design: patroni-sync}}`;
    for (const { scenario } of load(fileOf('patroni', more)).runs)
      expect(scenario.servers.get('pg2')).toMatchObject({ host: 'big', zone: 'c' });
  });

  test('is refused if its upstream is unknown', () => {
    const text = fileOf('patroni', 'servers: {pg4: {standby_of: pg9}}');
    expect(problems(text)).toEqual([expect.stringContaining('servers.pg4.standby_of')]);
  });

  test("stays in a variant's design if that has the server or its upstream", () => {
    const more =
      'servers: {pg3: {zone: a}, pg4: {standby_of: pg1}}\nvariants: {v: {design: single}}';
    const [, variant] = load(fileOf('patroni', more)).runs;
    expect([...variant.scenario.servers.keys()]).toEqual(['pg1', 'pg4']);
  });
});

test.each([
  ['aurora', 'servers.pg1.storage', { kind: 'aurora', io_optimized: true }],
  ['rds', 'postgresql.shared_buffers', '1GB'],
  ['patroni', 'postgresql.synchronous_standby_names', 'pg2'],
  ['patroni', 'hardware.db.disk.fsync', '9ms'],
  ['rds', 'hardware.db.speed', 2],
])('%s keeps %s, from the file and from --set', (design, key, value) => {
  const nested = key.split('.').reduceRight((inner: unknown, step) => ({ [step]: inner }), value);
  const inFile = fileOf(design, JSON.stringify(nested).slice(1, -1).replace(':', ': '));
  expect(valuesOf(inFile)).toHaveProperty(key, value);
  expect(valuesOf(fileOf(design), `${key}=${JSON.stringify(value)}`)).toHaveProperty(key, value);
});

test.each([
  '{defaults: {inter: 1s}}',
  '{default-server: inter 1s}',
  '{defaults: {default-server: inter 1s}}',
])("haproxy: %s overrides the design's checks", (section) => {
  const settingsOf = (text: string) =>
    load(fileOf('patroni', `haproxy: ${text}`)).scenario.haproxy.settings;
  expect(settingsOf(section)).toEqual(settingsOf('{inter: 1s}'));
});

test('a value that the design cannot keep is named at its key', () => {
  expect(warnings(fileOf('rds', 'hardware: {db: {disk: {kind: nvme, fsync: 9ms}}}'))).toEqual([
    expect.stringMatching(/^x.yaml:2:24: hardware.db.disk.kind: is ignored: the design rds/),
    expect.stringMatching(/^x.yaml:2:36: hardware.db.disk.fsync: is ignored: the design rds/),
  ]);
});

test("a server's tags are named where no Patroni reads them", () => {
  const found = ignored(fileOf('aurora', 'servers: {pg2: {tags: {nofailover: true}}}'));
  expect(found).toMatchObject([{ what: 'servers.pg2.tags', line: 2 }]);
});

describe('a complete topology', () => {
  const COMPLETE = `
postgresql: {synchronous_standby_names: copy, work_mem: 9MB}
servers: {copy: {standby_of: main}, main: {tags: {nosync: true}}}
patroni: {ttl: 40, failsafe_mode: true}
${WORKLOAD}`;
  const LOST =
    'replaces postgresql.synchronous_standby_names, servers.copy, servers.main.tags, ' +
    'patroni.failsafe_mode; ';

  test('is replaced, and one warning names all that is lost', () => {
    const text = `design: patroni${COMPLETE}`;
    expect(Object.keys(valuesOf(text).servers)).toEqual(['main', 'pg2', 'pg3']);
    for (const found of [ignored(text), ignored(COMPLETE, 'design=patroni')])
      expect(found).toMatchObject([{ what: 'design', why: expect.stringContaining(LOST) }]);
  });

  test('keeps a primary named pg2, whose standbys get the next numbers', () => {
    const text = fileOf('patroni', 'servers: {pg2: {}, pg1: {standby_of: pg2}}');
    expect(Object.keys(valuesOf(text).servers)).toEqual(['pg2', 'pg3', 'pg4']);
  });

  test('is replaced by a variant without a warning', () => {
    const [, variant] = load(`${COMPLETE}\nvariants: {v: {design: rds}}`).runs;
    expect(variant.warnings.filter(({ code }) => code === 'ignored-key')).toEqual([]);
  });

  test('of one server loses the parts that the design lacks, and its clients move', () => {
    const text = `design: patroni\nservers: {pg1: {}}\npgbouncer: {p: {server: pg1}}
workload: {clients: {direct: {connect: pg1}, pooled: {connect: pgbouncer.p}}}`;
    const lost = ['pgbouncer', 'workload.clients.pooled.connect'];
    expect(ignored(text).map(({ what }) => what)).toEqual(lost);
    expect(valuesOf(text).workload.clients.direct.connect).toBe('haproxy.primary');
  });
});
