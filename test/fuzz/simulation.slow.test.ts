/** A sample of the random scenarios. `npm run fuzz` runs any number of them; see `main.ts`. */
import { describe, expect, test } from 'vitest';
import { FAULT_NAMES } from '../../src/components/faults/catalog.ts';
import { sampleOf } from '../helpers/sample.ts';
import { defectsOf } from './check-case.ts';
import { drawCase } from './draw-case.ts';

const SEEDS = Array.from({ length: 150 }, (_, i) => i + 1);

describe('random topologies under random faults', () => {
  const sample = sampleOf(SEEDS, 4);
  test.each(sample)('seed %d ends without an internal error or an impossible figure', (seed) => {
    expect(defectsOf(drawCase(seed).run)).toEqual([]);
  });

  test('the seeds have every HA manager, kind of routing and fault', () => {
    const seen = new Set<string>();
    for (const { values, run } of SEEDS.map((seed) => drawCase(seed))) {
      for (const section of Object.keys(values)) seen.add(section);
      for (const { kind } of run.scenario.faults) seen.add(kind);
    }
    const managers = ['patroni', 'on_call', 'pg_auto_failover', 'cloudnative_pg', 'repmgr'];
    const others = ['rds', 'aurora', 'etcd', 'consul', 'zookeeper', 'kubernetes', 'logical'];
    const wanted = [...managers, ...others, 'haproxy', 'dns', 'vip', 'routing', ...FAULT_NAMES];
    expect(wanted.filter((name) => !seen.has(name))).toEqual([]);
  });
});
