/** Recognizes managed services by the settings that they add to PostgreSQL. */

import { SERVICES as MODELLED } from '../components/services/catalog.ts';
import { counted } from '../kernel/format.ts';
import { effectOfSetting } from '../sql/script/ignored-settings.ts';
import type { Draft } from './draft.ts';
import { listOf } from './notes.ts';
import { PRIMARY } from './servers.ts';

interface Service {
  readonly title: string;
  /** The beginnings of the names of its settings. */
  readonly prefixes: readonly string[];
  /** The `storage.kind` that models it, if its tables are not on a disk of the server. */
  readonly storage?: string | undefined;
  /** The scenario's section that models its failover. */
  readonly section?: string | undefined;
  readonly storageStandby?: string | undefined;
}

/** The first match counts, and a service with its own storage has the settings of another too. */
const SERVICES: readonly Service[] = [
  ...MODELLED.toSorted((a, b) => Number(!a.storage) - Number(!b.storage)).map((each) => ({
    title: each.title,
    prefixes: each.settingPrefixes,
    storage: each.storage?.kind,
    section: each.manager?.name,
    storageStandby: each.storageStandby,
  })),
  { title: 'Supabase', prefixes: ['supautils.'] },
  { title: 'Aiven', prefixes: ['aiven.'] },
];

/** Whether a standby's name is that of a service's storage, such as Neon's safekeepers. */
export function isStorageStandby(name: string | null): boolean {
  return SERVICES.some(({ storageStandby }) => storageStandby === name);
}

/** Every service archives WAL for its own backups. */
const ARCHIVING = /^(?:archive_\w+|restore_command)$/;
/** Separated storage makes writes durable by its own means, whatever these say. */
const DURABILITY =
  /^(?:fsync|full_page_writes|wal_log_hints|wal_sync_method|synchronous_standby_names)$/;

/** Whether a setting exists only on a managed service. */
export function isServiceSetting(name: string): boolean {
  return SERVICES.some((service) => belongsTo(service, name));
}

function belongsTo({ prefixes }: Service, name: string): boolean {
  return prefixes.some((prefix) => name.startsWith(prefix));
}

/** Gives the primary its service's storage, and removes the service's own settings. */
export function applyService(draft: Draft): void {
  const { settings, notes } = draft;
  const isSign = (service: Service, name: string) =>
    belongsTo(service, name) ||
    (name === 'synchronous_standby_names' && settings.get(name)!.value === service.storageStandby);
  const names = [...settings.keys()];
  const service = SERVICES.find((each) => names.some((name) => isSign(each, name)));
  if (service === undefined) return;
  const { title, storage, section } = service;
  const { source } = settings.get(names.find((name) => isSign(service, name))!)!;
  if (['patroni', 'cloudnative_pg', 'pg_auto_failover'].some((key) => draft.get([key]))) {
    const effect = 'so the servers keep their own disks and all settings';
    notes.warning(
      source,
      `has settings of ${title}, but a file gives an HA manager, ${effect}`,
      'none',
    );
    return;
  }
  const isHarmless = (name: string): boolean =>
    effectOfSetting(name, settings.get(name)!.value).gap === 'none';
  const internal = [
    ...names.filter((name) => ARCHIVING.test(name) || (storage && DURABILITY.test(name))),
    ...names.filter((name) => isServiceSetting(name) && isHarmless(name)),
  ];
  for (const name of internal) settings.delete(name);
  const what = `${counted(internal.length, 'setting')} that ${title} manages`;
  notes.ignored(source, `${what}: ${listOf(internal)}`, 'none');
  // A description of the deployment says more than its settings.
  if (section !== undefined && draft.get([section]) !== undefined) return;
  if (storage === undefined) {
    if (draft.get(['backup']) === undefined) draft.set(['backup'], {});
    notes.guessed(
      source,
      `${title} takes daily backups and archives WAL; check \`backup\``,
      'backup-schedule',
      ['backup'],
    );
    const fix = section ? `add the \`${section}\` section` : 'add a synchronous standby';
    const missing = 'whose settings show neither its disk nor its high availability';
    notes.warning(
      source,
      `this is ${title}, ${missing}; give the disk, and ${fix} if it has one`,
      'none',
    );
    return;
  }
  const servers = draft.keys(['servers']);
  const primary = servers.find((name) => !draft.get(['servers', name, 'standby_of'])) ?? PRIMARY;
  const path = ['servers', primary, 'storage'];
  if (draft.get(path) === undefined) draft.set(path, { kind: storage });
  notes.mapped(source, `the storage of ${title}, recognized from its settings`);
  const failover = section ? `, and the \`${section}\` section for failover` : '';
  notes.guessed(
    source,
    `${title} may have readers that it does not list; add them${failover}`,
    'readers',
    ['servers'],
  );
}
