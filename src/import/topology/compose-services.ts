/** The services of a Compose file, each with the role that its image or command suggests. */
import { type DraftMap, isMap } from '../draft.ts';
import { dockerSize, imageParts, positive, type Resources } from './containers.ts';
import { at, isScalar, mapAt, textAt } from './documents.ts';

export type ServiceRole =
  | 'postgres'
  | 'patroni'
  | 'etcd'
  | 'consul'
  | 'zookeeper'
  | 'haproxy'
  | 'pgbouncer'
  | 'other';

export interface Service {
  readonly name: string;
  /** The names by which other services reach it. */
  readonly aliases: readonly string[];
  readonly role: ServiceRole;
  readonly image: string;
  /** The words of the entry point and the command. */
  readonly command: readonly string[];
  readonly environment: ReadonlyMap<string, string>;
  /** The names of mounted configuration files, without their folders. */
  readonly configFiles: readonly string[];
  readonly replicas: number;
  readonly resources: Resources;
}

export function servicesOf(compose: DraftMap): Service[] {
  return Object.entries(mapAt(compose, 'services')).flatMap(([name, given]) =>
    isMap(given) && !name.startsWith('x-') ? [serviceOf(name, given)] : [],
  );
}

function serviceOf(name: string, given: DraftMap): Service {
  const text = (...keys: string[]) => interpolated(textAt(given, ...keys));
  const limit = (key: string) => text('deploy', 'resources', 'limits', key);
  const service = {
    name,
    aliases: [name, text('hostname'), text('container_name')].filter((each) => each !== ''),
    image: text('image'),
    command: [...commandOf(given['entrypoint']), ...commandOf(given['command'])],
    environment: environmentOf(given['environment']),
    configFiles: configFilesOf(given['volumes']),
    replicas: Number(/^\d+$/.exec(text('deploy', 'replicas') || text('scale'))?.[0] ?? 1),
    resources: {
      cpus: positive(Number(limit('cpus') || text('cpus') || text('cpu_count'))),
      memory: dockerSize(limit('memory') || text('mem_limit')),
    },
  };
  return { ...service, role: roleOf(service, at(given, 'build') !== undefined) };
}

/** `${NAME:-default}` becomes the default. The environment is not read, so other variables stay. */
function interpolated(text: string): string {
  return text.replaceAll(/\$\{\w+:?-([^{}]{0,1000})\}/g, '$1');
}

/** Splits a command line as a shell would, for the purpose of finding its options. */
export function shellWords(line: string): string[] {
  const words = line.slice(0, 100_000).match(/(?:"[^"]*"|'[^']*'|[^\s;\\])+/g) ?? [];
  return words.map((word) => word.replaceAll(/"([^"]*)"|'([^']*)'/g, '$1$2'));
}

/** The script of `sh -c SCRIPT` is split too. */
function commandOf(given: unknown): string[] {
  const words = Array.isArray(given)
    ? given.filter(isScalar).map((word) => interpolated(String(word)))
    : shellWords(interpolated(textAt(given)));
  const isScript = (word: string) => /\s/.test(word) && !/^[\w.-]+=[^\n]*$/.test(word.trim());
  return words.flatMap((word) => (isScript(word) ? shellWords(word) : [word]));
}

function environmentOf(given: unknown): Map<string, string> {
  const entries = Array.isArray(given)
    ? given.map((entry) => /^([^=]*)=?(.*)$/s.exec(textAt(entry))!.slice(1))
    : Object.entries(mapAt(given));
  return new Map(entries.map(([name, value]) => [String(name), interpolated(textAt(value))]));
}

function configFilesOf(volumes: unknown): string[] {
  return (Array.isArray(volumes) ? volumes : []).flatMap((volume) => {
    const paths = isMap(volume) ? [textAt(volume, 'source')] : textAt(volume).split(':');
    const names = paths.map((path) => path.split('/').at(-1)!);
    const isConfig = (name: string) =>
      /^(?:postgres|patroni|haproxy|pgbouncer).*\.(?:conf|ya?ml|cfg|ini)$/.test(name);
    return names.some(isConfig) ? [names[0]!] : [];
  });
}

const POSTGRES_IMAGE =
  /^(?:postgres(?:ql)?(?:-repmgr|-\d.*|-ssl|-ha)?|postgis|timescaledb.*|pgvector|citus|paradedb)$/;
const CLIENT_PROGRAMS = /^(?:psql|pgbench|pg_dump(?:all)?|pg_restore|createdb)$/;

function roleOf(service: Omit<Service, 'role'>, isBuilt: boolean): ServiceRole {
  const { name, command, environment, configFiles } = service;
  const image = imageParts(service.image).name;
  const programs = command.map((word) => word.split('/').at(-1)!);
  // Patroni's image also runs etcd and HAProxy, so there the service's name decides.
  const label =
    isBuilt || /^(?:\$|$)|patroni/.test(image) ? `${image} ${name.toLowerCase()}` : image;
  if (/exporter|admin|backup|pgpool/.test(label)) return 'other';
  if (label.includes('bouncer')) return 'pgbouncer';
  for (const role of ['etcd', 'consul', 'zookeeper', 'haproxy'] as const)
    if (programs[0] === role || label.includes(role)) return role;
  const isPatroni =
    /spilo|patroni/.test(label) ||
    programs.includes('patroni') ||
    configFiles.some((file) => file.startsWith('patroni')) ||
    ['PATRONI_NAME', 'PATRONI_SCOPE', 'SPILO_CONFIGURATION'].some((key) => environment.has(key));
  if (isPatroni) return 'patroni';
  if (isClient(programs)) return 'other';
  const isOwnImage = label !== image && /postgres|^pg|(?:^|[_-])db$/i.test(name);
  return POSTGRES_IMAGE.test(image) || isOwnImage ? 'postgres' : 'other';
}

/** A job that only runs a client program from the server's image. */
function isClient(programs: readonly string[]): boolean {
  const startsServer = programs.some(
    (word, i) =>
      /^(?:pg_basebackup|pg_ctl|docker-entrypoint\.sh)$/.test(word) ||
      (word === 'postgres' && (i === 0 || programs[i - 1] === 'exec')),
  );
  return !startsServer && programs.some((word) => CLIENT_PROGRAMS.test(word));
}

/** The value of an option given as `--name=value`, or as `--name value`. */
export function optionOf(words: readonly string[], ...names: string[]): string | undefined {
  for (const [index, word] of words.entries()) {
    const [name, value] = word.split(/=(.*)/s);
    if (names.includes(name!)) return value ?? words[index + 1];
  }
  return undefined;
}
