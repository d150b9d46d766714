import { FAULTS } from '../../components/faults/catalog.ts';
import { type Entry, type Listing, sentence } from './listing.ts';
import { keyEntry, keysBelow, scenarioKeys } from './scenario-keys.ts';

/** Every kind of fault with the keys that it takes. */
export function faultListing(): Listing {
  const keys = keysBelow(scenarioKeys(), 'faults');
  const entries = FAULTS.toSorted((a, b) => (a.kind < b.kind ? -1 : 1)).map(
    ({ kind, doc }): Entry => ({
      name: kind,
      values: [keys.find((key) => key.path === kind)!.forms.join(', ')],
      description: sentence(doc),
      keys: keysBelow(keys, kind).map(keyEntry),
    }),
  );
  return {
    noun: 'fault',
    columns: ['Value'],
    groups: [{ title: 'Faults', entries }],
    notes: [
      'List faults under `faults`, each with a start (`at` or `when`) and optionally a length ' +
        '(`for`): `{at: 60s, for: 30s, crash: pg1}`.',
      'A target is a server, a group of servers, a host, a zone, or a process such as ' +
        '`pg1.backend`, `pg1.patroni`, `etcd.a`, `haproxy` or `clients.app`. Network faults also ' +
        'take regions.',
    ],
  };
}
