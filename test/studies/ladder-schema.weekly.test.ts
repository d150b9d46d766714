import { afterAll, expect, it } from 'vitest';
import { load, removePlans } from '../../scripts/shared/ladder-harness.ts';
import { guessDistributions } from '../../src/studies/baseline/distribution.ts';
import { ladderAtPeak } from '../../src/studies/ladder/at-peak.ts';
import { shard } from '../../src/studies/ladder/shard.ts';
import type { Proposal } from '../../src/studies/ladder/step.ts';

afterAll(removePlans);

/** The schema is written as pg_dump writes it. No index starts with `tenant`, so `bill` scans. */
const SCENARIO = `
duration: 2s
warmup: 0.5s
hardware: {db: {cores: 1, memory: 8GB}}
postgresql: {work_mem: 64MB, max_parallel_workers_per_gather: 0}
servers: {main: {}}
workload:
  schema: |
    CREATE TABLE public.plans (id integer NOT NULL, price integer);
    CREATE TABLE public.tenants (id integer NOT NULL, plan integer, total bigint);
    CREATE TABLE public.orders (id bigint NOT NULL, tenant integer NOT NULL, total integer)
      WITH (fillfactor='90');
    CREATE TABLE public.notes (id bigint NOT NULL, tenant integer);
    ALTER TABLE ONLY public.plans ADD CONSTRAINT plans_pkey PRIMARY KEY (id);
    ALTER TABLE ONLY public.tenants ADD CONSTRAINT tenants_pkey PRIMARY KEY (id);
    ALTER TABLE ONLY public.orders ADD CONSTRAINT orders_pkey PRIMARY KEY (id, tenant);
    ALTER TABLE ONLY public.notes ADD CONSTRAINT notes_pkey PRIMARY KEY (id);
    ALTER TABLE ONLY public.tenants ADD FOREIGN KEY (plan) REFERENCES public.plans;
    ALTER TABLE ONLY public.orders ADD FOREIGN KEY (tenant) REFERENCES public.tenants;
    ALTER TABLE ONLY public.notes ADD FOREIGN KEY (tenant) REFERENCES public.tenants;
  statistics:
    orders: {rows: 1M, columns: {id: {distinct: 1000000}, tenant: {distinct: 2000}}}
    tenants: {rows: 2000}
    plans: {rows: 5}
    notes: {rows: 100}
  transactions:
    bill: |
      \\set t random(1, 2000)
      BEGIN;
      SELECT sum(o.total) FROM orders o JOIN tenants t ON t.id = o.tenant WHERE t.id = :t;
      UPDATE tenants SET total = total + 1 WHERE id = :t;
      COMMIT;
  clients: {app: {count: 4, rate: 8/s}}
slo: [latency.p50 < 10ms]
`;

it('partitions a table that is scanned for one tenant, and guesses how to shard it', async () => {
  const { run, simulator } = await load(SCENARIO);
  const ladder = await ladderAtPeak(run, simulator);
  expect(ladder.first).toBe('partition');
  expect(ladder.rungs[4]).toMatchObject({ summary: 'orders by tenant, 16 partitions' });

  expect(guessDistributions(run.scenario)[0]).toEqual({
    distribute: { orders: 'tenant', tenants: 'id', plans: 'reference', notes: 'reference' },
    drops: ['ALTER TABLE "public"."notes" DROP CONSTRAINT "notes_tenant_fkey";'],
  });
  const { changes } = (shard.propose(run) as Proposal[][])[0]![0]!;
  const derived = await simulator.derive(run, changes);
  if (!derived.ok) throw new Error(derived.problems[0]!.why);
  const [result] = await simulator.simulate([{ run: derived.run, seed: 1 }]);
  expect(result!.metrics).toMatchObject({ errors: 0, 'shards_touched.max': 1 });
}, 300_000);
