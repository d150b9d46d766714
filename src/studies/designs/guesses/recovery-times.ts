/** Finds the design that misses the recommendation only by the assumed times of a recovery. */

import { assumedRestoreRate } from '../../../components/catalog.ts';
import { GIB, MIB } from '../../../hardware/sizes.ts';
import { SECOND, toSeconds } from '../../../kernel/time.ts';
import { hasMargin } from '../choice/trial.ts';
import { withPurchase } from '../purchase/plan.ts';
import { isInCloud, type Preferences, recommend } from '../recommendation.ts';
import type { ComparedDesign, DesignComparison } from '../result.ts';
import type { Entry, Study } from '../study/study.ts';
import { type BuiltDesign, isBuilt, isCandidate } from '../winners.ts';

/** The times are in seconds. A value that is undefined stays as it is assumed. */
interface Times {
  readonly response?: number;
  readonly lag?: number;
  readonly restoreBytesPerSecond?: number;
}

type Found = Pick<DesignComparison, 'quickerResponse' | 'shorterLag'>;

const MINUTE = 60;
/** The rates of a restore that are tried, in bytes per second. */
const RATES = { step: 50 * MIB, most: 10 * GIB };

/** Tries a quicker response of a person, a shorter lag of a standby, and then both. */
export async function findShorterTimes(
  study: Study,
  entries: readonly Entry[],
  preferences: Preferences,
): Promise<Found> {
  const { drill } = study.basis.run.scenario;
  if (!drill) return {};

  // A design that qualifies within the assumed range goes before one that needs still more haste.
  const responses: ((design: BuiltDesign) => Times)[] =
    drill.response === null
      ? [({ figures }) => ({ response: figures.responseTime.least }), () => ({ response: MINUTE })]
      : [];
  const rpo = drill.lag === null ? drill.survive?.rpo : null;
  const lags = (rpo ? [() => ({}), ...responses] : []).map((timesOf) => (design: BuiltDesign) => ({
    ...timesOf(design),
    lag: toSeconds(rpo ?? 0),
  }));

  for (const timesOf of [...responses, ...lags]) {
    const winner = await findGain(study, entries, preferences, timesOf);
    if (winner === undefined) continue;

    const { entry, design, found, times } = winner;
    const assumed = design.figures.responseTime.worst;
    const passesAt = async (response: number) => {
      const tried = await estimateAt(study, entry, { ...times, response });
      return tried?.name === found.name && isCandidate(tried);
    };
    const response =
      times.response && (await lastPassing(times.response, assumed, MINUTE, passesAt));
    const named = { design: found.name, monthly: found.figures?.monthly ?? null };
    if (times.lag !== undefined)
      return { shorterLag: { ...named, lag: times.lag, response: response ?? null } };
    return { quickerResponse: { ...named, response: response ?? assumed, assumed } };
  }
  return {};
}

/** Finds the lowest rate of a restore at which another design is the choice. */
export async function findFasterRestore(
  study: Study,
  entries: readonly Entry[],
  preferences: Preferences,
): Promise<Pick<DesignComparison, 'fasterRestore'>> {
  if (study.basis.run.scenario.drill?.survive?.rto == null) return {};
  const gainAt = (restoreBytesPerSecond: number, tried = entries) =>
    findGain(study, entries, preferences, () => ({ restoreBytesPerSecond }), tried);
  const winner = await gainAt(RATES.most);
  const assumed = winner && assumedRestoreRate(winner.entry.examined!.chosen.scenario);
  if (!winner || !assumed) return {};

  let { found } = winner;
  const bytesPerSecond = await lastPassing(RATES.most, assumed, RATES.step, async (rate) => {
    const gain = await gainAt(rate, [winner.entry]);
    if (gain?.found.name !== found.name) return false;
    found = gain.found;
    return true;
  });
  const monthly = found.figures?.monthly ?? null;
  return { fasterRestore: { design: found.name, monthly, bytesPerSecond, assumed } };
}

/** Returns the design among `tried` that other times would make the choice, if there is one. */
async function findGain(
  study: Study,
  entries: readonly Entry[],
  preferences: Preferences,
  timesOf: (design: BuiltDesign) => Times,
  tried = entries,
) {
  const gained = [];
  for (const entry of tried) {
    const { result: design } = entry;
    if (!isBuilt(design) || !isInCloud(design.figures, preferences)) continue;
    const times = timesOf(design);
    const found = await estimateAt(study, entry, times);
    const isNew = found && (found.name !== design.name || !isCandidate(design));
    if (isNew && isCandidate(found)) gained.push({ entry, design, found, times });
  }
  const designs = [...entries.map(({ result }) => result), ...gained.map(({ found }) => found)];
  const advice = recommend(designs, preferences);
  return gained.find(({ found }) => found.name === advice?.design);
}

/** The result may have another remote copy than the entry. */
async function estimateAt(
  study: Study,
  entry: Entry,
  { response, lag, ...rate }: Times,
): Promise<ComparedDesign | null> {
  const { examined, result, asked } = entry;
  if (examined === null) return null;

  // An estimate must not revive a design that has failed for a reason which only its run shows.
  const { confirmed, chosen } = examined;
  if (confirmed && !hasMargin(confirmed)) return null;
  if (confirmed && result.status !== 'meets' && !study.judge({ ...entry, chosen }).reason)
    return null;

  const choice = await study.choose(asked, Infinity, {
    ...rate,
    ...(response !== undefined && { response: response * SECOND }),
    ...(lag !== undefined && { lag: lag * SECOND }),
  });
  return withPurchase(study.judge(choice), choice.plan, study);
}

/** Bisects between a value that passes and one that fails, and returns a multiple of `step`. */
async function lastPassing(
  passes: number,
  fails: number,
  step: number,
  passesAt: (value: number) => Promise<boolean>,
): Promise<number> {
  const [outer, inner] = passes < fails ? [Math.floor, Math.ceil] : [Math.ceil, Math.floor];
  let [passing, failing] = [outer(passes / step), inner(fails / step)];
  while (Math.abs(failing - passing) > 1) {
    const middle = Math.floor((passing + failing) / 2);
    if (await passesAt(middle * step)) passing = middle;
    else failing = middle;
  }
  return passing * step;
}
