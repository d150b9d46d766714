import type { FaultDefinition } from './definition.ts';
import { unbuilt } from './refusals.ts';
import { namesOf } from './words.ts';
import { hostsOfAll } from './world.ts';

export const clockDrift: FaultDefinition<'clock_drift'> = {
  kind: 'clock_drift',
  doc: `Makes the wall clocks of the target hosts gain \`ppm\` microseconds per second, or lose
    them if negative. An uncorrected clock drifts by 10 to 100 ppm. With \`for\`, the drift then
    stops and the offset remains.`,
  refusal: ({ targets }) => unbuilt(targets),
  begins: ({ targets, ppm }) =>
    `the clock of ${namesOf(targets)} ${ppm < 0 ? 'loses' : 'gains'} ${Math.abs(ppm)} us per ` +
    'second',
  ends: ({ targets }) => `the clock of ${namesOf(targets)} stops drifting`,
  apply(world, { targets, ppm }) {
    const clocks = hostsOfAll(world, targets).map(({ clock }) => clock);
    for (const clock of clocks) clock.drift(ppm);
    return () => {
      for (const clock of clocks) clock.drift(-ppm);
    };
  },
};
