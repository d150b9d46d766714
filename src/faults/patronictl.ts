import type { PatronictlCommand } from '../ha/patroni/patronictl.ts';
import type { FaultDefinition } from './definition.ts';
import { durationText } from './words.ts';

export const patronictl: FaultDefinition<'patronictl'> = {
  kind: 'patronictl',
  doc: `Runs a patronictl command: pause (with \`for\`, resume after that time), resume,
    failover to a server, restart, reinit, or a scheduled switchover.`,
  refusal({ given, for: duration }) {
    const mayEnd = duration === null || given.command === 'pause';
    return mayEnd ? null : `patronictl ${given.command} cannot be undone; remove \`for\``;
  },
  begins: ({ given }) => `an operator runs patronictl ${wordsOf(given)}`,
  ends: () => 'an operator runs patronictl resume',
  apply(world, { given }) {
    world.patronictl(given);
    return given.command === 'pause' ? () => world.patronictl({ command: 'resume' }) : null;
  },
};

function wordsOf(given: PatronictlCommand): string {
  if (given.command === 'switchover') {
    const { candidate, scheduledAt } = given;
    const to = candidate === null ? '' : ` --candidate ${candidate}`;
    const later = scheduledAt === null ? '' : ` --scheduled ${durationText(scheduledAt)}`;
    return `switchover${to}${later}`;
  }
  if (given.command === 'failover') return `failover --candidate ${given.candidate}`;
  return 'member' in given ? `${given.command} ${given.member}` : given.command;
}
