import type { FaultDefinition } from './definition.ts';

export const snapshot: FaultDefinition<'snapshot'> = {
  kind: 'snapshot',
  doc: `Takes an atomic snapshot of a running server's volume, as LVM, ZFS or a cloud provider
    does. \`restore\` uses the most recent snapshot.`,
  refusal: ({ for: duration }) =>
    duration === null ? null : 'snapshot is instantaneous; remove `for`',
  begins: ({ server }) => `volume snapshot of ${server} is taken`,
  ends: ({ server }) => `the snapshot of ${server} is kept`,
  apply(world, { server }) {
    world.instance(server).data.takeSnapshot();
    return null;
  },
};
