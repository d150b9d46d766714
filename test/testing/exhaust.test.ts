import { describe, expect, it } from 'vitest';
import type { PlainFault } from '../../src/run/reschedule.ts';
import type { Level } from '../../src/testing/exhaust.ts';
import { type Hunt, scenarioUnderTest } from '../../src/testing/index.ts';
import { conduct, type Search, type Trial, type Tried } from '../../src/testing/trial.ts';

/** Two servers under Patroni, hunted with data directory removals. */
const duo = (atMost: number) =>
  scenarioUnderTest(`
name: duo
network: {zones: {a: us-east-1, b: us-east-1, c: us-east-1}}
servers: {pg1: {zone: a}, pg2: {zone: b, standby_of: pg1}}
patroni: {ttl: 20, loop_wait: 2, retry_timeout: 3}
etcd: {members: [c]}
workload:
  pgbench: {scale: 1}
  transactions: {write: {builtin: simple-update}}
  clients:
    app: {rate: 1/s, run: write, connect: {hosts: all, target_session_attrs: read-write}}
invariants: [eventuallyWritable]
hunt: {faults: [{remove_data_directory: [pg1, pg2]}], at_most: ${atMost}}
`);

/** The trials that a search runs if none of them fails. */
function triedBy(search: Search<unknown>, eventsOf: (trial: Trial) => Tried['events']) {
  const tried: Trial[] = [];
  conduct(search, (trial) => {
    tried.push(trial);
    return { violation: null, unobserved: [], digest: '', events: eventsOf(trial) };
  });
  return tried;
}

const secondsOf = ({ at }: PlainFault) => Number.parseFloat(at as string);
const whatOf = ({ remove_data_directory: what }: PlainFault) => `${what}`;

/** Each fault is followed by one event 5 s later; in the end the standby is back, or not. */
function eventsOf({ faults }: Trial): Tried['events'] {
  const events = faults.flatMap((fault) => {
    const t = secondsOf(fault);
    const kind = 'fault';
    return [
      { t, kind, text: whatOf(fault) },
      { t: t + 5, kind, text: `${whatOf(fault)} is gone` },
    ];
  });
  return events.sort((a, b) => a.t - b.t);
}

function levelsOf(hunt: Hunt, from = 0) {
  const levels: Level[] = [];
  const all = triedBy(
    hunt.exhaust((level) => levels.push(level), from),
    eventsOf,
  );
  // the sample for the estimate comes first
  const count = levels.reduce((sum, { schedules, settled }) => sum + schedules - settled, 0);
  return { levels, tried: all.slice(all.length - count).map(({ faults }) => faults) };
}

describe('every combination of faults', () => {
  const { levels, tried } = levelsOf(duo(3));
  const schedulesOf = (count: number) => tried.filter(({ length }) => length === count);

  it('has every fault at each instant around a renewal, then with and after each other', () => {
    const singles = schedulesOf(1).map(([fault]) => fault!);
    expect(singles.map(whatOf)).toEqual(['pg1', 'pg2', 'pg1', 'pg2', 'pg1', 'pg2']);
    const instants = [...new Set(singles.map(secondsOf))];
    expect(instants).toHaveLength(3);
    const naive = singles.flatMap((first) => {
      return [0, 5.001].flatMap((after) => {
        return ['pg1', 'pg2'].map((second) => [whatOf(first), secondsOf(first), second, after]);
      });
    });
    const pairs = schedulesOf(2).map(([first, second]) => {
      const after = Number((secondsOf(second!) - secondsOf(first!)).toFixed(3));
      return [whatOf(first!), secondsOf(first!), whatOf(second!), after];
    });
    expect(pairs).toEqual(naive);
  });

  it('continues equal states once: not once for each of the three instants before', () => {
    const before = schedulesOf(3).map(([first, second]) => {
      const after = secondsOf(second!) - secondsOf(first!) > 1 ? 'after' : 'with';
      return `${whatOf(second!)} ${after} ${whatOf(first!)}`;
    });
    expect(new Set(before).size).toBe(8);
    const continued = new Set(schedulesOf(3).map(([first]) => secondsOf(first!)));
    expect(continued.size).toBe(1);
  });

  it('reports the number of schedules before trying them', () => {
    expect(levels.map(({ faults }) => faults)).toEqual([1, 2, 3]);
    const counts = levels.map(({ schedules }) => schedules);
    expect(counts).toEqual([1, 2, 3].map((count) => schedulesOf(count).length));
    expect(levels[0]!.next).toBe(levels[1]!.schedules);
  });

  it('resumes where it was interrupted', () => {
    const whole = levelsOf(duo(2)).tried;
    const rest = levelsOf(duo(2), 17).tried;
    expect(rest).toEqual([...whole.slice(0, 6), ...whole.slice(17)]);
  });

  it('finds a loss that needs two faults', () => {
    const hunt = duo(2);
    const found = conduct(
      hunt.exhaust(() => {}),
      hunt.subject.attempt,
    );
    expect(found!.trial.faults.map(whatOf)).toEqual(['pg1', 'pg2']);
  });
});

describe('a hunt', () => {
  it('draws switchovers under any HA manager', () => {
    const drawn = ['on_call: {zone: a}', 'repmgr: {}', 'patroni: {}'].filter((brain) => {
      const text = `
network: {zones: {a: us-east-1}}
servers: {pg1: {zone: a}, pg2: {zone: a, standby_of: pg1}}
workload: {pgbench: {scale: 1}, clients: {app: {zone: a, rate: 1/s, run: write, connect: pg1}},
  transactions: {write: {builtin: simple-update}}}
${brain}`;
      return scenarioUnderTest(text).kinds.includes('switchover');
    });
    expect(drawn).toEqual(['repmgr: {}', 'patroni: {}']);
  });

  it('tries the same schedules when it is resumed', () => {
    const hunt = duo(3);
    const from = (first: number, count: number) => triedBy(hunt.explore(first, count), () => []);
    expect([...from(0, 4), ...from(4, 5)]).toEqual(from(0, 9));
  });
});
