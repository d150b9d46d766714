/** Patroni with etcd. */
import type { Patroni } from '../../../src/components/managers/patroni/resolve.ts';
import { PATRONI_FACTS, PATRONI_OF_POSTGRESQL } from '../../../src/ha/patroni-settings.ts';
import { ETCD_FACTS } from '../../../src/ha/stores/etcd.ts';
import type { Server } from '../../../src/scenario/model.ts';
import { type Command, POSTGRES_PORT } from '../lab/protocol.ts';
import { awaitStreaming, HBA, parametersOf } from './postgres.ts';
import { inOwnUnits } from './settings.ts';
import { OPERATOR, required, type Site, type Switchover } from './site.ts';

export const REST_PORT = 8008;
const SCOPE = 'lab';

export function addPatroni(site: Site, patroni: Patroni): Switchover {
  const { installed, primary } = site;
  const common = { scope: SCOPE, etcd3: { hosts: addEtcd(site) } };
  const file = site.append(OPERATOR, 'patronictl.yml', [JSON.stringify(common)]);
  const patronictl = (command: string, ...words: string[]): Command => ({
    host: OPERATOR,
    words: [...installed.wordsOf('patronictl'), '-c', file, command, SCOPE, ...words, '--force'],
  });
  const { synchronous_mode: mode, synchronous_node_count: wanted } = patroni.settings;
  let eligible = 0;
  for (const server of site.servers) {
    const { name, host, tags } = server;
    const configuration = { ...common, ...configurationOf(site, patroni, server) };
    const path = site.append(host, 'patroni.yml', [JSON.stringify(configuration)]);
    const start = { host, words: [...installed.wordsOf('patroni'), path] };
    site.start({ name, host, isPostgres: true, start: null, restart: patronictl('restart', name) });
    site.start({ name: `${name}.patroni`, host, start, restart: 'SIGTERM' });
    if (server === primary) {
      site.await(host, "SELECT true FROM pg_roles WHERE rolname = 'replicator'");
      continue;
    }
    awaitStreaming(site, server);
    if (mode === 'off' || tags.nosync || server.standbyOf !== primary.name) continue;
    // The first standbys become the synchronous ones, as in the model.
    eligible++;
    const count = mode === 'quorum' ? eligible : Math.min(eligible, wanted);
    site.await(
      primary.host,
      `SELECT count(*) >= ${count} FROM pg_stat_replication WHERE sync_state <> 'async'`,
    );
  }
  return (from, to) => {
    const roles = [...(from ? ['--leader', from] : []), ...(to ? ['--candidate', to] : [])];
    return { kind: 'run', command: patronictl('switchover', ...roles) };
  };
}

/** Returns the addresses for clients. Members may share a host, so each has its own ports. */
function addEtcd(site: Site): string[] {
  const store = required(site.scenario.store, 'DCS');
  const members = store.members.map(({ name, host }, index) => {
    const at = (port: number) => `${site.host(host).address}:${port + 10 * index}`;
    return { name, host, client: at(2379), peer: `http://${at(2380)}` };
  });
  for (const { name, host, client, peer } of members) {
    const options = {
      name,
      'listen-client-urls': `http://${client}`,
      'advertise-client-urls': `http://${client}`,
      'listen-peer-urls': peer,
      'initial-advertise-peer-urls': peer,
      'initial-cluster': members.map((each) => `${each.name}=${each.peer}`).join(','),
      ...inOwnUnits(ETCD_FACTS, store.settings),
    };
    const flags = Object.entries(options).map(([key, value]) => `--${key}=${value}`);
    const words = [site.installed.pathOf('etcd'), ...flags];
    site.daemon(`etcd.${name}`, { host, words, environment: { GOMAXPROCS: '1' } });
  }
  return members.map(({ client }) => client);
}

function configurationOf(site: Site, { settings }: Patroni, server: Server): object {
  const { address, home } = site.host(server.host);
  const { recovery_min_apply_delay, ...parameters } = parametersOf(server);
  const { synchronous_standby_names } = server.settings;
  const nested = PATRONI_FACTS.filter(({ name }) => PATRONI_OF_POSTGRESQL.includes(name));
  const { failover_priority, nofailover, ...tags } = server.tags;
  return {
    name: server.name,
    // The only watchdog device is that of the machine on which the lab runs.
    watchdog: { mode: 'off' },
    restapi: { listen: `${address}:${REST_PORT}`, connect_address: `${address}:${REST_PORT}` },
    tags: { ...tags, ...(nofailover ? { nofailover } : { failover_priority }) },
    bootstrap: {
      initdb: server.settings.data_checksums ? ['data-checksums'] : [],
      pg_hba: HBA,
      dcs: {
        ...inOwnUnits(PATRONI_FACTS, settings),
        // Patroni 3.0.2 drops synchronous_standby_names if the mode is any string, even 'off'.
        ...(settings.synchronous_mode === 'off' && { synchronous_mode: false }),
        postgresql: { ...inOwnUnits(nested, settings), parameters },
      },
    },
    postgresql: {
      listen: `0.0.0.0:${POSTGRES_PORT}`,
      connect_address: `${address}:${POSTGRES_PORT}`,
      data_dir: `${home}/data`,
      basebackup: { checkpoint: 'fast' },
      // Patroni's bootstrap commits locally, so it does not wait for these standbys.
      parameters: {
        ...parameters,
        ...(synchronous_standby_names && { synchronous_standby_names }),
      },
      recovery_conf: recovery_min_apply_delay ? { recovery_min_apply_delay } : {},
      authentication: {
        superuser: { username: 'postgres' },
        replication: { username: 'replicator' },
      },
    },
  };
}
