import { z } from 'zod';
import { fencing, patroni, stonith, stores } from './availability.ts';
import { aurora, autoFailover, cloudNativePg, onCall, rds, repmgr } from './brains.ts';
import { faults, hunt } from './faults.ts';
import { logical } from './logical.ts';
import {
  archive,
  hardware,
  hosts,
  network,
  postgresql,
  servers,
  simulation,
  start,
} from './machines.ts';
import { cache, dns, haproxy, pgbouncer, proxysql, routing, vip } from './routes.ts';
import { citus, multiPrimary, shards } from './scaling.ts';
import { count, duration, name, named, section, text } from './values.ts';
import { workload } from './workload.ts';

/** The whole language: one schema, from which everything else about it is derived. */

const comparison = z
  .string({ error: 'is not a comparison such as latency.write.p99 < 20ms' })
  .max(1000, 'a comparison has at most 1,000 characters');
const comparisons = z.array(comparison).max(1000);

const claim = section('a claim', {
  id: text,
  says: z.string(),
  source: z.string().optional(),
  expect: z.union([comparison.transform((one) => [one]), comparisons]),
  variant: text.optional(),
});

/** `noSplitBrain`, or with a limit of one's own `{boundedLag: 5s}`. */
const invariant = z.union([name, z.record(name, z.union([z.string(), z.number()]))], {
  error: 'is not an invariant such as noSplitBrain or {boundedLag: 5s}',
});

/** As a rule of Prometheus: `{when: servers.pg2.replication.replay_lag > 5s, for: 1min}`. */
const alert = section('an alert', {
  when: comparison,
  for: duration.optional(),
  every: duration.optional(),
});

const change = z.record(z.string(), z.unknown());

const variant = section('a variant', {
  title: z.string().optional(),
  lesson: z.string().optional(),
  set: change.optional(),
  'faults+': z.array(z.unknown()).optional(),
  observe: comparisons.optional(),
  expect: comparisons.optional(),
});

/** `base` is what the scenario is without its variants, in results and for `--variant`. */
function refuseBase(variants: object, context: z.RefinementCtx): void {
  if (!('base' in variants)) return;
  const params = { atKey: true };
  const message = 'is reserved for the scenario without variants; choose another name';
  context.addIssue({ code: 'custom', message, path: ['base'], params });
}

const describes = {
  name: text.optional(),
  title: text.optional(),
  lesson: text.optional(),
  seed: count(0).optional(),
  duration: duration.optional(),
  warmup: duration.optional(),
};

const topology = {
  network: network.optional(),
  hardware: hardware.optional(),
  hosts: hosts.optional(),
  postgresql: postgresql.optional(),
  servers,
  start: start.optional(),
  simulation: simulation.optional(),
  archive: archive.optional(),
  patroni: patroni.optional(),
  on_call: onCall.optional(),
  pg_auto_failover: autoFailover.optional(),
  cloudnative_pg: cloudNativePg.optional(),
  repmgr: repmgr.optional(),
  rds: rds.optional(),
  aurora: aurora.optional(),
  ...stores,
  fencing: fencing.optional(),
  stonith: stonith.optional(),
  haproxy: haproxy.optional(),
  pgbouncer: pgbouncer.optional(),
  proxysql: proxysql.optional(),
  dns: dns.optional(),
  vip: vip.optional(),
  routing: routing.optional(),
  cache: cache.optional(),
  citus: citus.optional(),
  shards: shards.optional(),
  multi_primary: multiPrimary.optional(),
  logical: logical.optional(),
};

const judgement = {
  observe: comparisons.optional(),
  expect: comparisons.optional(),
  claims: z.array(claim).optional(),
  invariants: z.array(invariant).optional(),
  alerts: named(alert).optional(),
  hunt: hunt.optional(),
  variants: named(variant).superRefine(refuseBase).optional(),
  sweep: z.record(z.string(), z.array(z.unknown()).min(1)).optional(),
  sweep_expect: comparisons.optional(),
};

/** A scenario as it stands in its file. */
export const scenarioSchema = section('a scenario', {
  ...describes,
  ...topology,
  workload,
  faults: faults.optional(),
  ...judgement,
});

/** What the schema makes of a file: quantities in base units, names not yet looked up. */
export type ScenarioFile = z.output<typeof scenarioSchema>;
