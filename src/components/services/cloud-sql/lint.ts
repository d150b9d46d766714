/** Says what the model of a Cloud SQL instance assumes or leaves out. */

import { findInstance } from '../../../hardware/presets/instances.ts';
import { formatPercent } from '../../../kernel/format.ts';
import type { WarningFinding } from '../../../scenario/problem.ts';
import type { ScenarioFile } from '../../../scenario/schema/root.ts';
import { editionOf, isSharedCore } from './tiers.ts';

const FAILOVER =
  "failover times follow Google's claim of about 60 s of downtime; they are not measurements";

/** `standbys` are those of the regional instances. */
export function lint(standbys: readonly string[], file: ScenarioFile): WarningFinding[] {
  const ofTiers = Object.entries(file.hardware ?? {}).flatMap(([name, { instance }]) => {
    const why = instance === undefined ? null : omissionOf(instance);
    return why === null ? [] : [assumed(['hardware', name, 'instance'], why)];
  });
  return [
    ...(standbys.length > 0 ? [{ ...assumed(['cloud_sql'], FAILOVER), atKey: true }] : []),
    ...ofTiers,
  ];
}

function assumed(path: readonly string[], why: string): WarningFinding {
  return { code: 'assumed-value', path, why };
}

function omissionOf(tier: string): string | null {
  const instance = findInstance(tier);
  if (editionOf(instance) === 'Enterprise Plus')
    return (
      'is simulated and billed without the data cache of Enterprise Plus, which is on by default ' +
      'and speeds up reads that miss the memory'
    );
  if (!isSharedCore(instance)) return null;
  const share = formatPercent(instance!.cpuCredits!.baseline);
  return `is simulated with a whole vCPU, but Google slows it down above ${share} of one`;
}
