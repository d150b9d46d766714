/**
 * The expected year, from each failure's rate and outcome. Failures arrive independently and at
 * random, and are rare enough that a third one during two others does not matter.
 */
import { exp } from '../../kernel/arithmetic.ts';
import { type Range, rangeOf } from './range.ts';
import type { DrilledFailure, Year } from './result.ts';

export const YEAR_SECONDS = 365.25 * 86_400;

export interface Risk {
  readonly row: Pick<
    DrilledFailure,
    | 'id'
    | 'kind'
    | 'cases'
    | 'writes'
    | 'reads'
    | 'meanDowntime'
    | 'lossShare'
    | 'canLoseCommits'
    | 'recovery'
    | 'backlog'
  >;
  /** For each of its cases. */
  readonly perYear: Range;
  /** The redundant sets that lack a member after it, and for how many seconds. */
  readonly weakens: readonly string[];
  readonly exposure: Range;
  /** For a second failure: the set that must lack a member already. */
  readonly during: string | undefined;
  /** If it loses data of which there is no backup: the seconds until the service runs again. */
  readonly rebuilt?: Range | undefined;
}

type Case = keyof Range;

export function yearOf(risks: readonly Risk[]): Year {
  const countOf = ({ row, perYear, during }: Risk, which: Case) =>
    row.cases *
    perYear[which] *
    (row.backlog?.fillShare ?? 1) *
    (during === undefined ? 1 : weakenedShare(risks, during, which));
  const total = (figure: (risk: Risk, which: Case) => number) =>
    rangeOf((which) => risks.reduce((sum, r) => sum + countOf(r, which) * figure(r, which), 0));
  // A failure cannot take away time that another one has taken already.
  const demanded = total(downtimeOf);
  const down = rangeOf((which) => demanded[which] / (1 + demanded[which] / YEAR_SECONDS));
  const losses = total(({ row }, which) =>
    which === 'worst' && row.canLoseCommits ? 1 : row.lossShare,
  );
  const chance = (counts: Range) => rangeOf((which) => chanceOfAny(counts[which]));
  const shares = risks.map((risk) => {
    const perYear = countOf(risk, 'typical');
    const shareOf = (which: Case) =>
      (countOf(risk, which) * downtimeOf(risk, which)) / demanded[which] || 0;
    const downtimeRange = rangeOf((which) => shareOf(which) * down[which]);
    const lossShare = (perYear * risk.row.lossShare) / losses.typical || 0;
    const [downtime, downtimeShare] = [downtimeRange.typical, shareOf('typical')];
    return { id: risk.row.id, perYear, downtime, downtimeRange, downtimeShare, lossShare };
  });
  const available = (which: Case) => 1 - down[which] / YEAR_SECONDS;
  return {
    downtime: down,
    availability: {
      least: available('worst'),
      typical: available('typical'),
      most: available('least'),
    },
    lossChance: chance(losses),
    totalLossChance: chance(
      total(({ row }) => Number(row.recovery === 'never' && row.kind !== 'mistake')),
    ),
    shares: shares.sort((a, b) => b.downtime - a.downtime),
  };
}

/**
 * Returns the share of the year in which a set lacks a member but the service runs. The shares of
 * symmetric clusters add up.
 */
function weakenedShare(risks: readonly Risk[], set: string, which: Case): number {
  const seconds = risks
    .filter(({ row }) => row.recovery === 'automatic')
    .flatMap((risk) => risk.weakens.filter((each) => each === set).map(() => risk))
    .reduce(
      (sum, { row, perYear, exposure }) => sum + row.cases * perYear[which] * exposure[which],
      0,
    );
  return seconds / (YEAR_SECONDS + seconds);
}

function downtimeOf({ row, rebuilt }: Risk, which: Case): number {
  if (rebuilt) return rebuilt[which];
  return which === 'typical' ? row.meanDowntime : ((row.writes ?? row.reads)?.[which] ?? 0);
}

/** Returns the chance that a Poisson count with this mean is above 0. */
function chanceOfAny(mean: number): number {
  return 1 - exp(-mean);
}
