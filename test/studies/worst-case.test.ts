/** The choices and places that the worst case of a topology covers. Nothing is run. */
import { describe, expect, test } from 'vitest';
import { referenceRun } from '../../scripts/profiles/failures.ts';
import {
  chooseSynchronous,
  failuresOf,
  remainsAfter,
  slowestChoice,
} from '../../src/components/failures/catalog.ts';
import { synchronousChoices } from '../../src/components/failures/synchronous-choices.ts';
import { loadScenario } from '../../src/index.ts';
import { isReviewed } from '../../src/studies/failover/review.ts';
import { siteWith } from '../../src/studies/review/sites.ts';
import { copyOf } from '../../src/studies/values.ts';

const network = {
  zones: { a: 'east', a2: 'east', b: 'west', b2: 'west', c: 'north' },
  rtt: { 'east~west': '5ms', 'east~north': '9ms', 'west~north': '9ms' },
};

function loaded(values: object) {
  const workload = { pgbench: { scale: 1 }, clients: { app: {} } };
  const result = loadScenario(JSON.stringify({ workload, ...values }));
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return result.runs[0];
}

/** Returns Patroni with pg1 in zone a, and a standby for each zone or map of keys. */
function cluster(standbys: (string | object)[], patroni: object = {}) {
  const entries = standbys.map((each, i) => [
    `pg${i + 2}`,
    { standby_of: 'pg1', ...(typeof each === 'string' ? { zone: each } : each) },
  ]);
  const servers = { pg1: { zone: 'a' }, ...Object.fromEntries(entries) };
  return loaded({ network, servers, patroni: { synchronous_mode: 'on', ...patroni } });
}

function choicesOf({ scenario }): string[] {
  const [primary] = scenario.servers.values();
  return synchronousChoices(scenario, primary).map((set) => set.map(({ name }) => name).join('+'));
}

describe('the synchronous standbys that Patroni may choose', () => {
  const local = (tags: object) => ({ zone: 'a', tags });

  test.each([
    ['alike standbys', ['b', 'b2', 'b'], {}, 'pg2'],
    ['a shared zone or site', ['b', 'a', 'a2', 'a'], {}, 'pg2 pg3 pg4'],
    ['another round trip', ['b', 'c'], {}, 'pg2 pg3'],
    ['nosync', [local({ nosync: true }), 'b'], {}, 'pg3'],
    ['a priority of 0', [local({ sync_priority: 0 }), 'b'], {}, 'pg3'],
    ['a higher priority', ['b', local({ sync_priority: 2 })], {}, 'pg3'],
    ['nofailover', [local({ nofailover: true }), 'b'], {}, 'pg3'],
    ['two of three', ['b', 'a', 'a2'], { synchronous_node_count: 2 }, 'pg2+pg3 pg2+pg4 pg3+pg4'],
    ['a quorum', ['b', 'a'], { synchronous_mode: 'quorum' }, ''],
    ['no synchronous mode', ['b', 'a'], { synchronous_mode: 'off' }, ''],
  ])('with %s', (_, standbys, patroni, expected) => {
    expect(choicesOf(cluster(standbys, patroni)).sort().join(' ')).toBe(expected);
  });

  test('each can begin a run, also from a group', () => {
    const run = cluster(['b', { zone: 'a', replicas: 2 }, 'c']);
    expect(choicesOf(run)).toHaveLength(3);
    for (const choice of choicesOf(run)) {
      const values = copyOf(run);
      chooseSynchronous(values, run.scenario, [choice]);
      expect(choicesOf(loaded(values))[0]).toBe(choice);
    }
    expect(slowestChoice(run.scenario)).toEqual(['pg4']);
  });

  test('a choice of two can take only part of a group', () => {
    const run = cluster([{ zone: 'a', replicas: 2 }, 'c'], { synchronous_node_count: 2 });
    const values = copyOf(run);
    chooseSynchronous(values, run.scenario, slowestChoice(run.scenario));
    expect(choicesOf(loaded(values))[0].split('+')).toContain('pg3');
  });

  test.each([
    [1, false],
    [2, true],
  ])(
    'keep every commit of a lost site, if the distant one has priority %i: %s',
    (priority, all) => {
      const { scenario, values } = cluster(['a', { zone: 'b', tags: { sync_priority: priority } }]);
      const site = failuresOf(scenario, values).find(({ id }) => id === 'region:east');
      expect(remainsAfter(scenario, site).standby.isSynchronous).toBe(all);
    },
  );

  test.each(['rds-multi-az+replica', 'rds-cluster', 'azure+replica'])('%s has none', (design) => {
    expect(choicesOf(referenceRun(design))).toEqual([]);
  });
});

describe('a site', () => {
  const hardware = { db: { cores: 4, memory: '16GB', price: 100 } };

  test('is a region of a file, and a zone of a cloud or of a design', () => {
    const drill = { survive: { loss: 'site' } };
    const servers = { pg1: { zone: 'a', hardware: 'db' } };
    const runs = [
      loaded({ network, hardware, servers, drill }),
      loaded({ network, hardware: { db: { instance: 'm7g.large' } }, servers, drill }),
      referenceRun('patroni', { drill }),
      loaded({ network: { zones: { a: 'east' } }, hardware, design: 'patroni+own', drill }),
    ];
    const losses = runs.map(({ scenario }) => scenario.drill.survive.loss);
    expect(losses).toEqual(['region', 'zone', 'zone', 'zone']);
  });

  test('is lost only with all its zones', () => {
    const lost = [['a'], ['a', 'a2'], ['c'], []];
    expect(lost.map((zones) => siteWith(cluster(['b']), zones))).toEqual([
      null,
      'east',
      'north',
      null,
    ]);
  });

  test('is reviewed without the primary too, unless it is one zone', () => {
    const { scenario, values } = cluster(['b', 'b2', 'c']);
    const reviewed = failuresOf(scenario, values).filter((each) => isReviewed(scenario, each));
    const ids = reviewed.map(({ id }) => id);
    expect(ids.filter((id) => id.startsWith('region:'))).toEqual(['region:east', 'region:west']);
    expect(ids).toContain('zone:c');
  });
});
