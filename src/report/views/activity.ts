import { sessionName } from '../../measure/observed.ts';
import type { Backend } from '../../postgres/backend.ts';
import { LOCK_MODE_NAMES } from '../../postgres/locking/lock-modes.ts';
import type { Lock, LockOwner } from '../../postgres/locking/lock-table.ts';
import { partsOfRowId } from '../../postgres/locking/row-locks.ts';
import type { Server } from '../../postgres/server.ts';
import { CLIENT_READ, CLIENT_READ_IN_TRANSACTION, CPU } from '../../postgres/waits.ts';
import type { World } from '../../scenario/build/world.ts';
import { interval, ofServers } from './view.ts';

export const pgStatActivity = ofServers(
  'pg_stat_activity',
  'the state of each client backend, oldest transaction first',
  [
    ...['pid', 'application_name', 'state', 'wait_event_type', 'wait_event'],
    ...['now() - xact_start', 'backend_xid', 'backend_xmin'],
  ],
  ({ server }, world) =>
    [...server.backends]
      .sort((a, b) => ageOf(b, world) - ageOf(a, world) || a.process - b.process)
      .map((backend) => {
        const { wait, transaction, proc } = backend;
        const [type = '', event = ''] = wait.is(CPU) ? [] : wait.name.split('.');
        const age = ageOf(backend, world);
        const ids = [proc.entry.xid, proc.entry.xmin].map((id) => (id > 0 ? String(id) : ''));
        const client = sessionName(world.observed.groups, transaction.session);
        const time = age < 0 ? '' : interval(age);
        return [String(backend.process), client, stateOf(backend), type, event, time, ...ids];
      }),
);

function stateOf({ wait, transaction }: Backend): string {
  if (wait.is(CLIENT_READ)) return 'idle';
  if (!wait.is(CLIENT_READ_IN_TRANSACTION)) return 'active';
  return transaction.isAborted ? 'idle in transaction (aborted)' : 'idle in transaction';
}

/** Returns the age of the backend's transaction, or -1 if it is idle. */
function ageOf(backend: Backend, { sim }: World): number {
  return backend.wait.is(CLIENT_READ) ? -1 : sim.now - backend.transaction.startedAt;
}

export const pgLocks = ofServers(
  'pg_locks',
  'locks that a session is waiting for, and their holders',
  ['locktype', 'relation', 'pid', 'application_name', 'mode', 'granted'],
  ({ server }, world) => {
    const backends = new Map([...server.backends].map((backend) => [backend.owner, backend]));
    const awaited = new Set([...server.locks.owners].flatMap(({ waitLock }) => waitLock ?? []));
    const rowOf = (lock: Lock, owner: LockOwner, mode: number, granted: 't' | 'f') => {
      const backend = backends.get(owner);
      const session = backend?.transaction.session ?? -1;
      const name = backend ? sessionName(world.observed.groups, session) : 'background process';
      const pid = String(backend?.process ?? '');
      return [lock.kind, relationOf(lock, server), pid, name, LOCK_MODE_NAMES[mode]!, granted];
    };
    return [...awaited].flatMap((lock) => [
      ...[...lock.holders].flatMap(([owner, mask]) =>
        LOCK_MODE_NAMES.flatMap((_, mode) =>
          (mask & (1 << mode)) === 0 ? [] : [rowOf(lock, owner, mode, 't')],
        ),
      ),
      ...lock.queue.map((owner) => rowOf(lock, owner, owner.waitMode, 'f')),
    ]);
  },
);

function relationOf({ kind, id }: Lock, { storage }: Server): string {
  if (kind !== 'relation' && kind !== 'tuple') return '';
  const relation = kind === 'tuple' ? partsOfRowId(id).relation : id;
  return storage.tables[relation]?.definition.name ?? '';
}
