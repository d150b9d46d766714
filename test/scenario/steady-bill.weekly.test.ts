import { describe, expect, test } from 'vitest';
import { simulateFast } from '../../src/index.ts';
import type { RunResult } from '../../src/measure/result.ts';
import type { World } from '../../src/run/build/world.ts';
import { loadScenario } from '../../src/run/load.ts';
import { simulate } from '../../src/run/simulate.ts';
import { compareDesigns } from '../../src/studies/designs/comparison/compare.ts';
import { localSimulator } from '../../src/studies/local-simulator.ts';
import { review } from '../../src/studies/review/review.ts';

const SECONDS_PER_MONTH = 730 * 3600;

function run(key, timing, settings = '') {
  const loaded = loadScenario(`
${timing}
network: {zones: {a: us-east-1, b: us-east-1}}
postgresql: {checkpoint_timeout: 30s, autovacuum: off, shared_buffers: 1GB${settings}}
servers: {pg1: {zone: a}, pg2: {zone: b, standby_of: pg1}}
workload:
  pgbench: {scale: 10, fillfactor: 80}
  transactions:
    write: |
      \\set a ${key}
      UPDATE pgbench_accounts SET abalance = abalance + 1 WHERE aid = :a;
  clients: {app: {zone: a, count: 4, rate: 150/s, run: write, connect: pg1}}
`);
  if (!loaded.ok) throw new Error(loaded.problems[0].why);
  let world: World;
  let before: { bytes: number; at: number };
  const crossing = () =>
    world.network
      .usedPaths()
      .reduce((sum, { from, to, wireBytes }) => sum + (from.zone === to.zone ? 0 : wireBytes), 0);
  const { warmup, duration } = loaded.scenario;
  const { bill } = simulate(loaded.runs[0], {
    onBuilt: (built) => {
      world = built;
    },
    onSample: () => {
      if (world.sim.now >= warmup) before ??= { bytes: crossing(), at: world.sim.now };
    },
  });
  const perSecond = (crossing() - before.bytes) / ((duration - before.at) / 1e9);
  return {
    billed: bill.find(({ category }) => category === 'zone_traffic').quantity,
    sent: (perSecond * SECONDS_PER_MONTH) / 2 ** 30,
  };
}

describe.each([
  ['a few pages', 'random(1, 30000)'],
  ['a range of a table', 'random(500000, 650000)'],
  ['many pages', 'random(1, 1000000)'],
  ['skewed keys', 'random_exponential(1, 1000000, 20)'],
])('replication traffic of updates to %s', (_, key) => {
  test('is billed as three whole checkpoint cycles send it, whatever the run', () => {
    const long = run(key, 'duration: 120s\nwarmup: 30s');
    const error = ({ billed }) => Math.abs(billed / long.sent - 1);
    expect(error(long)).toBeLessThan(0.05);
    for (const timing of [
      'duration: 8s\nwarmup: 1s',
      'duration: 28s\nwarmup: 20s',
      'duration: 45s\nwarmup: 5s',
      'duration: 8s\nwarmup: 1s\nstart: {steady: true}',
    ]) {
      const short = run(key, timing);
      expect.soft(error(short), timing).toBeLessThan(0.15);
    }
  });
});

test('the padding of archive_timeout is billed as a long run sends it, whatever the run', () => {
  const padded = (timing) => run('random(1, 30000)', timing, ', archive_timeout: 10s');
  const { sent } = padded('duration: 125s\nwarmup: 5s');
  for (const seconds of [8, 10, 12, 19, 215]) {
    const { billed } = padded(`duration: ${seconds}s\nwarmup: 1s`);
    expect.soft(Math.abs(billed / sent - 1), `${seconds} s`).toBeLessThan(0.05);
  }
});

describe('a job is billed at its own frequency', () => {
  const REPLICA = 'servers: {pg1: {zone: a}, pg2: {zone: far, standby_of: pg1}}\nbackup: {}';
  const AURORA = 'servers: {pg1: {zone: a, storage: {kind: aurora}}}';
  const SUBSCRIBER = `servers: {pg1: {zone: a, postgresql: {wal_level: logical}}, pg2: {zone: far}}
logical: {all: {publisher: pg1, subscribers: pg2}}`;
  const load = (at: string, more = '') =>
    `faults: [{at: ${at}, bulk_load: {target: pg1, size: 8MB${more}}}]`;

  function costs(topology: string, job = '', sql = '{builtin: simple-update}', warmup = '1s') {
    const loaded = loadScenario(`${topology}
duration: 3s
warmup: ${warmup}
network: {zones: {a: us-east-1, b: us-east-1, c: us-east-1, far: us-west-2}}
workload:
  pgbench: {scale: 1}
  transactions: {t: {builtin: simple-update}, job: ${sql}}
  clients:
    app: {zone: a, connect: pg1, count: 4, rate: 200/s, run: t}
    ${job && `job: {zone: a, connect: pg1, run: job, ${job}}`}
`);
    if (!loaded.ok) throw new Error(loaded.problems[0].why);
    return (simulate(loaded.runs[0]!) as RunResult).metrics;
  }

  /** The twin without the event is the oracle. The event also changes when commits are flushed. */
  function expectAlike(metrics, other, names: string[]): void {
    for (const name of names) {
      expect(metrics[name] / other[name], name).toBeGreaterThan(0.7);
      expect(metrics[name] / other[name], name).toBeLessThan(1.3);
    }
  }
  let steady: RunResult['metrics'] | undefined;
  const twin = () => (steady ??= costs(REPLICA));
  const OF_WAL = ['cost.region_traffic', 'cost.backups', 'servers.pg1.backup.wal_rate'];

  test.each([
    ['in the warm-up', load('900ms')],
    ['after the warm-up', load('1200ms')],
    ['that the end of the run cuts short', load('2800ms')],
    ['of WAL only', load('1200ms', ', wal_only: true')],
  ])('a bulk load %s', (_, fault) => {
    expectAlike(costs(`${REPLICA}\n${fault}`), twin(), OF_WAL);
  });

  test.each([
    [AURORA, 'cost.io_requests'],
    [SUBSCRIBER, 'cost.region_traffic'],
  ])('a bulk load with %j', (topology, name) => {
    expectAlike(costs(`${topology}\n${load('1200ms')}`), costs(topology), [name]);
  });

  const BACKFILL = 'for: 300ms, count: 10';
  test('a backfill', () => {
    expectAlike(costs(REPLICA, `at: 1200ms, ${BACKFILL}`), twin(), OF_WAL);
  });

  test('a rewrite of a table', () => {
    expectAlike(costs(REPLICA, 'at: 1200ms', 'VACUUM FULL pgbench_accounts'), twin(), OF_WAL);
  });

  test('the CPU time that a job adds counts as often as the job runs', () => {
    const small = 'hardware: {db: {instance: t4g.small}}\nservers: {pg1: {zone: a}}';
    const credits = (at: string) =>
      costs(small, `at: ${at}, for: 1s, count: 20`, '{builtin: select-only}', '0s')[
        'cost.cpu_credits'
      ];
    // The baseline is 20%, which a busy second exceeds every 3 s, but not every hour.
    expect(credits('2s')).toBe(0);
    expect(credits('[2s, 1h]')).toBe(0);
    expect(credits('[2s, 5s]')).toBeGreaterThan(0);
  });

  /** Runs a job without any other load. Returns the bill, and all that the run wrote and sent. */
  function alone(topology: string, job: string, sql: string) {
    const loaded = loadScenario(`${topology}
duration: 4s
warmup: 1s
postgresql: {autovacuum: off, archive_timeout: 0}
network: {zones: {a: us-east-1, b: us-east-1, c: us-east-1, far: us-west-2}}
workload:
  time_of_day: '01:59:58'
  pgbench: {scale: 1}
  transactions: {job: ${sql}}
  clients: {job: {zone: a, connect: pg1, run: job, ${job}}}
`);
    if (!loaded.ok) throw new Error(loaded.problems[0].why);
    let world: World;
    const onBuilt = (built: World) => {
      world = built;
    };
    const { bill, metrics, codedWarnings } = simulate(loaded.runs[0]!, { onBuilt }) as RunResult;
    const quantity = (of: string) => bill.find(({ category }) => category === of)!.quantity;
    const paths = world!.network.usedPaths().filter(({ to }) => to.zone === 'far');
    const { wal } = world!.cluster.instances.get('pg1')!.server;
    const sent = paths.reduce((sum, each) => sum + each.wireBytes, 0);
    return { metrics, quantity, wal, sent, codes: (codedWarnings ?? []).map(({ code }) => code) };
  }
  const REWRITE = 'VACUUM FULL pgbench_accounts';

  test.each([
    ['every: 1h, starts: 2s', 3600, REWRITE],
    ["at: '02:00'", 86_400, REWRITE],
    ["at: ['02:00', '14:00']", 43_200, 'REINDEX TABLE pgbench_accounts'],
    [
      'at: [2s, 602s]',
      600,
      '"UPDATE pgbench_accounts SET abalance = 1 WHERE aid BETWEEN 1 AND 20000"',
    ],
  ])('%s: the usage of one execution in %d s', (job, seconds, sql) => {
    const { metrics, quantity, wal, sent } = alone(REPLICA, job, sql);
    expect(wal.imageBytes).toBeGreaterThan(1e6);
    expect((metrics['servers.pg1.backup.wal_rate']! * seconds) / wal.bytes).toBeCloseTo(1, 1);
    expect((metrics['servers.pg1.backup.fpi_rate']! * seconds) / wal.imageBytes).toBeCloseTo(1, 1);
    const executions = SECONDS_PER_MONTH / seconds;
    expect((quantity('region_traffic') * 2 ** 30) / (sent * executions)).toBeCloseTo(1, 1);
  });

  test('an execution that the end of the run cuts short keeps its weight in the bill', () => {
    const update = 'UPDATE pgbench_accounts SET abalance = 1 WHERE aid BETWEEN 1 AND 20000';
    const sql = `"${update}; SELECT pg_sleep(600)"`;
    const priced = `${REPLICA}\nhardware: {db: {instance: m7g.large}}`;
    const { metrics, quantity, wal, sent, codes } = alone(priced, 'every: 1h, starts: 2s', sql);
    expect((quantity('region_traffic') * 2 ** 30) / (sent * 730)).toBeCloseTo(1, 1);
    expect(codes).toContain('inexact-cost');
    // Restore times follow from these rates, which stay on the safe side.
    expect((metrics['servers.pg1.backup.wal_rate']! * 3) / wal.bytes).toBeCloseTo(1, 1);
    expect((metrics['servers.pg1.backup.fpi_rate']! * 3) / wal.imageBytes).toBeCloseTo(1, 1);
  });

  /** A light load for a minute, with more groups whose requests come from another region. */
  function minuteWith(groups: string) {
    const loaded = loadScenario(`
duration: 61s
warmup: 1s
network: {zones: {a: us-east-1, far: us-west-2}}
servers: {pg1: {zone: a}}
workload:
  pgbench: {scale: 100}
  clients: {app: {count: 4, rate: 20/s, ${REMOTE}}, ${groups}}
`);
    if (!loaded.ok) throw new Error(loaded.problems[0].why);
    return loaded.runs[0]!;
  }
  const REMOTE = 'zone: far, connect: pg1, run: select-only';
  const trafficOf = (result) => result.metrics['cost.region_traffic'];

  test('a one-time job does not shorten the time for which other traffic is measured', () => {
    const purge = `purge: {count: 80, every: 6s, starts: 1ms, ${REMOTE}}`;
    const twin = trafficOf(simulate(minuteWith(purge)));
    const withJob = trafficOf(simulate(minuteWith(`${purge}, migration: {at: 5s, ${REMOTE}}`)));
    expect(withJob / twin).toBeCloseTo(1, 1);
  });

  test('many paced sessions that start together are billed at their own frequency', () => {
    const group = (seconds: number) =>
      `app: {count: 40, every: ${seconds}s, starts: 2s, zone: far, connect: pg1, run: other}`;
    const [rare, often] = [300, 30].map((every) => trafficOf(simulate(withLock(group(every)))));
    // Each run has one execution, which is the due share only of the more frequent one.
    expect((10 * rare) / often).toBeCloseTo(1, 1);
  });

  /** Half a minute in which the transaction `block` locks out all readers of one table. */
  function withLock(clients: string, seconds = 20, more = '') {
    const loaded = loadScenario(`
duration: 31s
warmup: 1s
network: {zones: {a: us-east-1, far: us-west-2}}
servers: {pg1: {zone: a}}
hardware: {db: {instance: m7g.large}}
workload:
  pgbench: {scale: 100}
  transactions:
    other: SELECT bbalance FROM pgbench_branches WHERE bid = 1
    block: |
      BEGIN;
      LOCK TABLE pgbench_accounts;
      \\sleep ${seconds} s
      COMMIT;
  clients: {${clients}}
${more}`);
    if (!loaded.ok) throw new Error(loaded.problems[0].why);
    return loaded.runs[0]!;
  }
  const BLOCK = 'zone: a, connect: pg1, run: block';
  const LOCAL = 'count: 4, think: 20ms, zone: a, connect: pg1';

  test.each([
    ['briefly', `app: {count: 4, ${REMOTE}}`, '6s', 4],
    ['for long', `app: {count: 4, ${REMOTE}}`, '6s', 20],
    ['every hour', `app: {count: 4, ${REMOTE}}`, '[6s, 3606s]', 20],
    ['that think', `app: {count: 40, think: 200ms, ${REMOTE}}`, '11s', 4],
    ['that are paced', `app: {count: 20, every: 1s, ${REMOTE}}`, '6s', 5],
    ['that are paced, at once', `app: {count: 20, every: 1s, ${REMOTE}}`, '1500ms', 10],
    ['that are paced, from the warm-up', `app: {count: 20, every: 1s, ${REMOTE}}`, '500ms', 10],
    ['with a rate, to the end', `app: {count: 40, rate: 200/s, ${REMOTE}}`, '27s', 20],
    ['beside busier ones', `app: {count: 1, ${REMOTE}}, b: {${LOCAL}, run: other}`, '6s', 4],
    [
      'other than those with the traffic',
      `app: {count: 1, zone: far, connect: pg1, run: other}, b: {${LOCAL}, run: select-only}`,
      '6s',
      20,
    ],
  ])('a job that blocks clients %s does not change their bill', (_, clients, at, seconds) => {
    const blocked = simulate(withLock(`${clients}, job: {at: ${at}, ${BLOCK}}`, seconds));
    const twin = simulate(withLock(clients));
    expect(trafficOf(blocked) / trafficOf(twin)).toBeCloseTo(1, 1);
    const each = (result) => result.metrics['cost.per_million_transactions'];
    expect(each(blocked) / each(twin)).toBeCloseTo(1, 1);
  });

  test('a job that blocks clients is billed on top of them', () => {
    const app = `app: {count: 4, ${REMOTE}}`;
    const times = 'at: [6s, 126s]';
    const reader = `b: {${times}, for: 5s, count: 40, zone: far, connect: pg1, run: other}`;
    const [both, ...parts] = [`${app}, ${reader}, job: {${times}, ${BLOCK}}`, app, reader].map(
      (clients) => trafficOf(simulate(withLock(clients, 5))),
    );
    expect(both / (parts[0] + parts[1])).toBeCloseTo(1, 1);
  });

  test.each(['rate: 10/s', 'every: 6s, starts: 1s', 'think: 6s'])(
    'a job that blocks nothing adds no chance to the bill of clients with %s',
    (pace) => {
      const app = `app: {count: 20, ${pace}, ${REMOTE}}`;
      for (const seed of ['seed: 1', 'seed: 2', 'seed: 3']) {
        const job = 'job: {at: 3s, zone: a, connect: pg1, run: other}';
        const [withJob, twin] = [`${app}, ${job}`, app].map((clients) =>
          trafficOf(simulate(withLock(clients, 1, seed))),
        );
        expect(withJob / twin, seed).toBeCloseTo(1, 1);
      }
    },
  );

  describe.each([
    ['in full', simulate],
    ['with --fast', (run) => simulateFast(run, { factor: 4, windowTransactions: 300 })],
  ])('a cost limit, %s,', (_, simulator) => {
    const verdictWith = (job: string, limit = 1000) => {
      const clients = `app: {count: 4, rate: 20/s, zone: far, connect: pg1, run: other}, ${job}`;
      const { slo } = simulator(withLock(clients, 4, `slo: [cost.monthly < ${limit}]`));
      return slo[0].undecided ? 'undecided' : slo[0].holds;
    };

    test.each([
      "at: '02:00'",
      'at: [100ms, 1h]',
      'every: 1h, starts: 100ms',
      'at: [1min, 1h]',
      'every: 1d',
      "at: '02:00', for: 1min",
    ])('does not pass without the job %s', (timing) => {
      expect(verdictWith(`job: {${timing}, ${BLOCK}}`)).toBe('undecided');
    });

    test.each(['every: 1h, starts: 5s', 'at: 1min', 'at: 100ms'])('passes with %s', (timing) => {
      expect(verdictWith(`job: {${timing}, ${BLOCK}}`)).toBe(true);
    });

    test('on fixed charges passes without a job', () => {
      const app = withLock(
        `app: {count: 4, rate: 20/s, ${REMOTE}}, job: {at: '02:00', ${BLOCK}}`,
        4,
        'slo: [cost.instances < 1000]',
      );
      expect(simulator(app).slo[0].holds).toBe(true);
    });

    test('does not pass on an untypical part of the day', () => {
      const app = `app: {count: 4, rate: {daily: {'00:00': 20/s, '12:00': 200/s}}, ${REMOTE}}`;
      expect(simulator(withLock(app, 4, 'slo: [cost.monthly < 1000]')).slo[0].undecided).toBe(true);
    });

    test('does not pass on the usage that an early job has left to a closed loop', () => {
      const app = `app: {count: 20, think: 500ms, ${REMOTE}}`;
      const { metrics } = simulate(withLock(app)) as RunResult;
      const [monthly, traffic] = [metrics['cost.monthly']!, trafficOf({ metrics })];
      const limits = [-0.1, 1].map((share) => `cost.monthly < ${monthly + share * traffic}`);
      const slo = `slo: [${limits.join(', ')}]`;
      const [low, safe] = simulator(withLock(`${app}, job: {at: 1500ms, ${BLOCK}}`, 10, slo)).slo;
      expect([low.holds, safe.holds]).toEqual([false, true]);
    });

    test('fails if the rest of the bill exceeds it', () => {
      expect(verdictWith(`job: {at: '02:00', ${BLOCK}}`, 10)).toBe(false);
    });
  });

  test.each(['every: 1h, starts: 30s', 'every: 28s, starts: 29s'])(
    'a cost limit does not pass on a part of the job %s',
    (timing) => {
      const run = withLock(`job: {${timing}, ${BLOCK}}`, 4, 'slo: [cost.monthly < 1000]');
      expect((simulate(run) as RunResult).slo![0]).toMatchObject({ undecided: true });
    },
  );

  test('a safe cost limit passes although the last of several executions is unfinished', () => {
    const run = withLock(
      `job: {every: 14s, starts: 2s, ${BLOCK}}`,
      4,
      'slo: [cost.monthly < 1000]',
    );
    expect((simulate(run) as RunResult).slo![0]!.holds).toBe(true);
  });

  describe('a review', () => {
    const file = (seconds: number, jobs: string, limit = 1000, instance = 'm7g.large') => {
      const loaded = loadScenario(`
duration: ${seconds}s
warmup: 1s
network: {zones: {a: us-east-1, far: us-west-2}, rtt: {us-east-1~us-west-2: 2ms}}
servers: {pg1: {zone: a}}
hardware: {db: {instance: ${instance}}}
slo: [cost.region_traffic < ${limit}]
workload:
  pgbench: {scale: 1}
  transactions:
    dump: SELECT * FROM pgbench_accounts WHERE aid BETWEEN 1 AND 20000
    endless: SELECT pg_sleep(600)
    burn: |
      -- name: burn
      SELECT abalance FROM pgbench_accounts WHERE aid = 1
  statements: {burn: {startup_time: 8s}}
  clients: {app: {count: 4, rate: 250/s, ${REMOTE}}, ${jobs}}
`);
      if (!loaded.ok) throw new Error(loaded.problems[0].why);
      return loaded.runs[0]!;
    };
    const reviewed = (run, more = {}) =>
      review(run, { depth: 'confirm', seed: 1, recovery: false, ...more }, localSimulator());
    const DUMP = 'zone: far, connect: pg1, run: dump';

    test.each([
      ['in its duration', `job: {every: 30s, starts: 5s, ${DUMP}}`, {}],
      ['that is rare in it', `job: {every: 1min, starts: 5s, ${DUMP}}`, {}],
      ['at a stated mean load', `job: {every: 30s, starts: 5s, ${DUMP}}`, { meanShare: 1 }],
      ['beside another', `a: {at: [5s, 35s], ${DUMP}}, b: {at: [25s, 55s], ${DUMP}}`, {}],
      [
        'of a stated length',
        `job: {at: [25s, 55s], for: 3s, count: 9, rate: 2000/s, ${REMOTE}}`,
        {},
      ],
      [
        'that begins at once',
        `job: {at: [2s, 32s], for: 5s, count: 9, rate: 1000/s, ${REMOTE}}`,
        {},
      ],
    ])('bills a job %s like a long run', async (_, jobs, more) => {
      const long = trafficOf(simulate(file(61, jobs)));
      const { review: found, runs } = await reviewed(file(18, jobs, 1.2 * long), more);
      expect(trafficOf(runs.billed.result) / long).toBeCloseTo(1, 1);
      expect(found.checks[0]!.holds).toBe(true);
    });

    test.each([
      ['beyond the baseline', 't4g.micro', true],
      ['within the baseline', 't4g.large', false],
    ])('bills the CPU credits of a job %s like a long run', async (_, instance, isCharged) => {
      const jobs = 'job: {count: 2, every: 1min, starts: 5s, zone: a, connect: pg1, run: burn}';
      const long = (simulate(file(61, jobs, 1000, instance)) as RunResult).metrics;
      const { metrics } = (await reviewed(file(18, jobs, 1000, instance))).runs.billed.result;
      const credits = long['cost.cpu_credits']!;
      expect(credits > 0).toBe(isCharged);
      expect(Math.abs(metrics['cost.cpu_credits']! - credits)).toBeLessThanOrEqual(0.1 * credits);
    });

    test('bills a job with `for` once if the mean load and a whole run have it', async () => {
      const jobs = `job: {at: [5s, 65s], for: 3s, count: 9, rate: 2000/s, ${REMOTE}}`;
      const long = trafficOf(simulate(file(61, jobs)));
      const { runs } = await reviewed(file(18, jobs), { whole: true, meanShare: 350 / 2250 });
      expect(trafficOf(runs.billed.result) / long).toBeCloseTo(1, 1);
    });

    test('passes no cost limit on a job that never finishes', async () => {
      const jobs = "job: {at: '02:00', zone: far, connect: pg1, run: endless}";
      expect((await reviewed(file(18, jobs))).review.checks[0]!.undecided).toBe(true);
      const options = { designs: ['single'], availability: false };
      const { designs } = await compareDesigns(file(18, jobs), localSimulator(), options);
      expect(designs[0]!.checks[0]).toMatchObject({ holds: false, undecided: true });
    });
  });

  test.each([
    ['', 'pg1, connection: per-transaction'],
    [
      'haproxy: {zone: far}\npatroni: {}\netcd: {members: [a]}',
      'haproxy.primary, connection: per-transaction',
    ],
    ['pgbouncer: {main: {server: pg1, zone: far}}', 'pgbouncer.main'],
    ['haproxy: {zone: far}\npatroni: {}\netcd: {members: [a]}', 'haproxy.primary'],
    ['pgpool: {zone: far}', 'pgpool.main'],
    ['proxysql: {main: {zone: far}}', 'proxysql.main'],
  ])('the traffic of a job is billed as a long run sends it: %s %s', (proxy, connect) => {
    const traffic = (seconds: number, at: string) => {
      const loaded = loadScenario(`${proxy}
duration: ${seconds}s
warmup: 1s
network: {zones: {a: us-east-1, far: us-west-2}, rtt: {us-east-1~us-west-2: 2ms}}
servers: {pg1: {zone: a}}
workload:
  pgbench: {scale: 1}
  clients:
    app: {count: 2, every: 100ms, zone: far, run: select-only, connect: ${connect}}
    job: {at: ${at}, for: 1s, count: 2, zone: far, run: select-only, connect: ${connect}}
`);
      if (!loaded.ok) throw new Error(loaded.problems[0].why);
      return trafficOf(simulate(loaded.runs[0]!));
    };
    // The long run has its due share of executions, whose weight is therefore 1.
    expect(traffic(4, '[2s, 32s]') / traffic(61, '[2s, 32s]')).toBeCloseTo(1, 1);
  });

  test.each(['10s', '[10s, 130s]'])('--fast bills a job at %s like the full run', (at) => {
    const run = minuteWith(`job: {at: ${at}, for: 30s, count: 20, rate: 100/s, ${REMOTE}}`);
    const estimate = simulateFast(run, { factor: 4, windowTransactions: 300 });
    const ratio = trafficOf(estimate) / trafficOf(simulate(run));
    expect(Math.abs(ratio - 1)).toBeLessThan(0.15);
  });

  test('the I/O requests of Aurora are in proportion to the frequency', () => {
    const [often, hourly] = ['1min', '1h'].map((every) =>
      alone(AURORA, `every: ${every}, starts: 2s`, REWRITE).quantity('io_requests'),
    );
    expect(often! / hourly! / 60).toBeCloseTo(1, 1);
  });

  test('the requests of a job in another region count like its replies', () => {
    const remote = (at: string) =>
      alone(
        'servers: {pg1: {zone: far}}',
        `at: ${at}, for: 1s, count: 50, rate: 400/s`,
        '{builtin: select-only}',
      ).quantity('region_traffic');
    expect(remote('[2s, 32s]') / remote('[2s, 5s]')).toBeLessThan(0.2);
  });
});
