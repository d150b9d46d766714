/** Delays of Pgpool-II, in the scenarios in which real clusters showed them. */
import { expect, test } from 'vitest';
import { simulate } from '../../src/index.ts';
import { toSeconds } from '../../src/kernel/time.ts';
import { readRows } from '../../validation/rehearse/campaign/rows.ts';
import { predict } from '../../validation/rehearse/predict.ts';
import { runOf } from '../../validation/rehearse/rehearsal.ts';

const scenarioOf = (id: string) => readRows('pgpool').find((row) => row.id === id).scenario;

function timeOf(scenario, text: RegExp, seed = 1): number | undefined {
  return simulate(runOf(scenario), { seed }).events.find((each) => text.test(each.text))?.t;
}

function promotionsOf(scenario) {
  const times = [];
  const onBuilt = ({ observed }) =>
    observed.postgres.promoted.observe((at) => times.push(toSeconds(at)));
  return { times, events: simulate(runOf(scenario), { seed: 1, onBuilt }).events };
}

test('the script and the search give up on a promotion whose archive never returns', () => {
  const scenario = scenarioOf('5-11');
  const faults = [scenario.faults[0], { at: '48s', power_off: 'pg2' }];
  const { times, events } = promotionsOf({ ...scenario, duration: '440s', faults });
  const at = (pattern: RegExp) => events.find(({ text }) => pattern.test(text))?.t;
  // pg_ctl waits for 60 s, and search_primary_node_timeout is 300 s.
  expect(at(/cannot promote pg1/) - at(/promotes pg1/)).toBeCloseTo(60, 0);
  expect(Math.abs(at(/has found no primary/) - at(/promotes pg1/) - 360)).toBeLessThan(2);
  expect(times).toHaveLength(1);
});

test.each([
  ['4.3.8', true],
  ['4.3.9', false],
])('with the scripts of %s, a promotion waits for the lost host: %s', (version, waits) => {
  const { pgpool, ...scenario } = scenarioOf('5-11');
  const own = { ...scenario, pgpool: { ...pgpool, version } };
  const promotedAt = promotionsOf(own).times.at(-1);
  // The host of pg2, from which restore_command copies, returns after 75 s.
  expect(promotedAt > 75).toBe(waits);
  expect(promotedAt).toBeGreaterThan(48);
});

test.each([
  ['29s', true],
  ['9s', false],
])('after a pause of %s, a standby can have missed three beacons: %s', (length, rejoins) => {
  const scenario = { ...scenarioOf('5-6'), faults: [{ at: '48.8s', pause: 'a', for: length }] };
  const seeds = rejoins ? [1, 2, 3, 4, 5, 6] : [1, 2];
  expect(seeds.some((seed) => timeOf(scenario, /has had no beacon/, seed))).toBe(rejoins);
});

test('a leader loses its quorum as soon as its standby joins again', () => {
  // On 4.3.5, both were logged in the same millisecond.
  const { pgpool, ...scenario } = scenarioOf('5-6');
  const faults = [{ at: '1s', pause: 'a', for: '35s' }];
  const patient = { ...pgpool, wd_heartbeat_deadtime: 60 };
  const [left, lost] = [/has had no beacon/, /has lost its quorum/].map((text) =>
    timeOf({ ...scenario, duration: '40s', faults, pgpool: patient }, text),
  );
  expect(left).toBeGreaterThanOrEqual(36);
  expect(lost).toBe(left);
});

test('both leaders give way after a stall, and elect one again', () => {
  // A beacon that is lost early in the pause is retransmitted after 27 or 54 s.
  const scenario = { ...scenarioOf('5-6'), duration: '75s' };
  const faults = [{ at: '5s', pause: 'a', for: '28.5s' }];
  const runs = [1, 2, 3, 4, 5, 6, 7, 8].map((seed) =>
    simulate(runOf({ ...scenario, faults }), { seed }).events.map(({ text }) => text),
  );
  const split = runs.filter((each) => each.some((text) => /a becomes the leader/.test(text)));
  expect(split.length).toBeGreaterThan(0);
  for (const each of split)
    expect(each.join('\n')).toMatch(/b gives way.*b becomes the leader.*acquires the delegate/s);
});

test('the real outcome follows if the new primary is lost during the follow script', () => {
  // The real script was slower, so the second fault is aimed at its step instead of its second.
  const { real, scenario } = readRows('pgpool').find((row) => row.id === '5-11');
  const [hang, loss] = scenario.faults;
  const at = timeOf({ ...scenario, duration: '50s', faults: [hang] }, /makes pg3 a standby/) + 0.5;
  const faults = [hang, { ...loss, at: `${at.toFixed(1)}s` }];
  const { primaries, followers, isDownAtEnd } = real[0];
  const isAlike = (each) => each.isDownAtEnd;
  const seen = predict(runOf({ ...scenario, faults }), [], (runs) => runs.some(isAlike));
  expect(seen.at(-1)).toMatchObject({ primaries, followers, isDownAtEnd });
});

test('a standby starts later with a restore_command that runs scp', () => {
  const { pgpool, faults, ...scenario } = scenarioOf('5-11');
  const [slow, quick] = ['4.3.8', '4.3.9'].map((version) => {
    const own = {
      ...scenario,
      duration: '45s',
      faults: [faults[0]],
      pgpool: { ...pgpool, version },
    };
    return timeOf(own, /attaches pg1/) - timeOf(own, /pg1: rewound/);
  });
  // It asks at least for two history files and a segment, and each login takes 0.2 s.
  expect(slow - quick).toBeGreaterThan(0.59);
});
