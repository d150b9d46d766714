import type { FaultDefinition } from './definition.ts';

export const switchover: FaultDefinition<'switchover'> = {
  kind: 'switchover',
  doc: `Requests a planned switchover (\`patronictl switchover\`, \`kubectl cnpg promote\`, or
    a reboot with failover). The primary, or the server named in \`from\`, hands over to \`to\` or
    to the best candidate.`,
  refusal: (fault) => (fault.for === null ? null : 'a switchover cannot be undone; remove `for`'),
  demands: () => 'nothing',
  begins({ from, to }) {
    const roles = `${from === null ? '' : ` from ${from}`}${to === null ? '' : ` to ${to}`}`;
    return `an operator requests a switchover${roles}`;
  },
  ends: () => 'the switchover has been requested',
  apply(world, { from, to }) {
    world.patronictl({ command: 'switchover', leader: from, candidate: to, scheduledAt: null });
    return null;
  },
};
