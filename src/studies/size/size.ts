/** Finds the cheapest configuration of a scenario that meets its `slo`. */
import { toSeconds } from '../../kernel/time.ts';
import { warningFields } from '../../measure/warnings.ts';
import type { Run } from '../../scenario/variants.ts';
import type { Simulator } from '../simulator.ts';
import { candidatesOf } from './candidate.ts';
import { STANDARD_FAILURE } from './failure.ts';
import { loadFigures } from './judge.ts';
import { CannotSize, planSearch } from './plan.ts';
import { SUSTAINED } from './requirements.ts';
import type { Sizing, Status } from './result.ts';
import { Search } from './search.ts';
import { choicesOf } from './space.ts';
import { frontierOf, nearestMissOf, runnersUpOf, sizedCandidate, winnerOf } from './summary.ts';
import { searchWarnings, winnerWarnings } from './warnings.ts';

const MOST_CANDIDATES = 5000;

export interface SizeOptions {
  /** Defaults to the scenario's seed. */
  readonly seed?: number | undefined;
  /** Runs every candidate in full, without bounds or shared runs. */
  readonly exhaustive?: boolean | undefined;
  /** Called with the name of each step. */
  readonly onStep?: (step: string) => void;
}

/** Throws `CannotSize` if the scenario cannot be shortened or lists too many candidates. */
export async function findSize(
  run: Run,
  simulator: Simulator,
  { seed = run.scenario.seed, exhaustive = false, onStep = () => {} }: SizeOptions = {},
): Promise<Sizing> {
  onStep('running the scenario as written');
  const plan = await planSearch(run, simulator, seed);
  const choices = choicesOf(plan.current, plan.section);
  if (choices.length > MOST_CANDIDATES) {
    const why = `gives ${choices.length} candidates; the limit is ${MOST_CANDIDATES}`;
    throw new CannotSize([run.locate({ path: ['size'], why, atKey: true })]);
  }
  onStep('pricing');
  const search = new Search(plan, await candidatesOf(plan, choices), onStep);
  await (exhaustive ? search.exhaust() : search.search());
  return resultOf(run, search, exhaustive);
}

function resultOf({ scenario, variant }: Run, search: Search, isExhaustive: boolean): Sizing {
  const { plan, best } = search;
  const candidates = search.candidates.map((each) => sizedCandidate(search, each));
  const winner = best ? winnerOf(search, best, scenario.name) : null;
  const nearestMiss = best ? null : nearestMissOf(candidates);
  const center = candidates.find(({ status }) => status === 'winner') ?? nearestMiss;
  const implied = [...plan.implied.map(({ text }) => text), SUSTAINED];
  const having = (status: Status) => candidates.filter((each) => each.status === status).length;
  const ran = (kind: 'screened' | 'confirmed' | 'failure') =>
    search.candidates.filter((each) => each[kind]).length;
  return {
    scenario: scenario.name,
    variant,
    seed: plan.seed,
    isExhaustive,
    requirements: plan.requirements,
    current: loadFigures(plan.baseline),
    winner,
    nearestMiss,
    runnersUp: center ? runnersUpOf(candidates, center) : [],
    frontier: frontierOf(candidates, implied),
    candidates,
    counts: {
      candidates: candidates.length,
      unavailable: having('unavailable'),
      pruned: having('pruned'),
      costlier: having('costlier'),
      simulated: ran('screened'),
      confirmed: ran('confirmed'),
      failureRuns: ran('failure'),
    },
    seconds: {
      screening: toSeconds(plan.screening.scenario.duration),
      confirmation: toSeconds(plan.confirmation.scenario.duration),
    },
    failure: plan.hasFaults ? 'the scenario’s faults' : STANDARD_FAILURE,
    ...warningFields([
      ...searchWarnings(plan, candidates),
      ...(winner ? winnerWarnings(plan, winner, best!, candidates) : []),
    ]),
  };
}
