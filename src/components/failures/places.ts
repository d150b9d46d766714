/** The failures of zones and regions, of the remaining hosts, and of everything at once. */

import type { DaemonSpec } from '../../scenario/catalog.ts';
import type { HostSpec, Scenario } from '../../scenario/model.ts';
import { serviceOf } from '../services/lookup.ts';
import { type FailureMode, representatives } from './failure.ts';
import { setOfDaemon } from './processes.ts';
import { type Symmetry, zoneOf } from './symmetry.ts';

/** The title of the loss of a scenario's only region. */
export const ONLY_REGION_FAILS = 'the whole region fails';

/** The redundant set of an HA manager's monitors and witnesses. */
export const MONITORS = 'monitors';

export function placeFailures(
  scenario: Scenario,
  symmetry: Symmetry,
  daemons: readonly DaemonSpec[],
): FailureMode[] {
  const { network, servers, hosts } = scenario;
  const all = [...network.zones.keys()];
  const used = all.filter((zone) => symmetry.ofZone(zone) !== null);
  const outage = (zones: readonly string[]) => {
    const inside = [...servers.values()].filter(({ zone }) => zones.includes(zone));
    const parts = daemons.filter(({ host }) => host && zones.includes(zoneOf(hosts, host)));
    const near = inside.filter(({ isRemote }) => !isRemote);
    const lost = representatives(near, (each) => [each.primary, symmetry.setOf(each)]);
    const monitors = symmetry.otherHosts().filter((each) => zones.includes(each.zone));
    const sets = [...parts.map(setOfDaemon), ...monitors.flatMap(setsOfHost)];
    return {
      zones,
      fault: used.every((zone) => zones.includes(zone)) ? null : { zone_outage: zones },
      stopsPrimary: inside.some(({ standbyOf }) => standbyOf === null),
      weakens: [...lost.map(([each]) => symmetry.setOf(each)), ...new Set(sets)],
    };
  };
  const ofZone = ([zone, cases]: [string, number]): FailureMode[] => {
    const lost = { ...outage([zone]), cases };
    const cut = { partition: [[zone], all.filter((each) => each !== zone)] };
    const isolated: FailureMode = {
      ...lost,
      id: `partition:${zone}`,
      kind: 'partition',
      title: `zone ${zone} is cut off from the others`,
      fault: lost.fault && cut,
    };
    const failed = { ...lost, id: `zone:${zone}`, title: `zone ${zone} loses power` };
    const moved = [...servers.values()].find((each) => each.zone === zone && !each.standbyOf);
    const lasts = moved && lost.fault ? serviceOf(scenario, moved)?.leavesZoneAfter : undefined;
    return [{ ...failed, kind: 'zone', lasts }, isolated];
  };
  const regionOf = (zone: string) => network.zones.get(zone)!.region;
  const ofRegion = (region: string): FailureMode => ({
    ...outage(all.filter((zone) => regionOf(zone) === region)),
    id: `region:${region}`,
    kind: 'region',
    // The name of an only region may be a default that stands for prices, and not for a place.
    title: all.every((zone) => regionOf(zone) === region)
      ? ONLY_REGION_FAILS
      : `region ${region} fails`,
  });
  const others = representatives(symmetry.otherHosts(), (each) => symmetry.ofHost(each));
  return [
    ...others.map(([other, cases]): FailureMode => {
      const { name } = other;
      const fault = { power_off: name };
      const title = `the host ${name} loses power`;
      const stopsPrimary = [...servers.values()].some(
        ({ host, standbyOf }) => standbyOf === null && hosts.get(host)!.host === name,
      );
      return {
        id: `host:${name}`,
        kind: 'host',
        title,
        cases,
        fault,
        weakens: setsOfHost(other),
        ...(stopsPrimary && { stopsPrimary }),
      };
    }),
    ...representatives(used, (zone) => symmetry.ofZone(zone)).flatMap(ofZone),
    ...[...new Set(used.map(regionOf))].map(ofRegion),
    ...DISASTERS,
  ];
}

/** Without its monitor or witness, an HA manager may not fail over. */
function setsOfHost({ forManager }: HostSpec): string[] {
  return forManager ? [MONITORS] : [];
}

const RESTORED = { fault: null, needsRestore: true };

const DISASTERS: readonly FailureMode[] = [
  { ...RESTORED, id: 'total-loss', kind: 'total-loss', title: 'all servers are lost' },
  { ...RESTORED, id: 'mistake', kind: 'mistake', title: 'rows are deleted by mistake' },
];
