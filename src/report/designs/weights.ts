/** Shows how the recommended machine and its bill depend on the weight of a request. */

import { counted, significant } from '../../kernel/format.ts';
import { quotedName } from '../../measure/names.ts';
import type { DesignComparison, WeightHardware } from '../../studies/designs/result.ts';
import { dollars, NO_FIGURE } from './cells.ts';
import type { Rows } from './table.ts';

export const WEIGHT_FLAGS =
  'Give your own with --cpu-time, or give --load together with --server and --cpu.';

/** Introduces the table of `weightRows`. */
export function weightText({ recommendation, weights }: DesignComparison): string {
  const name = quotedName(recommendation?.design ?? 'the design');
  const cause = 'the weight of a request, which is assumed to be typical.';
  if (weights.some(({ instead }) => instead)) return `The design and its cost depend on ${cause}`;
  return new Set(weights.map(({ monthly }) => monthly)).size > 1
    ? `The cost of ${name} depends on ${cause}`
    : `Here, ${name} costs the same whatever ${cause}`;
}

/** Stands in for the table and its introduction where there is no room for them. */
export function weightSummary({ weights }: DesignComparison): string {
  const costs = weights
    .filter(({ weight }) => weight !== 'typical')
    .map((option) => {
      const { machine, monthly } = option.instead ?? option;
      if (machine === null) return `${option.weight} ones need more hardware`;
      const need = monthly === null ? `need ${machine}` : `cost ${dollars(monthly)} a month`;
      return `${option.weight} ones ${need}${option.instead ? ' on another design' : ''}`;
    });
  const bills = weights.map((each) => dollars((each.instead ?? each).monthly));
  if (costs.length === 0 || (bills.length > 1 && new Set(bills).size === 1)) return '';
  return `Requests are assumed to be typical (--cpu-time); ${costs.join(', and ')}.`;
}

/** Returns the header and a row for each weight. */
export function weightRows({ recommendation, weights, designs }: DesignComparison): Rows {
  const listAdded = ({ replicas, workers, hasPooler }: WeightHardware) => [
    ...(replicas > 0 ? [counted(replicas, 'replica')] : []),
    ...(workers > 0 ? [counted(workers, 'worker')] : []),
    ...(hasPooler ? ['pooler'] : []),
  ];
  const hasExamples = weights.some(({ example }) => example !== '');
  const hasOthers = weights.some(({ instead }) => instead);
  // No request is lighter than its bare statements, which may already be the typical weight.
  const distinct = weights.filter(({ cpuSeconds }, i) => cpuSeconds !== weights[i + 1]?.cpuSeconds);
  const rows = distinct.map((option) => {
    const { weight, cpuSeconds, example, instead } = option;
    const bought = instead ?? option;
    const { machine, vcpus, monthly } = bought;
    return [
      weight,
      `${significant(1000 * cpuSeconds, 2)} ms`,
      example,
      instead?.design ?? recommendation?.design ?? NO_FIGURE,
      machine ? [machine, ...listAdded(bought)].join(', ') : 'needs more hardware',
      String(vcpus ?? NO_FIGURE),
      machine === null ? NO_FIGURE : dollars(monthly),
    ];
  });
  const header = ['weight', 'CPU time', 'example', 'design', 'machine', 'vCPUs', 'monthly cost'];
  // The name of an own machine has its cores.
  const isOwn = (name?: string) =>
    designs.some((each) => each.name === name && each.figures?.cloud === 'own');
  const vCPUs = !weights.some(({ instead }) => isOwn((instead ?? recommendation)?.design));
  const optional: Record<string, boolean> = { example: hasExamples, design: hasOthers, vCPUs };
  const isShown = header.map((title) => optional[title] ?? true);
  return [header, ...rows].map((row) => row.filter((_, i) => isShown[i]));
}
