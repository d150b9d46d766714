/** pg_auto_failover: the monitor, and a keeper on each server. */
import { dirname } from 'node:path';
import type { AutoFailoverSpec } from '../../../src/components/managers/pg-auto-failover.ts';
import { UNRELEASED_SETTINGS } from '../../../src/components/managers/pg-auto-failover-versions.ts';
import { AUTO_FAILOVER_FACTS } from '../../../src/ha/pg-auto-failover/settings.ts';
import { type Command, POSTGRES_PORT } from '../lab/protocol.ts';
import { HBA, parametersOf, pgCtl } from './postgres.ts';
import { confLines, inOwnUnits } from './settings.ts';
import { required, type Site, type Switchover } from './site.ts';

/** pg_autoctl creates and starts the servers, and a reload cannot change these settings. */
export const CHOSEN_BY_AUTOCTL = `unix_socket_directories shared_buffers max_connections wal_level
  wal_log_hints max_wal_senders max_replication_slots data_checksums`.split(/\s+/);

function autoctl(site: Site, host: string, ...words: string[]): Command {
  const socket = `${site.host(host).home}/socket`;
  return {
    host,
    words: [site.installed.pathOf('pg_autoctl'), ...words],
    // Without PG_AUTOCTL_DEBUG, each server takes a quarter of the machine's memory.
    environment: { PG_AUTOCTL_DEBUG: '1', PG_REGRESS_SOCK_DIR: socket, PGHOST: socket },
  };
}

/** Without --hostname, pg_autoctl looks for its own address by connecting to a public one. */
function create(site: Site, host: string, what: string, ...more: string[]): Command {
  const options = [
    `--hostname=${site.host(host).address}`,
    `--pgport=${POSTGRES_PORT}`,
    `--pgctl=${dirname(site.installed.pathOf('postgres'))}/pg_ctl`,
  ];
  return autoctl(site, host, 'create', what, '--auth=trust', '--no-ssl', ...options, ...more);
}

export function addAutoFailover(site: Site, spec: AutoFailoverSpec): Switchover {
  const { monitor } = spec;
  const { network_partition_timeout, number_sync_standbys, ...ofMonitor } = inOwnUnits(
    AUTO_FAILOVER_FACTS.filter(({ name }) => !UNRELEASED_SETTINGS.includes(name)),
    spec.settings,
  );
  const awaitSettled = (count: number) => {
    const sql =
      `SELECT count(*) = ${count} FROM pgautofailover.node WHERE reportedstate = goalstate ` +
      "AND goalstate IN ('single', 'primary', 'secondary')";
    site.await(monitor, sql, 'pg_auto_failover');
  };
  site.run(create(site, monitor, 'monitor'));
  const lines = confLines(ofMonitor).map((line) => `pgautofailover.${line}`);
  site.append(monitor, 'data/postgresql.conf', lines);
  site.daemon('monitor.pg_autoctl', autoctl(site, monitor, 'run'));
  awaitSettled(0);
  for (const [index, server] of site.servers.entries()) {
    const { name, host } = server;
    const { candidatePriority, replicationQuorum } = required(spec.nodes.get(name), name);
    const options = [
      `--name=${name}`,
      `--monitor=postgres://autoctl_node@${site.host(monitor).address}/pg_auto_failover`,
      `--candidate-priority=${candidatePriority}`,
      `--replication-quorum=${replicationQuorum}`,
    ];
    // The keeper starts a server again that has been stopped.
    site.start({ name, host, isPostgres: true, start: null, restart: pgCtl(host, 'stop', '-W') });
    site.start(
      { name: `${name}.pg_autoctl`, host, start: autoctl(site, host, 'run') },
      create(site, host, 'postgres', ...options, '--pg-hba-lan', '--run'),
    );
    awaitSettled(index + 1);
    const own = Object.entries(parametersOf(server)).filter(
      ([key]) => !CHOSEN_BY_AUTOCTL.includes(key),
    );
    site.append(host, 'data/postgresql.conf', confLines(Object.fromEntries(own)));
    site.append(host, 'data/pg_hba.conf', HBA);
    site.run(pgCtl(host, 'reload'));
    const timeout = ['timeout.network_partition_timeout', String(network_partition_timeout)];
    site.run(autoctl(site, host, 'config', 'set', ...timeout));
    site.run(autoctl(site, host, 'reload'));
  }
  if (site.servers.length > 2) {
    const call = `set_formation_number_sync_standbys('default', ${number_sync_standbys})`;
    site.await(monitor, `SELECT pgautofailover.${call}`, 'pg_auto_failover');
  }
  awaitSettled(site.servers.length);
  return (_, to) => {
    const what = to === null ? ['switchover'] : ['promotion', `--name=${to}`];
    return { kind: 'run', command: autoctl(site, monitor, 'perform', ...what) };
  };
}
