/** Walks the ladder on a short window of a scenario, whatever its duration and faults. */
import { parseComparison } from '../../scenario/expression.ts';
import { problemText } from '../../scenario/problem.ts';
import type { Run } from '../../scenario/variants.ts';
import type { Simulator } from '../simulator.ts';
import { scopeOf, steadyWindow } from '../window.ts';
import { type Ladder, walkLadder } from './ladder.ts';

export interface LadderOptions {
  /** Defaults to the scenario's seed. */
  readonly seed?: number | undefined;
  /** The checks to meet; default the scenario's `slo`. */
  readonly requirements?: readonly string[] | undefined;
  /** The expected throughput, which sets the window's length for closed-loop clients. */
  readonly tps?: number | undefined;
}

/** Enough for 40 observations above the 99th percentile. */
const TRANSACTIONS = 4000;

/** Returns the ladder for the checks that a short run without faults can judge. */
export async function ladderAtPeak(
  run: Run,
  simulator: Simulator,
  options: LadderOptions = {},
): Promise<Ladder> {
  const { seed = run.scenario.seed, tps } = options;
  const requirements = options.requirements ?? run.scenario.slo.map(({ text }) => text);
  const slo = requirements.filter(fitsWindow);
  const window = await steadyWindow(simulator, run, { transactions: TRANSACTIONS, tps });
  const judged = window.ok ? await simulator.derive(window.run, { slo }) : window;
  if (!judged.ok) throw new Error(`cannot shorten the run: ${problemText(judged.problems[0]!)}`);
  const ladder = await walkLadder(judged.run, simulator, seed);
  return { ...ladder, unchecked: requirements.filter((text) => !slo.includes(text)) };
}

function fitsWindow(text: string): boolean {
  const parsed = parseComparison(text);
  return parsed.ok && scopeOf(parsed.comparison) === 'window';
}
