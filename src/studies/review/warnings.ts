/** Selects and merges the warnings of reviewed topologies. */

import { quotedName } from '../../measure/names.ts';
import type { Warning } from '../../measure/warnings.ts';

/** Warnings of a short run that the comparison allows for itself. */
export const ALLOWED_FOR = [
  'before-checkpoint',
  'partial-cycle',
  'estimated-write-back',
  'unused-definition',
  'unmeasured-metric',
];

/** Gives each warning once, after the designs that it concerns unless it concerns all. */
export function warningsByName(
  built: readonly { name: string; warningDetails: readonly Warning[] }[],
): Warning[] {
  const all = built.flatMap(({ name, warningDetails }) =>
    warningDetails.map((warning) => ({ name, warning })),
  );
  const byText = new Map<string, { warning: Warning; names: string[] }>();
  for (const { name, warning } of all) {
    const { names = [] } = byText.get(warning.text) ?? {};
    byText.set(warning.text, { warning, names: [...new Set([...names, name])] });
  }
  return [...byText.values()].map(({ warning, names }) => {
    const isNamed = warning.text.startsWith(`${names.join(', ')}: `);
    const prefix = `${names.map(quotedName).join(', ')}: `;
    const isOfAll = names.length === built.length && built.length > 1;
    const text = isOfAll || isNamed ? warning.text : prefix + warning.text;
    return { ...warning, text };
  });
}
