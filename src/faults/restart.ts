import type { FaultDefinition } from './definition.ts';
import { processRefusal } from './refusals.ts';
import { verb } from './words.ts';
import { programsOf } from './world.ts';

export const restart: FaultDefinition<'restart'> = {
  kind: 'restart',
  doc: `Restarts processes. Postgres does a fast shutdown (sessions end, standbys receive all
    WAL) and starts in the same role. Patroni releases the leader key and restarts with its
    Postgres. Other processes restart immediately. With \`postgresql\`, the server starts with
    those settings.`,
  refusal(fault) {
    if (fault.for !== null) return 'restart ends when the process is back; remove `for`';
    return processRefusal(fault.targets);
  },
  targetsProcesses: true,
  demands: () => 'nothing',
  begins: ({ targets }) => verb(targets, 'is restarted', 'are restarted'),
  ends: ({ targets }) => verb(targets, 'has been restarted', 'have been restarted'),
  apply(world, { targets, settings }) {
    for (const target of targets) {
      if (target.kind !== 'server' || settings === undefined) continue;
      world.instance(target.server).parameters.pending = settings;
    }
    for (const program of programsOf(world, targets)) {
      if (program.restart) program.restart();
      else {
        program.crash();
        program.start();
      }
    }
    return null;
  },
};
