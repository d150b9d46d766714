import { CRASH_LOOP, programsOf } from '../../../faults/world.ts';
import { targetNames } from '../../../scenario/schema/faults.ts';
import type { FaultDefinition, OnTargets } from '../definition.ts';
import { processRefusal } from '../shared/refusals.ts';
import { verb } from '../shared/target-names.ts';
import { crash, describeRestart } from './crash.ts';

export const crashLoop: FaultDefinition<'crash_loop', typeof targetNames, OnTargets> = {
  kind: 'crash_loop',
  doc: `Kills a process that then fails at every start, as with a broken configuration, so that its
    \`supervisor\` cannot bring it back. With \`for\`, it starts after that time. An HA manager
    still restarts its own Postgres, and a host that boots starts all its processes.`,
  schema: targetNames.describe('kills a process, and keeps its supervisor from restarting it'),
  resolve: (names, { targets, path }) => ({ targets: targets.read(path, names) }),
  refusal: processRefusal,
  targetsProcesses: true,
  victims: ({ targets }) => targets,
  impacts: ({ targets }) => [{ on: 'process', targets }],
  begins: ({ targets }) => verb(targets, 'crashes and cannot start', 'crash and cannot start'),
  ends: describeRestart,
  apply(world, fault) {
    const programs = programsOf(world, fault.targets);
    for (const program of programs) world.overlaps.enter(CRASH_LOOP, program);
    const start = crash.apply(world, fault)!;
    return () => {
      for (const program of programs) world.overlaps.leave(CRASH_LOOP, program);
      start();
    };
  },
};
