/** Writes reports/workloads.md, and the details of one comparison. */

import { provenance } from '../../../scripts/shared/provenance.ts';
import { formatNumber } from '../../../src/kernel/format.ts';
import { percent, table } from '../markdown.ts';
import { median } from '../statistics.ts';
import { CAUSES } from './causes.ts';
import {
  countsThatMatter,
  errorOf,
  isMiss,
  MATTERS,
  MISS,
  otherWal,
  TARGETS,
  TOTALS,
  totalErrors,
} from './compare.ts';
import type { Counts, Measured } from './records.ts';

export interface Comparison extends Measured {
  readonly name: string;
  readonly version: number;
  /** The prediction of this checkout. */
  readonly present: Counts;
}

const SIDES = ['first', 'present'] as const;
const LONGEST_SUBJECT = 48;

function signed(error: number): string {
  if (!Number.isFinite(error)) return 'not 0';
  return `${error >= 0.005 ? '+' : ''}${Math.round(100 * error)}%`;
}

export function reportOf(all: readonly Comparison[]): string {
  const listed = (key: 'postgres' | 'measuredOn'): string =>
    [...new Set(all.map((each) => each[key]))].sort().join(' and ');
  const vacuumed = all.filter(({ real }) => real.vacuums > 0).length;
  return `# Workloads on real servers

${provenance()} \`npm run validate:fidelity -- --workloads --predict\` writes this report.

${Map.groupBy(all, ({ name }) => name).size} workloads ran on PostgreSQL ${listed('postgres')}, on \
${listed('measuredOn')}. Each of the ${all.length} runs covers a checkpoint cycle, and
autovacuum ran in ${vacuumed}. validation/fidelity/workloads/README.md has the method and its
limits.
Each first prediction was made before its measurement, but most already had corrections from other
runs. The model was corrected on these workloads, so expect larger errors for a new one.

${summaryOf(all)}
A count of a statement, table or script matters if it is ${100 * MATTERS}% of its workload's total.
CPU time is compared as a ratio to pgbench's select-only.

## Errors by workload

Each cell has the first error and then the present one.

${table(['Workload', 'Version', ...TOTALS], all.map(rowOf))}
## Remaining misses

These are the totals beyond their target, and the counts that matter and are off by over \
${percent(MISS)}.
The version is in parentheses.

${missesOf(all)}`;
}

function summaryOf(all: readonly Comparison[]): string {
  const row = (name: string, target: number, of: (real: Counts, other: Counts) => number[]) => [
    name,
    percent(target),
    ...SIDES.flatMap((side) => {
      const errors = all.flatMap((each) => of(each.real, each[side])).map(Math.abs);
      const within = errors.filter((error) => error <= target).length;
      return [`${within} of ${errors.length}`, percent(median(errors))];
    }),
  ];
  return table(
    ['Figure', 'Target', 'Within it at first', 'Median error', 'Within it now', 'Median error'],
    [
      ...TOTALS.map((name) => row(name, TARGETS[name], (...both) => [totalErrors(...both)[name]])),
      row('counts that matter', MISS, (...both) => countsThatMatter(...both).map(errorOf)),
    ],
  );
}

function rowOf(each: Comparison): string[] {
  const errors = SIDES.map((side) => totalErrors(each.real, each[side]));
  const cells = TOTALS.map((total) => errors.map((own) => signed(own[total])).join(', '));
  return [each.name, String(each.version), ...cells];
}

/** Lists the misses under their causes. */
function missesOf(all: readonly Comparison[]): string {
  const misses = all.flatMap(({ name, version, real, present }) => {
    const miss = (figure: string, subject: string, error: number) => ({
      cause: CAUSES.find(([keys]) => keys.includes(`${name} ${figure}`))?.[1],
      title: `${name}, ${figure} ${subject}`,
      error: `${signed(error)} (${version})`,
    });
    const errors = totalErrors(real, present);
    const totals = TOTALS.filter((total) => Math.abs(errors[total]) > TARGETS[total]);
    const counts = countsThatMatter(real, present).filter(isMiss);
    return [
      ...totals.map((total) => miss(total, 'in total', errors[total])),
      ...counts.map((pair) => miss(pair.figure, `of \`${brief(pair.subject)}\``, errorOf(pair))),
    ];
  });
  const byCause = Map.groupBy(misses, ({ cause }) => cause ?? 'The cause of these is not known.');
  const sections = [...byCause].map(([cause, own]) => {
    const lines = [...Map.groupBy(own, ({ title }) => title)].map(
      ([title, same]) => `- ${title}: ${same.map(({ error }) => error).join(', ')}\n`,
    );
    return `${cause}\n\n${lines.join('')}`;
  });
  return sections.join('\n');
}

function brief(subject: string): string {
  if (subject.length <= LONGEST_SUBJECT) return subject;
  return `${subject.slice(0, subject.lastIndexOf(' ', LONGEST_SUBJECT))} ...`;
}

/** Returns every figure of a comparison as `real / predicted`, and then its misses. */
export function detailsOf({ name, version, real, present }: Comparison): string {
  const both = (...values: (number | null | undefined)[]): string =>
    values.map((value) => (typeof value === 'number' ? formatNumber(value) : 'none')).join(' / ');
  const part = (key: 'statements' | 'tables' | 'scripts', ...head: string[]): string => {
    const rows = Object.keys(real[key]).map((subject) => [
      brief(subject),
      ...head.map((_, i) => both(real[key][subject]![i], present[key][subject]?.[i])),
    ]);
    return table([key, ...head], rows);
  };
  const errors = totalErrors(real, present);
  const totals = TOTALS.map((total) => `${total} ${signed(errors[total])}`);
  const misses = countsThatMatter(real, present).filter(isMiss);
  return [
    `## ${name} on ${version}: ${totals.join(', ')}\n`,
    `Real / predicted: ${both(real.vacuums, present.vacuums)} vacuums, and ` +
      `${both(otherWal(real), otherWal(present))} bytes of other WAL per transaction.\n`,
    part('statements', 'calls', 'rows', 'buffers', 'WAL', 'images'),
    part('tables', 'size', 'heap', 'indexes'),
    part('scripts', 'weight', 'network', 'CPU'),
    ...misses.map((it) => `Miss: ${it.figure} ${both(it.real, it.predicted)} of ${it.subject}`),
    '\n',
  ].join('\n');
}
