/** A schedule is long enough to cause a failover, and ends only when nothing more can happen. */
import * as fc from 'fast-check';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { sampleOf } from '../../scripts/tests/sample.ts';
import { loadScenario, simulate } from '../../src/index.ts';
import {
  type Agent,
  always,
  arbitraryFaults,
  invariants,
  type Predicate,
  scenarioUnderTest,
} from '../../src/testing/index.ts';
import { conduct } from '../../src/testing/trial.ts';

const CLUSTER = `
network: {zones: {a: us-east-1, b: us-east-1, c: us-east-1}}
servers: {pg1: {zone: a}, pg2: {zone: b, standby_of: pg1}, pg3: {zone: c, standby_of: pg1}}
workload:
  pgbench: {scale: 1}
  clients:
    app:
      {count: 2, rate: 1/s, run: simple-update, socket_timeout: 5s,
       connect: {hosts: all, target_session_attrs: read-write, connect_timeout: 2}}
`;
const ETCD = 'etcd: {members: [a, b, c]}';
const PATRONI = `${CLUSTER}patroni: {}\n${ETCD}\n`;

describe('default schedules', () => {
  it.each(['15s', '100s'])('break an unfenced agent that polls every %s', (interval) => {
    function* slow(agent: Agent) {
      for (let misses = 0; misses < 4; yield* agent.sleep(interval))
        misses = (yield* agent.probe('pg1')) ? 0 : misses + 1;
      yield* agent.promote('pg2');
    }
    const agents = { slow };
    const text = `${CLUSTER}variants: {own: {set: {agents: {slow: {host: pg2}}}}}`;
    const hunt = scenarioUnderTest(text, { agents, variant: 'own' });
    const found = conduct(hunt.explore(0, 3), hunt.subject.attempt);
    expect(found?.violation.invariant).toBe('noSplitBrain');
    const replay = loadScenario(hunt.replayText('it', found), { agents });
    expect(replay.scenario.brain).toEqual(hunt.subject.scenario.brain);
    expect(simulate(replay.runs[0])).toMatchObject({ digest: found?.digest });
  });

  it.each([
    `patroni: {ttl: 150}\n${ETCD}`,
    'repmgr: {failover: automatic, reconnect_attempts: 15}',
    'on_call: {response: 2min}',
  ])('cause a failover under %s', (manager) => {
    const hunt = scenarioUnderTest(CLUSTER + manager);
    const failsOver = (n: number) => 'failoverAt' in hunt.subject.attempt(hunt.trial(n));
    expect([0, 1, 2, 3, 4].some(failsOver)).toBe(true);
  });
});

describe('a property that passes', () => {
  afterEach(() => vi.restoreAllMocks());

  it.each([
    ['{faults: [{power_off: [pg1]}], duration: 85s}', 1],
    ['{faults: [switchover]}', 1],
    ['{faults: [{power_off: [pg1]}]}', 0],
  ])('warns only if it tested no failover: %s', async (section, warnings) => {
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
    const hunt = scenarioUnderTest(`${PATRONI}hunt: ${section}`);
    const property = fc.property(arbitraryFaults(hunt), always(hunt, invariants.noSplitBrain));
    // The first schedule has no fault, so a warning that came before the last one would be false.
    await fc.assert(property, { seed: 1, numRuns: 3, examples: [[[]]] });
    const warning = [expect.stringContaining('failover was not tested')];
    expect(warn.mock.calls).toEqual(Array(warnings).fill(warning));
  });
});

describe('a schedule that may end early', () => {
  const MANAGERS = [
    `patroni: {}\n${ETCD}`,
    `patroni: {synchronous_mode: on, loop_wait: 2}\nfencing: watchdog\n${ETCD}`,
    'repmgr: {failover: automatic}',
    'pg_auto_failover: {}',
    'cloudnative_pg: {}',
    '',
  ];

  it.each(sampleOf(MANAGERS, 3))('has the result of its full run under %j', (manager) => {
    const hunt = scenarioUnderTest(`${CLUSTER}${manager}\nhunt: {at_most: 3}`);
    let shortened = 0;
    for (let n = 6; n < 18 || (shortened < 3 && n < 30); n++) {
      const trial = hunt.trial(n);
      const early = hunt.subject.attempt(trial);
      if (early.settledAt === undefined) continue;
      shortened++;
      const { violation, unobserved, failoverAt } = hunt.subject.attempt({
        ...trial,
        mayEndEarly: false,
      });
      expect([early.violation, violation]).toEqual([null, null]);
      expect([early.unobserved, early.failoverAt]).toEqual([unobserved, failoverAt]);
    }
    expect(shortened).toBeGreaterThan(2);
  });

  it.each([
    ['', { for: '5s' }, true],
    ['slo: [outage.write < 1min, commits.lost == 0]', { for: '5s' }, true],
    ['', {}, false],
    ['invariants: [boundedLag]', { for: '5s' }, false],
    ['invariants: [noUnboundedSlot]', { for: '5s' }, false],
    ['slo: [availability.write > 50%]', { for: '5s' }, false],
  ])('ends only if more time can change nothing: %s %j', (section, span, endsEarly) => {
    const hunt = scenarioUnderTest(PATRONI + section);
    const faults = [{ at: '1s', power_off: 'pg3', ...span }];
    expect('settledAt' in hunt.subject.attempt({ ...hunt.with(faults), mayEndEarly: true })).toBe(
      endsEarly,
    );
  });
});

describe('a limit on downtime', () => {
  const server = (pace: string) =>
    scenarioUnderTest(`servers: {db: {}}\nworkload: {clients: {app: {count: 1, ${pace}}}}`);
  const below =
    (limit: number): Predicate =>
    ({ metrics }) =>
      metrics['outage.write'] < limit;

  it('does not pass while the outage lasts', () => {
    const hunt = server('rate: 2/s');
    const faults = [{ at: '90s', power_off: 'db' }];
    expect(() => always(hunt, 'outage.write < 1h')(faults)).toThrow(/failed.*had not ended/);
    expect(() => always(hunt, below(3600))(faults)).toThrow('still down at the end');
  });

  it('does not pass if the server was down for longer between two writes', () => {
    const hunt = server('think: 50s, connection: per-transaction');
    const faults = [{ at: '55s', crash: 'db', for: '10s' }];
    expect(() => always(hunt, 'outage.write < 9s')(faults)).toThrow('too seldom');
    expect(() => always(hunt, below(9))(faults)).toThrow('returned false');
    expect(() => always(hunt, below(15), 'outage.write < 15s')(faults)).not.toThrow();
  });
});
