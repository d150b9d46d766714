/** Builds a cluster from the `pg_autoctl.cfg` of each node, and from pg_autoctl's output. */

import { AUTO_FAILOVER_FACTS } from '../../../ha/pg-auto-failover/settings.ts';
import type { Draft } from '../../draft.ts';
import { listOf } from '../../notes.ts';
import { type FactReader, ImportError, type Place, type SourceFile } from '../../reader.ts';
import { addressesIn } from '../addresses.ts';
import type { Directory } from '../cluster.ts';
import type { Layout } from '../compose/machines.ts';
import { SettingsCopy } from '../documents.ts';
import { firstZone } from '../locations.ts';
import { reportUnread, type UnreadKey } from '../unread-keys.ts';
import { readKeeperSettings } from './autoctl-command.ts';
import { effectOfAutoctlKey } from './keys.ts';
import { findArbiters } from './membership.ts';
import { addNodes, claimServers, placeBeside, versionInPaths } from './nodes.ts';
import { isAutoctlOutput, type KeeperNode, readAutoctlOutput } from './pg-autoctl-output.ts';

const SECTION = 'pg_auto_failover';
const TIMEOUT = 'network_partition_timeout';
const READ = [
  ...['role', 'monitor', 'formation', 'group', 'name', 'hostname', 'nodename'].map(
    (key) => `pg_autoctl.${key}`,
  ),
  `timeout.${TIMEOUT}`,
];

export interface Formation {
  readonly nodes: readonly KeeperNode[];
  /** The monitor's host; empty if no file gives it. */
  readonly monitor: string;
}

/** The configuration of a keeper or of the monitor, or the output of pg_autoctl. */
export interface AutoctlFile extends Place {
  readonly nodes: readonly KeeperNode[];
  /** The monitor's host, as its own file gives it. */
  readonly monitor?: string;
  /** The value of `number_sync_standbys`. */
  readonly sync?: string;
  readonly keeper?: {
    readonly formation: string;
    readonly monitor: string | undefined;
    /** PostgreSQL's major version; null if no path shows it. */
    readonly version: number | null;
    /** The value of `network_partition_timeout`. */
    readonly timeout: string | undefined;
  };
  readonly unread: readonly UnreadKey[];
}

function isConfiguration({ text }: SourceFile): boolean {
  return /^[ \t]*\[pg_autoctl\][ \t]*$/m.test(text.slice(0, 10_000));
}

export const autoFailoverReader: FactReader<AutoctlFile> = {
  kind: 'pg_autoctl.cfg, or the output of pg_autoctl show state',
  recognizes: (file) => isConfiguration(file) || isAutoctlOutput(file),
  read(file) {
    if (isConfiguration(file)) return [readConfiguration(file)];
    const output = readAutoctlOutput(file);
    if (output.nodes.length === 0)
      throw new ImportError(file.name, 'lists no node of pg_auto_failover');
    return [{ ...output, source: file.name, unread: [] }];
  },
};

/** Puts the containers under pg_auto_failover if they run keepers, and returns their formation. */
export function addKeepers({ source, servers }: Layout, draft: Draft): Formation | undefined {
  const [primary] = servers.values();
  if (primary?.node?.manager !== SECTION) return undefined;
  claimServers(draft, source, SECTION);
  const nodes = [...servers].map(([server, service]) => ({
    name: service.node?.name || server,
    host: service.node?.host ?? '',
    role: null,
    group: '0',
    state: '',
    settings: readKeeperSettings(service, draft.notes),
  }));
  return { nodes, monitor: primary.node.contact };
}

function readConfiguration(file: SourceFile): AutoctlFile {
  const { name: source } = file;
  const values = new Map<string, string>();
  let section = '';
  for (const line of file.text.split('\n')) {
    section = /^\s*\[(\w+)\]/.exec(line)?.[1] ?? section;
    const [, key, value] = /^\s*(\w+)\s*=\s*(.*)/.exec(line) ?? [];
    if (key !== undefined) values.set(`${section}.${key}`, value!.trim());
  }
  const own = (key: string) => values.get(`pg_autoctl.${key}`) ?? '';
  const host = own('hostname') || own('nodename');
  const unread = [...values].flatMap(([key, value]): UnreadKey[] =>
    READ.includes(key) ? [] : [[key, effectOfAutoctlKey(key, value)]],
  );
  if (own('role') === 'monitor') return { source, nodes: [], monitor: host, unread };
  if (/^(?:PG_AUTOCTL_DISABLED)?$/.test(own('monitor')))
    throw new ImportError(source, 'has no monitor, so pg_auto_failover never promotes its node');
  const group = values.get('pg_autoctl.nodekind') === 'worker' ? own('group') : '0';
  const node = { name: own('name') || host, host, role: null, group, state: '', settings: {} };
  const keeper = {
    formation: own('formation'),
    monitor: addressesIn(own('monitor'))[0]?.host,
    version: versionInPaths(values.get('postgresql.pg_ctl'), values.get('postgresql.pgdata')),
    timeout: values.get(`timeout.${TIMEOUT}`),
  };
  return { source, nodes: [node], keeper, unread };
}

/** Joins the files with the containers' nodes. Throws `ImportError` for a second formation. */
export function reconcileFormation(
  files: readonly AutoctlFile[],
  ofContainers: Formation | undefined,
  draft: Draft,
): Formation | undefined {
  if (files.length === 0) return ofContainers;
  let name = '';
  for (const { source, sync, keeper, unread } of files) {
    claimServers(draft, source, SECTION);
    reportUnread(draft.notes, source, unread);
    if (sync !== undefined) draft.set([SECTION, 'number_sync_standbys'], Number(sync));
    if (keeper === undefined) continue;
    name ||= keeper.formation;
    if (keeper.formation !== name)
      throw new ImportError(source, 'belongs to another formation; import each on its own');
    draft.version ??= keeper.version;
    if (keeper.timeout !== undefined) raiseTimeout(keeper.timeout, source, draft);
  }
  const all = ofContainers ? [ofContainers, ...files] : files;
  const monitor =
    files.map(({ keeper }) => keeper?.monitor).findLast(Boolean) ??
    all.map((each) => each.monitor).find(Boolean);
  return { nodes: all.flatMap(({ nodes }) => nodes), monitor: monitor ?? '' };
}

function raiseTimeout(timeout: string, source: string, draft: Draft): void {
  const earlier = draft.get([SECTION, TIMEOUT]);
  if (earlier !== undefined && earlier !== Number(timeout))
    draft.notes.warning(source, `the nodes differ in ${TIMEOUT}; all get the longest`, 'none');
  if (Number(earlier) >= Number(timeout)) return;
  const given = { [TIMEOUT]: /^\d+$/.test(timeout) ? Number(timeout) : timeout };
  new SettingsCopy(draft, source).copy(given, AUTO_FAILOVER_FACTS, [SECTION]);
}

/** Adds the servers and the monitor, and returns the directory with their hosts. */
export function addFormation(
  formation: Formation,
  known: Directory,
  containers: Layout | undefined,
  draft: Draft,
): Directory {
  const { notes } = draft;
  const listed = merged(formation.nodes);
  const all = listed.filter(({ state }) => state !== 'dropped');
  for (const { name } of listed.filter((each) => !all.includes(each)))
    notes.dropped(`the node ${name} is left out: it was dropped from the formation`, 'none');
  const nodes = all.filter(({ group }) => group === all[0]!.group);
  const others = all.filter((each) => !nodes.includes(each)).map(({ name }) => name);
  if (others.length > 0)
    notes.warning('', `the other Citus groups are left out: ${listOf(others)}`, {
      kind: 'shards',
      name: 'citus',
    });
  const { servers, directory } = addNodes(draft, nodes, known, containers);
  for (const [index, { name, role, state, settings }] of nodes.entries()) {
    const server = servers[index];
    // Only an operator ends maintenance. A standby leaves the other states by itself.
    const isOut = role === 'standby' && state.endsWith('maintenance');
    const own = isOut ? { candidate_priority: 0, replication_quorum: false } : settings;
    if (isOut)
      notes.warning(
        '',
        `${name} is in maintenance, so it is not a candidate for promotion in the scenario`,
        'none',
      );
    else if (role === 'standby' && state !== 'secondary')
      notes.warning('', `${name} is not a secondary now, but is one in the scenario`, 'none');
    if (server === undefined)
      notes.leftOver('', {
        kind: 'member',
        name,
        what: `the node ${name} is left out: no server has its name`,
      });
    else
      for (const [key, value] of Object.entries(own))
        draft.set([SECTION, 'nodes', server, key], value);
  }
  const path = [SECTION, 'monitor'];
  const isInContainer = containers !== undefined && findArbiters(containers).length > 0;
  if (containers?.servers.size && !isInContainer && draft.keys(['servers']).length === 1)
    notes.leftOver(containers.source, {
      kind: 'member',
      name: 'nodes',
      what: 'the files show only one node of a formation whose monitor runs elsewhere',
      fix: "also import the other machines' files, or the output of `pg_autoctl show state`",
    });
  if (isInContainer || !placeBeside(draft, directory, path, formation.monitor, nodes)) {
    draft.set(path, { zone: firstZone(draft) });
    notes.guessed('', 'the monitor is in the first zone', 'manager-zone', [...path, 'zone']);
  }
  for (const [key, { source, value }] of draft.settings) {
    const [, name] = /^pgautofailover\.(\w+)$/.exec(key) ?? [];
    if (!AUTO_FAILOVER_FACTS.some((fact) => fact.name === name)) continue;
    new SettingsCopy(draft, source).copy({ [name!]: value }, AUTO_FAILOVER_FACTS, [SECTION]);
    draft.settings.delete(key);
  }
  const fix = "import the output of `pg_autoctl show settings` and the monitor's settings";
  const text = `pg_auto_failover has its defaults for settings that no file gives; ${fix}`;
  notes.guessed('', text, 'failover-settings', [SECTION]);
  return directory;
}

/** Joins what several sources say about the node of one name. */
function merged(nodes: readonly KeeperNode[]): KeeperNode[] {
  const byName = new Map<string, KeeperNode>();
  for (const node of nodes) {
    const known = byName.get(node.name) ?? node;
    const stated = node.state === '' ? known : node;
    const settings = { ...known.settings, ...node.settings };
    byName.set(node.name, { ...stated, host: known.host || node.host, settings });
  }
  return [...byName.values()];
}
