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
import { DCS, PATRONI, STONITH, WATCHDOG } from './ha-descriptions.ts';
import {
  fraction,
  name,
  named,
  oneOrMore,
  optional,
  section,
  setting,
  settingsShape,
  text,
  unused,
  word,
} from './values.ts';

/** The sections for Patroni, its DCS and fencing. */

const renamed = Object.fromEntries(
  Object.entries(PATRONI_RENAMED).map(([former, now]) => [
    former,
    optional(
      setting(PATRONI_FACTS.find((fact) => fact.name === now)!),
      `the former name of ${now}`,
    ),
  ]),
);

/** The keys under `postgresql` in `patroni.yml` that configure Patroni itself. */
const patroniPostgresql = section("Patroni's postgresql", {
  ...settingsShape(
    PATRONI_FACTS.filter((fact) => /^(use_|remove_data_directory)/.test(fact.name)),
    PATRONI,
  ),
  ...unused(PATRONI_POSTGRESQL_UNUSED),
});

export const patroni = section('Patroni', {
  version: optional(
    text,
    'the Patroni release whose behaviour is simulated, 3.0 or later; default 4.1.4',
  ),
  ...settingsShape(PATRONI_FACTS, PATRONI),
  ...renamed,
  watchdog: optional(
    section("Patroni's watchdog", {
      ...settingsShape(WATCHDOG_FACTS, WATCHDOG),
      ...unused(WATCHDOG_UNUSED),
    }),
    'settings of the watchdog that `fencing: watchdog` provides',
  ),
  postgresql: optional(patroniPostgresql, 'the `postgresql` section of patroni.yml'),
  ...unused(PATRONI_UNUSED),
});

const member = z.union([
  name,
  section('a DCS member', {
    name: name.describe("the member's name, which faults use as in etcd.NAME"),
    zone: optional(
      name,
      "the member's zone; default that of its host, else the zone of the same name, else " +
        'the first',
    ),
    host: optional(
      name,
      'an entry of `hosts` to run on; default the host of a server in its zone, else its own',
    ),
  }),
]);

const members = z.array(member).min(1, 'a DCS needs at least one member').max(15);

function store(kind: StoreName) {
  const { title, version, facts, unused: others, nested } = storeKind(kind);
  const own = facts.filter((fact) => nested?.facts.includes(fact.name));
  const within = section(`${title}'s performance`, {
    ...settingsShape(own, DCS),
    ...unused(['leave_drain_time', 'grpc_keepalive_interval', 'grpc_keepalive_timeout']),
  });
  const settings = section(title, {
    version: optional(text, `the release of ${title}; default ${version}`),
    members: optional(
      members,
      'the members, each a zone or a map; default three, spread over the zones',
    ),
    ...settingsShape(facts, DCS),
    ...(nested && {
      [nested.name]: optional(within, `the same settings, nested as in ${title}'s own file`),
    }),
    ...unused(others),
  });
  return optional(settings, `use ${title} as Patroni's DCS, with these members and settings`);
}

/** One section for each kind of DCS. */
export const stores = Object.fromEntries(
  STORE_NAMES.map((each) => [each, store(each)]),
) as Readonly<Record<StoreName, ReturnType<typeof store>>>;

/** The fence agent of `fencing: stonith`. */
export const stonith = section('STONITH', {
  ...settingsShape(STONITH_FACTS, STONITH),
  pcmk_host_map: optional(
    named(name),
    'for each server, the server whose power controller the agent calls; use it to ' +
      "simulate a wrong mapping; default each server's own",
  ),
  failure: optional(fraction, 'the share of calls that a controller does not answer; default 0%'),
});

/** One or more fencing layers. Patroni always has `lease` unless `none` is listed. */
export const fencing = oneOrMore(word('none', 'lease', 'watchdog', 'stonith', 'storage'));
