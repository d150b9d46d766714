/** Two sound failover agents, and versions of them with one mistake each. */
import type { Agent, AgentScript, AgentStep, ProbedServer } from '../../src/ha/agents/agent.ts';

type States = ReadonlyMap<string, ProbedServer | null>;

function* probeAll(agent: Agent): AgentStep<States> {
  const states = new Map<string, ProbedServer | null>();
  for (const server of agent.servers) states.set(server, yield* agent.probe(server, '2s'));
  return states;
}

/** Returns the servers that have a role, the most advanced first. */
function withRole(states: States, role: ProbedServer['role']): string[] {
  return [...states]
    .filter(([, state]) => state?.role === role)
    .sort(([, a], [, b]) => b!.timeline - a!.timeline || b!.lsn - a!.lsn)
    .map(([server]) => server);
}

/** Starts the servers that are down, and points all standbys to the primary if there is one. */
function* attachStandbys(agent: Agent, states: States, primary: string | null): AgentStep {
  for (const [server, state] of states) {
    if (server === primary || state?.role === 'starting') continue;
    const isAstray = primary !== null && !(state?.upstream === primary && state.isStreaming);
    if (state === null || isAstray) yield* agent.follow(server, primary, '2s');
  }
}

/** Returns a central agent that fences every server but the standbys, and promotes one of those. */
function monitor({ fenceAttempts = Infinity, failovers = Infinity, spared = '' }): AgentScript {
  return function* (agent) {
    for (let misses = 0, promotions = 0; ; yield* agent.sleep('3s')) {
      const states = yield* probeAll(agent);
      const [primary = null] = withRole(states, 'primary');
      const standbys = withRole(states, 'standby');
      misses = primary === null && standbys.length > 0 ? misses + 1 : 0;
      if (misses === 0) yield* attachStandbys(agent, states, primary);
      if (misses < 3 || promotions >= failovers) continue;
      let isFenced = true;
      for (const server of agent.servers) {
        if (server !== spared && !standbys.includes(server))
          isFenced &&= yield* agent.fence(server);
      }
      if (!isFenced && misses - 2 < fenceAttempts) continue;
      if (yield* agent.promote(standbys[0]!)) promotions++;
      misses = 0;
    }
  };
}

/**
 * Returns an agent for each server, which promotes it while it holds the leader key. The server
 * `kept` stays a primary when the key cannot be renewed.
 */
function governor(kept: string | null): AgentScript {
  return function* (agent) {
    const server = agent.localServer!;
    for (; ; yield* agent.sleep('5s')) {
      const state = yield* agent.probe(server);
      if (state?.role === 'primary' && (yield* agent.lease('leader', '30s'))) continue;
      const mustStepDown = state?.role === 'primary' && server !== kept;
      if (state === null || mustStepDown) yield* agent.follow(server, null);
      const key = yield* agent.readLease('leader');
      if (key === null) continue;
      if (key.holder !== null && key.holder !== agent.name) {
        yield* agent.follow(server, key.holder.replace('-governor', ''));
        continue;
      }
      // The first primary needs time to take the key, or to step down.
      if (agent.now() < 30) continue;
      const [best] = withRole(yield* probeAll(agent), 'standby');
      if (best === server && (yield* agent.lease('leader', '30s'))) yield* agent.promote(server);
    }
  };
}

export const AGENTS: Readonly<Record<string, AgentScript>> = {
  monitor: monitor({}),
  monitorThatGivesUp: monitor({ fenceAttempts: 12 }),
  monitorThatSparesPg2: monitor({ spared: 'pg2' }),
  monitorForOneFailover: monitor({ failovers: 1 }),
  monitorForTwoFailovers: monitor({ failovers: 2 }),
  governor: governor(null),
  governorThatKeepsPg1: governor('pg1'),
  governorThatKeepsPg3: governor('pg3'),
};
