/**
 * Waits until a synchronous standby that is about to stop has been removed from `/sync`, so that no
 * commit waits for it. Publishes `nosync` and gives the primary up to two cycles
 * (ha.py:while_not_sync_standby).
 */
import type { PatroniAgent } from './agent.ts';
import type { Waiting } from './dcs/dcs.ts';
import { awaitsRelease, RELEASE_POLL } from './synchronous.ts';

export function* released(agent: PatroniAgent): Waiting<void> {
  const { settings, dcs, memory, network, options } = agent;
  const concerns = settings.synchronous_mode !== 'off' && !options.tags.nosync;
  if (agent.lastRenewal !== null || !concerns) return;
  memory.wantsNoSync = true;
  const { sim } = network;
  const deadline = sim.now + 2 * settings.loop_wait;
  const told = yield* agent.publication.publish();
  let view = told ? yield* dcs.cluster() : null;
  while (view && awaitsRelease(agent.name, view) && sim.now < deadline) {
    yield sim.hold(RELEASE_POLL);
    view = yield* dcs.cluster();
  }
}
