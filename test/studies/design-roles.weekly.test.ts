/** How a comparison sizes coordinators, workers, replicas and poolers, and counts connections. */

import { describe, expect, test } from 'vitest';
import { applicationRun, builtInSimulator } from '../../scripts/profiles/agreement.ts';
import { simulate } from '../../src/index.ts';
import { suitableTypes } from '../../src/studies/choose/common/suitability.ts';
import { builtInBasis } from '../../src/studies/designs/basis/built-in.ts';
import { appraise, priced } from '../../src/studies/designs/choice/appraisal.ts';
import {
  cheapestOffer,
  comparableBill,
  offersFor,
} from '../../src/studies/designs/choice/choose.ts';
import { confirmOffer } from '../../src/studies/designs/choice/confirm.ts';
import { partsOf } from '../../src/studies/designs/choice/entries.ts';
import { designRun } from '../../src/studies/designs/choice/outline.ts';
import { coordinatorOn } from '../../src/studies/designs/choice/roles.ts';
import { changedNeed } from '../../src/studies/designs/choice/what-if.ts';
import { Study } from '../../src/studies/designs/study/study.ts';
import { situationAfter, withSurvivors } from '../../src/studies/review/after-loss.ts';
import { servingKey } from '../../src/studies/review/surviving-state.ts';

const GIB = 1024 ** 3;
const SHOP = { workload: 'shop', load: 1000, reads: 0.8, dataBytes: GIB, region: 'us-east-1' };
const outlines = new Map();

/** Estimates one design, as one of all unless `wishes` names designs. */
async function estimate(name, changes = {}, wishes = {}, set = {}) {
  const application = { ...SHOP, ...changes, connections: wishes.connections };
  const { run } = await builtInSimulator.derive(applicationRun(application), set);
  const basis = builtInBasis(run, application, builtInSimulator, { seed: 1 });
  const study = new Study(run, basis, builtInSimulator, { application, outlines, ...wishes });
  const [{ examined, result }] = await study.estimate([{ name, parts: partsOf(name, false) }]);
  return { ...result, chosen: examined?.chosen, basis: study.basis };
}

/** Loads the scenario that a run of the chosen hardware would have. */
async function load({ chosen: { need, offer, hasOtherTariff }, basis }, template = basis.run) {
  const order = { ...offer, walBytes: need.current.walBytes, hasOtherTariff };
  return (await designRun(template, need.outline.parts, basis, order, builtInSimulator)).run;
}

describe('Citus', () => {
  const LARGE = { load: 40_000, dataBytes: 2000 * GIB };

  test('keeps its coordinator and shrinks its workers when it gets more of them', async () => {
    const few = await estimate('citus', LARGE, { workers: 2 });
    const many = await estimate('citus', LARGE, { workers: 8 });
    expect(many.figures.coordinator).toBe(few.figures.coordinator);
    expect(many.figures.vcpus).toBeLessThanOrEqual(few.figures.vcpus / 2);
    const { need, offer, monthly } = few.chosen;
    expect(offer.coordinator.disk.bytes).toBeLessThan(offer.disk.bytes / 10);
    const bills = need.instances
      .map((each) => appraise(need, { ...offer, coordinator: coordinatorOn(need, each) }))
      .flatMap((each) => (each.shortfall ? [] : priced(each).monthly));
    expect(monthly).toBe(Math.min(...bills));
  });

  test('runs each role as it was estimated, and corrects each by its own CPU', async () => {
    const { chosen, basis } = await estimate('citus', { load: 1500 }, { workers: 3 });
    const [{ runs, corrected }] = (await confirmOffer(chosen, basis, builtInSimulator)).trials;
    const { windows } = runs;
    const { metrics } = windows[0].result;
    for (const name of ['pg1', 'worker-1']) {
      const measured =
        (metrics[`servers.${name}.cpu.utilization`] * 1500) / metrics['throughput.tps'];
      const errorOf = ({ busiest }) =>
        busiest.servers.find(({ member }) => member.name === name).cpu.utilization / measured - 1;
      expect(Math.abs(errorOf(chosen)), name).toBeLessThan(0.15);
      if (name === 'pg1') expect(Math.abs(errorOf(corrected))).toBeLessThan(0.02);
    }
    // A window has too few writes on each worker to extrapolate a cycle's full-page images.
    const longer = await builtInSimulator.derive(windows[0].run, { duration: '7s' });
    const billed = simulate(longer.run).metrics['cost.monthly'];
    expect(Math.abs(billed / chosen.monthly - 1)).toBeLessThan(0.1);
  });

  test('gets the fewest workers that have the margin', async () => {
    const ofWorkers = ({ need, offer }) => appraise({ ...need, isRelaxed: true }, offer).shortfall;
    const data = { workload: 'web', load: 90_000, reads: 0.2 };
    const { figures, chosen } = await estimate('citus', data);
    expect([figures.workers > 2, ofWorkers(chosen)]).toEqual([true, null]);
    const workers = [2, 3, 4, 6, 8, 12].findLast((each) => each < figures.workers);
    expect(ofWorkers((await estimate('citus', data, { workers })).chosen)).not.toBeNull();
  });
});

test('a pooler grows with the load, as the loader builds it', async () => {
  const small = await estimate('rds+pooler');
  const large = await estimate('rds+pooler', { load: 40_000 });
  const grown = cheapestOffer(changedNeed(small.chosen.need, small.basis, { load: 40 }));
  expect(grown.offer.pooler).toEqual(large.chosen.offer.pooler);
  const { values, scenario } = await load(large);
  const { need, offer, monthly } = large.chosen;
  expect(values.pgbouncer.writes.processes).toBe(offer.pooler.processes);
  expect(priced(appraise(need, offer, scenario)).monthly).toBeCloseTo(monthly, 1);
});

test.each(['rds', 'patroni', 'aurora+replica', 'rds+cache', 'citus', 'cloud-sql+replica+cache'])(
  'each pooler of %s has an equal spare in another zone, sized for all connections',
  async (name) => {
    const found = await estimate(name, {}, { connections: 40_000 });
    const { values, scenario } = await load(found);
    if (values.routing) expect(values.routing.app.balance).toBe('sticky');
    const poolers = Object.values(values.pgbouncer);
    for (const one of poolers) {
      const spares = poolers.filter(
        ({ server, zone }) => server === one.server && zone !== one.zone,
      );
      expect(spares).toEqual([{ ...one, processes: 4, zone: expect.any(String) }]);
    }
    const { need, offer, monthly } = found.chosen;
    expect(priced(appraise(need, offer, scenario)).monthly).toBeCloseTo(monthly, 1);
  },
);

describe('after a loss', () => {
  const WEB = { workload: 'web', dataBytes: 50 * GIB };
  const left = ({ chosen }, method, ...lostServers) =>
    withSurvivors({ method, lostServers }, chosen);

  test.each([
    ['cloud-sql', 1, 'host'],
    ['aurora', 3, 'region'],
    ['rds-multi-az', 4, 'region'],
  ])(
    'a server of %s with %i replicas carries the peak without a %s',
    async (name, replicas, loss) => {
      const set = loss === 'host' ? {} : { drill: { survive: { loss } } };
      const found = await estimate(name, WEB, { replicas }, set);
      // The oracle is the same machine in a design that never had replicas.
      const alone = await estimate(name, WEB, { instance: found.chosen.offer.instance });
      expect(alone.figures.headroom).toBeGreaterThan(1);
      const { carriesPeak, cpuUtilization } = left(found, 'restore');
      expect(carriesPeak).toBe(true);
      expect(cpuUtilization).toBeCloseTo(alone.figures.cpuUtilization, 1);
    },
  );

  test('of any zone, the rest carries the peak if that is required', async () => {
    const carried = [];
    for (const loss of ['host', 'zone']) {
      const wishes = { replicas: 3, utilization: 0.7 };
      const found = await estimate('single', WEB, wishes, { drill: { survive: { loss } } });
      const lost = [...found.chosen.scenario.servers.values()].filter(({ zone }) => zone === 'a');
      carried.push(left(found, 'promotion', ...lost.map(({ name }) => name)).carriesPeak);
    }
    expect(carried).toEqual([false, true]);
  });

  test('a run overrules the estimate of its own peak only', async () => {
    const { need, busiest } = (await estimate('rds-multi-az', { ...WEB, load: 100 })).chosen;
    const slow = { ...need, defaultLimit: null, latencyFactors: new Map([['latency.p99', 1e4]]) };
    const row = { loss: 'host', method: 'failover', lostServers: ['pg1'] };
    const key = servingKey(situationAfter(row, busiest.situation), busiest.situation);
    const run = { key, basis: 'simulated', miss: null, p99: 0.01, peak: 0 };
    const at = (...peaks) => withSurvivors(row, { need: slow, peaks }, [run]).afterwards;
    expect(at(busiest)).toMatchObject({ basis: 'simulated', miss: null });
    expect(at(busiest, busiest)).toMatchObject({
      basis: 'calculated',
      miss: expect.stringContaining('would miss latency.p99'),
    });
  });

  test('a promoted reader serves no more as a replica, unlike an idle standby', async () => {
    const wishes = { replicas: 1, instance: 'db.m8g.xlarge' };
    const found = await estimate('rds-multi-az', { ...WEB, load: 900 }, wishes);
    expect(found.chosen.shortfall.text).toContain('after a lost replica');
    expect(left(found, 'failover', 'pg1').carriesPeak).toBe(true);
    expect(left(found, 'promotion', 'pg1', 'pg2').carriesPeak).toBe(false);
    expect(left(found, 'unaffected', 'replica1').carriesPeak).toBe(false);
    const idle = { loss: 'replica', method: 'unaffected', lostServers: ['pg2'] };
    expect(withSurvivors(idle, found.chosen).carriesPeak).toBe(false);
    expect(left(found, 'none')).toMatchObject({ carriesPeak: null, cpuUtilization: null });
  });
});

test.each([
  ['two-regions', 'patroni.synchronous_mode', true, true],
  ['rds', 'patroni.synchronous_mode', true, false],
  ['rds', 'postgresql.work_mem', '8MB', true],
  ['patroni', 'postgresql.synchronous_standby_names', '', false],
])('%s takes --set %s, or warns', async (name, path, value, isKept) => {
  const found = await estimate(name, {}, { overrides: [path] }, { [path]: value });
  const [section, key] = path.split('.');
  expect((await load(found)).values[section]?.[key] === value).toBe(isKept);
  expect(found.warningDetails.some(({ code }) => code === 'set-conflict')).toBe(!isKept);
});

describe('stated connections', () => {
  test('do not enlarge a server that accepts them, for the sake of a pooler', async () => {
    const web = { workload: 'web', load: 500, dataBytes: 50 * GIB };
    const fewer = await estimate('rds-multi-az', web, { connections: 400 });
    const more = await estimate('rds-multi-az', web, { connections: 600 });
    expect(more.figures.machine).toBe(fewer.figures.machine);
  });

  test.each(['rds', 'patroni', 'citus'])('need memory or a pooler on %s', async (name) => {
    const direct = await estimate(name, {}, { connections: 2000, designs: [name] });
    const pooled = await estimate(name, {}, { connections: 2000 });
    // RDS allows a connection for every 9,531,392 bytes, so that 16 GB are too few.
    expect(direct.figures).toMatchObject({ hasPooler: false, memoryBytes: 32 * GIB });
    for (const { settings } of (await load(direct)).scenario.servers.values())
      expect(settings.max_connections).toBeGreaterThan(2000);
    expect(pooled.summary).toContain('PgBouncer');
    expect(pooled.figures).toEqual((await estimate(`${name}+pooler`)).figures);
    expect((await load(pooled)).values.pgbouncer.writes.max_client_conn).toBeGreaterThan(2000);
  });

  test('limit the sessions, and add no pooler, if they are few', async () => {
    const found = await estimate('rds', {}, { connections: 8 });
    const run = await load(found, (await found.basis.windows()).peaks[0].run);
    expect([found.figures.hasPooler, run.values.workload.clients.app.count]).toEqual([false, 8]);
    expect((await simulate(run)).metrics['throughput.tps']).toBeGreaterThan(900);
  });

  test.each([
    ['rds', '4,990'],
    ['neon+pooler', '10,000'],
  ])('can be too many for %s, although a run opens few', async (name, most) => {
    const wishes = { connections: 12_000, designs: [name] };
    const { chosen, basis, reason } = await estimate(name, { workload: 'lookups' }, wishes);
    expect(reason).toContain(`it accepts only ${most} of the 12,000 connections`);
    if (name !== 'rds') return;
    const { overload } = await confirmOffer(chosen, basis, builtInSimulator);
    expect(reason).toContain(overload);
  });
});

test('a design that was not named gets the fewest replicas that give it the margin', async () => {
  const heavy = { workload: 'web', load: 12_000, reads: 0.95 };
  const { figures, chosen } = await estimate('cloud-sql', heavy);
  expect([figures.replicas > 0, chosen.shortfall]).toEqual([true, null]);
  const fewer = await estimate('cloud-sql', heavy, { replicas: figures.replicas - 1 });
  expect(fewer.chosen.shortfall).not.toBeNull();
  expect((await estimate('cloud-sql', heavy, { designs: ['cloud-sql'] })).figures.replicas).toBe(0);
  expect((await estimate('cloud-sql', { ...heavy, reads: 0 })).figures.replicas).toBe(0);
});

test.each(['single', 'rds-multi-az+replica', 'azure', 'cloud-sql', 'citus+hetzner', 'rds+cache'])(
  'the search for %s equals a naive one where disks decide',
  async (name) => {
    const { chosen } = await estimate(name, { load: 12_000, dataBytes: 3000 * GIB });
    const { need } = chosen;
    const bills = suitableTypes(need.current, need.instances)
      .flatMap((each) => offersFor(need, each, true))
      .map((offer) => appraise(need, offer))
      .flatMap((each) => (each.shortfall ? [] : comparableBill(priced(each), chosen)));
    expect(Math.abs(chosen.monthly - Math.min(...bills))).toBeLessThan(1);
  },
);
