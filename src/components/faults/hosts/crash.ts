import type { FaultTarget } from '../../../faults/fault.ts';
import { type FaultWorld, isDown, programsOf } from '../../../faults/world.ts';
import { targetNames } from '../../../scenario/schema/faults.ts';
import type { FaultDefinition, OnTargets } from '../definition.ts';
import { processRefusal } from '../shared/refusals.ts';
import { verb } from '../shared/target-names.ts';

/** SIGKILL: the kernel sends what the process had written and closes its connections. */
export const crash: FaultDefinition<'crash', typeof targetNames, OnTargets> = {
  kind: 'crash',
  doc: `Kills a process, such as Postgres, an HA agent or a proxy. Data already sent is delivered,
    then its connections close. With \`for\`, it restarts after that time, unless its \`supervisor\`
    or its HA manager has started it sooner. Crashing one backend (\`pg1.backend\`, the oldest
    connection) makes the postmaster terminate all others and run crash recovery, unless
    restart_after_crash is off. Crashing an application (\`clients.app\`) fails its running and
    queued requests, and a COMMIT that it has sent has an unknown outcome. Until it restarts, the
    requests that arrive at its \`rate\` fail.`,
  schema: targetNames.describe('kills a process'),
  synonyms: 'kill sigkill kill_9 stop fail down die terminate oom oom_kill pod_kill container_kill',
  resolve: (names, { targets, path }) => ({ targets: targets.read(path, names) }),
  refusal: ({ targets }, scenario) =>
    processRefusal({ targets: targets.filter(({ kind }) => kind !== 'backend') }, scenario),
  targetsProcesses: true,
  isSurvivable: () => true,
  victims: ({ targets }) => targets,
  impacts: ({ targets }) => [{ on: 'process', targets }],
  begins: ({ targets }) => verb(targets, 'crashes', 'crash'),
  ends: describeRestart,
  apply(world, { targets }) {
    const { overlaps } = world;
    const programs = programsOf(world, targets);
    for (const program of programs) {
      overlaps.enter('crashed', program);
      program.crash();
    }
    return () => {
      for (const program of programs) if (overlaps.leave('crashed', program)) program.start();
    };
  },
};

/** Describes the end of a crash. A supervisor or an HA manager may have started targets sooner. */
export function describeRestart({ targets }: OnTargets, world: FaultWorld): string {
  const isStopped = (target: FaultTarget): boolean => programsOf(world, [target]).every(isDown);
  const stopped = targets.filter(isStopped);
  const running = targets.filter((target) => !isStopped(target));
  return [
    ...(stopped.length > 0 ? [verb(stopped, 'is started again', 'are started again')] : []),
    ...(running.length > 0 ? [verb(running, 'is already running', 'are already running')] : []),
  ].join(', and ');
}
