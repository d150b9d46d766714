/** The keys of a Compose file that the import reads, and the effects of the others. */
import { type Effect, type GapEffect, harmless } from '../../../unmodelled/effects.ts';
import { KeyTable, whenOn } from '../../../unmodelled/key-table.ts';
import {
  ACCESS,
  ADDRESS,
  FAILOVER,
  FILE,
  LOGGING,
  NAME,
  OF_MANAGER,
  OF_PROXY,
  unlessDefault,
  whenMatching,
} from '../../../unmodelled/tool-rules.ts';
import { classified, group, paths, pathsIn, type UnreadKey } from '../unread-keys.ts';
import type { Service } from './services.ts';

const ANYTHING: GapEffect = { gap: 'anything' };
const DELAY: GapEffect = { gap: 'delay' };
const EXTENSION = harmless('Compose ignores it');

const FILE_READ = paths('services include configs volumes');

const FILE_KEYS = new KeyTable(ANYTHING, [
  [NAME, 'name version'],
  [ADDRESS, 'networks'],
  [ACCESS, 'secrets'],
  [harmless('it describes no container'), 'models'],
  [EXTENSION, 'x-*'],
]);

const SERVICE_READ = paths(`
  image build command entrypoint environment configs ports expose profiles hostname container_name
  networks depends_on scale cpus cpu_count mem_limit restart env_file extends tmpfs healthcheck
  post_start
  volumes: type source target
  deploy: mode replicas placement resources.limits.cpus resources.limits.memory
  deploy.restart_policy: condition max_attempts delay`);

/** A limit on files or processes below 1,024, in JSON. */
const FEW = /(?:^|"(?:nofile|nproc)":(?:\{[^}]*:)?)"?\d{1,3}\b/;

/** Source: compose-spec, spec.md and deploy.md. */
const SERVICE_KEYS = new KeyTable(ANYTHING, [
  [EXTENSION, 'x-*'],
  [NAME, 'annotations label_file labels deploy.labels'],
  [LOGGING, 'attach logging stdin_open tty'],
  [
    ADDRESS,
    `dns dns_opt dns_search domainname external_links extra_hosts links mac_address network_mode
    deploy.endpoint_mode`,
  ],
  [
    ACCESS,
    `cap_add cap_drop cgroup cgroup_parent credential_spec group_add ipc isolation pid privileged
    read_only secrets security_opt use_api_socket user userns_mode uts`,
  ],
  group(FILE, 'volumes_from working_dir\nvolumes: read_only consistency bind volume tmpfs image'),
  [
    harmless('it only says how the container is made or updated'),
    'develop init platform pull_policy runtime deploy.update_config deploy.rollback_config',
  ],
  [
    harmless("a watchdog counts only if Patroni's configuration asks for it, and no other device"),
    'devices device_cgroup_rules gpus models',
  ],
  [harmless('only parallel queries use that memory, and they are not simulated'), 'shm_size'],
  [
    harmless('it matters only while the host is short of CPU time or memory'),
    `cpu_shares cpu_period cpu_rt_* mem_reservation mem_swappiness memswap_limit oom_*
    deploy.resources.reservations`,
  ],
  [{ gap: 'work' }, 'cpu_quota cpu_percent cpuset blkio_config'],
  [{ gap: 'space' }, 'storage_opt'],
  [
    whenMatching(FEW, { gap: 'errors' }, harmless('it is ample')),
    'ulimits pids_limit deploy.resources.limits.pids',
  ],
  [
    whenMatching(/tcp_(?:keepalive|\w*retries)/, FAILOVER, harmless('it changes no timeout')),
    'sysctls',
  ],
  // A simulated restart is a fast shutdown, and follows a crash at once.
  [unlessDefault(DELAY, 'sigint', 'int'), 'stop_signal'],
  [
    whenMatching(/^"\ds"$/, DELAY, harmless('it is no shorter than its default')),
    'stop_grace_period',
  ],
  [whenOn(DELAY), 'pre_stop'],
  [harmless('it acts only through max_attempts'), 'deploy.restart_policy.window'],
]);

/** Returns the effect of an unknown key or variable of a container. */
export function reachOf({ role }: Service): GapEffect {
  if (role === 'haproxy' || role === 'pgbouncer') return OF_PROXY;
  return role === 'postgres' || role === 'patroni' ? ANYTHING : OF_MANAGER;
}

/** Returns the keys at the top of a file that are not read. */
export function unreadOfFile(values: unknown): UnreadKey[] {
  const unread = pathsIn(values, []).filter(([key]) => !FILE_READ.includes(key));
  return classified(unread, FILE_KEYS);
}

export function unreadOfService(service: Service): UnreadKey[] {
  const effectOf = (path: string, value: unknown): Effect =>
    SERVICE_KEYS.has(path) ? SERVICE_KEYS.effectOf(path, value) : reachOf(service);
  return pathsIn(service.given, [...SERVICE_READ, ...SERVICE_KEYS.names])
    .filter(([path]) => !SERVICE_READ.includes(path))
    .map(([path, value]) => [`${service.name}.${path}`, effectOf(path, value)]);
}
