import { PGBOUNCER_FACTS } from '../../../src/components/pgbouncer-settings.ts';
import { addressesOf, poolerPort } from './addresses.ts';
import { inOwnUnits } from './settings.ts';
import { required, type Site } from './site.ts';

export const REHEARSED_PGBOUNCER_SETTINGS = `pool_mode default_pool_size min_pool_size
  reserve_pool_size reserve_pool_timeout max_client_conn max_db_connections max_user_connections
  query_wait_timeout server_idle_timeout server_lifetime server_connect_timeout server_login_retry
  server_check_delay server_round_robin server_fast_close client_idle_timeout query_timeout
  idle_transaction_timeout client_login_timeout tcp_user_timeout tcp_keepalive tcp_keepidle
  tcp_keepintvl tcp_keepcnt`.split(/\s+/);

export function addPgbouncers(site: Site): void {
  const facts = PGBOUNCER_FACTS.filter(({ name }) => REHEARSED_PGBOUNCER_SETTINGS.includes(name));
  for (const spec of site.scenario.pgbouncer.values()) {
    const name = `pgbouncer.${spec.name}`;
    const host = required(spec.host, `host of ${name}`);
    const servers = addressesOf(site, spec.target);
    const addresses = servers.map(({ address }) => address).join(',');
    const path = site.append(host, `${name}.ini`, [
      '[databases]',
      `postgres = host=${addresses} port=${servers[0]?.port} user=app`,
      '[pgbouncer]',
      'listen_addr = 0.0.0.0',
      `listen_port = ${poolerPort(site, spec.name)}`,
      'unix_socket_dir =',
      'auth_type = any',
      ...Object.entries(inOwnUnits(facts, spec.settings)).map(
        ([key, value]) => `${key} = ${typeof value === 'boolean' ? Number(value) : value}`,
      ),
    ]);
    site.daemon(name, { host, words: [site.installed.pathOf('pgbouncer'), path] });
  }
}
