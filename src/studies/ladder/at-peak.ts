/** Walks the ladder on a short window at a scenario's peak load, without its faults. */
import { parseComparison } from '../../scenario/checks/expression.ts';
import { loadVaries, peakLoad } from '../../scenario/offered-load.ts';
import { problemText } from '../../scenario/problem.ts';
import type { Run } from '../../scenario/variants.ts';
import { freezeLoad } from '../load.ts';
import type { Changes, Derived, Simulator } from '../simulator.ts';
import { changesTo, copyOf, entriesAt, mapAt, remove, type Values } from '../size/values.ts';
import { scopeOf, windowChanges } from '../window.ts';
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
  const frozen = loadVaries(run.scenario) ? freezeLoad(run, peakLoad(run.scenario).at) : {};
  const atPeak = validRun(await simulator.derive(run, { ...frozen, ...steadyStart(run) }));
  const window = windowChanges(atPeak, { transactions: TRANSACTIONS, tps });
  const judged = validRun(await simulator.derive(atPeak, { ...window, slo }));
  const ladder = await walkLadder(judged, simulator, seed);
  return { ...ladder, unchecked: requirements.filter((text) => !slo.includes(text)) };
}

/** A short run would otherwise live on burst credits, or measure the filling of cold caches. */
function steadyStart(run: Run): Changes {
  const values = copyOf(run);
  for (const owner of [values, ...entriesAt(values, 'servers').map(([, server]) => server)])
    remove((owner['start'] ?? {}) as Values, 'burst_credits', 'buffers', 'os_cache');
  mapAt(values, 'start')['burst_credits'] = 'empty';
  return changesTo(run, values);
}

function validRun(derived: Derived): Run {
  if (derived.ok) return derived.run;
  throw new Error(`cannot shorten the run: ${problemText(derived.problems[0]!)}`);
}

function fitsWindow(text: string): boolean {
  const parsed = parseComparison(text);
  return parsed.ok && scopeOf(parsed.comparison) === 'window';
}
