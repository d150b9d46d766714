import type { CheckSummary, ComparisonResult, RunResult, VariantSummary } from '../result.ts';
import { type Estimate, estimate, pairedDifference } from './estimates.ts';

/** Summarizes runs over several seeds: one entry per variant, in order of first appearance. */
export function summarize(runs: readonly RunResult[], baseVariant = 'base'): VariantSummary[] {
  const byVariant = Map.groupBy(runs, ({ variant }) => variant);
  const base = byVariant.get(baseVariant);
  return [...byVariant.values()].map((own) => summarizeVariant(own, base));
}

function summarizeVariant(own: RunResult[], base: RunResult[] | undefined): VariantSummary {
  const first = own[0]!;
  const summary: VariantSummary = {
    variant: first.variant,
    set: first.set,
    metrics: estimates(own, (name) => estimate(own.map((run) => run.metrics[name] ?? null))),
    ...(first.slo ? { slo: tally(own.map(({ slo = [] }) => slo)) } : {}),
    expect: tally(own.map(({ expect }) => expect)),
  };
  if (base && base !== own) summary.difference = estimates(own, (name) => paired(base, own, name));
  return summary;
}

/** Counts the seeds with which each comparison was true, given one list of results per seed. */
function tally(bySeed: readonly ComparisonResult[][]): CheckSummary[] {
  return bySeed[0]!.map(({ text }, index) => ({
    text,
    held: bySeed.filter((results) => results[index]?.holds === true).length,
    of: bySeed.length,
  }));
}

function estimates(own: readonly RunResult[], of: (name: string) => Estimate | null) {
  const found: Record<string, Estimate> = {};
  for (const name of namesOf(own)) {
    const value = of(name);
    if (value) found[name] = value;
  }
  return found;
}

/** The sorted union of the runs' metric names; for example, only some runs may have an error. */
function namesOf(own: readonly RunResult[]): string[] {
  const names = new Set<string>();
  for (const run of own) for (const name of Object.keys(run.metrics)) names.add(name);
  return [...names].sort();
}

/** Pairs are runs of equal seed, which share their random numbers. */
function paired(
  base: readonly RunResult[],
  own: readonly RunResult[],
  name: string,
): Estimate | null {
  const before: (number | null)[] = [];
  const after: (number | null)[] = [];
  for (const run of own) {
    const partner = base.find((candidate) => candidate.seed === run.seed);
    before.push(partner?.metrics[name] ?? null);
    after.push(run.metrics[name] ?? null);
  }
  return pairedDifference(before, after);
}
