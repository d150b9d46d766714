/** Tells how a design fails under a load, and simulates only what no shipped profile has. */

import { type FailureMode, failuresOf } from '../../../components/failures/catalog.ts';
import type { Values } from '../../../components/wiring/values.ts';
import { relevantFailures } from '../../failover/availability.ts';
import { USUAL_MOMENTS } from '../../failover/examine.ts';
import { drilledOf, estimateYear, findingsOf } from '../../failover/findings.ts';
import { valuesOf } from '../../failover/injection.ts';
import { withRenewals } from '../../failover/renewals.ts';
import { isReviewed } from '../../failover/review.ts';
import { standardFailure, standardInjection } from '../../failover/standard-failure.ts';
import { setupOf, type Testbed, testbedOf } from '../../failover/testbed.ts';
import type { Simulator } from '../../simulator.ts';
import { copyOf } from '../../values.ts';
import type { Drilled } from '../../verdicts/failures.ts';
import { answerOf } from './answer.ts';
import { evidenceFrom, type FailureEvidence } from './evidence.ts';
import { profileKey } from './key.ts';
import { conditionsAt } from './load.ts';
import { nearestProfile, shippedProfile } from './lookup.ts';
import { profileFailures } from './profiler.ts';
import { withLostQuorum } from './quorum.ts';
import type { ConfirmationQuestion, DesignFailures, EstimateQuestion } from './types.ts';
import { judgeByFailures } from './verdicts.ts';

export type { DesignFailures, FailureLoad } from './types.ts';

interface Confirmation {
  /** The standard failure, unless the evidence has a run of it. */
  readonly variant?: Values;
  readonly evidence: FailureEvidence;
  /** Absent if nothing was simulated. */
  readonly testbed?: Testbed;
}

/** The facts that every machine of an outline shares, by the outline's values. */
const OUTLINES = new WeakMap<object, { failures: readonly FailureMode[]; key: string }>();

/** Applies the nearest shipped profile. The failures of other added parts count as harmless. */
export function estimatedFailures(question: EstimateQuestion): DesignFailures {
  const { parts, run, load, requirements } = question;
  const { failures, key } = OUTLINES.get(run.values) ?? {
    failures: failuresOf(run.scenario, run.values),
    key: profileKey(run),
  };
  OUTLINES.set(run.values, { failures, key });
  const nearest = nearestProfile(parts, run.scenario, failures);
  const profile = key === nearest.key ? nearest : withLostQuorum(nearest, run.scenario, failures);
  const conditions = conditionsAt(run.scenario, load, profile.backups);
  const evidence = evidenceFrom(profile, { run, failures, conditions, unprobed: [] }, question);
  return { ...answerOf(evidence, requirements), isExact: key === profile.key };
}

/**
 * Applies a profile of exactly this design, and makes the runs that its requirements need beyond
 * that. Throws `CannotStudy` if the model cannot simulate the standard failure.
 */
export async function confirmedFailures(
  question: ConfirmationQuestion,
  simulator: Simulator,
): Promise<DesignFailures> {
  const { requirements, availability } = question;
  const known = (await fromShipped(question, simulator)) ?? (await fromRuns(question, simulator));
  let { evidence } = known;
  const lacking = requirements.map((each) => judgeByFailures(each, evidence).lacks);
  const needsRun = lacking.includes('faults');
  // A short drill can fail `rto` and `rpo`, but only a full one can pass them.
  const needsDrill = availability && lacking.includes('drill');
  if (needsRun || needsDrill) {
    const testbed = known.testbed ?? (await testbedFor(question, simulator));
    if (needsRun) evidence = { ...evidence, faulted: await standardFailure(testbed, simulator) };
    if (needsDrill) evidence = { ...evidence, drilled: await fullDrill(testbed, simulator) };
  }
  const variant = evidence.faulted ? copyOf(evidence.faulted.run) : known.variant;
  return { ...answerOf(evidence, requirements), isExact: true, ...(variant && { variant }) };
}

/** Confirms the failures without a run. Returns null if the shipped profile does not apply. */
async function fromShipped(
  question: ConfirmationQuestion,
  simulator: Simulator,
): Promise<Confirmation | null> {
  const { parts, windows, baseline, load, isBuiltIn } = question;
  const profile = shippedProfile(parts);
  const run = windows[0]?.run;
  if (!isBuiltIn || run === undefined || profileKey(run) !== profile.key) return null;
  const setup = await setupOf(run, baseline, simulator);
  const { loaded, failures } = setup;
  const conditions = conditionsAt(loaded.scenario, load, profile.backups);
  return {
    evidence: evidenceFrom(profile, { run: loaded, failures, conditions, unprobed: [] }, question),
    variant: valuesOf({ ...standardInjection(setup), after: profile.standard.secondsAfter }),
  };
}

/** Profiles the design now, without the failures that cannot matter at the scenario's rates. */
async function fromRuns(
  question: ConfirmationQuestion,
  simulator: Simulator,
): Promise<Confirmation> {
  const { availability } = question;
  const testbed = await testbedFor(question, simulator);
  const standard = await standardFailure(testbed, simulator);
  const ofYear = availability ? relevantFailures(testbed) : [];
  const relevant = testbed.failures.filter(
    (each) => isReviewed(testbed.scenario, each) || ofYear.includes(each),
  );
  const profile = await profileFailures({ standard, failures: relevant }, simulator);
  const { loaded: run, failures, unprobed } = testbed;
  const evidence = evidenceFrom(
    profile,
    { run, failures, conditions: testbed, unprobed },
    question,
  );
  return { evidence: { ...evidence, faulted: standard }, testbed };
}

/** Prepares the runs. A built-in workload keeps its estimated load, so that designs stay alike. */
async function testbedFor(question: ConfirmationQuestion, simulator: Simulator): Promise<Testbed> {
  const { parts, windows, baseline, load, isBuiltIn } = question;
  const testbed = await testbedOf(baseline, simulator, windows);
  if (!isBuiltIn) return testbed;
  return { ...testbed, ...conditionsAt(testbed.scenario, load, shippedProfile(parts).backups) };
}

async function fullDrill(testbed: Testbed, simulator: Simulator): Promise<Drilled> {
  const renewed = await withRenewals(testbed, USUAL_MOMENTS, simulator);
  const findings = await findingsOf({ testbed: renewed, moments: USUAL_MOMENTS }, simulator);
  return drilledOf(findings, estimateYear(findings));
}
