import type { Path } from '../hardware/network.ts';
import type { FaultDefinition } from './definition.ts';
import { namesOf } from './words.ts';
import { type FaultWorld, hostsOfAll } from './world.ts';

/** Closes network paths. The returned undo leaves closures by other faults in place. */
export function closePaths(paths: Iterable<Path>): () => void {
  const closed = [...new Set(paths)];
  for (const path of closed) path.close();
  return () => {
    for (const path of closed) path.reopen();
  };
}

export const partition: FaultDefinition<'partition'> = {
  kind: 'partition',
  doc: `Partitions the network: hosts on different sides cannot reach each other in either
    direction, and packets in flight are dropped. Hosts on no side can still reach every host.`,
  demands: () => 'nothing',
  begins({ sides }) {
    const [first, ...others] = sides.map(namesOf);
    return `network partition: ${first} | ${others.join(' | ')}`;
  },
  ends: ({ sides }) => `network partition heals: ${sides.map(namesOf).join(', ')}`,
  apply: (world, { sides }) => closePaths(pathsAcross(world, sides)),
};

function pathsAcross(
  world: FaultWorld,
  sides: readonly Parameters<typeof hostsOfAll>[1][],
): Path[] {
  const hosts = sides.map((side) => hostsOfAll(world, side));
  return hosts.flatMap((side, i) =>
    hosts.flatMap((other, j) => (i === j ? [] : world.network.pathsBetween(side, other))),
  );
}
