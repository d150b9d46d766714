/** Collects the warnings of a comparison's designs. */

import type { Warning } from '../../../measure/warnings.ts';
import { codedWarnings, warnIf } from '../../../measure/warnings.ts';
import { pathOfOption } from '../../../scenario/document/overrides.ts';
import { listed } from '../../../scenario/problem.ts';
import { partialCycleWarnings } from '../../baseline/confirmation.ts';
import { eventWarnings } from '../../choose/common/deciding-events.ts';
import { ignoredOpenEntry } from '../../choose/open/entry.ts';
import { untestedJobWarnings } from '../../review/every-job.ts';
import { ALLOWED_FOR, warningsByName } from '../../review/warnings.ts';
import { cyclesIn } from '../../review/write-back.ts';
import { noiseWarnings } from '../../verdicts/seeds.ts';
import type { Basis } from '../basis/basis.ts';
import { orderOf } from '../choice/appraisal.ts';
import { purchaseNotes, thinMargin } from '../choice/cautions.ts';
import { offerName } from '../choice/neighbours.ts';
import { designValues } from '../choice/outline.ts';
import { droppedOverrides } from '../choice/overrides.ts';
import type { Confirmed } from '../choice/trial.ts';
import { decidingInputs } from '../failures/key.ts';
import type { ComparedDesign } from '../result.ts';
import { isBuilt } from '../winners.ts';
import type { Examined } from './figures.ts';

/** Returns the warnings about one design: those of the comparison, and then those of its runs. */
export function warningsOn(examined: Examined, basis: Basis): Warning[] {
  const { chosen, failures, confirmed } = examined;
  const thin = thinMargin(chosen, confirmed);
  const unbilled = confirmed ? [] : basis.jobs;
  const notes = [...(confirmed ?? chosen.need.outline).notes, ...purchaseNotes(chosen, unbilled)];
  const ofRuns = confirmed?.runs.windows.flatMap(({ result }) => codedWarnings(result)) ?? [];
  return [
    ...overrideWarnings(examined, basis),
    ...ignoredOpenEntry(basis.run, 'a design'),
    ...warnIf(
      basis.growthProblem !== undefined,
      { code: 'inexact-estimate' },
      'the grown tables keep today’s plans and rows per statement, so the hardware may be too ' +
        `small; the scenario cannot be loaded with them: ${basis.growthProblem}`,
    ),
    ...failures.warnings,
    ...(confirmed ? eventsOf(confirmed, basis) : []),
    ...(confirmed ? closeCallsOf(confirmed) : []),
    ...(thin ? [{ code: 'thin-margin', cpu: chosen.busiest.cpu, text: thin } as const] : []),
    ...notes.map((text): Warning => ({ code: 'assumed-value', text })),
    ...partialCycleWarnings(confirmed ? cyclesIn(confirmed.runs) : []),
    ...ofRuns.filter(({ code }) => !ALLOWED_FOR.includes(code)),
  ];
}

export function warningsOf(designs: readonly ComparedDesign[]): Warning[] {
  return warningsByName(designs.filter(isBuilt));
}

/** Names each `--set` that the design drops, or that its estimated failures leave out. */
function overrideWarnings({ chosen, failures, confirmed }: Examined, basis: Basis): Warning[] {
  if (!basis.overrides?.length) return [];
  const design = designValues(chosen.need.outline.parts, basis, orderOf(chosen));
  const dropped = droppedOverrides(design, basis);
  const deciding = decidingInputs(chosen.need.run);
  const applied = basis.overrides
    .map(pathOfOption)
    .filter((key) => !dropped.includes(key) && deciding.some((line) => line.startsWith(key)));
  return [
    ...warnIf(
      dropped.length > 0,
      { code: 'set-conflict' },
      `--set has no effect on ${listed(dropped)}, which the design lacks or sets itself`,
    ),
    ...warnIf(
      applied.length > 0 && !failures.isExact && !confirmed,
      { code: 'inexact-estimate' },
      `the estimated downtime and lost data leave out --set ${listed(applied)}; to simulate ` +
        'them, name the design in --designs, without --estimate',
    ),
  ];
}

/** Names the close limits of the chosen machine, and those that have failed a cheaper one. */
function closeCallsOf(chosen: Confirmed): Warning[] {
  const losers = chosen.trials.filter(
    ({ missed, corrected }) => missed.length > 0 && corrected.monthly < chosen.corrected.monthly,
  );
  return [chosen, ...losers].flatMap(({ expected, review }) =>
    noiseWarnings(offerName(expected), review.close),
  );
}

/** Names the events that have failed the chosen machine or a cheaper one, and the untested ones. */
function eventsOf(chosen: Confirmed, { everyJob }: Basis): Warning[] {
  const loser = [...chosen.trials, chosen].findLast(
    ({ events, corrected }) => events.length > 0 && corrected.monthly <= chosen.corrected.monthly,
  );
  return [
    ...(loser ? eventWarnings(offerName(loser.expected), loser.events) : []),
    ...untestedJobWarnings(everyJob),
  ];
}
