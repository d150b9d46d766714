import { describe, expect, test } from 'vitest';
import { Mailbox, type Process, SECOND, Signal, Simulation } from '../../src/kernel/index.ts';

describe('a clock that stands still', () => {
  test('ends the run with an error that names the process and the instant', () => {
    const sim = new Simulation();
    const inbox = new Mailbox<string>(sim);
    function* pollWithoutReading(): Process {
      for (;;) yield inbox.receive(sim.now + SECOND);
    }
    function* worker(): Process {
      yield* pollWithoutReading();
    }
    sim.spawn(worker());
    inbox.send('unread', 2.5 * SECOND);
    expect(() => sim.run(10 * SECOND)).toThrow(
      /stands still at 2\.5 s: process worker > pollWithoutReading keeps running/,
    );
  });

  test('is detected when two processes wake each other', () => {
    const sim = new Simulation();
    function* player(own: Signal, other: Signal): Process {
      for (;;) {
        other.fire();
        yield own.wait();
      }
    }
    const [ping, pong] = [new Signal(sim), new Signal(sim)];
    sim.spawn(player(ping, pong));
    sim.spawn(player(pong, ping));
    expect(() => sim.run(SECOND)).toThrow(/process player/);
  });

  test('is detected when each process spawns the next and none waits', () => {
    const sim = new Simulation();
    function* link(): Process {
      sim.spawn(link());
    }
    sim.spawn(link());
    expect(() => sim.run(SECOND)).toThrow(/stands still at 0 s/);
  });

  test('is not reported for a burst of five million steps by many processes', () => {
    const sim = new Simulation();
    function* burst(): Process {
      for (let i = 0; i < 100; i++) yield sim.hold(0);
    }
    for (let i = 0; i < 50_000; i++) sim.spawn(burst());
    sim.run(SECOND);
    expect(sim.steps).toBe(50_000 * 101);
  });
});

test('waitForNudge lets time pass while a message is unread', () => {
  const sim = new Simulation();
  const inbox = new Mailbox<string>(sim);
  const wokenAt: number[] = [];
  function* reader(): Process {
    for (let i = 0; i < 2; i++) {
      yield inbox.waitForNudge(sim.now + 2 * SECOND);
      wokenAt.push(sim.now / SECOND);
    }
  }
  inbox.send('unread');
  sim.spawn(reader());
  sim.run(3 * SECOND);
  inbox.nudge();
  sim.run(10 * SECOND);
  expect(wokenAt).toEqual([2, 3]);
  expect(inbox.take()).toBe('unread');
});
