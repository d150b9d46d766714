/** Removing a fence must fail the test that guards it. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { assumedWatchdog } from '../../src/components/fencing/assumed-watchdog.ts';
import { always, arbitraryFaults, invariants, scenarioUnderTest } from '../../src/testing/index.ts';
import { scheduleNumber } from '../../src/testing/schedules/patterns.ts';
import { conduct } from '../../src/testing/trial.ts';
import { outcomeOf } from './outcome.ts';

const PATRONI = 'patroni: {ttl: 20, loop_wait: 5, retry_timeout: 5}\netcd: {members: [x, y, z]}';
const HARDWARE = PATRONI.replace('ttl', 'watchdog: {kind: hardware}, ttl');
const REPMGR = 'repmgr: {failover: automatic, reconnect_attempts: 2, reconnect_interval: 5}';
const NO_PAUSED_HOSTS = 'hunt: {except: [{pause: [x, y, z]}]}';

/** Storage fencing stops the commits of a former primary, which still counts as a primary. */
const NO_SPLIT_COMMITS = 'invariants: [boundedLag]\nslo: [split_brain.commits == 0]';

function cluster(...sections: string[]) {
  return scenarioUnderTest(`
network: {zones: {x: eu-west-1, y: eu-west-1, z: eu-west-1}}
servers: {main: {zone: x}, copy: {zone: y, standby_of: main}}
workload:
  pgbench: {scale: 1}
  clients: {app: {zone: x, count: 1, rate: 1/s, run: simple-update, connect: main}}
${sections.join('\n')}
`);
}

const breaks = (hunt: ReturnType<typeof cluster>, patterns: number) =>
  conduct(
    hunt.explore(0, scheduleNumber(hunt.space, 'schedules', patterns)),
    hunt.subject.attempt,
  ) !== null;

test.each([
  ['Patroni', PATRONI, ['none', 'watchdog', 'stonith', 'storage', '[watchdog, stonith]']],
  ['repmgr', REPMGR, ['stonith', 'storage']],
])(
  'under %s, the possible faults and the first attacks are the same whatever the fencing',
  (_, manager, fences) => {
    const schedules = (fencing: string) => {
      const hunt = cluster(manager, fencing, 'hunt: {at_most: 1}');
      const first = Array.from({ length: 5 }, (_, n) => hunt.trial(2 * n).faults);
      return [first, hunt.space.every()];
    };
    const unfenced = schedules('');
    for (const fence of fences) expect(schedules(`fencing: ${fence}`)).toEqual(unfenced);
  },
);

describe.each([
  ['a software watchdog', [PATRONI, NO_PAUSED_HOSTS], 'watchdog', 'lease'],
  ['a hardware watchdog', [HARDWARE], 'watchdog', 'lease'],
  ['STONITH beside a software watchdog', [PATRONI], '[watchdog, stonith]', 'watchdog'],
  // A host that boots again returns as a primary under repmgr.
  ['STONITH under repmgr', [REPMGR, 'stonith: {action: "off"}'], 'stonith', 'none'],
])('%s', (_, sections, kept, left) => {
  const [fenced, unfenced] = [kept, left].map((each) =>
    cluster(...sections, 'invariants: [noSplitBrain]', `fencing: ${each}`),
  );

  test('passes a hunt that fails without it', () => {
    expect([breaks(fenced, 6), breaks(unfenced, 6)]).toEqual([false, true]);
  });

  test('fails a property when it is removed', async () => {
    const faults = arbitraryFaults(unfenced);
    const property = fc.property(faults, always(unfenced, invariants.noSplitBrain));
    const { errorInstance } = await outcomeOf(property, {
      seed: 1,
      numRuns: 9,
      endOnFailure: true,
    });
    expect(String(errorInstance)).toContain('noSplitBrain is violated');
  });
});

test('storage fencing passes a hunt that fails without it', () => {
  const hunts = ['storage', 'lease'].map((f) =>
    cluster(PATRONI, NO_SPLIT_COMMITS, `fencing: ${f}`),
  );
  expect(hunts.map((hunt) => breaks(hunt, 4))).toEqual([false, true]);
});

test.each([
  [PATRONI, 'x', true],
  [PATRONI, 'z', false],
  [PATRONI, 'main.patroni', false],
  [HARDWARE, 'x', false],
])('the kind of watchdog is stated where it is assumed and matters: %#', (patroni, pause, is) => {
  const hunt = cluster(patroni, 'fencing: watchdog');
  const { scenario } = hunt.subject.read(hunt.with([{ at: '1s', pause }]));
  expect(assumedWatchdog(scenario).length > 0).toBe(is);
});

test('a hunt names what it leaves out, and draws none of it', () => {
  const hunt = cluster(PATRONI, 'hunt: {except: [cut, {pause: [x, main.patroni]}]}');
  expect(hunt.omitted.filter(({ reason }) => reason !== 'on-request')).toEqual([
    { kind: 'pause', reason: 'excepted', on: ['x', 'main.patroni'] },
    { kind: 'cut', reason: 'excepted' },
    { kind: 'pooler_command', reason: 'no-target' },
  ]);
  const drawn = Array.from({ length: 13 }, (_, n) => hunt.trial(n).faults).flat();
  const faults = [...drawn, ...hunt.space.every()];
  const paused = new Set(faults.flatMap(({ pause }) => pause ?? []));
  expect(['x', 'main.patroni', 'y', 'main'].filter((n) => paused.has(n))).toEqual(['y', 'main']);
  expect(faults.some((fault) => 'cut' in fault)).toBe(false);
  const missed = hunt.omittedIn(0, 1).filter(({ reason }) => reason === 'chance');
  const first = hunt.trial(0).faults;
  const isDrawn = (kind: string) => first.some((fault) => kind in fault);
  expect(missed.map(({ kind }) => kind)).toEqual(hunt.kinds.filter((kind) => !isDrawn(kind)));
});
