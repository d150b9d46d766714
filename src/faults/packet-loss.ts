import type { FaultDefinition } from './definition.ts';
import { degrade, stretchText } from './slow-network.ts';

export const packetLoss: FaultDefinition<'packet_loss'> = {
  kind: 'packet_loss',
  doc: `Drops each packet independently with this probability, in addition to the link's own
    loss. TCP retransmits after a round trip plus 200 ms, with exponential backoff.`,
  demands: () => 'nothing',
  begins: ({ stretch, loss }) =>
    `${Math.round(loss * 10_000) / 100}% of packets ${stretchText(stretch)} are lost`,
  ends: ({ stretch }) => `packet loss ${stretchText(stretch)} ends`,
  apply: (world, { stretch, loss }) =>
    degrade(world, stretch, { delay: null, factor: 1, loss, bitsPerSecond: null }),
};
