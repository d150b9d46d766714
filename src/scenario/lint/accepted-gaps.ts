/** Finds the entries of `accept_gaps` that name nothing, and so accept no gap. */
import { isAccepted } from '../../measure/uncertainty/gaps.ts';
import type { Warning } from '../../measure/warnings.ts';
import { isMap } from '../expand/expansion.ts';
import type { ScenarioWarning, WarningFinding } from '../problem.ts';
import { nearest } from '../suggest.ts';
import type { Run } from '../variants.ts';
import { gapsOf } from './gaps.ts';
import { gapNameOf } from './warning-names.ts';

/** The codes of the warnings that declare a gap during a run or a study, and name it. */
const CODES: readonly Warning['code'][] = [
  'before-checkpoint',
  'burst-credits',
  'burstable-cpu',
  'cold-cache',
  'inexact-cost',
  'inexact-estimate',
  'partial-cycle',
  'session-limit',
];

/** The other subjects of such gaps, apart from the scenario's own keys. */
const SUBJECTS: readonly string[] = ['overload', 'start.steady', 'fast.growth', 'fast.vacuum'];

/** Warns of each entry of the first run that names no gap, warning or key of any run. */
export function unknownAcceptedGaps(
  runs: readonly Run[],
  ofBase: readonly ScenarioWarning[],
): WarningFinding[] {
  const { acceptedGaps } = runs[0]!.scenario;
  if (acceptedGaps.length === 0) return [];
  const ofRuns = runs.flatMap(({ scenario, warnings, values }) => [
    ...gapsOf({ ...scenario, acceptedGaps: [] }, [], values).map(({ subject }) => subject),
    ...[...ofBase, ...warnings].map(gapNameOf),
    ...scenario.servers.keys().map((name) => `servers.${name}`),
  ]);
  const known = [...new Set([...ofRuns, ...CODES, ...SUBJECTS])];
  return acceptedGaps.flatMap((entry, i): WarningFinding | [] => {
    const isKey = runs.some(({ values }) => hasKey(values, entry.split('.')));
    if (isKey || known.some((subject) => isAccepted(subject, [entry]))) return [];
    return {
      code: 'likely-mistake',
      path: ['accept_gaps', i],
      what: `accept_gaps: ${entry}`,
      why: 'names no gap of this scenario; write the name that the verdict gives, or remove it',
      nearest: nearest(entry, known),
    };
  });
}

function hasKey(node: unknown, [key, ...rest]: readonly string[]): boolean {
  return key === undefined || (isMap(node) && Object.hasOwn(node, key) && hasKey(node[key], rest));
}
