import type { Host } from '../../src/hardware/host.ts';
import { type Nanoseconds, SECOND } from '../../src/kernel/time.ts';
import type { World } from '../../src/run/build/world.ts';

/** When the planted nondeterminism takes effect. */
export const DISTURBED_AT: Nanoseconds = 3 * SECOND;

/**
 * Plants nondeterminism: the first server's disk serves one extra request, which advances its
 * random stream by one draw.
 */
export function disturb({ sim, observed }: World): void {
  const { disk } = observed.instances[0]!.server.host as Host;
  sim.spawn(
    (function* () {
      yield sim.holdUntil(DISTURBED_AT);
      disk.submit('fsync', 8192);
    })(),
  );
}
