/** Finds the shipped profile for a design with its additions. */
import { type FailureMode, remainsAfter } from '../../../components/failures/catalog.ts';
import { DESIGNS, type DesignName } from '../../../components/wiring/catalog.ts';
import type { Design } from '../../../components/wiring/rules.ts';
import type { Scenario } from '../../../scenario/model.ts';
import type { ShippedProfile } from './profile.ts';
import shipped from './shipped.json' with { type: 'json' };

/** `npm run generate:profiles` writes these. The type of JSON has no tuples, hence the cast. */
export const FAILURE_PROFILES = shipped as unknown as Readonly<Record<string, ShippedProfile>>;

/** A design has a second profile for this addition, with only the failures that it changes. */
export const PROFILED_ADDITION = 'remote-replica';

export function shippedProfile({ design, additions }: DesignName): ShippedProfile {
  const plain = design && FAILURE_PROFILES[design.name];
  if (!plain)
    throw new Error(
      `the design ${design?.name} has no failure profile; run \`npm run generate:profiles\``,
    );
  const added = FAILURE_PROFILES[`${design.name}+${PROFILED_ADDITION}`];
  if (!added || !additions.some(({ name }) => name === PROFILED_ADDITION)) return plain;
  return { ...added, drill: { ...plain.drill, ...added.drill } };
}

/**
 * Returns the profile for an estimate. If a service fails over to a replica that was added to a
 * lone server, that is the profile of its design with a standby.
 */
export function nearestProfile(
  parts: DesignName,
  scenario: Scenario,
  failures: readonly FailureMode[],
): ShippedProfile {
  const { design } = parts;
  if (design === null || hasStandby(design)) return shippedProfile(parts);
  const host = failures.find(({ kind, stopsPrimary }) => kind === 'host' && stopsPrimary);
  const failsOver = host !== undefined && !remainsAfter(scenario, host).isReplaced;
  const paired = DESIGNS.find((each) => each.hosting === design.hosting && hasStandby(each));
  return shippedProfile(failsOver && paired ? { ...parts, design: paired } : parts);
}

function hasStandby({ name }: Design): boolean {
  return FAILURE_PROFILES[name]?.drill['host:server2'] !== undefined;
}
