/** Warns of synchronous_standby_names that neither standbys nor subscribers can satisfy. */
import { parseStandbyNames, priorityOf } from '../replication/standby-names.ts';
import type { Scenario } from '../scenario/model.ts';
import type { Finding } from '../scenario/problem.ts';

/** A primary hangs on its first commit if too few standbys match synchronous_standby_names. */
export function syncNamesWithoutStandby(scenario: Scenario): Finding[] {
  const servers = [...scenario.servers.values()];
  const publishers = new Set([...scenario.logical.values()].map(({ publisher }) => publisher));
  return servers.flatMap(({ name, group, standbyOf, settings }) => {
    const parsed = parseStandbyNames(settings.synchronous_standby_names);
    const names = parsed.ok ? parsed.value : null;
    if (names === null || standbyOf !== null || publishers.has(name)) return [];
    const own = servers.filter((other) => other.standbyOf === name);
    const meant = own.filter(({ applicationName }) => priorityOf(names, applicationName) > 0);
    if (meant.length >= names.count) return [];
    const setting = `synchronous_standby_names = '${settings.synchronous_standby_names}'`;
    const there = meant.length === 0 ? 'none' : `only ${meant.length}`;
    const why = `has ${setting} but ${there} of these standbys, so commits will wait forever`;
    return [{ path: ['servers', group ?? name], why, atKey: true }];
  });
}
