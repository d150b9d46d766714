import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { STORE_NAMES } from '../../src/components/stores/catalog.ts';
import * as pgherd from '../../src/index.ts';
import { INVARIANTS } from '../../src/measure/invariants/catalog.ts';
import * as testing from '../../src/testing/index.ts';
import { testsOf } from '../guides/programs.ts';
import { outcomeOf } from './outcome.ts';

const GUIDE = readFileSync(new URL('../../docs/property-tests.md', import.meta.url), 'utf8');

const { always, arbitraryFaults, invariants, scenarioUnderTest } = testing;

describe('the examples of the guide', () => {
  // the same schedules each time; other files share the module
  beforeAll(() => fc.configureGlobal({ seed: 1 }));
  afterAll(() => fc.resetConfigureGlobal());

  it.each(testsOf(GUIDE))('%s', (_, run) => run());
});

describe('pgherd/testing', () => {
  const frozen = scenarioUnderTest(`
name: frozen
network: {zones: {a: us-east-1, b: us-east-1, c: us-east-1}}
servers: {pg1: {zone: a}, pg2: {zone: b, standby_of: pg1}, pg3: {zone: c, standby_of: pg1}}
patroni: {ttl: 20, loop_wait: 2, retry_timeout: 3}
etcd: {members: [a, b, c]}
workload:
  pgbench: {scale: 1}
  transactions: {write: {builtin: simple-update}}
  clients: {app: {rate: 1/s, run: write, connect: pg1}}
hunt: {faults: [{pause: [pg1.patroni, pg2.patroni]}]}
`);

  it('has every invariant that there is', () => {
    expect(Object.values(invariants)).toHaveLength(INVARIANTS.length);
    expect(new Set(Object.values(invariants))).toEqual(new Set(INVARIANTS));
  });

  it('rejects unexercised invariants and values that are not invariants', () => {
    const reader = scenarioUnderTest(`
servers: {pg1: {}}
workload:
  transactions: {read: {builtin: select-only}}
  clients: {app: {rate: 1/s, run: read, connect: pg1}}
hunt: {faults: [crash]}
`);
    const idle = 'noAcknowledgedLoss: this invariant is never exercised';
    expect(() => always(reader, invariants.noAcknowledgedLoss)([])).toThrow(idle);
    expect(() => always(reader, invariants.noSplitBrain)([])).not.toThrow();
    const wrong = 'noLoss' as unknown as typeof invariants.noSplitBrain;
    expect(() => always(reader, wrong)).toThrow('choose from invariants.noSplit');
  });

  it('draws every DCS and HA manager', async () => {
    const drawn = await fc.sample(testing.arbitraryTopology(), { seed: 1, numRuns: 300 });
    const sections = new Set(drawn.flatMap((values) => Object.keys(values)));
    const leaders = ['patroni', 'on_call', 'pg_auto_failover', 'cloudnative_pg', 'repmgr'];
    const others = ['rds', 'aurora', 'orchestrator', 'fencing', 'haproxy', 'dns', 'vip'];
    expect([...sections]).toEqual(expect.arrayContaining([...leaders, ...STORE_NAMES, ...others]));
  });

  it('draws scenarios that run', async () => {
    const plays = fc.property(testing.arbitraryScenario(), (values) => {
      const loaded = pgherd.loadScenario(JSON.stringify(values));
      const [result] = loaded.ok ? loaded.runs.map((run) => pgherd.simulate(run)) : [];
      expect(result).toMatchObject({ lawsBroken: [] });
    });
    await fc.assert(plays, { seed: 1, numRuns: 5 });
  });

  it('shrinks a counterexample to the one fault that matters, and explains it', async () => {
    const property = fc.property(arbitraryFaults(frozen), always(frozen, invariants.noSplitBrain));
    const { counterexample, errorInstance } = await outcomeOf(property, { seed: 1, numRuns: 60 });
    expect(counterexample![0]).toHaveLength(1);
    expect(counterexample![0][0]).toMatchObject({ pause: 'pg1.patroni' });
    expect((errorInstance as Error).message).toContain('noSplitBrain is violated at');
  });

  it('says what is wrong with a scenario, and where', () => {
    const broken = () => scenarioUnderTest('servers: {pg1: {zoen: a}}', { file: 'it.yaml' });
    expect(broken).toThrow(/it\.yaml:1:17: .*zone/);
  });
});
