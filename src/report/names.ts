/** The names and titles under which people see the variants. JSON and exports keep `base`. */

import { pointName, valueText } from '../scenario/document/sweep.ts';
import { listed } from '../scenario/problem.ts';
import type { Run } from '../scenario/variants.ts';
import type { Report } from './report.ts';

/** Returns the report with the base under its own name, if the scenario gives it one. */
export function withBaseName(report: Report): Report {
  const { baseName, runs, summary, internalErrors = [], causes = {}, configurations } = report;
  if (baseName === undefined) return report;
  const shown = (variant: string) => (variant === 'base' ? baseName : variant);
  const renamed = <Named extends { variant: string }>(all: readonly Named[]) =>
    all.map((each) => ({ ...each, variant: shown(each.variant) }));
  const rekeyed = <Value>(entries: Iterable<[string, Value]>) =>
    [...entries].map(([variant, value]) => [shown(variant), value] as const);
  return {
    ...report,
    runs: renamed(runs),
    internalErrors: renamed(internalErrors),
    causes: Object.fromEntries(rekeyed(Object.entries(causes))),
    ...(summary && { summary: renamed(summary) }),
    ...(configurations && { configurations: new Map(rekeyed(configurations)) }),
  };
}

/** The most changes that describe a variant without a title. */
const MOST_CHANGES = 2;

/**
 * Returns a variant's title on one line, or else its first changes. Empty if that would only repeat
 * its name or the scenario's title.
 */
export function descriptionOf(
  { variant, title, set }: Pick<Run, 'variant' | 'set'> & { readonly title?: string },
  { scenario }: { readonly scenario: Pick<Report['scenario'], 'name' | 'title'> },
): string {
  if (title && ![variant, scenario.title, scenario.name].includes(title))
    return title.trim().replace(/\s+/g, ' ');
  if (variant === pointName(set)) return '';
  const changes = Object.entries(set).map(([path, value]) => {
    const key = path.replace(/^(postgresql|servers|workload\.clients|workload)\./, '');
    if (value === null) return `no ${key}`;
    const isShort = /^[^\n{]{0,30}$/.test(valueText(value));
    return isShort ? `${key}=${valueText(value)}` : `changes ${key}`;
  });
  return listed(changes, MOST_CHANGES);
}
