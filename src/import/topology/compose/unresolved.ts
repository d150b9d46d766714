/** Reports the files and variables that a Compose project needs, and that the import lacks. */
import { OUTCOMES, type Unread } from '../../../scenario/unread.ts';
import type { Notes } from '../../notes.ts';
import { type Reach, unreadLeftover } from '../../unread/leftovers.ts';
import { at, mapAt, textAt } from '../documents.ts';
import { itemsOf } from './merge.ts';
import { type ComposeDocument, ComposeProject } from './project.ts';
import type { Service } from './services.ts';
import { unsetIn } from './variables.ts';

const RENDER = 'or import the output of `docker compose config`';

const NONE: Reach = { affects: [] };
const ANY: Reach = { affects: OUTCOMES };
const OF_RECOVERY: Reach = { affects: ['downtime'], when: 'faults' };

/** Signs in the name of a setting or a variable, with the verdicts that its value could change. */
const SIGNS: readonly (readonly [RegExp, Reach])[] = [
  [/pass|user|secret|token|_key|_port|_db$|database|endpoint|region/i, NONE],
  [/archive|backup|^wal[eg]?_.*(?:prefix|bucket)|use_wal|backrest/i, { affects: ['restore'] }],
  [/fsync|synchronous_commit|full.page|_lag/i, { ...ANY, when: 'faults' }],
  [/sync|wal.level|replication_mode|flags|args|opts|options|config/i, ANY],
  [/ttl|loop_wait|(?:retry|start|election)_timeout|failover|reconnect|priority/i, OF_RECOVERY],
  [/timeout|node_type|pool_mode/i, { affects: ['downtime'] }],
];

function reachOf(name: string): Reach {
  return SIGNS.find(([sign]) => sign.test(name))?.[1] ?? NONE;
}

/** `used` are the services that the scenario has. */
export function reportUnresolved(
  documents: readonly ComposeDocument[],
  used: readonly Service[],
  source: string,
  notes: Notes,
): void {
  const file = (key: string, name: string): Unread =>
    unreadLeftover({
      name,
      what: `${key} names ${name}, which cannot be read`,
      kind: 'settings',
      fix: `supply it, ${RENDER}`,
    });
  const all = [...new ComposeProject(documents).missing].map((name) => file('include', name));
  for (const service of used) {
    const { env_file: paths, extends: link } = service.given;
    all.push(...itemsOf(paths).map((path) => file('env_file', textAt(path).replace(/^\.\//, ''))));
    if (link)
      all.push(file('extends', textAt(link, 'file') || textAt(link, 'service') || textAt(link)));
    all.push(...unsetOf(service));
  }
  for (const each of all) if (each.affects.length > 0) notes.unread(source, each);
}

function unsetOf({ given, command, mounts, unset }: Service): Unread[] {
  const variable = (name: string, key: string, reach: Reach): Unread => ({
    name,
    what: `${name}${key === name ? '' : `, which sets ${key},`} has no value`,
    ...reach,
    fix: `set ${name} in .env`,
  });
  const within = (value: unknown, key: string, reach = reachOf(key)) =>
    unsetIn(JSON.stringify(value ?? ''), unset).map((name) => variable(name, key, reach));
  return [
    ...Object.entries(mapAt(given, 'environment')).flatMap(([key, value]) =>
      value === null ? variable(key, key, reachOf(key)) : within(value, key),
    ),
    ...command.flatMap((word, index) => {
      const setting = /^(?:--|-c)?([\w.-]+)=/.exec(word)?.[1];
      if (setting !== undefined) return within(word, setting);
      const isOption = /^(?:|-c|.*postgres|.*=.*)$/.test(command[index - 1] ?? '');
      return within(word, 'a command', isOption && word.startsWith('$') ? ANY : NONE);
    }),
    ...mounts
      .filter(([, target = '']) => /(?<!hba|ident)\.(?:conf|cfg|ini|ya?ml)$|conf\.d$/.test(target))
      .flatMap((mount) => within(mount, 'the path of a configuration file', ANY)),
    ...within([given['restart'], at(given, 'deploy', 'restart_policy')], 'restart', OF_RECOVERY),
    ...within([given['scale'], at(given, 'deploy', 'replicas')], 'replicas', {
      ...ANY,
      when: 'faults',
    }),
  ];
}
