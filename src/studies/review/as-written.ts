/** Reviews a topology as it is written. Every figure comes from runs of that scenario. */

import { responseOf } from '../../components/failures/catalog.ts';
import { isOnOwnMachines } from '../../components/wiring/own-prices.ts';
import { cloudOf } from '../../hardware/presets/clouds.ts';
import { read } from '../../measure/reading.ts';
import { codedWarnings, type Warning, warnIf } from '../../measure/warnings.ts';
import { assumedFields, assumptionsOf } from '../../run/assumptions.ts';
import { isOwnSite } from '../../run/billing/own-sites.ts';
import { matchField } from '../../run/match-warnings.ts';
import { requirementsOf } from '../../run/requirements.ts';
import { valueOfKey } from '../../scenario/assumptions/stored.ts';
import { lastingGaps } from '../../scenario/lint/gaps.ts';
import { listed } from '../../scenario/problem.ts';
import type { Run } from '../../scenario/variants.ts';
import { secondsOf } from '../failover/range.ts';
import { regionsOf } from '../failover/region-loss.ts';
import { withSlowestChoice } from '../failover/repeats/choices.ts';
import { hasBackups } from '../failover/restore.ts';
import type { OnStep } from '../progress.ts';
import type { Simulator } from '../simulator.ts';
import { withGaps } from '../verdicts/gaps.ts';
import { noiseWarnings } from '../verdicts/seeds.ts';
import { survivalIn } from './after-loss.ts';
import { untestedJobWarnings } from './every-job.ts';
import { runFailures, withoutFailures } from './failures.ts';
import { describeUnmeasured, listClientGroups, listMachines } from './figures.ts';
import { latencyOf } from './latency.ts';
import { judgeLoad, judgeMargin, type LoadRuns, marginWarnings, runLoad } from './load.ts';
import { questionOf } from './question.ts';
import type { BuiltTopology, GroupFigures, ReviewedTopology, WrittenComparison } from './result.ts';
import { withPeaks } from './survivors.ts';
import { verdictOf } from './verdict.ts';
import { ALLOWED_FOR, warningsByName } from './warnings.ts';

export interface ReviewOptions extends Pick<ReviewedTopology, 'name' | 'kind' | 'seed'> {
  /** Default the run's title. */
  readonly summary?: string;
  /** False runs no failure, and so leaves out the recovery table. */
  readonly availability?: boolean;
  /** The value of `--utilization`. */
  readonly utilization?: number | undefined;
  readonly onStep?: OnStep;
}

/** The keys that describe one run of a file, which a review does not make. */
const OF_A_RUN = ['faults', 'invariants', 'expect', 'observe', 'alerts', 'claims'];
const SKIPPED = 'it needs runs of failures, which --no-availability skips';
const NOT_WORKING = 'no failure was run, since no transaction completes even without one';
/** The usual share of a review's time that passes before its failures. */
const LOAD_SHARE = 0.2;
/** The usual number of runs for the rows of the recovery table. */
const FAILURE_RUNS = 30;

export interface Reviewed {
  readonly review: ReviewedTopology;
  /** The scenario that was run; absent for a design that cannot be built. */
  readonly run?: Run;
}

/** Throws `CannotStudy` if the scenario cannot be shortened. */
export async function reviewAsWritten(
  run: Run,
  simulator: Simulator,
  options: ReviewOptions,
): Promise<BuiltTopology> {
  const { name, kind, seed, summary = run.title, availability = true, onStep } = options;
  const { scenario, values } = run;
  onStep?.(`running ${name}`, { until: availability ? LOAD_SHARE : 1, runs: 2 });
  const ownSites = regionsOf(scenario).filter((each) => isOwnSite(scenario, each));
  const [region = '', ...otherRegions] = regionsOf(scenario);
  const isOwn = isOnOwnMachines(values) || ownSites.length === 1 + otherRegions.length;
  const load = await runLoad(await withSlowestChoice(run, simulator), simulator, options);
  const baseline = load.given;

  const requirements = requirementsOf(scenario);
  const isWorking = load.loaded.some(({ result }) => read(result.metrics).exceeds('latency.count'));
  if (availability) onStep?.(`failing the parts of ${name}`, { until: 1, runs: FAILURE_RUNS });
  const question = { requirements, lacksSpare: isOnOwnMachines(values) };
  const failures =
    availability && isWorking
      ? await withPeaks(await runFailures(baseline, question, simulator), load, simulator)
      : withoutFailures(availability ? NOT_WORKING : SKIPPED);

  const simulated = requirements.map((each) =>
    each.needs === 'window' || each.needs === 'duration'
      ? judgeLoad(each, load)
      : failures.judge(each),
  );
  const checks = [
    ...withGaps(simulated, requirements, lastingGaps(scenario), load.loaded),
    ...judgeMargin(load),
  ];
  const machines = listMachines(scenario, load);
  const clientGroups = listClientGroups(scenario, load, checks);
  const { bill, metrics } = load.billed.result;
  const isResponseGiven = valueOfKey(values, 'drill.response') !== undefined;
  return {
    name,
    kind,
    summary,
    seed,
    ...withUnmeasured(verdictOf(load.overload, checks), clientGroups),
    requiredSurvival: survivalIn(run),
    figures: {
      question: questionOf(baseline, load),
      servers: machines.length,
      machines,
      clientGroups,
      region,
      otherRegions,
      cloud: isOwn ? 'own' : (cloudOf(region) ?? 'aws'),
      ownSites,
      cpuUtilization: Math.max(...machines.map((each) => each.cpuUtilization)),
      diskUtilization: Math.max(...machines.map((each) => each.diskUtilization)),
      readLatency: latencyOf(load.loaded, 'read'),
      writeLatency: latencyOf(load.loaded, 'write'),
      ...failures.figures,
      responseTime: secondsOf(responseOf(scenario)),
      ...(isResponseGiven && { isResponseGiven }),
      hasBackups: hasBackups(scenario),
      monthly: read(metrics).value('cost.monthly'),
      missingPrices: [
        ...new Set(bill.flatMap(({ monthly, priceKey }) => (monthly === null ? priceKey : []))),
      ],
      bill,
    },
    checks,
    assumed: assumptionsOf(run),
    ...matchField(scenario),
    warningDetails: [
      ...leftOutWarnings(run),
      ...failures.warnings,
      // A design was sized for the margin of its comparison, which gives that warning.
      ...(kind === 'design' ? [] : marginWarnings(load)),
      ...noiseWarnings('the hardware', load.close),
      ...loadWarnings(load),
    ],
  };
}

type Verdict = Pick<ReviewedTopology, 'status' | 'reason'>;

/** Leaves a passing verdict undecided if the load of a client group was not measured. */
function withUnmeasured(verdict: Verdict, groups: readonly GroupFigures[]): Verdict {
  const why = describeUnmeasured(groups);
  if (why === null || verdict.status !== 'meets') return verdict;
  return { status: 'undecided', reason: `undecided: ${why}` };
}

function leftOutWarnings({ values }: Run): Warning[] {
  const keys = OF_A_RUN.filter((key) => key in values).map((key) => `\`${key}\``);
  return warnIf(
    keys.length > 0,
    { code: 'ignored-key', gap: 'none' },
    `the review leaves out the file's ${listed(keys)}; use \`pgherd run\` for that`,
  );
}

function loadWarnings({ peaks, everyJob }: LoadRuns): Warning[] {
  const ofRuns = peaks.flatMap(({ window }) => codedWarnings(window.result));
  return [
    ...untestedJobWarnings(everyJob),
    ...ofRuns.filter(({ code }) => !ALLOWED_FOR.includes(code)),
  ];
}

/** Puts reviews side by side. An assumption or a warning that several share is given once. */
export function compareReviews(designs: readonly ReviewedTopology[]): WrittenComparison {
  const assumed = designs.flatMap((each) => each.assumed);
  const distinct = new Map(assumed.map((each) => [`${each.code} ${each.key}`, each]));
  const warnings = warningsByName(designs.filter(({ figures }) => figures !== null));
  return { isAsWritten: true, designs, ...assumedFields([...distinct.values()], warnings) };
}
