import { describe, expect, test } from 'vitest';
import { SECOND } from '../../src/kernel/index.ts';
import { afterReply, INITIAL_AGENT_STATE, unknownWord } from '../../src/routing/agent-reply.ts';
import { HaproxyAgent } from '../../src/routing/haproxy-agent.ts';
import type { HaproxySettings } from '../../src/routing/haproxy-settings.ts';
import { parseStickTable } from '../../src/routing/stick-table.ts';
import { at, hostNamed } from '../hardware/network-fixtures.ts';
import { client, proxyWorld } from './haproxy-fixtures.ts';

/**
 * What `show servers state` of HAProxy 2.6.12 said after each line, one after the other, of servers
 * of weight 1 and 100: whether it is up, its mode (0, 8: drain, 1: maint) and its weight.
 */
const LINES: readonly [line: string, state: string, small: number, large: number][] = [
  ['75%', 'up ready', 0, 75],
  ['100%', 'up ready', 1, 100],
  ['drain', 'up drain', 1, 100],
  ['100%', 'up drain', 1, 100],
  ['ready', 'up ready', 1, 100],
  ['maint', 'up maint', 1, 100],
  ['up', 'up maint', 1, 100],
  ['ready', 'up ready', 1, 100],
  ['down', 'down ready', 1, 100],
  ['ready', 'down ready', 1, 100],
  ['up', 'up ready', 1, 100],
  ['stopped#x', 'up ready', 1, 100],
];

describe('an agent reply', () => {
  test.each([
    [1, 2],
    [100, 3],
  ] as const)('changes what it mentions, weight %i', (configured, column) => {
    const rule = { configured, isStatic: false };
    let state = INITIAL_AGENT_STATE;
    const told = LINES.map(([line]) => {
      state = afterReply(state, line, rule);
      return [`${state.up ? 'up' : 'down'} ${state.mode}`, state.weight];
    });
    expect(told).toEqual(LINES.map((row) => [row[1], row[column]]));
  });

  test('accepts all keywords and a description; the last keyword wins', () => {
    const rule = { configured: 100, isStatic: false };
    const state = afterReply(INITIAL_AGENT_STATE, 'Down, 20% up weight:30 maxconn:5 # down', rule);
    expect(state).toEqual({ up: true, mode: 'ready', weight: 30, maxconn: 5 });
    expect(afterReply(INITIAL_AGENT_STATE, '50%', { ...rule, isStatic: true }).weight).toBe(null);
    expect([unknownWord('up stoped'), unknownWord('up # stoped')]).toEqual(['stoped', undefined]);
  });
});

const AGENTS = { agent: 'up ready 100%', weights: { pg2: 100, pg3: 100 } };

/** To which of pg2 and pg3 four clients come while pg2's agent says something, and what is left. */
function during(line: string, settings: Partial<HaproxySettings> = {}) {
  const made = proxyWorld(settings, AGENTS);
  const early = [client(made, 'replica', 1_000), client(made, 'replica', 1_001)];
  at(made.sim, 5_000, () => made.agents.get('pg2')!.order(line));
  for (let i = 0; i < 4; i++) client(made, 'replica', 10_000 + i);
  made.sim.run(11 * SECOND);
  const [, pg2, pg3] = made.backends.map(({ connections }) => connections.length);
  return [pg2! - 1, pg3! - 1, early.map(({ log }) => log.length > 1).join()];
}

describe('agent modes', () => {
  test.each([
    ['ready', [2, 2, 'false,false']],
    ['drain', [0, 4, 'false,false']],
    ['0%', [0, 4, 'false,false']],
    ['33%', [1, 3, 'false,false']],
    ['maint', [0, 4, 'true,false']],
    ['down', [0, 4, 'true,false']],
  ] as const)('%s', (line, expected) => expect(during(line)).toEqual(expected));

  test('drain still admits clients from a stick table; maint admits none', () => {
    const table = parseStickTable('type ip size 9');
    if (typeof table === 'string') throw new Error(table);
    const stick = { on: 'dst', table } as const;
    const counts = (line: string) => {
      const made = proxyWorld({ stick }, AGENTS);
      client(made, 'replica', 1_000);
      at(made.sim, 5_000, () => made.agents.get('pg2')!.order(line));
      client(made, 'replica', 10_000);
      made.sim.run(11 * SECOND);
      return made.backends.map(({ connections }) => connections.length);
    };
    expect([counts('drain'), counts('maint')]).toEqual([
      [0, 2, 0],
      [0, 1, 1],
    ]);
  });
});

test('an agent reports its host’s CPU idle percentage over one second', () => {
  const made = proxyWorld();
  const host = hostNamed(made.sim, 'busy', 9); // two cores
  const agent = new HaproxyAgent(made.sim, host, 'up idle%');
  function* work() {
    yield host.cpu.serve(0.5 * SECOND);
  }
  host.spawn(work());
  const heard: string[] = [];
  agent.handle(null, (line) => heard.push(line));
  made.sim.run(2 * SECOND);
  expect(heard).toEqual(['up 75%']);
});
