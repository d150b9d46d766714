/** Postgres servers, and plain streaming replication between them. */
import { findSetting } from '../../../src/postgres/guc/settings.ts';
import type { Server } from '../../../src/scenario/model.ts';
import { type Command, SUBNET } from '../lab/protocol.ts';
import { confLines, inOwnUnits, type Settings } from './settings.ts';
import type { Site } from './site.ts';

/** The settings that decide a failover under a light load. None is a command or a path. */
export const REHEARSED_SETTINGS = `synchronous_commit synchronous_standby_names wal_level
  wal_sender_timeout wal_receiver_timeout wal_receiver_status_interval wal_retrieve_retry_interval
  wal_log_hints full_page_writes wal_keep_size max_slot_wal_keep_size wal_writer_delay
  max_wal_senders max_replication_slots max_connections hot_standby_feedback restart_after_crash
  recovery_min_apply_delay checkpoint_timeout statement_timeout tcp_user_timeout
  tcp_keepalives_idle tcp_keepalives_interval tcp_keepalives_count`.split(/\s+/);

export const HBA = ['all', 'replication'].map((each) => `host ${each} all ${SUBNET}.0/24 trust`);

/** The socket's path is relative to the data directory, so that it survives a copy or a rewind. */
export const LAB_SETTINGS = { unix_socket_directories: '../socket', shared_buffers: '16MB' };

/** Leaves out synchronous_standby_names, which would block the setup's own commits. */
export function parametersOf({ settings, version }: Server): Settings {
  const facts = REHEARSED_SETTINGS.flatMap((name) => findSetting(name, version) ?? []);
  const { synchronous_standby_names: _, ...parameters } = inOwnUnits(facts, settings);
  return { ...parameters, ...LAB_SETTINGS };
}

export const pgCtl = (host: string, ...words: string[]): Command => ({
  host,
  words: ['pg_ctl', '--timeout=600', ...words],
});

export function initdb(site: Site, host: string): void {
  const checksums = site.primary.settings.data_checksums ? ['--data-checksums'] : [];
  site.run({ host, words: ['initdb', '--no-sync', '--auth=trust', '-E', 'UTF8', ...checksums] });
  site.append(host, 'data/pg_hba.conf', HBA);
}

/** Starts a Postgres that the host's service manager looks after. */
export function startPostgres(site: Site, name: string, host: string, settings: Settings): void {
  site.append(host, 'data/postgresql.conf', confLines({ listen_addresses: '*', ...settings }));
  const restart = pgCtl(host, 'restart');
  site.start({ name, host, isPostgres: true, start: pgCtl(host, 'start'), restart });
  site.await(host);
}

export function awaitStreaming(site: Site, { host }: Server): void {
  site.await(host, "SELECT status = 'streaming' FROM pg_stat_wal_receiver");
}

export function setStandbyNames(site: Site): void {
  for (const { host, settings } of site.servers) {
    const { synchronous_standby_names } = settings;
    site.append(host, 'data/postgresql.conf', confLines({ synchronous_standby_names }));
    site.run(pgCtl(host, 'reload'));
  }
}

export function addPlainServers(site: Site): void {
  for (const [index, server] of site.servers.entries()) {
    const { name, host, standbyOf, applicationName, slot } = server;
    if (standbyOf === null) initdb(site, host);
    else {
      const { address } = site.host(site.server(standbyOf).host);
      const source = `--dbname=host=${address} application_name=${applicationName}`;
      const slots = slot ? ['--create-slot', `--slot=standby_${index}`] : [];
      site.run({ host, words: ['pg_basebackup', '-RD', 'data', '-c', 'fast', source, ...slots] });
      // The copy has the slot's name of its upstream.
      if (!slot) site.append(host, 'data/postgresql.auto.conf', ["primary_slot_name = ''"]);
    }
    startPostgres(site, name, host, parametersOf(server));
    if (standbyOf !== null) awaitStreaming(site, server);
  }
  setStandbyNames(site);
}
