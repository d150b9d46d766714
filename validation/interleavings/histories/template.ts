/** The small data directory of which every server in a history is a copy. */
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { PostgresMissing } from '../../../scripts/shared/real-postgres.ts';
import { NEEDS_VERSION } from '../real-cluster.ts';
import { SETTINGS } from './history.ts';
import { RealServer } from './real-server.ts';

/** These make a server cheap, and keep its timers from firing during a history. */
const RECORDER_SETTINGS: Readonly<Record<string, string>> = {
  bgwriter_delay: '10s',
  checkpoint_completion_target: '0',
  fsync: 'off',
  io_method: 'sync',
  jit: 'off',
  listen_addresses: '',
  max_connections: '30',
  max_logical_replication_workers: '0',
  shared_buffers: '8MB',
  wal_init_zero: 'off',
  wal_recycle: 'off',
  wal_retrieve_retry_interval: '1h',
  wal_writer_flush_after: '0',
};

const SHRINK = [
  'ALTER DATABASE template0 IS_TEMPLATE false',
  'DROP DATABASE template0',
  'DROP DATABASE postgres',
  'DROP SCHEMA information_schema CASCADE',
  'DELETE FROM pg_description',
  'VACUUM FULL',
  'VACUUM FREEZE',
];

export async function createTemplate(folder: string): Promise<RealServer> {
  const server = new RealServer(folder);
  await server.run('initdb', '-Upostgres', '-Atrust', '-EUTF8', '--no-sync', '--wal-segsize=1');
  if (readFileSync(join(server.data, 'PG_VERSION'), 'utf8').trim() !== '18')
    throw new PostgresMissing(NEEDS_VERSION);
  rmSync(join(server.data, 'postgresql.conf'));
  for (const [name, value] of Object.entries({ ...SETTINGS, ...RECORDER_SETTINGS }))
    server.append('postgresql.conf', `${name} = '${value}'\n`);

  server.start();
  let monitor = await server.connectMonitor();
  for (; monitor === null; monitor = await server.connectMonitor()) {
    if (!server.isRunning) throw new Error(server.log);
    await sleep(10);
  }
  for (const sql of SHRINK) await monitor.execute(sql);
  const lastOld = await monitor.readValue<string>('SELECT pg_walfile_name(pg_switch_wal() - 1)');
  server.signal('SIGINT');
  await server.exited;

  const wal = join(server.data, 'pg_wal');
  for (const name of readdirSync(wal)) if (name <= lastOld) rmSync(join(wal, name));
  return server;
}
