import type { FaultDefinition } from './definition.ts';
import { unbuilt } from './refusals.ts';
import { verb } from './words.ts';
import { hostsOfAll, programsOf } from './world.ts';

/** SIGSTOP for processes. For hosts it pauses the virtual machine, including its kernel. */
export const pause: FaultDefinition<'pause'> = {
  kind: 'pause',
  doc: `Freezes processes; their kernel still answers SYNs and acknowledges data. Given a host,
    zone or client group, freezes whole virtual machines, which then answer nothing. On resume,
    any timeouts that passed in the meantime expire.`,
  refusal: ({ targets }) => unbuilt(targets),
  targetsProcesses: true,
  demands: () => 'outside fencing',
  begins: ({ targets }) => verb(targets, 'is paused', 'are paused'),
  ends: ({ targets }) => verb(targets, 'resumes', 'resume'),
  apply(world, { targets }) {
    const { overlaps } = world;
    const programs = programsOf(world, targets);
    const machines = hostsOfAll(
      world,
      targets.filter((target) => world.programOf(target) === null),
    );
    for (const program of programs) {
      if (overlaps.enter('paused', program)) program.host.pause(program.group);
    }
    for (const host of machines) if (overlaps.enter('paused', host)) host.pause();
    return () => {
      for (const program of programs) {
        if (overlaps.leave('paused', program)) program.host.resume(program.group);
      }
      for (const host of machines) if (overlaps.leave('paused', host)) host.resume();
    };
  },
};
