/**
 * A sample of the random scenarios. `npm run check:fuzz` runs any number of them; see `main.ts`.
 */
import { describe, expect, test } from 'vitest';
import { defectsOf } from '../../scripts/fuzz/check-case.ts';
import { drawAgentCase, drawCase, drawTwoSiteCase } from '../../scripts/fuzz/draw-case.ts';
import { drawLongCase } from '../../scripts/fuzz/draw-long-case.ts';
import { lawSeeds } from '../../scripts/shared/seeds.ts';
import { sampleOf } from '../../scripts/tests/sample.ts';
import { COMPONENTS } from '../../src/components/catalog.ts';
import { FAULT_NAMES } from '../../src/components/faults/catalog.ts';
import { highAvailability } from '../../src/components/high-availability.ts';
import { STORAGE_KINDS } from '../../src/components/storage/catalog.ts';
import { storage } from '../../src/components/storage/definition.ts';

const SEEDS = Array.from({ length: 150 }, (_, i) => i + 1);

describe('random topologies under random faults', () => {
  const sample = sampleOf(lawSeeds(SEEDS.length), 4);
  test.each(sample)('seed %d ends without an internal error or an impossible figure', (seed) => {
    expect(defectsOf(drawCase(seed).run)).toEqual([]);
  });

  test.each(sampleOf(lawSeeds(24), 4))('so does seed %d with a failover agent', (seed) => {
    expect(defectsOf(drawAgentCase(seed).run)).toEqual([]);
  });

  test.each(sampleOf(lawSeeds(24), 6))('so does seed %d with long faults', (seed) => {
    expect(defectsOf(drawLongCase(seed).run)).toEqual([]);
  });

  test.each(sampleOf(lawSeeds(24), 6))('so does seed %d with a second site', (seed) => {
    expect(defectsOf(drawTwoSiteCase(seed).run)).toEqual([]);
  });

  test('every component has a generator', () => {
    // HA managers and kinds of storage are drawn from their own catalogs.
    const others = COMPONENTS.filter((each) => each !== highAvailability && each !== storage);
    const without = others.filter(({ arbitrary }) => arbitrary === undefined);
    expect(without.map(({ sections }) => Object.keys(sections))).toEqual([]);
  });

  test('the seeds have every section of every component, kind of storage and fault', () => {
    const seen = new Set<string>();
    for (const { values, run } of [...SEEDS.map((seed) => drawCase(seed)), drawAgentCase(1)]) {
      for (const section of Object.keys(values)) seen.add(section);
      for (const { kind } of run.scenario.volumes.values()) seen.add(`${kind} storage`);
      for (const { kind } of run.scenario.faults) seen.add(kind);
    }
    const sections = COMPONENTS.flatMap((each) => Object.keys(each.sections));
    const kinds = STORAGE_KINDS.flatMap(({ kind, build }) => (build ? `${kind} storage` : []));
    const wanted = [...sections, ...kinds, ...FAULT_NAMES];
    expect(wanted.filter((name) => !seen.has(name))).toEqual([]);
  });
});
