/**
 * Fencing before a promotion, from Patroni's `pre_promote` script or repmgr's `promote_command`.
 * Under Patroni, every member that does not confirm that it is not a primary is fenced, by the
 * first layer that succeeds (Pacemaker's fencing topology), and promotion waits for all of them.
 * repmgrd fences only the failed primary.
 */
import type { Host } from '../../hardware/host.ts';
import { type Process, Signal } from '../../kernel/index.ts';
import type { PatroniAgent } from '../patroni/agent.ts';
import type { Waiting } from '../patroni/dcs/dcs.ts';
import type { NodeStatus } from '../patroni/rest-api.ts';

export interface FenceAgent {
  /** Fences `server` on behalf of host `from`. True if the server can no longer write. */
  fence(from: Host, server: string): Waiting<boolean>;
}

/** Tries each layer in turn. Returns true as soon as one succeeds. */
export function* fencedByAny(
  layers: readonly FenceAgent[],
  from: Host,
  victim: string,
): Waiting<boolean> {
  for (const layer of layers) if (yield* layer.fence(from, victim)) return true;
  return false;
}

export function fencingBefore(
  layers: readonly FenceAgent[],
): (agent: PatroniAgent) => Waiting<boolean> {
  return function* (agent) {
    if (layers.length === 0) return true;
    const others = [...agent.peers.keys()].filter((name) => name !== agent.name);
    const statuses = yield* agent.steps.requestAll(others, 1, (api) => api.patroni, null);
    const victims = others.filter((name) => mayWrite(statuses.get(name)));
    return yield* fenceAll(agent, layers, victims);
  };
}

function mayWrite(status: NodeStatus | undefined): boolean {
  return status === undefined || status.isPrimary;
}

/** Fences all victims in parallel. Returns true if all were fenced. */
function* fenceAll(
  agent: PatroniAgent,
  layers: readonly FenceAgent[],
  victims: readonly string[],
): Waiting<boolean> {
  const { host, group, network } = agent;
  const done = new Signal(network.sim);
  const fenced = new Set<string>();
  let open = victims.length;
  const fencing = function* (victim: string): Process {
    if (yield* fencedByAny(layers, host, victim)) fenced.add(victim);
    open--;
    done.fire();
  };
  for (const victim of victims) host.spawn(fencing(victim), group);
  while (open > 0) yield done.wait();
  return fenced.size === victims.length;
}
