import type { FaultDefinition } from './definition.ts';
import { unbuilt } from './refusals.ts';
import { durationText, namesOf } from './words.ts';
import { hostsOfAll } from './world.ts';

export const clockJump: FaultDefinition<'clock_jump'> = {
  kind: 'clock_jump',
  doc: `Steps the wall clocks of the target hosts forward, or back if negative, as ntpdate or
    resuming a VM snapshot does. This affects everything timed by the wall clock: Patroni's loop
    and lease estimate, replication timeouts, standby query delays, recovery_min_apply_delay and
    checkpoint scheduling. With \`for\`, the clock is then corrected.`,
  refusal: ({ targets }) => unbuilt(targets),
  begins: ({ targets, by }) =>
    `the clock of ${namesOf(targets)} jumps ${way(by)} by ${durationText(Math.abs(by))}`,
  ends: ({ targets }) => `the clock of ${namesOf(targets)} is corrected`,
  apply(world, { targets, by }) {
    const clocks = hostsOfAll(world, targets).map(({ clock }) => clock);
    for (const clock of clocks) clock.step(by);
    return () => {
      for (const clock of clocks) clock.step(-by);
    };
  },
};

const way = (by: number) => (by < 0 ? 'back' : 'forward');
