/** The fault menu offers only what has an effect, and no offer changes the past. */
import { expect, test } from 'vitest';
import { Simulation } from '../../src/kernel/index.ts';
import { packView, readView } from '../../src/player/address/view.ts';
import { missingNode, offersOn, takesFaults } from '../../src/player/faults/offers.ts';
import { type Change, describeRun, requested } from '../../src/player/page/changes.ts';
import { bundled, packed, play, repliesTo } from './play.ts';

const scenarioWith = (lines: string) =>
  packed({
    ...bundled('split-brain'),
    text: `duration: 30s
network: {zones: {a: r, b: r, c: r}}
workload:
  pgbench: {scale: 1}
  clients: {app: {zone: a, count: 1, rate: 1/s, run: simple-update, connect: pg1}}
servers: {pg1: {zone: a}, pg2: {zone: b, standby_of: pg1}, pg3: {zone: c, standby_of: pg1}}
${lines}`,
  });

const PLAIN = scenarioWith(`faults:
  - {at: 2s, partition: [a, [b, c]]}
  - {at: 3s, crash: [pg3], for: 20s}
  - {when: {event: txn.acknowledged, count: 4}, zone_outage: b}
  - {at: 9s, cut: {from: pg1, to: pg3}}
`);
const MANAGED = scenarioWith('etcd: {members: [a, b, c]}\npatroni: {}\n');

function runOf(scenario, changes: readonly Change[]) {
  const { start, frames, events } = play(scenario, requested(changes));
  const frameAt = (at: number) => frames.findLast((frame) => frame.at <= at * 1e9)!;
  const parts = [...start.topology.nodes, ...start.topology.edges].filter(takesFaults);
  const offers = (part, at: number) => offersOn(part, { start, frame: frameAt(at), changes, at });
  const named = (label: string) => parts.find((part) => part.label === label);
  const texts = (label: string, at: number) => offers(named(label), at).map(({ text }) => text);
  const after = (label: string, at: number, text: string) =>
    runOf(scenario, [...changes, offers(named(label), at).find((each) => each.text === text)!]);
  return { start, frames, events, changes, parts, frameAt, named, offers, texts, after };
}

test('a server that Patroni restarts is never offered a start', () => {
  const run = runOf(MANAGED, []).after('pg3', 5, 'Crash pg3');
  expect(run.texts('pg3', 5)).not.toContain('Crash pg3');
  expect(run.texts('pg3', 5.2)).toEqual(['Power off pg3', 'Crash pg3.patroni']);
  expect(run.texts('pg3', 25)).toContain('Crash pg3');
  expect(run.texts('pg3', 25)).not.toContain('Start pg3');
});

test("the scenario's own faults can be ended, and a link keeps that", () => {
  const run = runOf(PLAIN, []);
  expect(run.texts('pg1 to pg2', 1)).toEqual(['Cut the link pg1 – pg2']);
  expect(run.texts('pg1 to pg2', 8)).toEqual(['Heal the link a – b, c']);
  expect(run.texts('pg2', 20)).toEqual(['Power on zone b']);
  expect(run.texts('pg3', 8)).toEqual(['Start pg3', 'Power off pg3']);

  const healed = run.after('pg1 to pg2', 8, 'Heal the link a – b, c');
  expect(healed.frameAt(8.2).cuts).toEqual([]);
  expect(healed.texts('pg1 to pg3', 10)).toEqual([
    'Heal the link pg1 → pg3',
    'Cut the link pg1 – pg3',
  ]);
  const booted = healed.after('pg2', 20, 'Power on zone b');
  expect(booted.events.filter(({ kind }) => kind === 'fault').at(-2)!.t).toBeCloseTo(20, 2);
  const sides = [{ variant: 'base', seed: null, changes: booted.changes }];
  expect(readView(packView(sides)!, ['base'])).toEqual({ ok: true, sides });
});

test('Start works although a boot has overtaken an earlier crash', () => {
  const run = runOf(scenarioWith(''), [])
    .after('pg2', 1, 'Crash pg2')
    .after('pg2', 2, 'Power off pg2')
    .after('pg2', 3, 'Power on pg2')
    .after('pg2', 10, 'Crash pg2')
    .after('pg2', 12, 'Start pg2');
  expect(run.frameAt(20).servers[1]!.state).toBe('hot standby');
});

test.each([
  ['without a manager', PLAIN],
  ['under Patroni', MANAGED],
])('%s, drawn offers change what follows and nothing before', (name, scenario) => {
  const random = new Simulation('1').random(name);
  const pick = (list) => list[Math.floor(random.uniform() * list.length)];
  const past = ({ frames, events }, at: number) => ({
    frames: frames.filter((frame) => frame.at < at * 1e9),
    events: events.flatMap(({ t, text }) => (t < at ? [[t, text.replace(/ for \d.*/, '')]] : [])),
  });
  const next = ({ frames }, at: number) =>
    frames
      .filter((frame) => frame.at > at * 1e9 && frame.at < (at + 1.5) * 1e9)
      .map(({ servers, hosts, daemons, cuts }) => ({ servers, hosts, daemons, cuts }));
  let run = runOf(scenario, []);
  for (let at = 4.55; at < 28; at += 2) {
    const offers = run.parts
      .filter(({ label }) => /^pg\d( to pg\d)?$/.test(label))
      .flatMap((part) => run.offers(part, at));
    const ends = offers.filter(({ kind }) => kind === 'end');
    const offer = pick(ends.length > 0 && random.chance(0.4) ? ends : offers);
    const changed = runOf(scenario, [...run.changes, offer]);
    expect(past(changed, at), offer.text).toEqual(past(run, at));
    expect(next(changed, at), offer.text).not.toEqual(next(run, at));
    run = changed;
  }
});

test('a fault on a server that a run lacks is named as the menu named it', () => {
  const { named, start } = runOf(PLAIN, []);
  expect(missingNode({ ...named('pg3')!, id: 'pg4' }, start)).toBe('pg4');
  const [reply] = repliesTo(PLAIN, { faults: [{ at: 5, action: { power_off: 'pg4' } }] });
  expect(reply).toEqual({
    kind: 'problems',
    problems: [expect.stringMatching(/^Your fault "Power off pg4" at 5 s [^?]*$/)],
  });
});

test('a value that Patroni replaces has a note, and the heading gives the one in use', () => {
  const changes: Change[] = [{ kind: 'setting', path: 'patroni.ttl', value: '10' }];
  const { adjustments } = runOf(MANAGED, changes).start;
  expect(adjustments).toMatchObject([
    { path: 'patroni.retry_timeout', used: '9' },
    { path: 'patroni.ttl', why: expect.stringContaining('20 s') },
  ]);
  expect(describeRun('base', changes, [], adjustments)).toBe(
    'base, but with patroni.ttl = 20 (not 10)',
  );
});
