import { z } from 'zod';
import type { FaultWorld } from '../../../faults/world.ts';
import { formatDuration } from '../../../kernel/format.ts';
import { MILLISECOND, type Process, SECOND } from '../../../kernel/index.ts';
import type { Instance } from '../../../replication/instance.ts';
import { targetName } from '../../../scenario/schema/faults.ts';
import { optional, section, throughput } from '../../../scenario/schema/values.ts';
import { managerOf } from '../../managers/catalog.ts';
import type { FaultDefinition } from '../definition.ts';

const schema = z
  .union([
    targetName,
    section('restore', {
      target: targetName.describe('the server to restore'),
      rate: optional(
        throughput,
        'how fast the files are copied; default 100 million bytes per second',
      ),
    }),
  ])
  .describe('restores a server from its last snapshot');

export interface Restore {
  readonly server: string;
  /** Null uses the default rate. */
  readonly bytesPerSecond: number | null;
}

/** The default copy rate between two volumes. */
const BYTES_PER_SECOND = 100e6;

export const restore: FaultDefinition<'restore', typeof schema, Restore> = {
  kind: 'restore',
  doc: `Restores a server from the last \`snapshot\` of its volume. The files are copied at
    \`rate\` (default 100 MB/s). The server then starts with recovery.signal, replays the WAL in
    the snapshot and, with a restore_command, in the archive, and becomes a primary on a new
    timeline. Later commits are lost.`,
  schema,
  resolve(given, { targets, path }) {
    const { target, rate } = typeof given === 'string' ? { target: given } : given;
    const server = targets.server(path, target);
    return server === null ? null : { server, bytesPerSecond: rate ?? null };
  },
  dataDirectory: ({ server }) => server,
  refusal({ server, for: duration }, scenario) {
    const why = managerOf(scenario).manager?.restoreRefusal;
    if (why !== undefined && !scenario.servers.get(server)!.isUnmanaged) return why;
    return duration === null ? null : 'restore ends when the server is back; remove `for`';
  },
  begins: ({ server }) => `an operator restores ${server} from its last snapshot`,
  apply(world, fault) {
    const note = (what: string) => world.sim.trace.note('fault', `${fault.server}: ${what}`);
    world.sim.spawn(restoreFiles(world, fault, note));
    return null;
  },
};

function* restoreFiles(
  { sim, instance: find }: FaultWorld,
  { server: name, bytesPerSecond }: Restore,
  note: (what: string) => void,
): Process {
  const instance = find(name);
  const { server, data } = instance;
  const { lastSnapshot } = data;
  if (lastSnapshot === null) return note('there is no snapshot to restore');
  if (server.isRunning) return note('restore skipped because the server is running');
  if (!data.isEmpty) data.remove();
  const time = (lastSnapshot.bytes / (bytesPerSecond ?? BYTES_PER_SECOND)) * SECOND;
  yield sim.hold(Math.round(time));
  if (!data.isEmpty) return note('restore failed because the data directory was rebuilt meanwhile');
  if (!server.host.disk.allocate(lastSnapshot.bytes)) return note('no space left for the copy');
  data.place(lastSnapshot);
  const unit = time < SECOND ? MILLISECOND : SECOND;
  note(`files restored after ${formatDuration(Math.round(time / unit) * unit)}`);
  data.restoringFrom = lastSnapshot.takenAt;
  yield* recover(instance);
  data.restoringFrom = null;
}

/** Runs archive recovery to the end of WAL, then promotes. */
function* recover(instance: Instance): Generator<undefined, void, undefined> {
  instance.start('standby', null);
  while (instance.server.state === 'starting') yield instance.changed.wait();
  instance.promote();
  while (instance.promoting) yield instance.changed.wait();
}
