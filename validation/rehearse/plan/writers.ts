import {
  MILLISECOND,
  type Nanoseconds,
  Random,
  SECOND,
  toSeconds,
} from '../../../src/kernel/index.ts';
import { toDistribution } from '../../../src/scenario/duration-spec.ts';
import type { ClientGroup } from '../../../src/scenario/workload-model.ts';
import type { WriterPlan } from '../lab/protocol.ts';
import { addressesOf } from './addresses.ts';
import { required, type Site } from './site.ts';

export const WRITE_INTERVAL_SECONDS = 0.2;

export function writerOf(site: Site, group: ClientGroup): WriterPlan {
  const [host] = site.hostsOf([{ kind: 'clients', group: group.name }]);
  const random = new Random(`${site.scenario.seed}/${group.name}`);
  const pause = toDistribution(group.reconnect);
  return {
    host: required(host, `host of ${group.name}`),
    conninfo: conninfoOf(site, group),
    interval: WRITE_INTERVAL_SECONDS,
    socketTimeout: toSeconds(group.socketTimeout),
    loginTimeout: toSeconds(group.loginTimeout),
    pauses: Array.from({ length: 100 }, () => toSeconds(pause.draw(random))),
  };
}

function conninfoOf(site: Site, { connect, connectTimeout, socket }: ClientGroup): string {
  const addresses = addressesOf(site, connect);
  const own = connect.kind === 'hosts' ? connect : undefined;
  const count = (time: Nanoseconds | undefined, unit = SECOND) => time && Math.ceil(time / unit);
  const parameters = {
    host: addresses.map(({ address }) => address).join(','),
    port: addresses.map(({ port }) => port).join(','),
    user: 'app',
    dbname: 'postgres',
    sslmode: 'disable',
    target_session_attrs: own?.target_session_attrs,
    connect_timeout: count(own?.connect_timeout ?? connectTimeout),
    tcp_user_timeout: count(own?.tcp_user_timeout ?? socket?.userTimeout, MILLISECOND),
    keepalives: own && Number(own.keepalives),
    keepalives_idle: count(own?.keepalives_idle ?? socket?.keepaliveIdle),
    keepalives_interval: count(own?.keepalives_interval ?? socket?.keepaliveInterval),
    keepalives_count: own?.keepalives_count ?? socket?.keepaliveCount,
  };
  return Object.entries(parameters)
    .flatMap(([name, value]) => (value === undefined ? [] : `${name}=${value}`))
    .join(' ');
}
