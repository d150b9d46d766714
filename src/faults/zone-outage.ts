import type { FaultDefinition } from './definition.ts';
import { switchOff } from './power-off.ts';
import { verb } from './words.ts';

export const zoneOutage: FaultDefinition<'zone_outage'> = {
  kind: 'zone_outage',
  doc: `Cuts power to all hosts in the given zones at once, including clients and proxies. With
    \`for\`, all of them boot after that time.`,
  refusal: ({ targets }) =>
    targets.every(({ kind }) => kind === 'zone') ? null : 'zone_outage can only target zones',
  demands: () => 'nothing',
  begins: ({ targets }) => verb(targets, 'has an outage', 'have an outage'),
  ends: ({ targets }) => verb(targets, 'is back', 'are back'),
  apply: (world, { targets }) => switchOff(world, targets),
};
