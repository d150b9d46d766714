/** The managed services on real servers. A client's own record says what was acknowledged. */
import { describe, test } from 'vitest';
import { sampleOf } from '../../scripts/tests/sample.ts';
import { serve } from '../../src/serve/index.ts';
import { query, until, Writer } from './clients.ts';
import { start } from './command.ts';

/** These shorten the services' waits, which pass in real time. */
const checks = (section) => [`${section}.health_check_interval=1s`];
const QUICK = {
  'cloud-sql': [...checks('cloud_sql'), 'cloud_sql.attachment=2s'],
  // A rewind copies the WAL of the new primary.
  azure: [
    ...checks('azure_flexible'),
    'azure_flexible.promotion=2s',
    'postgresql.max_wal_size=256MB',
  ],
  alloydb: [...checks('alloydb'), 'alloydb.startup=2s'],
  aurora: [...checks('aurora'), 'aurora.restart=2s'],
};

async function begin(design, { onTestFinished }, set = []) {
  const cluster = await serve(design, { set });
  onTestFinished(() => cluster.stop());
  return { cluster, writer: await Writer.start(cluster.url) };
}

async function expectNoLoss({ cluster, writer }, primary, { expect }) {
  await writer.commits(10);
  expect(await writer.missingAt(cluster.urls[primary])).toEqual([]);
  expect(await query(cluster.url, 'SHOW cluster_name')).toEqual([primary]);

  const { commits, checks, cluster: own } = await cluster.stop();
  expect(checks.filter(({ reason }) => reason?.includes('real servers failed'))).toEqual([]);
  expect([commits.lost, own.primary]).toEqual([0, primary]);
}

/** `pause: pg1` freezes Postgres, and `pause: a` the hosts of its zone. */
const FAILOVERS = [
  ...['cloud-sql', 'azure', 'alloydb+replica'].flatMap((design) =>
    ['power_off: pg1', 'pause: pg1', 'pause: a'].map((fault) => [design, fault]),
  ),
  ['cloud-sql-plus', 'power_off: pg1'],
  ['aurora+replica', 'pause: pg1'],
];

describe.concurrent('a managed service', { timeout: 300_000 }, () => {
  test.for(sampleOf(FAILOVERS, 3))('%s fails over after %s, and back', async (given, context) => {
    const [design, fault] = given;
    const quick = QUICK[design.replace(/-plus|\+replica/, '')];
    const both = await begin(design, context, [...quick, 'workload.clients.app.zone=b']);
    const { cluster, writer } = both;

    const repair = cluster.fault(fault);
    context.expect(await cluster.newPrimary()).toBe('pg2');
    await writer.commits(10);

    // The service refuses a switchover until the former primary is a standby again.
    repair();
    while (cluster.primary !== 'pg1') {
      cluster.fault('switchover: {to: pg1}');
      await writer.commits(100);
    }
    await expectNoLoss(both, 'pg1', context);
  });

  test.for(sampleOf(['cloud-sql', 'cloud-sql-single', 'azure', 'azure-single', 'alloydb'], 3))(
    '%s keeps its primary in a restart and a crash',
    async (design, context) => {
      const both = await begin(design, context);
      const startedAt = () =>
        query(both.cluster.url, 'SELECT pg_postmaster_start_time()::text', 2000).catch(() => []);

      for (const fault of ['restart: pg1', 'crash: pg1']) {
        const [before] = await startedAt();
        both.cluster.fault(fault);
        await until(async () => ![before, undefined].includes((await startedAt())[0]));
        await both.writer.commits(10);
      }
      await expectNoLoss(both, 'pg1', context);
    },
  );

  test('azure commits without a standby that has failed', async (context) => {
    const both = await begin('azure', context);
    const standbys = () => query(both.cluster.url, 'SHOW synchronous_standby_names');
    context.expect(await standbys()).toEqual(['"pg2"']);

    both.cluster.fault('power_off: pg2');
    await both.writer.commits(10);
    context.expect(await standbys()).toEqual(['']);
    await expectNoLoss(both, 'pg1', context);
  });
});

describe.concurrent('shared_preload_libraries', { timeout: 120_000 }, () => {
  test('reaches the primary and its standby', async ({ expect, onTestFinished }) => {
    const set = ['postgresql.shared_preload_libraries="$libdir/pg_stat_statements, auto_explain"'];
    const cluster = await serve('aurora', { set });
    onTestFinished(() => cluster.stop());

    await query(cluster.url, 'CREATE EXTENSION pg_stat_statements');
    const recorded = "SELECT count(*)::int FROM pg_stat_statements WHERE query LIKE 'CREATE EXT%'";
    expect(await query(cluster.url, recorded)).toEqual([1]);
    expect(await query(cluster.urls.pg2, 'SHOW auto_explain.log_analyze')).toEqual(['off']);
  });

  test('is refused with a library that is not installed', async ({ expect }) => {
    const set = 'postgresql.shared_preload_libraries=no_such_library';
    const { status, err } = await start(['aurora', '--set', set, '--', 'true']).ended;
    expect([status, err]).toEqual([2, expect.stringContaining('no_such_library, which is not')]);
  });
});
