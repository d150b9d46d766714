/** `pgherd compare --as-written` against `run`, `drill` and the designs that `compare` saves. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { lawSeeds } from '../../scripts/shared/seeds.ts';
import { EXHAUSTIVE } from '../../scripts/tests/sample.ts';
import { cpuSecondsAt } from '../../src/components/workloads/weight.ts';
import { formatRoughSeconds } from '../../src/kernel/format.ts';
import { Random } from '../../src/kernel/index.ts';
import { temporaryFolder } from '../helpers/folder.ts';
import { BUNDLED, pgherdInProcess } from '../helpers/in-process.ts';

const folder = temporaryFolder();

const SEEDS = lawSeeds(EXHAUSTIVE ? 10 : 2);
const QUICK = ['--as-written', '--no-availability'];

function saved(name, text) {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

async function json(...words) {
  const { status, out, err } = await pgherdInProcess([...words, '--json', '-'], BUNDLED);
  expect([0, 1, 3], err).toContain(status);
  return { status, ...JSON.parse(out) };
}

function drawerOf(seed) {
  const random = new Random(`as written ${seed}`);
  return (...choices) => choices[random.integer(0, choices.length - 1)];
}

const SITES = saved(
  'sites.yaml',
  `duration: 20s
warmup: 2s
network: {zones: {a: main, b: spare}, rtt: {main~spare: 20ms}}
hardware:
  db: {cores: 4, memory: 8GB, price: 300}
  small: {cores: 1, memory: 4GB, price: 70}
servers:
  pg1: {zone: a, hardware: db}
  pg2: {zone: b, hardware: small, standby_of: pg1}
workload:
  pgbench: {scale: 2}
  clients:
    app: {zone: a, count: 8, rate: 200/s, run: simple-update, connect: pg1}
    far: {zone: b, count: 8, rate: 400/s, run: select-only, connect: pg2}
slo: [clients.far.latency.p50 < 10ms]
variants:
  central: {set: {workload.clients.far.connect: pg1, workload.clients.far.count: 20}}
`,
);

test('each server and client group has the figures of a plain run of its variant', async () => {
  const { status, designs } = await json('compare', SITES, ...QUICK, '--variant', 'central');
  const { runs } = await json('run', SITES);
  expect(designs.map((each) => each.status)).toEqual(['meets', 'misses']);
  expect(status).toBe(0);
  for (const [i, { figures }] of designs.entries()) {
    const { metrics } = runs[i];
    expect(figures.monthly).toBe(370);
    expect(figures.machines.map(({ vcpus }) => vcpus)).toEqual([4, 1]);
    for (const { server, cpuUtilization } of figures.machines)
      expect(cpuUtilization).toBeCloseTo(metrics[`servers.${server}.cpu.utilization`], 1);
    for (const { name, latency } of figures.clientGroups)
      expect(latency.p50 / metrics[`clients.${name}.latency.p50`]).toBeCloseTo(1, 1);
  }
});

/** Clients that read from a standby beside them, and write to a primary that is 200 ms away. */
function distantWriters(writeShare) {
  return saved(
    'distant.yaml',
    `network: {zones: {a: home, b: abroad}, rtt: {home~abroad: 200ms, same-zone: 1ms}}
hardware:
  db: {cores: 6, memory: 8GB, price: 100}
  threaded: {cores: 4, threads_per_core: 2, memory: 8GB, price: 100}
servers:
  pg1: {zone: a, hardware: db}
  pg2: {zone: b, hardware: threaded, standby_of: pg1}
routing: {split: {writes: pg1, reads: [pg2]}}
workload:
  pgbench: {scale: 2}
  transactions:
    note: INSERT INTO pgbench_history (tid, bid, aid, delta) VALUES (1, 1, 1, 1)
  clients:
    far:
      zone: b
      count: 40
      rate: 50/s
      run: {select-only: ${1 - writeShare}, note: ${writeShare}}
      connect: routing.split
variants:
  central: {set: {workload.clients.far.connect: pg1}}
`,
  );
}

test.each([0.03, 0.8])('reads and writes (%d) are apart, and pay for no login', async (share) => {
  const [{ figures }] = (await json('compare', distantWriters(share), ...QUICK)).designs;
  const [{ read, write, samples }] = figures.clientGroups;
  // Each is one round trip. A login would add several.
  expect(write.p50).toBeGreaterThan(0.19);
  expect(write.p99).toBeLessThan(0.3);
  expect(read.p99).toBeLessThan(0.02);
  expect(read.samples + write.samples).toBe(samples);
});

test('a group that only reads has no latency of writes', async () => {
  const [{ figures }] = (await json('compare', SITES, ...QUICK)).designs;
  const [app, far] = figures.clientGroups;
  expect(app).toMatchObject({ read: null, write: app.latency });
  expect(far).toMatchObject({ read: far.latency, write: null });
});

test('the terminal and the page state the question, the cores, and reads and writes', async () => {
  const page = join(folder, 'question.html');
  const options = [...QUICK, '--variant', 'central', '--html', page];
  const { out } = await pgherdInProcess(['compare', distantWriters(0.5), ...options]);
  const plain = readFileSync(page, 'utf8').replace(/<[^>]*>/g, ' ');
  for (const text of [out, plain].map((each) => each.replace(/\s+/g, ' '))) {
    // pgbench's tables take 15 MB for each unit of scale.
    expect(text).toMatch(/50 transactions\/s at the peak and 3\d(\.\d)? MB of data/);
    expect(text).toMatch(/1 round trip and [\d.]+ [µm]s of the servers’ CPU time/);
    expect(text).toMatch(/1(\.0+)? ms within a zone and 200 ms between abroad and home/);
    expect(text).toMatch(/6 cores, 8GB.*4 threads, 8GB/);
    expect(text).not.toContain('vCPU');
    expect(text).toMatch(/p99 of far .*? reads \d(\.\d+)? ms 2\d\d ms writes 2\d\d ms 2\d\d ms/);
    expect(text).toMatch(/50\/s .*? reads [\d.]+ ms [\d.]+ ms writes 2\d\d ms 2\d\d ms/);
  }
});

test('the stated CPU time of a request is the weight that the file gives it', async () => {
  const file = saved(
    'weight.yaml',
    `hardware: {db: {cores: 4, memory: 8GB}}
servers: {pg1: {}}
workload: {clients: {app: {builtin: web, data: 1GB, rate: 20/s, weight: heavy}}}
`,
  );
  const [{ figures }] = (await json('compare', file, ...QUICK)).designs;
  const weight = cpuSecondsAt({ workload: 'web', reads: 0.8 }, 'heavy');
  expect(Math.abs(figures.question.cpuSeconds / weight - 1)).toBeLessThan(0.2);
  expect(figures.question.dataBytes / 2 ** 30).toBeCloseTo(1, 1);
});

test('only traffic that leaves the own sites is charged', async () => {
  const set = ['network.zones.c=eu-central-1', 'network.rtt.main~eu-central-1=10ms']
    .concat('network.rtt.spare~eu-central-1=10ms', 'hardware.rented={instance: m7g.large}')
    .concat('servers.pg3={zone: c, hardware: rented, standby_of: pg1}');
  const options = set.flatMap((each) => ['--set', each]);
  const [{ figures }] = (await json('compare', SITES, ...QUICK, ...options)).designs;
  const charged = figures.bill.filter((each) => each.item.startsWith('traffic') && each.monthly);
  expect(charged.map(({ subject }) => subject)).toEqual(['a <> c']);
});

test('a missing price is named, and the page has a diagram of each topology', async () => {
  const page = join(folder, 'review.html');
  const words = ['compare', SITES, ...QUICK, '--variant', 'central', '--html', page];
  const { out } = await pgherdInProcess([...words, '--set', 'hardware.small.price=null'], BUNDLED);
  expect(out).toContain('set `hardware.small.price`');
  const parts = readFileSync(page, 'utf8').split('<div class="topology-review">').slice(1);
  expect(parts.map((each) => /<svg.*pg2/s.test(each))).toEqual([true, true]);
});

test.each(['--json', '--html'])('a review replaces its earlier report (%s)', async (flag) => {
  const words = ['compare', SITES, ...QUICK, flag, join(folder, `again${flag}`)];
  await pgherdInProcess(words);
  expect(await pgherdInProcess(words)).toMatchObject({ status: 0 });
});

test.each(['a', 'b'])(
  'a rare group never passes beside thinned clients in zone %s',
  async (zone) => {
    const file = saved(
      'rare.yaml',
      `network: {zones: {a: us-east-1, b: us-west-2}, rtt: {a~b: 200ms}}
hardware: {db: {cores: 1, memory: 8GB}}
servers: {pg1: {zone: a}}
workload:
  pgbench: {scale: 1}
  transactions: {q: SELECT sum(abalance) FROM pgbench_accounts WHERE aid BETWEEN 1 AND 20000}
  clients:
    app: {zone: ${zone}, count: 95, rate: 360/s, run: q}
    rare: {zone: a, count: 2, rate: 0.3/s, run: q}
slo: [clients.rare.latency.p99 < 6ms]
`,
    );
    // The query takes 2 ms. In an M/D/1 queue that is 70% busy, one in five waits for two others.
    const [{ checks }] = (await json('compare', file, ...QUICK)).designs;
    expect(checks.map(({ holds }) => holds)).toEqual([false]);
  },
);

test.each([
  [['size.max_utilization=0.1%'], 1, /misses size.max_utilization/],
  [['backup.zone=b', 'network.bandwidth={main~spare: 2Mbit}', 'backup.every=1min'], 1, /link/],
  [['invariants=[noAcknowledgedLoss]'], 0, /leaves out the file's `invariants`/],
])('%j is not passed over in silence', async (set, expected, message) => {
  const options = set.flatMap((each) => ['--set', each]);
  const { status, out, err } = await pgherdInProcess(['compare', SITES, ...QUICK, ...options]);
  expect([status, out], err).toEqual([expected, expect.stringMatching(message)]);
  expect(err).toContain('add --variant NAME to review `central`');
});

test('a requirement on failures never passes without their runs', async () => {
  const { status, designs } = await json('compare', SITES, ...QUICK, '--rto', '10h');
  expect([status, designs[0].status]).toEqual([3, 'undecided']);
});

test('the loss of a standby affects only the clients that read from it', async () => {
  const { out } = await pgherdInProcess(['compare', SITES, '--as-written']);
  expect(out).toMatch(/^ +the primary pg1 is lost .* app$/m);
  expect(out).toMatch(/^ +pg2 (or .* )?is lost .* far$/m);
});

test('a stated limit does not change the measured latency', async () => {
  const file = saved(
    'stalls.yaml',
    `hardware: {db: {cores: 4, memory: 8GB, disk: {kind: hdd, size: 100GB}}}
servers: {pg1: {}}
workload: {pgbench: {scale: 20}, clients: {app: {count: 20, rate: 60/s, run: simple-update}}}
`,
  );
  const groupsWith = async (...words) =>
    (await json('compare', file, ...QUICK, ...words)).designs[0].figures.clientGroups;
  const [{ latency }] = await groupsWith();
  for (const limit of ['latency.p99 < 50ms', 'latency.max < 100ms'])
    expect(await groupsWith('--slo', limit), limit).toMatchObject([{ latency }]);
});

test('the load is undecided if no request of a group has finished', async () => {
  const set = [
    'workload.transactions={report: SELECT pg_sleep(7200)}',
    'workload.clients.reports={count: 4, rate: 0.5/min, run: report}',
  ].flatMap((each) => ['--set', each]);
  const { status, out } = await pgherdInProcess(['compare', SITES, ...QUICK, ...set]);
  expect([status, out]).toEqual([3, expect.stringMatching(/no request\s+of\s+`reports`/)]);
  expect(out).not.toContain('carries the load');
});

test.each([
  ['witness: {zone: b}', true],
  ['nodes: {pg2: {location: west}}', false],
])('the link between the sites is cut, under repmgr with %s', async (layout, isSplit) => {
  const file = saved(
    'cut.yaml',
    `network: {zones: {a: east, b: west}, rtt: {east~west: 30ms}}
servers: {pg1: {zone: a}, pg2: {zone: b, standby_of: pg1}}
repmgr: {failover: automatic, ${layout}}
workload: {pgbench: {scale: 1}, clients: {app: {count: 2, rate: 10/s, run: simple-update}}}
`,
  );
  const { out } = await pgherdInProcess(['compare', file, '--as-written']);
  const [answer] = out.split('\n\n');
  expect(/split\s+brain/.test(answer), out).toBe(isSplit);
  expect(out).toMatch(/`pgherd\s+drill`/);
});

const UNEQUAL = saved(
  'unequal.yaml',
  `hardware:
  db: {cores: 4, memory: 1GB}
  spare: {cores: 4, memory: 1GB, disk: {kind: hdd}}
servers:
  pg1: {hardware: db}
  pg2: {hardware: spare, standby_of: pg1}
workload:
  pgbench: {scale: 500}
  clients: {app: {count: 20, rate: 400/s, run: select-only}}
drill: {survive: {loss: host, rto: 1h}}
`,
);

test.each([
  [[], /pg2 disk would be saturated/],
  [['workload.clients.app.rate=20/s', 'slo=[latency.p99 < 3ms]'], /would miss latency.p99/],
  [['workload.clients.app.rate=20/s'], null],
  [['servers.pg3={hardware: db, standby_of: pg1}'], null],
])('a required loss passes only if the survivors carry the load: %j', async (set, miss) => {
  const options = set.flatMap((each) => ['--set', each]);
  const [{ status, reason }] = (await json('compare', UNEQUAL, '--as-written', ...options)).designs;
  const expected = miss ? ['misses', expect.stringMatching(miss)] : ['meets', null];
  expect([status, reason]).toEqual(expected);
});

test.each(['0s', '1h'])(
  'with archive_timeout %s, a review and a drill each name the loss that the other reports',
  async (timeout) => {
    const file = saved(
      'quiet.yaml',
      `servers: {pg1: {}}
backup: {archive_timeout: ${timeout}}
workload: {pgbench: {scale: 1}, clients: {app: {count: 2, rate: 20/s, run: simple-update}}}
`,
    );
    const [{ figures }] = (await json('compare', file, '--as-written')).designs;
    const { failures } = await json('drill', file, '--failure', 'total-loss', '--no-remedies');
    const { lostSeconds, cause } = figures.losses.find(({ loss }) => loss === 'host');
    const atLoad = failures[0].lostSeconds.worst;
    expect(lostSeconds.worst).toBeGreaterThan(atLoad);
    expect(cause).toContain(`up to ${formatRoughSeconds(atLoad)}`);
    expect(failures[0].explanation).toContain(`up to ${formatRoughSeconds(lostSeconds.worst)}`);
  },
);

test('commits that are lost only if the old primary returns are no loss in a review', async () => {
  const file = saved(
    'returns.yaml',
    `network: {zones: {a: east, b: east, c: east}}
servers: {pg1: {zone: a}, pg2: {zone: b, standby_of: pg1}}
repmgr: {failover: automatic, witness: {zone: c}}
workload:
  pgbench: {scale: 1}
  clients:
    app:
      {count: 2, rate: 5/s, run: simple-update, zone: c,
       connect: {hosts: [pg1, pg2], target_session_attrs: read-write, connect_timeout: 2s}}
`,
  );
  const { failures } = await json('drill', file, '--failure', 'host:pg1', '--no-remedies');
  expect(failures[0].hasSplitBrain).toBe(true);
  expect(failures[0].lostSeconds.worst).toBeGreaterThan(600);

  const [{ figures }] = (await json('compare', file, '--as-written')).designs;
  const rows = figures.losses.filter(({ part }) => part === 'pg1' || part === 'a');
  expect(rows).toHaveLength(2);
  for (const { lostSeconds, canLoseCommits, cause } of rows) {
    expect(lostSeconds.worst).toBeLessThanOrEqual(5);
    expect(canLoseCommits).toBe(true);
    expect(cause).toMatch(/If the old primary returns.*`pgherd drill`/);
  }
});

test("a vendor's worst case holds for every group that needs the lost server", async () => {
  const set = ['design=rds', 'network=null', 'hardware=null', 'workload.clients.far.zone=a'];
  const options = set.flatMap((each) => ['--set', each]);
  const [{ figures }] = (await json('compare', SITES, '--as-written', ...options)).designs;
  const { affected, downtime, basis } = figures.review.find(({ loss }) => loss === 'host');
  expect(basis.downtime).toBe('vendor');
  expect(affected.map((each) => each.downtime)).toEqual([downtime, downtime]);
});

test.each(SEEDS)('a review has the rows of the drill (seed %i)', async (seed) => {
  const draw = drawerOf(seed);
  const set = [
    `postgresql.shared_buffers=${draw('128MB', '2GB')}`,
    `servers.pg2.zone=${draw('a', 'b')}`,
    ...draw([], ['backup={}']),
    ...draw([], ['postgresql.synchronous_standby_names=pg2'], ['on_call={zone: b}']),
  ].flatMap((each) => ['--set', each]);
  const [{ figures }] = (await json('compare', SITES, '--as-written', ...set)).designs;
  const { review } = await json('drill', SITES, '--no-remedies', ...set);
  expect(review.length).toBeGreaterThan(2);
  expect(figures.review).toMatchObject(review);
});

test.each(SEEDS)('a saved design keeps its price and its times (seed %i)', async (seed) => {
  const draw = drawerOf(seed);
  const design = draw('single', 'rds', 'rds-multi-az', 'aurora', 'patroni', 'patroni-sync+pair');
  const load = ['--load', draw('50/s', '300/s'), '--data', draw('10GB', '200GB')];
  const into = join(folder, `designs-${seed}`);
  const [before] = (await json('compare', '--designs', design, ...load, '--save', into)).designs;
  const [after] = (await json('compare', join(into, `${design}.yaml`), '--as-written')).designs;

  const change = (of) => Math.abs(of(after.figures) / of(before.figures) - 1) || 0;
  expect(change(({ monthly }) => monthly)).toBeLessThan(0.001);
  expect(after.figures.otherRegions).toEqual(before.figures.otherRegions);
  for (const { loss } of before.figures.review) {
    const worst = ({ review }) => review.find((row) => row.loss === loss).downtime?.worst;
    expect(change(worst), `${design}: ${loss}`).toBeLessThan(0.03);
  }
});
