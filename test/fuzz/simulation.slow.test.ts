/** A sample of the random scenarios. `npm run fuzz` runs any number of them; see `main.ts`. */
import { describe, expect, test } from 'vitest';
import { FAULT_NAMES } from '../../src/components/faults/catalog.ts';
import { defectsOf } from './check-case.ts';
import { drawCase } from './draw-case.ts';

const SEEDS = Array.from({ length: 150 }, (_, i) => i + 1);

describe('random topologies under random faults', () => {
  const seen = new Set<string>();

  test.each(SEEDS)('seed %d ends without an internal error or an impossible figure', (seed) => {
    const { values, run } = drawCase(seed);
    for (const section of Object.keys(values)) seen.add(section);
    for (const { kind } of run.scenario.faults) seen.add(kind);
    expect(defectsOf(run)).toEqual([]);
  });

  test('the sample has every HA manager, kind of routing and fault', () => {
    const managers = ['patroni', 'on_call', 'pg_auto_failover', 'cloudnative_pg', 'repmgr'];
    const others = ['rds', 'aurora', 'etcd', 'consul', 'zookeeper', 'kubernetes', 'logical'];
    const wanted = [...managers, ...others, 'haproxy', 'dns', 'vip', 'routing', ...FAULT_NAMES];
    expect(wanted.filter((name) => !seen.has(name))).toEqual([]);
  });
});
