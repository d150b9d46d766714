/** The column of a file's own topology under `--estimate`: one short run at each peak. */

import { responseOf } from '../../components/failures/catalog.ts';
import { cloudOf } from '../../hardware/presets/clouds.ts';
import { assumptionsOf } from '../../run/assumptions.ts';
import { isOwnSite } from '../../run/billing/own-sites.ts';
import { hasGuessedSplit } from '../../run/judge/guessed-grouping.ts';
import type { Run } from '../../scenario/variants.ts';
import { openEntryOf } from '../../studies/choose/open/entry.ts';
import { secondsOf } from '../../studies/failover/range.ts';
import { regionsOf } from '../../studies/failover/region-loss.ts';
import { hasBackups } from '../../studies/failover/restore.ts';
import { survivalIn } from '../../studies/review/after-loss.ts';
import type { Reviewed, WrittenOptions } from '../../studies/review/as-written.ts';
import { latencyOf } from '../../studies/review/latency.ts';
import { marginFor, USUAL_CPU_TARGET } from '../../studies/review/margin.ts';
import { questionOf } from '../../studies/review/question.ts';
import type { WrittenFigures } from '../../studies/review/result.ts';
import { review } from '../../studies/review/review.ts';
import { sizeSectionOf } from '../../studies/review/size-section.ts';
import { verdictOf } from '../../studies/review/verdict.ts';
import { CannotStudy, type Simulator } from '../../studies/simulator.ts';

const NOT_CHOSEN = 'choosing a machine takes many runs; leave out --estimate';

/** Returns a review that can fail, but never passes. Throws `CannotStudy`. */
export async function screenFile(
  run: Run,
  simulator: Simulator,
  { name, kind, seed }: WrittenOptions,
): Promise<Reviewed> {
  if (openEntryOf(run) !== null)
    throw new CannotStudy([run.locate({ path: ['size', 'hardware'], why: NOT_CHOSEN })]);
  const { scenario, values, title: summary } = run;
  const asked = { depth: 'screen', seed, recovery: false } as const;
  const { review: found, runs } = await review(run, asked, simulator);
  const { machines, monthly, bill } = found;
  const [region = '', ...otherRegions] = regionsOf(scenario);
  const ownSites = regionsOf(scenario).filter((each) => isOwnSite(scenario, each));
  const figures: WrittenFigures = {
    ...{ servers: machines.length, machines, region, otherRegions, ownSites, monthly, bill },
    question: questionOf(runs.given, runs),
    clientGroups: found.groups,
    cloud: ownSites.length > otherRegions.length ? 'own' : (cloudOf(region) ?? 'aws'),
    cpuUtilization: Math.max(...machines.map((each) => each.cpuUtilization)),
    diskUtilization: Math.max(...machines.map((each) => each.diskUtilization)),
    readLatency: latencyOf(runs.loaded, 'read'),
    writeLatency: latencyOf(runs.loaded, 'write'),
    ...(hasGuessedSplit(scenario) && { unsplitLatency: latencyOf(runs.loaded, 'all') }),
    ...found.recovery,
    responseTime: secondsOf(responseOf(scenario)),
    hasBackups: hasBackups(scenario),
    missingPrices: [
      ...new Set(bill.flatMap((each) => (each.monthly === null ? each.priceKey : []))),
    ],
  };
  const margin = marginFor(sizeSectionOf(values), USUAL_CPU_TARGET);
  const { status, reason, checks } = verdictOf(found, margin);
  const stated = { requiredSurvival: survivalIn(run), assumed: assumptionsOf(run) };
  const verdict = { status, reason, checks, warningDetails: [] };
  return { run, review: { name, kind, summary, seed, ...verdict, ...stated, figures } };
}
