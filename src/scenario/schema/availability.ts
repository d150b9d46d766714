import { z } from 'zod';
import {
  PATRONI_FACTS,
  PATRONI_POSTGRESQL_UNUSED,
  PATRONI_RENAMED,
  PATRONI_UNUSED,
  WATCHDOG_FACTS,
  WATCHDOG_UNUSED,
} from '../../ha/patroni-settings.ts';
import { STONITH_FACTS } from '../../ha/stonith-settings.ts';
import { STORE_NAMES, type StoreName, storeKind } from '../../ha/stores/catalog.ts';
import {
  fraction,
  name,
  named,
  oneOrMore,
  section,
  setting,
  settingsShape,
  text,
  unused,
  word,
} from './values.ts';

/** Sections about who leads: Patroni, the consensus stores and fencing. */

const renamed = Object.fromEntries(
  Object.entries(PATRONI_RENAMED).map(([former, now]) => [
    former,
    setting(PATRONI_FACTS.find((fact) => fact.name === now)!).optional(),
  ]),
);

/** What stands under `postgresql` in `patroni.yml` and concerns Patroni itself. */
const patroniPostgresql = section("Patroni's postgresql", {
  ...settingsShape(PATRONI_FACTS.filter((fact) => /^(use_|remove_data_directory)/.test(fact.name))),
  ...unused(PATRONI_POSTGRESQL_UNUSED),
});

export const patroni = section('Patroni', {
  version: text.optional(),
  ...settingsShape(PATRONI_FACTS),
  ...renamed,
  watchdog: section("Patroni's watchdog", {
    ...settingsShape(WATCHDOG_FACTS),
    ...unused(WATCHDOG_UNUSED),
  }).optional(),
  postgresql: patroniPostgresql.optional(),
  ...unused(PATRONI_UNUSED),
});

const member = z.union([
  name,
  section('a DCS member', { name: name, zone: name.optional(), host: name.optional() }),
]);

const members = z.array(member).min(1, 'a DCS needs at least one member').max(15);

function store(kind: StoreName) {
  const { title, facts, unused: others, nested } = storeKind(kind);
  const own = facts.filter((fact) => nested?.facts.includes(fact.name));
  const within = section(`${title}'s performance`, {
    ...settingsShape(own),
    ...unused(['leave_drain_time', 'grpc_keepalive_interval', 'grpc_keepalive_timeout']),
  });
  return section(title, {
    version: text.optional(),
    members: members.optional(),
    ...settingsShape(facts),
    ...(nested && { [nested.name]: within.optional() }),
    ...unused(others),
  }).optional();
}

/** A section for each store that agents can keep their keys in. */
export const stores = Object.fromEntries(
  STORE_NAMES.map((each) => [each, store(each)]),
) as Readonly<Record<StoreName, ReturnType<typeof store>>>;

/** The fence agent of `fencing: stonith`. */
export const stonith = section('STONITH', {
  ...settingsShape(STONITH_FACTS),
  /** Whose controller is that of a server: a wrong one is the classic mistake. */
  pcmk_host_map: named(name).optional(),
  /** Calls that a controller does not answer. */
  failure: fraction.optional(),
});

/** One layer or several; `none` takes away the lease, which Patroni has otherwise. */
export const fencing = oneOrMore(word('none', 'lease', 'watchdog', 'stonith', 'storage'));
