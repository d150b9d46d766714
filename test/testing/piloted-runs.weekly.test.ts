/** The run that aims a schedule's faults is judged. The oracle is a run of the plain faults. */
import * as fc from 'fast-check';
import { afterEach, expect, test, vi } from 'vitest';
import { always, arbitraryFaults, invariants, scenarioUnderTest } from '../../src/testing/index.ts';
import { WatchedRun } from '../../src/testing/runs/watched-run.ts';

const LOAD = 'workload: {clients: {app: {rate: 1/s, run: simple-update}}}';
const hanging = (fencing) =>
  scenarioUnderTest(`
design: patroni
fencing: ${fencing}
${LOAD}
hunt: {faults: [{pause: [pg1.patroni]}]}`);

afterEach(() => vi.restoreAllMocks());

/** Returns a list that says of each judged run whether it continued a pilot. */
function recordRuns() {
  const continued = [];
  const { finish } = WatchedRun.prototype;
  vi.spyOn(WatchedRun.prototype, 'finish').mockImplementation(function (duration) {
    continued.push(this.world.sim.now > 0);
    return finish.call(this, duration);
  });
  return continued;
}

test.each([
  ['Patroni', `design: patroni\n${LOAD}`, true],
  ['CloudNativePG', `design: cloudnative-pg\n${LOAD}`, true],
  ['a steady start', `design: patroni\nstart: {steady: true}\n${LOAD}`, false],
])('a drawn schedule has the result of its plain faults: %s', (_, text, continues) => {
  const hunt = scenarioUnderTest(text);
  const runs = recordRuns();
  for (let n = 0; n < (continues ? 10 : 1); n++) {
    const plan = { ...hunt.plan(2 * n), mayEndEarly: false };
    const { drawn, ...tried } = hunt.subject.attempt(plan);
    expect(tried).toEqual(hunt.subject.attempt(drawn));
  }
  expect(runs.includes(true)).toBe(continues);
});

test('a property judges the runs that aimed its faults, and no other property does', async () => {
  const hunt = hanging('watchdog');
  const faults = arbitraryFaults(hunt);
  const first = always(hunt, invariants.noSplitBrain);
  const runs = recordRuns();
  await fc.assert(fc.property(faults, first), { numRuns: 10, seed: 1 });
  expect(runs).toHaveLength(10);
  expect(runs).toContain(true);

  for (let seed = 0; seed < 5; seed++) {
    first([]);
    const [drawn] = await fc.sample(faults, { numRuns: 1, seed });
    runs.length = 0;
    always(hunt, invariants.eventuallyWritable)(drawn);
    first(drawn.slice(0, -1));
    expect(runs).not.toContain(true);
  }
});

test('a violation in a pilot is run again from its plain faults', () => {
  const hunt = scenarioUnderTest(`design: patroni\nfencing: lease\n${LOAD}`);
  const runs = recordRuns();
  for (let n = 0; ; n += 2) {
    runs.length = 0;
    const { violation } = hunt.subject.attempt(hunt.plan(n));
    if (violation && runs[0]) break;
    expect(n).toBeLessThan(40);
  }
  expect(runs).toEqual([true, false]);
});
