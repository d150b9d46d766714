/** Prepares a search: its requirements, and the runs from which each candidate's runs derive. */
import { toSeconds } from '../../kernel/time.ts';
import type { RunResult } from '../../measure/result.ts';
import { type Comparison, parseComparison } from '../../scenario/checks/expression.ts';
import { referencesInSlo } from '../../scenario/checks/references.ts';
import { loadVaries, meanLoad, peakLoad } from '../../scenario/offered-load.ts';
import type { Problem } from '../../scenario/problem.ts';
import { type SizeSection, sizeSection } from '../../scenario/schema/size.ts';
import { writeDuration } from '../../scenario/units.ts';
import type { Run } from '../../scenario/variants.ts';
import { freezeLoad } from '../load.ts';
import type { Changes, Derived, Simulator } from '../simulator.ts';
import { scopeOf, windowChanges } from '../window.ts';
import { type Current, currentOf } from './current.ts';
import { addStandardFailure } from './failure.ts';
import { applyHardware } from './hardware.ts';
import {
  impliedChecks,
  isOpenLoop,
  limitsDowntime,
  limitsLoss,
  SUSTAINED,
  statedRequirements,
} from './requirements.ts';
import type { Choice, Requirement } from './result.ts';
import { applyTopology } from './topology.ts';
import { changesTo, copyOf, entriesAt, mapAt, remove, type Values } from './values.ts';

const SCREENING_TRANSACTIONS = 5000;
/** A confirmation run is at least this many times as long as a screening run. */
const CONFIRMATION_FACTOR = 4;
/** A scenario with more transactions than this is confirmed in a window at its peak load. */
const MOST_TRANSACTIONS = 400_000;

/** Thrown for a scenario that cannot be sized. */
export class CannotSize extends Error {
  readonly problems: readonly Problem[];

  constructor(problems: readonly Problem[]) {
    super(problems.map(({ what, why }) => `${what}: ${why}`).join('\n'));
    this.problems = problems;
  }
}

export interface Plan {
  readonly simulator: Simulator;
  readonly seed: number;
  readonly section: SizeSection | null;
  readonly current: Current;
  /** The result of the scenario as written in a screening run. */
  readonly baseline: RunResult;
  readonly requirements: readonly Requirement[];
  /** The checks that only screening runs evaluate. */
  readonly implied: readonly Comparison[];
  /** The scenario as written, shortened for screening and lengthened for confirmation. */
  readonly screening: Run;
  readonly confirmation: Run;
  /** Whether the confirmation run is a window of a much longer scenario. */
  readonly isShortened: boolean;
  readonly hasFaults: boolean;
  readonly isVarying: boolean;
}

export async function planSearch(given: Run, simulator: Simulator, seed: number): Promise<Plan> {
  const problems = referencesInSlo(given);
  if (problems.length > 0) throw new CannotSize(problems);
  const derive = async (from: Run, changes: Changes) => {
    const derived = await simulator.derive(from, changes);
    if (!derived.ok) throw new CannotSize(derived.problems);
    return derived.run;
  };
  const simulate = async (run: Run) => (await simulator.simulate([{ run, seed }]))[0]!;
  const section = 'size' in given.values ? sizeSection.parse(given.values['size']) : null;
  const run = await derive(given, changesTo(given, sizedValues(given, seed)));
  const atPeak = await derive(run, peakChanges(run));
  const windowFor = (transactions: number, tps?: number) =>
    derive(atPeak, windowChanges(atPeak, { transactions, tps }));
  let window = await windowFor(SCREENING_TRANSACTIONS);
  let baseline = await simulate(window);
  const tps = isOpenLoop(run.scenario)
    ? undefined
    : baseline.metrics['throughput.tps'] || undefined;
  if (tps !== undefined) {
    window = await windowFor(SCREENING_TRANSACTIONS, tps);
    baseline = await simulate(window);
  }
  const stated = statedRequirements(run.scenario, baseline);
  const slo = stated.map(({ text }) => text);
  const implied = impliedChecks(run.scenario.slo, window.scenario, baseline);
  const isFixed = run.scenario.faults.length > 0 || run.scenario.slo.some(needsWholeRun);
  const rate = tps ?? meanLoad(run.scenario).rate;
  const isShortened = !isFixed && rate * toSeconds(run.scenario.duration) > MOST_TRANSACTIONS;
  const long = isShortened ? await windowFor(MOST_TRANSACTIONS / 2, tps) : run;
  const longer = isFixed || isShortened ? {} : lengthened(run, window);
  return {
    simulator,
    seed,
    section,
    current: currentOf(run, window, baseline),
    baseline,
    requirements: [
      ...stated,
      ...[...implied, SUSTAINED].map(
        (text): Requirement => ({ text, origin: 'implied', isAboutFailure: false }),
      ),
    ],
    implied: implied.flatMap((text) => {
      const parsed = parseComparison(text);
      return parsed.ok ? [parsed.comparison] : [];
    }),
    screening: await derive(window, { slo, ...warmStart(window) }),
    confirmation: await derive(long, { slo, ...longer }),
    isShortened,
    hasFaults: run.scenario.faults.length > 0,
    isVarying: loadVaries(run.scenario),
  };
}

function needsWholeRun(check: Comparison): boolean {
  return scopeOf(check) === 'duration';
}

/** Drops what describes only the configuration as written, and spends the burst credits. */
function sizedValues(run: Run, seed: number): Values {
  const values = copyOf(run);
  remove(values, 'size', 'title', 'lesson', 'observe', 'expect', 'sweep_expect', 'hunt');
  for (const [, server] of entriesAt(values, 'servers'))
    remove((server['start'] ?? {}) as Values, 'burst_credits');
  mapAt(values, 'start')['burst_credits'] = 'empty';
  return { ...values, seed };
}

function peakChanges(run: Run): Changes {
  return loadVaries(run.scenario) ? freezeLoad(run, peakLoad(run.scenario).at) : {};
}

/** A short run would measure little but the filling of cold caches. */
function warmStart({ values }: Run): Changes {
  const start = { ...(values['start'] as Values) };
  remove(start, 'buffers', 'os_cache');
  return { start };
}

/**
 * Returns the times of a confirmation run at a constant load. A scenario without a warm-up, such as
 * an import, gets that of `window` unless it starts cold: a slow first second can decide its p99.
 */
function lengthened({ scenario }: Run, { scenario: window }: Run): Changes {
  if (loadVaries(scenario)) return {};
  const isCold = [...scenario.servers.values()].some(
    ({ start }) => start.buffers === 'cold' || start.osCache === 'cold',
  );
  const warmup = scenario.warmup === 0 && !isCold ? window.warmup : scenario.warmup;
  const least = warmup + CONFIRMATION_FACTOR * (window.duration - window.warmup);
  return {
    ...(warmup !== scenario.warmup && { warmup: writeDuration(warmup) }),
    ...(scenario.duration < least && { duration: writeDuration(least) }),
  };
}

/** Applies a choice to one of the plan’s runs. */
export function deriveChoice(
  { simulator, current, section }: Plan,
  template: Run,
  choice: Choice,
): Promise<Derived> {
  const { scenario } = current.run;
  const values = copyOf(template);
  applyHardware(values, current, choice);
  if (current.isOneCluster || choice.poolSize > 0) {
    applyTopology(values, current, choice, {
      servesReads: section?.replicas !== undefined,
      needsFailover: limitsDowntime(scenario) || (limitsLoss(scenario) && current.replicas === 0),
    });
  }
  return simulator.derive(template, changesTo(template, values));
}

/** Returns the run with faults of the candidate whose screening run is `screening`. */
export function deriveFailure(plan: Plan, choice: Choice, screening: Run): Promise<Derived> {
  if (plan.hasFaults) return deriveChoice(plan, plan.confirmation, choice);
  const values = copyOf(screening);
  addStandardFailure(values, screening, plan.current);
  return plan.simulator.derive(screening, changesTo(screening, values));
}
