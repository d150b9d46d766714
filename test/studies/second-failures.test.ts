/** The yearly downtime from second failures, against a list of all pairs. Nothing is run. */
import { describe, expect, test } from 'vitest';
import { failuresOf } from '../../src/components/failures/catalog.ts';
import { loadScenario } from '../../src/index.ts';
import { constant } from '../../src/studies/failover/range.ts';
import { YEAR_SECONDS, yearOf } from '../../src/studies/failover/year.ts';

const [PER_YEAR, REPAIR] = [0.5, 600];
/** The yearly downtime from one ordered pair of parts whose joint loss stops the service. */
const OF_ONE_PAIR = ((PER_YEAR * REPAIR) / YEAR_SECONDS) * PER_YEAR * REPAIR;
const ZONES = ['a', 'b', 'c'];

function loaded(values) {
  const network = { zones: { a: 'one', b: 'one', c: 'one' } };
  const workload = { pgbench: { scale: 1 }, clients: { app: {} } };
  const result = loadScenario(JSON.stringify({ network, workload, ...values }));
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return result.runs[0];
}

/** Returns pg1 and its standbys, in three zones. `more` gives a server's further keys. */
function cluster(size, more = (_) => ({})) {
  const serverAt = (i) => ({ zone: ZONES[i % 3], ...(i > 0 && { standby_of: 'pg1' }) });
  const all = Array.from({ length: size }, (_, i) => ({ ...serverAt(i), ...more(i + 1) }));
  return Object.fromEntries(all.map((server, i) => [`pg${i + 1}`, server]));
}

/** Returns the year's downtime in pairs, if only a loss of `firstKind` precedes a second one. */
function estimatedPairs({ scenario, values }, stops, firstKind = 'host') {
  const failures = failuresOf(scenario, values).filter(
    ({ kind, during }) => during || kind === firstKind,
  );
  const risks = failures.map(({ id, cases = 1, fault, during, weakens = [] }) => {
    const meanDowntime = during && stops(during.fault.power_off, fault.power_off) ? REPAIR : 0;
    const row = { id, cases, meanDowntime, lossShare: 0, recovery: 'automatic' };
    const rates = { perYear: constant(PER_YEAR), exposure: constant(REPAIR) };
    return { row, weakens, during: during?.set, ...rates };
  });
  return yearOf(risks).downtime.typical / OF_ONE_PAIR;
}

function countedPairs({ scenario }, stops) {
  const names = [...scenario.servers.keys()];
  return names.flatMap((first) => names.filter((each) => each !== first && stops(first, each)))
    .length;
}

function expectAllPairs(run, stops) {
  expect(estimatedPairs(run, stops) / countedPairs(run, stops)).toBeCloseTo(1, 2);
}

const bothAmong = (names) => (first, second) => names.includes(first) && names.includes(second);

describe.each([3, 5, 9, 30])('among %i servers', (size) => {
  test('only the hosts of two DCS members lose the quorum', () => {
    const run = loaded({ servers: cluster(size), patroni: {} });
    expectAllPairs(run, bothAmong(run.scenario.store.members.map(({ host }) => host)));
  });

  test.each([2, 3])('only pg1 and pg%i, which may be promoted, leave no primary', (other) => {
    const servers = cluster(size, (number) => ({
      tags: { nofailover: number !== 1 && number !== other },
    }));
    const run = loaded({ servers, patroni: {}, etcd: { members: ZONES } });
    expectAllPairs(run, bothAmong(['pg1', `pg${other}`]));
  });

  test('every pair counts once', () => {
    expectAllPairs(loaded({ servers: cluster(size), patroni: {} }), () => true);
  });
});

describe.each([1, 2, 8])('among %i shards', (count) => {
  const run = loaded({
    servers: {
      pg1: { zone: 'c' },
      worker: { zone: 'a', replicas: count },
      spare: { zone: 'b', replicas: count, standby_of: 'worker' },
    },
    citus: { coordinator: 'pg1', workers: ['worker'] },
  });
  const primaryOf = (name) => run.scenario.servers.get(name).primary;
  const areOfOneShard = (first, second) => primaryOf(first) === primaryOf(second);

  test('only the two servers of one shard are a pair', () => {
    expectAllPairs(run, areOfOneShard);
  });

  test('either of two zones leaves each shard with one server', () => {
    expect(estimatedPairs(run, areOfOneShard, 'zone') / (2 * count)).toBeCloseTo(1, 2);
  });
});

test("every pair of a shard counts, although only one shard's standby hosts a pooler", () => {
  const run = loaded({
    servers: {
      pg1: { zone: 'c' },
      w0: { zone: 'c' },
      w1: { zone: 'a' },
      w2: { zone: 'a' },
      s1: { zone: 'b', standby_of: 'w1' },
      s2: { zone: 'b', standby_of: 'w2' },
    },
    citus: { coordinator: 'pg1', workers: ['w0', 'w1', 'w2'] },
    pgbouncer: { pool: { host: 's2', server: 'pg1' } },
  });
  const primaryOf = (name) => run.scenario.servers.get(name).primary;
  expectAllPairs(run, (first, second) => primaryOf(first) === primaryOf(second));
});

describe('with a witness', () => {
  test.each([2, 4])('every pair of DCS members counts once, of which %i are on servers', (size) => {
    const servers = cluster(size);
    const members = [...Object.keys(servers).map((host) => ({ name: host, host })), 'c'];
    const run = loaded({ servers, patroni: {}, etcd: { members } });
    const hosts = size + 1;
    expect(estimatedPairs(run, () => true) / (hosts * (hosts - 1))).toBeCloseTo(1, 2);
  });

  test('a monitor is down together with each server, in either order', () => {
    const run = loaded({ servers: cluster(2), pg_auto_failover: {} });
    expect(estimatedPairs(run, () => true) / 6).toBeCloseTo(1, 2);
  });

  test('a server without a member of the DCS is paired with none', () => {
    const run = loaded({
      servers: cluster(2),
      patroni: {},
      etcd: { members: [{ name: 'pg1', host: 'pg1' }, 'c', 'c'] },
    });
    const isMixed = (...names) => names.includes('pg2') && !names.includes('pg1');
    expect(estimatedPairs(run, isMixed)).toBe(0);
  });
});
