/** The mistakes of a real application, which `pgherd serve` infers from its behaviour. */

import type { Cause, Incident } from './cause.ts';

/** Only the application's own code can remove these, so none has an edit. */
export function listApplicationCauses({ application }: Incident): Cause[] {
  if (application === undefined) return [];
  const advice = { edit: [], price: null };
  return [
    {
      name: 'application-unhandled-error',
      applies: application.endedAfterError,
      harms: ['stranded clients'],
      why: 'the process ended right after an error or a broken connection',
      title: 'handling the errors of every connection, also of idle ones in a pool, and retrying',
      ...advice,
    },
    {
      name: 'application-read-only-connection',
      applies: application.keptReadOnlyConnection,
      harms: ['stranded clients'],
      why: 'the application keeps a connection on which its writes fail with 25006',
      title: 'closing a connection after that error, so that the next one finds the primary',
      ...advice,
    },
    {
      name: 'application-no-reconnect',
      applies: application.stoppedConnecting,
      harms: ['stranded clients'],
      why:
        'the latest requests fail without a new database error, as when connections leak or ' +
        'stay closed',
      title: 'releasing every connection after an error, and replacing those that are broken',
      ...advice,
    },
    {
      name: 'application-stopped-listening',
      applies: application.stoppedListening,
      harms: ['stranded clients'],
      why: application.keptSilentListener
        ? "the application has not noticed that its listener's idle connection is dead"
        : 'the application no longer gets its notifications',
      title: application.keptSilentListener
        ? 'TCP keepalives or a heartbeat query, and LISTEN on a new connection when they fail'
        : 'sending LISTEN again on each new connection, and then looking for missed work',
      ...advice,
    },
    {
      name: 'application-stopped-worker',
      applies: application.stoppedWorker && !application.stoppedListening,
      harms: ['wrong answers'],
      why: 'the application accepts requests, but the worker that finishes them has not resumed',
      title: 'a worker loop that survives errors and replaces its connection',
      ...advice,
    },
    {
      name: 'application-dropped-work',
      applies: application.droppedWork,
      harms: ['wrong answers'],
      why: 'the application reports success, although a write has failed and is not repeated',
      title: 'reporting the error, or retrying the whole transaction',
      ...advice,
    },
    {
      name: 'application-half-written',
      applies: application.wroteHalf,
      harms: ['wrong answers'],
      why: 'the application commits rows that belong together in separate transactions',
      title: 'writing them in one transaction',
      ...advice,
    },
    {
      name: 'application-unlogged-table',
      applies: application.usedUnloggedTable,
      harms: ['wrong answers'],
      why: 'the requests are stored only in unlogged tables, which a crash or a failover empties',
      title: 'ALTER TABLE ... SET LOGGED',
      ...advice,
    },
    {
      name: 'application-stale-read',
      applies: application.readStaleReplica,
      harms: ['wrong answers'],
      why: 'the application expects a replica to have the latest writes',
      title: 'reading from the primary after a write, or waiting until the replica has replayed it',
      ...advice,
    },
  ];
}
