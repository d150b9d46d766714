/** The clusters that operators and images recommend for a start get no false alarm. */
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { finished } from '../../scripts/laws/agreement.ts';
import { importQuickStart, QUICK_STARTS, SWITCHING } from '../../scripts/shared/quick-starts.ts';
import { sampleOf } from '../../scripts/tests/sample.ts';
import { drill, loadScenario, localSimulator, simulate } from '../../src/index.ts';
import { importTexts } from './harness.ts';

const SERVERS = { ...SWITCHING, 'bitnami-replication': 2 };

function runOf(values: object) {
  const loaded = loadScenario(JSON.stringify(values));
  expect(loaded.problems).toBeUndefined();
  return loaded.runs[0];
}

function expectHealthy(values: object): void {
  const run = runOf({ ...values, duration: '15s', warmup: '0s' });
  const { metrics } = finished(simulate(run));
  expect(metrics).toMatchObject({ errors: 0, 'outage.unwritable': 0 });
  expect(metrics['throughput.write']).toBeGreaterThan(10);
  for (const { name, host, primary } of run.scenario.servers.values()) {
    const { sizeBytes } = run.scenario.hosts.get(host).machine.disk;
    expect(metrics[`servers.${name}.disk.used.max`]).toBeLessThan(0.75 * sizeBytes);
    if (name !== primary)
      expect(metrics[`servers.${name}.replication.replay_lag.max`]).toBeLessThan(1);
  }
}

test.each(sampleOf(QUICK_STARTS, 4))('%s is healthy without a fault', async (name) => {
  const values = await importQuickStart(name);
  expect(Object.keys(values.servers)).toHaveLength(SERVERS[name] ?? 1);
  expectHealthy(values);
});

test.each(sampleOf(Object.keys(SWITCHING), 4))('%s survives a switchover', async (name) => {
  const run = runOf(await importQuickStart(name));
  const [{ primary }] = run.scenario.servers.values();
  const options = { only: [`switchover:${primary}`], moments: 1, remedies: false };
  const [row] = (await drill(run, localSimulator(), options)).failures;
  expect(row).toMatchObject({ recovery: 'automatic', hasSplitBrain: false, lossShare: 0 });
  expect(row.writes.worst).toBeLessThan(60);
});

test('a standby without an HA manager takes writes once it is promoted', async () => {
  const values = await importQuickStart('bitnami-replication');
  const [primary, standby] = Object.keys(values.servers);
  values.workload.clients.app.connect = { hosts: 'all', target_session_attrs: 'read-write' };
  const faults = [
    { at: '2s', crash: primary },
    { at: '5s', promote: standby },
  ];
  const { metrics } = finished(simulate(runOf({ ...values, duration: '10s', faults })));
  expect(metrics['outage.write.ongoing']).toBe(0);
});

test('the placeholder tables leave free space on a tiny volume', async () => {
  const manifest = `apiVersion: postgresql.cnpg.io/v1
kind: Cluster
metadata: {name: shop}
spec: {instances: 1, storage: {size: 250Mi}}`;
  expectHealthy(parse((await importTexts({ 'cluster.yaml': manifest })).scenario));
});
