/** A cluster is without a leader from an agent's first act against it until one is chosen. */
import { expect, test } from 'vitest';
import { Operations } from '../../src/ha/agents/operations.ts';
import { HaEvents } from '../../src/ha/events.ts';
import { Leadership } from '../../src/ha/leadership.ts';
import { type Process, SECOND } from '../../src/kernel/index.ts';
import { World } from '../helpers/world.ts';

/** Runs operations such as `stop pg1` in turn, and returns the changes of the leader key. */
function leadersAfter(steps: string): string[] {
  const servers = [{ name: 'pg1' }, { name: 'pg2', of: 'pg1' }, { name: 'pg3', of: 'pg1' }];
  const world = new World({ servers });
  const events = new HaEvents(world.sim.trace);
  const leaders: string[] = [];
  events.leaderKey.observe((_, server) => leaders.push(servers[server]?.name ?? 'none'));
  const leadership = new Leadership(events, world.instance('pg1'));
  const operations = new Operations(world.network, leadership, []);
  const caller = { host: world.host('client'), log: () => {} };
  let isDone = false;
  const agent = function* (): Process {
    for (const step of steps.split(', ')) {
      const [operation, name] = step.split(' ');
      yield* operations[operation](caller, world.instance(name), world.sim.now + 2 * SECOND);
    }
    isDone = true;
  };
  world.play(agent());
  world.sim.run(10 * SECOND);
  expect(isDone).toBe(true);
  return leaders;
}

// There is no fence agent, so a fenced server keeps running.
test.each([
  ['stop pg2, fence pg3', []],
  ['fence pg1, stop pg1', ['none']],
  ['promote pg2', ['none', 'pg2']],
  ['stop pg1, promote pg2, fence pg1', ['none', 'pg2']],
  ['stop pg1, promote pg2, stop pg2', ['none', 'pg2', 'none']],
  ['fence pg1, probe pg1, fence pg1', ['none', 'pg1', 'none']],
])('%s changes the leader to %j', (steps, leaders) => {
  expect(leadersAfter(steps)).toEqual(leaders);
});
