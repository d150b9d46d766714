/** Each kind of cluster fails over on real servers, and the report agrees with the rows. */
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, test } from 'vitest';
import { sampleOf } from '../../scripts/tests/sample.ts';
import { serve } from '../../src/serve/index.ts';
import { query, until, Writer } from './clients.ts';

const QUICK = ['patroni.ttl=20', 'patroni.loop_wait=2', 'patroni.retry_timeout=3'];
const BY_VIP = ['haproxy=null', 'vip.primary={}', 'workload.clients.app.connect=vip.primary'];
const PAIR = [
  'servers.pg2={zone: a, hardware: db, standby_of: pg1}',
  'workload.clients.app.connect={hosts: all, target_session_attrs: read-write}',
];

const CASES = [
  { design: 'patroni', set: QUICK, fault: 'switchover' },
  { design: 'patroni', set: [...QUICK, ...BY_VIP], fault: 'switchover' },
  { design: 'patroni-sync', set: QUICK, fault: 'power_off: primary, for: 30s' },
  { design: 'aurora', fault: 'switchover' },
  { design: 'aurora+replica', fault: 'power_off: primary, for: 20s' },
  { design: 'rds-multi-az', fault: 'switchover' },
  { design: 'rds-cluster', fault: 'switchover' },
  { design: 'cloudnative-pg', fault: 'switchover' },
  { design: 'single', set: [...PAIR, 'pg_auto_failover={}'], fault: 'switchover' },
  { design: 'single', set: [...PAIR, 'repmgr={failover: automatic}'], fault: 'switchover' },
];

describe.concurrent('a failover', { timeout: 300_000 }, () => {
  test.for(sampleOf(CASES, 3))(
    'of $design by $fault (%#)',
    async ({ design, set, fault }, context) => {
      const { expect, onTestFinished } = context;
      const cluster = await serve(design, { set });
      onTestFinished(() => cluster.stop());
      const isList = cluster.url.includes(',');
      const writer = await Writer.start(isList ? Object.values(cluster.urls) : cluster.url);

      cluster.fault(fault);
      const successor = await cluster.newPrimary();
      await writer.commits(10);
      const primary = cluster.urls[successor];
      const missing = await writer.missingAt(primary);
      expect(await query(primary, 'SHOW cluster_name')).toEqual([successor]);

      // The former primary comes back with the rows of its successor.
      const count = 'SELECT count(*)::int FROM numbers';
      const [rows] = await query(primary, count);
      const rejoins = design !== 'rds-multi-az';
      await until(async () => {
        const [own] = rejoins ? await query(cluster.urls.pg1, count, 2000).catch(() => []) : [rows];
        return own === rows;
      });

      const { commits, cluster: own, checks } = await cluster.stop();
      expect(checks.filter(({ reason }) => reason?.includes('real servers failed'))).toEqual([]);
      expect([missing.length, commits.lost]).toEqual([0, 0]);
      expect(commits.acknowledged).toBe(writer.acknowledged.length);
      expect(own.primary).toBe(successor);
    },
  );

  test('loses exactly the commits that a cut kept from the standby', async (context) => {
    const { expect, onTestFinished } = context;
    const cluster = await serve({
      servers: { pg1: {}, pg2: { standby_of: 'pg1' } },
      workload: { clients: { app: { run: 'simple-update' } } },
    });
    onTestFinished(() => cluster.stop());
    const writer = await Writer.start([cluster.urls.pg1, cluster.urls.pg2]);
    await expect(query(cluster.urls.pg2, 'INSERT INTO numbers VALUES (0)')).rejects.toMatchObject({
      code: '25006',
    });

    cluster.fault('cut: {from: pg1, to: pg2}');
    await writer.commits(20);
    const [stale] = await query(cluster.urls.pg2, 'SELECT count(*)::int FROM numbers');
    expect(stale).toBeLessThanOrEqual(writer.acknowledged.length - 18);
    cluster.fault('power_off: pg1');
    await sleep(200);
    cluster.fault('promote: pg2');
    // The successor assigns the IDs of the lost transactions again.
    await writer.commits(40);

    const missing = await writer.missingAt(cluster.urls.pg2);
    expect(missing.length).toBeGreaterThanOrEqual(18);
    expect((await cluster.stop()).commits.lost).toBe(missing.length);
  });
});
