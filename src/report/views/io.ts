/**
 * pg_stat_io. The model tells only the checkpointer's and the background writer's I/O apart, so one
 * row holds the sum over all other backend types and contexts.
 */
import { PAGE_BYTES } from '../../postgres/buffers/page.ts';
import type { Server } from '../../postgres/server.ts';
import { ofServers, type View } from './view.ts';

const NAME = 'pg_stat_io';
const DOC = 'pages read, written, extended and hit, by backend type (version 16 and later)';
const FIRST_VERSION = 16;
const KEYS = ['backend_type', 'object', 'context'];

/** Page counts. A missing one does not apply to the backend type. */
interface Io {
  readonly keys: readonly string[];
  readonly reads?: number;
  readonly writes: number;
  readonly extensions?: number;
  readonly hits?: number;
}

function ioOf({ storage: { pool, written } }: Server): Io[] {
  const { reads, extensions, hits } = pool;
  return [
    { keys: ['(all others)', 'relation', ''], reads, writes: written.backend, extensions, hits },
    { keys: ['background writer', 'relation', 'normal'], writes: written.bgwriter },
    { keys: ['checkpointer', 'relation', 'normal'], writes: written.checkpointer },
  ];
}

const count = (pages: number | undefined) => String(pages ?? '');
const bytes = (pages: number | undefined) => count(pages && pages * PAGE_BYTES);

const inPages = ofServers(
  NAME,
  DOC,
  [...KEYS, 'reads', 'writes', 'extends', 'op_bytes', 'hits'],
  ({ server }) =>
    ioOf(server).map(({ keys, reads, writes, extensions, hits }) => [
      ...keys,
      ...[reads, writes, extensions, PAGE_BYTES, hits].map(count),
    ]),
);

/** From 18 on, `reads` and `extends` count requests of several pages, which the model does not. */
const inBytes = ofServers(
  NAME,
  DOC,
  [...KEYS, 'read_bytes', 'writes', 'write_bytes', 'extend_bytes', 'hits'],
  ({ server }) =>
    ioOf(server).map(({ keys, reads, writes, extensions, hits }) => [
      ...keys,
      ...[bytes(reads), count(writes), bytes(writes), bytes(extensions), count(hits)],
    ]),
);

export const pgStatIo: View = {
  name: NAME,
  doc: DOC,
  look(world) {
    const { postgresVersion: version } = world.observed;
    if (version >= FIRST_VERSION) return (version >= 18 ? inBytes : inPages).look(world);
    const fix = `set postgresql.version of the servers to ${FIRST_VERSION} or later`;
    return [{ title: `${NAME} does not exist in PostgreSQL ${version}; ${fix}`, rows: [] }];
  },
};
