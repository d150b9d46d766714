import type { FaultDefinition } from './definition.ts';
import { closePaths } from './partition.ts';
import { namesOf } from './words.ts';
import { hostsOfAll } from './world.ts';

export const cut: FaultDefinition<'cut'> = {
  kind: 'cut',
  doc: `Creates a one-way network partition: packets from \`from\` to \`to\` are dropped,
    including those in flight. The opposite direction still works.`,
  demands: () => 'nothing',
  begins: ({ from, to }) => `one-way partition: ${namesOf(from)} cannot reach ${namesOf(to)}`,
  ends: ({ from, to }) => `${namesOf(from)} can reach ${namesOf(to)} again`,
  apply: (world, { from, to }) =>
    closePaths(world.network.pathsBetween(hostsOfAll(world, from), hostsOfAll(world, to))),
};
