/** The names of varied designs, their wiring and their shipped failures. Nothing is run. */
import { describe, expect, test } from 'vitest';
import { referenceRun } from '../../scripts/profiles/failures.ts';
import {
  DESIGNS,
  parseDesign,
  summaryOf,
  variationsOf,
} from '../../src/components/wiring/catalog.ts';
import { estimatedFailures } from '../../src/studies/designs/failures/index.ts';
import { topologyFrom } from '../../src/studies/estimate/topology.ts';

const VARIED = DESIGNS.flatMap(variationsOf);
const NAMES = VARIED.map(({ name }) => name);
const NUMBERS = { two: 2, three: 3 };

const designOf = (name: string) => parseDesign(name).design;
const zonesOf = (places) => [...places].map(({ zone }) => zone).join('');

describe('names', () => {
  test('the varied designs are all that can be named, each once', () => {
    const suffixes = ['+pair', '+sync', '+two-sites'].reduce(
      (all, suffix) => all.flatMap((each) => [each, each + suffix]),
      [''],
    );
    const named = DESIGNS.flatMap(({ name }) => suffixes.flatMap((s) => designOf(name + s) ?? []));
    const all = [...DESIGNS, ...VARIED].map(({ name }) => name);
    expect(all.toSorted()).toEqual([...new Set(named.map(({ name }) => name))].sort());
    expect(VARIED.flatMap(variationsOf)).toEqual([]);
  });

  test.each(VARIED)('$name is read in any order, and on other machines', (design) => {
    const { name, base, variations } = design;
    expect(DESIGNS.map((each) => each.name)).toContain(base);
    const parsed = parseDesign([base, 'own', ...variations.toReversed(), 'pooler'].join('+'));
    expect(parsed.design).toMatchObject({ name, hosting: { hasOneMachine: true } });
    expect(designOf(`${name}+hetzner`)).toMatchObject({ name, hosting: { cloud: 'hetzner' } });
    expect(variationsOf(designOf(`${base}+own`)).map(({ summary }) => summary)).toContain(
      parsed.design.summary,
    );
  });

  test('patroni+sync is patroni-sync', () => {
    expect(designOf('patroni+sync')).toBe(designOf('patroni-sync'));
    expect(designOf('patroni+pair+sync').name).toBe('patroni-sync+pair');
  });

  test.each([
    ['+pair', 'as in patroni+pair'],
    ['single+pair', 'add +pair to patroni or cloudnative-pg'],
    ['rds-multi-az+sync', 'the vendor of rds-multi-az decides'],
    ['citus+two-sites', 'add +two-sites to patroni or patroni-sync'],
    ['patroni+pair+pair', 'only once'],
    ['patroni-sync+sync', 'leave out +sync'],
    ['patroni+pair+two-sites', 'leave out +two-sites'],
    ['cloudnative-pg+two-sites', 'choose Patroni'],
    ['patroni+one-site', 'as in patroni+own+one-site'],
    ['patroni+two-sites+own+one-site', 'no +two-sites'],
    ['two-regions+sync', 'use patroni-sync+pair+remote-replica'],
  ])('%s is refused with a fix', (name, fix) => {
    expect(parseDesign(name)).toEqual({ ok: false, why: expect.stringContaining(fix) });
  });
});

describe('wiring', () => {
  test.each(NAMES)('the summary of %s counts its servers, and states their synchrony', (name) => {
    const run = referenceRun(name);
    const summary = summaryOf(parseDesign(name));
    expect(NUMBERS[summary.split(' ')[0]]).toBe(run.scenario.servers.size);
    const awaited = topologyFrom(run).members.filter(({ isSynchronous }) => isSynchronous);
    expect(awaited).toHaveLength(/\bsynchronous/.test(summary) ? 1 : 0);
    expect(awaited).toHaveLength(name.includes('sync') ? 1 : 0);
  });

  test.each(['patroni+pair', 'patroni+pair+replica'])('%s has a witness apart', (name) => {
    const { store, servers } = referenceRun(name).scenario;
    const ofServers = [...servers.values()].map(({ host }) => host);
    expect(zonesOf(store.members)).toBe('abc');
    expect(zonesOf(store.members.filter(({ host }) => !ofServers.includes(host)))).toBe('c');
  });

  test("no instance that can confirm a commit shares the primary's zone", () => {
    const { servers } = referenceRun('cloudnative-pg+sync+replica+replica+replica').scenario;
    expect(zonesOf(servers.values())).toMatch(/^a[bc]{5}$/);
  });

  test('+two-sites keeps every added part in its two zones', () => {
    const { scenario } = referenceRun('patroni+two-sites+replica+replica+replica+pooler');
    expect([...scenario.network.zones.keys()]).toEqual(['a', 'b']);
    expect(zonesOf(scenario.store.members)).toBe('abb');
  });
});

describe('failures', () => {
  const load = {
    ...{ commitsPerSecond: 400, hasReads: true, dataBytes: 50e9, walBytesPerSecond: 1e6 },
    ...{ imagesPerSecond: 0, walRecordsPerSecond: 0, cycleSeconds: 300, changedPagesPerCycle: 0 },
  };

  test.each(NAMES)('%s loses commits only without +sync, and a zone only in two', (name) => {
    const question = { parts: parseDesign(name), run: referenceRun(name), load, requirements: [] };
    const { isExact, figures } = estimatedFailures({
      ...question,
      availability: false,
      losesRegion: false,
    });
    const [host, zone] = ['host', 'zone'].map((loss) =>
      figures.review.find((row) => row.loss === loss),
    );
    expect(isExact).toBe(true);
    expect([host.canLoseCommits, zone.canLoseCommits]).toEqual(
      Array(2).fill(!name.includes('sync')),
    );
    expect([host.needsPerson, zone.needsPerson]).toEqual([false, name.includes('two-sites')]);
  });
});
