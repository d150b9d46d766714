/** `npm run bench -- features`: times each feature through each interface, at two sizes. */

import { currentCommit, HOST } from '../../scripts/shared/provenance.ts';
import { significant } from '../../src/kernel/format.ts';
import { FEATURES, type Feature, SCHEDULES, SIZES } from './catalog.ts';
import { INTERFACES, type Interface, type Timing, timeFeature } from './timing.ts';

interface Row {
  /** Such as `drill/library`. */
  readonly name: string;
  readonly feature: Feature;
  readonly through: Interface;
}

const ROWS: readonly Row[] = FEATURES.flatMap((feature) =>
  INTERFACES.filter((through) => feature[through]).map((through) => ({
    name: `${feature.name}/${through}`,
    feature,
    through,
  })),
);

/** Returns the rows that a list such as `run,drill/library` names, or all without a list. */
export function rowsNamed(list: string | undefined): readonly Row[] {
  if (list === undefined) return ROWS;
  return list.split(',').flatMap((wanted) => {
    const found = ROWS.filter(({ name, feature }) => [name, feature.name].includes(wanted));
    if (found.length > 0) return found;
    const known = ROWS.map(({ name }) => name).join(', ');
    throw new Error(`unknown feature ${wanted}; use one of ${known}, or its first part`);
  });
}

/** Returns a line of the table. Its growth is the ratio of the CPU times. */
export function lineOf({ feature, through }: Row, small: Timing, large: Timing): string {
  const time = ({ seconds, cpuSeconds }: Timing) =>
    `${significant(seconds, 2)} s (${significant(cpuSeconds, 2)} s)`;
  const input = SIZES.map(feature.input.describe).join('; ');
  const growth = significant(large.cpuSeconds / small.cpuSeconds, 2);
  return `| ${[feature.name, through, input, time(small), time(large), growth].join(' | ')} |`;
}

/** Times the rows, and returns the speed report's section on features. */
export async function featuresSection(rows: readonly Row[]): Promise<string> {
  const lines: string[] = [];
  for (const row of rows) {
    const time = (size: number) => timeFeature(row.feature, row.through, size);
    lines.push(lineOf(row, await time(SIZES[0]), await time(SIZES[1])));
    process.stderr.write(`${lines.at(-1)}\n`);
  }
  return `## Features

Written by \`npm run bench -- features\` for ${currentCommit()} on ${HOST}.
Each feature runs once with empty caches, on a small input and on one ten times as large. The CPU
time of all threads is in parentheses, and "growth" is the ratio of the two CPU times. The command
and the comparison form use all cores, and the library uses one thread.

| Feature | Interface | Small input; large input | Small | Large | Growth |
| --- | --- | --- | --: | --: | --: |
${lines.join('\n')}

The command and the library are timed from the start of Node. A page is timed in Chromium, from its
request until the player's run or the comparison form's runs have finished. An input with cores is
a minute of pgbench on a primary and a standby, whose clients, data and memory grow with the rate.
The servers are a Patroni cluster in three zones, on which \`hunt\` and the property test try
${SCHEDULES} schedules. \`serve\` is left out, because it runs in real time.
`;
}
