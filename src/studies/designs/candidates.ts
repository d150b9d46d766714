/** Lists the forms that a design can take: its variations, and its copies in another region. */

import {
  ADDITIONS,
  type DesignName,
  parseDesign,
  variationsOf,
} from '../../components/wiring/catalog.ts';
import { remoteBackup, remoteReplica } from '../../components/wiring/remote.ts';
import type { Addition, Design } from '../../components/wiring/rules.ts';
import type { Values } from '../../components/wiring/values.ts';
import { VARIATIONS } from '../../components/wiring/variations.ts';
import { type Requirement, requirementsOf } from '../../run/requirements.ts';
import type { Scenario } from '../../scenario/model.ts';
import { lacksZones } from '../failover/region-loss.ts';

/** A design with all its additions. */
export type Parts = DesignName & { readonly design: Design };

export interface Named {
  readonly name: string;
  /** Without the backups and the servers that the comparison adds. */
  readonly parts: Parts;
}

/** The cheaper one comes first. */
export const COPIES: readonly Addition[] = [remoteBackup, remoteReplica];

/** Whether a copy in another region can help to meet a requirement. */
function concernsRegion(requirement: Requirement, scenario: Scenario): boolean {
  if (requirement.needs === 'survival')
    return requirement.loss === 'region' || (requirement.loss === 'zone' && lacksZones(scenario));
  return requirement.needs === 'drill' && requirement.failures === 'disaster';
}

/**
 * Returns none if no requirement concerns the region, or if the name already chooses a copy. A
 * design that the user has named gets a copy only for `drill.survive`.
 */
export function listCopies(name: string, scenario: Scenario, isNamed = false): readonly Addition[] {
  const isChosen = COPIES.some((copy) => name.split('+').includes(copy.name));
  const isWanted = requirementsOf(scenario).some(
    (each) => concernsRegion(each, scenario) && (each.needs === 'survival' || !isNamed),
  );
  return isWanted && !isChosen ? COPIES : [];
}

/** Returns the name of a design with more additions, which stand before its remote copies. */
export function nameWith(name: string, additions: readonly Addition[]): string {
  const parts = [...name.split('+'), ...additions.map((each) => each.name)];
  const copies = COPIES.map((each) => each.name).filter((each) => parts.includes(each));
  return [...parts.filter((each) => !copies.includes(each)), ...copies].join('+');
}

export function withCopy({ name, parts }: Named, copy: Addition): Named {
  const additions = [...parts.additions, copy].sort(
    (a, b) => ADDITIONS.indexOf(a) - ADDITIONS.indexOf(b),
  );
  return { name: `${name}+${copy.name}`, parts: { ...parts, additions } };
}

/**
 * Returns the variations that an open question tries. Two sites protect less than a pair with a
 * witness, and cost more, so they have to be named.
 */
export function listVariations(named: Named): Named[] {
  return variationsOf(named.parts.design)
    .filter(({ variations }) => !variations?.includes('two-sites'))
    .map((design) => withDesign(named, design));
}

/** Returns the design with a synchronous standby; null if it has one already, or cannot. */
export function withSynchronousStandby(named: Named, machine?: Values): Named | null {
  const { synchronousForm } = named.parts.design;
  const name = synchronousForm
    ? named.name.replace(/^[^+]+/, synchronousForm)
    : `${named.name}+sync`;
  const parsed = parseDesign(name, machine);
  const design = parsed.ok ? parsed.design : null;
  // That form replaces a server in a second region by a remote replica.
  if (design && synchronousForm) return withCopy(withDesign(named, design), remoteReplica);
  return design && design.name !== named.parts.design.name ? withDesign(named, design) : null;
}

function withDesign({ name, parts }: Named, design: Design): Named {
  const [, ...suffixes] = name.split('+');
  const kept = suffixes.filter((suffix) => !VARIATIONS.some((each) => each.name === suffix));
  return { name: [design.name, ...kept].join('+'), parts: { ...parts, design } };
}

/** Returns the names under which a comparison may run a design. */
export function listNames(named: Named, scenario: Scenario, isNamed: boolean): string[] {
  const needsSync = scenario.drill?.survive?.rpo != null;
  const synchronous = needsSync ? [withSynchronousStandby(named) ?? []].flat() : [];
  return [named, ...(isNamed ? synchronous : listVariations(named))].flatMap((each) => [
    each.name,
    ...listCopies(each.name, scenario).map((copy) => withCopy(each, copy).name),
  ]);
}
