import type { FaultDefinition } from './definition.ts';

export const agentCheck: FaultDefinition<'agent_check'> = {
  kind: 'agent_check',
  doc: `Changes what a server's agent reports to HAProxy's agent check: \`drain\` or \`maint\`
    before maintenance, \`down\`, \`50%\`, \`maxconn:20\`. With \`for\`, the agent then returns to
    its previous reply; any state that this reply does not mention stays changed.`,
  begins: ({ server, says }) => `the HAProxy agent on ${server} starts reporting ${says}`,
  ends: ({ server }) => `the HAProxy agent on ${server} returns to its previous reply`,
  apply: (world, { server, says }) => world.haproxyAgent(server)?.order(says) ?? null,
};
