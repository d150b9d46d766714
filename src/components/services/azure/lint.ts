/** Warns of scenarios in which a flexible server would behave otherwise than the user expects. */

import { FLEXIBLE_SERVER } from '../../../hardware/presets/azure-flexible.ts';
import { findInstance } from '../../../hardware/presets/instances.ts';
import { formatPercent } from '../../../kernel/format.ts';
import type { WarningFinding } from '../../../scenario/problem.ts';
import type { ScenarioFile } from '../../../scenario/schema/root.ts';

export function lintBurstable({ hardware = {} }: ScenarioFile): WarningFinding[] {
  return Object.entries(hardware).flatMap(([name, given]): WarningFinding[] => {
    const instance = findInstance(given.instance ?? '');
    if (instance?.service !== FLEXIBLE_SERVER || !instance.cpuCredits) return [];
    const baseline = formatPercent(instance.cpuCredits.baseline);
    const why =
      `is burstable: Azure throttles it to ${baseline} of its CPUs once its credits are spent, ` +
      'which is not simulated; keep the mean CPU utilization below that';
    return [{ code: 'model-limit', gap: 'none', path: ['hardware', name, 'instance'], why }];
  });
}
