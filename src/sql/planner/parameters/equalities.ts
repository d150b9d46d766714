/** Parameters in equalities: which values are drawn, and how many rows they have. */
import { pow } from '../../../kernel/index.ts';
import type { ParameterDraw } from '../../compile/parameters.ts';
import { tableName } from '../../compile/tables/catalog.ts';
import type { ValueShares } from '../../compile/tables/value-shares.ts';
import { type Contents, factsOf, isLookedUp, isSame, sharesOf } from './columns.ts';
import type { Met, Uses } from './uses.ts';

/** Values are drawn in proportion to a power of their frequency, at most this one. */
const STEEPEST = 4;
const BISECTIONS = 40;

/** Returns the columns in which a value for `met` finds several rows, through joins too. */
export function searchedColumns(met: Met, found: Uses): Met[] {
  return equalColumns(met, found).filter(({ source }) => !isLookedUp(source, found));
}

function equalColumns(met: Met, { joins }: Uses): Met[] {
  const all = [met];
  for (const known of all) {
    for (const [one, other] of joins) {
      if (isSame(one, known) && !all.some((each) => isSame(each, other))) all.push(other);
    }
  }
  return all;
}

/** Returns the probabilities of a key's first values, by its largest skewed referring table. */
export function popularityOf(met: Met, contents: Contents): number[] | undefined {
  const own = sharesOf(contents, met);
  if (own.isSkewed) return chancesOf(own, 1);
  const place = met.source.table.columns.indexOf(met.column) + 1;
  const referring = contents.catalog.tables.flatMap((table) =>
    table.references.flatMap(({ table: to, columns, referenced }) => {
      if (tableName(to) !== tableName(met.source.table) || String(referenced) !== `${place}`) {
        return [];
      }
      const column = table.columns[columns[0]! - 1]!;
      const shares = sharesOf(contents, { source: { alias: table.name, table }, column });
      return shares.isSkewed ? [{ shares, rows: factsOf(contents, table)?.rows ?? 0 }] : [];
    }),
  );
  const [largest] = referring.sort((a, b) => b.rows - a.rows);
  return largest && chancesOf(largest.shares, 1);
}

/** Returns how to draw a value for `met` so that it selects `factor` times the usual rows. */
export function equalityDraw(
  met: Met,
  found: Uses,
  contents: Contents,
  factor: number,
): Pick<ParameterDraw, 'chances' | 'widening'> {
  const searched = searchedColumns(met, found).map((each) => sharesOf(contents, each));
  const skewed = searched.find(({ isSkewed }) => isSkewed);
  if (skewed === undefined || factor === 1) {
    const chances = skewed ? chancesOf(skewed, 1) : popularityOf(met, contents);
    return { ...(chances && { chances }), ...(factor !== 1 && { widening: factor }) };
  }
  const meanAt = (power: number) => skewed.meanShare(chancesOf(skewed, power));
  const wanted = factor * meanAt(1);
  let [low, high] = [-STEEPEST, STEEPEST];
  const limit = wanted < meanAt(low) ? low : wanted > meanAt(high) ? high : null;
  if (limit !== null) {
    return { chances: chancesOf(skewed, limit), widening: wanted / meanAt(limit) };
  }
  for (let i = 0; i < BISECTIONS; i++) {
    const middle = (low + high) / 2;
    if (meanAt(middle) < wanted) low = middle;
    else high = middle;
  }
  return { chances: chancesOf(skewed, low) };
}

/** The probabilities of the frequent values, if each value's weight is a power of its share. */
function chancesOf({ frequent, other, distinct }: ValueShares, power: number): number[] {
  const weightOf = (share: number) => (share > 0 ? pow(share, power) : 0);
  const weights = frequent.map(weightOf);
  const sum = weights.reduce((a, b) => a + b, (distinct - frequent.length) * weightOf(other));
  return weights.map((weight) => (sum > 0 ? weight / sum : 0));
}
