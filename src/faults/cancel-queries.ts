import type { FaultDefinition } from './definition.ts';
import { namesOf } from './words.ts';

/** `SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE ...`, once. */
export const cancelQueries: FaultDefinition<'cancel_queries'> = {
  kind: 'cancel_queries',
  doc: `Cancels a server's running statements, or only those in one wait event (\`waiting_for:
    SyncRep\`). A statement fails with 57014. A COMMIT that is waiting for standbys instead
    returns with a warning: it is committed locally but may not be replicated.`,
  refusal({ targets, for: duration }) {
    if (duration !== null) return 'cancel_queries is instantaneous; remove `for`';
    return targets.every(({ kind }) => kind === 'server')
      ? null
      : 'cancel_queries can only target servers';
  },
  begins({ targets, waitingFor }) {
    const which = waitingFor === null ? '' : ` that are waiting for ${waitingFor}`;
    return `an operator cancels the queries on ${namesOf(targets)}${which}`;
  },
  ends: ({ targets }) => `the queries on ${namesOf(targets)} have been cancelled`,
  apply(world, { targets, waitingFor }) {
    for (const target of targets) {
      if (target.kind !== 'server') continue;
      for (const backend of [...world.instance(target.server).server.backends]) {
        const [, event] = backend.wait.name.split('.');
        if (waitingFor === null || event === waitingFor) backend.cancel();
      }
    }
    return null;
  },
};
