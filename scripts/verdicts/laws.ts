/** Checks the laws of verdicts on the scenario that a seed draws. */
import { choicesOf, drawCase, runOf } from '../fuzz/draw-case.ts';
import { addedGroup, drawOutage } from './added-group.ts';
import { brokenSubject } from './broken-subject.ts';
import { firstParagraph } from './first-paragraph.ts';
import { healthyRun } from './healthy-run.ts';
import { longerRun, sameLoss } from './longer-run.ts';
import { naiveJudge } from './naive-judge.ts';
import { seconds, tried, withFaults } from './trial.ts';

/** The whole run lasts this many seconds longer than the drawn one, so that failovers end. */
const LONGER = 40;

/** Counts what the laws have put to the test, since a law that tests nothing cannot fail. */
export const newTally = () => ({
  cutChecks: 0,
  healthyRuns: 0,
  naiveChecks: 0,
  hiddenChecks: 0,
  statedFigures: 0,
  covered: new Set(),
});

/** Returns a drawn run with its first few faults, and its scenario file. */
export function drawRun(seed) {
  const { run, values } = drawCase(seed);
  const faults = values.faults.slice(0, choicesOf(`faults/${seed}`).integer(0, 5));
  const duration = seconds(run.scenario.duration) + LONGER;
  const file = { ...values, faults, duration: `${duration}s`, warmup: '0s' };
  return { run: withFaults(run, faults, duration) ?? runOf(file), file };
}

/** Each returns a message for each violation. */
export const LAWS = {
  longerRun(seed, tally) {
    const { run } = drawRun(seed);
    const choices = choicesOf(`cuts/${seed}`);
    const whole = tried(run);
    return [
      ...longerRun(run, whole, choices, tally),
      ...sameLoss(run, whole, choices),
      ...healthyRun(run, whole, tally),
    ];
  },
  everyRequest(seed, tally) {
    const { run } = drawRun(seed);
    const whole = tried(run);
    return [...naiveJudge(run, whole, tally), ...firstParagraph(run, whole, tally)];
  },
  addedGroup: (seed, tally) => addedGroup(drawOutage(choicesOf(`outage/${seed}`)), tally),
  brokenSubject: (seed, tally) =>
    brokenSubject(drawRun(seed).run, choicesOf(`stops/${seed}`), tally),
};
