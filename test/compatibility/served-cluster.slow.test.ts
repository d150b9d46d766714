/** `pgherd/serve` keeps the options, members, variables and result that it had in 0.7.0. */
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import {
  jsonFields,
  missingFields,
  storedResult,
} from '../../scripts/compatibility/json-fields.ts';
import { serve } from '../../src/serve/index.ts';

const RELEASE = 'e31e4a3a';
const SCENARIO = fileURLToPath(new URL(`v1/${RELEASE}/served.yaml`, import.meta.url));

test('a served cluster keeps its addresses and variables, and its result its fields', async () => {
  const cluster = await serve(SCENARIO, { variant: 'vip', set: ['dns.db={}'], seed: 2, wait: 5 });
  onTestFinished(() => cluster.stop());
  expect(missingFields(storedResult(RELEASE, 'cluster-fields.json'), cluster)).toEqual([]);
  expect(cluster.env.DATABASE_URL).toBe(cluster.url);
  expect(cluster.env.PGHERD_URL_HAPROXY_REPLICA).toBe(cluster.urls['haproxy.replica']);

  expect(cluster.fault('switchover')).toBeTypeOf('function');
  const successor = await cluster.newPrimary();
  const result = await cluster.stop();
  expect(result.cluster).toMatchObject({ firstPrimary: 'pg1', primary: successor });

  // Whether there are delays and notes depends on the host's speed and its version of PostgreSQL.
  const stored = storedResult(RELEASE, 'switchover.json');
  for (const list of ['delays', 'notes']) if (result[list]?.length === 0) stored[list] = [];
  expect(missingFields(jsonFields(stored), result)).toEqual([]);
  expect(result.verdict).toBe(stored.verdict);
});
