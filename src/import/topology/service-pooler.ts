/** Adds a PgBouncer that an operator or a container's variables configure, without an ini file. */

import { plainValue } from '../../components/pgbouncer-ini/pool.ts';
import { PGBOUNCER_FACTS } from '../../components/pgbouncer-settings.ts';
import { PGBOUNCER_KEYS } from '../../unmodelled/pgbouncer.ts';
import type { Draft, DraftMap } from '../draft.ts';
import { EACH } from '../notes.ts';
import type { Address } from './addresses.ts';
import { primaryOf } from './cluster.ts';
import { SettingsCopy } from './documents.ts';
import { placePooler } from './pooler-placement.ts';
import type { Routes } from './routes/write-path.ts';
import { classified, reportUnread } from './unread-keys.ts';

const PATH = ['pgbouncer', 'main'];

export interface ServicePooler {
  readonly source: string;
  readonly instances: number;
  readonly settings: DraftMap;
  /** Without this address, the pooler connects as clients would. */
  readonly upstream?: Address;
  /** The keys that place an operator's pods. Without them, the instances share one host. */
  readonly placement?: DraftMap;
}

export function addServicePooler(draft: Draft, pooler: ServicePooler, directory: Routes): void {
  const { source, instances, settings, upstream, placement } = pooler;
  const sharesHost = instances > 1 && placement === undefined;
  if (upstream === undefined) {
    const server = typeof draft.connect === 'string' ? draft.connect : primaryOf(draft);
    draft.set(PATH, { server, ...placement });
    draft.connect = PATH.join('.');
  } else {
    const { host, port } = upstream;
    placePooler(draft, directory, {
      source,
      settings: {},
      listenPort: '',
      hosts: host ? [host] : null,
      port,
    });
  }
  if (draft.get(['pgbouncer']) === undefined) return;
  const given = Object.entries(settings).map(([name, value]) => [
    name,
    typeof value === 'string' ? plainValue(value) : value,
  ]);
  const copy = new SettingsCopy(draft, source);
  for (const name of draft.keys(['pgbouncer'])) {
    if (sharesHost) draft.set(['pgbouncer', name, 'processes'], instances);
    copy.copy(Object.fromEntries(given), PGBOUNCER_FACTS, ['pgbouncer', name]);
  }
  copy.report('PgBouncer');
  const unread = Object.entries(settings).filter(([key]) =>
    PGBOUNCER_FACTS.every(({ name }) => name !== key),
  );
  reportUnread(draft.notes, source, classified(unread, PGBOUNCER_KEYS));
  if (sharesHost)
    draft.notes.guessed(
      source,
      `the ${instances} PgBouncers, each with its pool, share a host`,
      'pooler-hosts',
      ['pgbouncer', EACH, 'processes'],
    );
}
