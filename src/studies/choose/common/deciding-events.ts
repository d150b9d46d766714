/** Names the job, vacuum, checkpoint or held peak through which a machine has failed. */

import type { Warning } from '../../../measure/warnings.ts';
import { requirementOf } from '../../../run/requirements.ts';
import { strictnessOf } from '../../experiments/executor.ts';
import type { Sample } from '../../simulator.ts';
import { isFloor, isSteady, judge, missedOf } from '../../verdicts/judge.ts';
import { unsustained } from '../../verdicts/overload.ts';

/** Returns the events behind the failed ones of a machine's runs; none if one fails without any. */
export function eventsBehind(samples: readonly Sample[]): string[] {
  const all = samples.filter(fails).map(strictnessOf);
  return all.some(({ length }) => length === 0) ? [] : [...new Set(all.flat())];
}

function fails(sample: Sample): boolean {
  const limits = sample.run.scenario.slo.filter((check) => isSteady(check) && !isFloor(check));
  const checks = limits.map((check) => judge(requirementOf(check), { peaks: [sample] }));
  return missedOf(checks).length > 0 || unsustained(sample) !== null;
}

export function eventWarnings(machine: string, events: readonly string[] = []): Warning[] {
  return events.map((text) => ({ code: 'deciding-event', text: `on ${machine}, ${text}` }));
}
