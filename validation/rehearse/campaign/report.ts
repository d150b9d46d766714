/** Writes reports/clusters.md from the stored measurements. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { provenance } from '../../../scripts/shared/provenance.ts';
import { table } from '../../fidelity/markdown.ts';
import {
  type Agreement,
  DOWNTIME_TOLERANCE_SECONDS,
  loses,
  outcomeOf,
  rangeText,
  SHORTEST_SPLIT_SECONDS,
  splits,
} from '../agreement.ts';
import type { Observation } from '../lab/protocol.ts';
import { required } from '../plan/site.ts';
import { SEEDS } from '../predict.ts';
import { ROOT } from '../real-run.ts';
import { CAUSES, causeOf } from './causes.ts';
import { predictRows } from './predictions.ts';
import { agreementsOf, isMismatch, type Row, readRows, type SetName } from './rows.ts';

const measured = (set: SetName) => readRows(set).filter(({ real }) => real.length > 0);
const differs = (row: Row) => agreementsOf(row).some(isMismatch);

const SCORE_HEAD = [
  'Schedules',
  'Right outcome',
  'Wrongly called safe',
  `Downtime within ${DOWNTIME_TOLERANCE_SECONDS} s`,
];

/** Only the first real run of each row counts. */
function scoreOf(rows: readonly Row[]): string[] {
  const firsts = rows.map((row) => required(agreementsOf(row)[0], 'real run'));
  const count = (key: keyof Agreement) => firsts.filter((each) => each[key]).length;
  return [rows.length, count('isRight'), count('isFalselySafe'), count('isOnTime')].map(String);
}

function scoresByManager(rows: readonly Row[]): string {
  const managers = [...new Set(rows.flatMap(({ programs }) => programs[1] ?? []))].sort();
  const of = (manager: string) => rows.filter(({ programs }) => programs[1] === manager);
  const lines = managers.map((manager) => [manager, ...scoreOf(of(manager))]);
  return table(['HA manager', ...SCORE_HEAD], [['All', ...scoreOf(rows)], ...lines]);
}

function harmsOf(rows: readonly Row[]): string {
  const count = (has: (run: Observation) => boolean) =>
    rows.filter(({ real }) => real.slice(0, 1).some(has)).length;
  const outages = count(({ downtimeSeconds }) => downtimeSeconds > DOWNTIME_TOLERANCE_SECONDS);
  return `Of these real runs, \
${outages} had more than ${DOWNTIME_TOLERANCE_SECONDS} s of downtime, \
${count(splits)} had a split brain, and ${count(loses)} lost commits.`;
}

/** Says how much the predictions rule out, since a wide one is easy to match. */
function sharpnessOf(rows: readonly Row[]): string {
  const likely = rows.filter(({ predicted, real, firstPrimary }) => {
    const outcome = outcomeOf(required(real[0], 'real run'), firstPrimary);
    return (
      predicted.filter((each) => outcomeOf(each, firstPrimary) === outcome).length >
      predicted.length / 2
    );
  });
  const widths = rows
    .map(({ predicted }) => predicted.map((each) => each.downtimeSeconds))
    .filter((seconds) => Math.max(...seconds) > DOWNTIME_TOLERANCE_SECONDS)
    .map((seconds) => Math.round(Math.max(...seconds) - Math.min(...seconds)))
    .sort((a, b) => a - b);
  const down = rows.filter(({ real }) => real[0]?.isDownAtEnd).length;
  return `In ${likely.length} schedules, most of the simulations had the real outcome. \
Where an outage was
predicted, its range had a median width of ${widths[widths.length >> 1]} s, \
and at most ${widths.at(-1)} s.
Writes were still down at the end in ${down} of the real runs.`;
}

/** Counts the aimed faults by role, and those that the first real runs injected. */
function injectionsOf(rows: readonly Row[]): string {
  const drawn = rows.flatMap(({ aims = [] }) => aims);
  const injected = rows.flatMap(({ aims = [], real }) => aims.slice(0, real[0]?.targets?.length));
  const lines = [...new Set(drawn.map(({ role }) => role))].map((role) => [
    role,
    ...[drawn, injected].map((aims) => String(aims.filter((each) => each.role === role).length)),
  ]);
  return table(['Role', 'Faults drawn', 'Injected for real'], lines);
}

function details(rows: readonly Row[], corrected: readonly string[] = []): string {
  const lines = rows.map((row) => {
    const describe = (runs: readonly Observation[]) => {
      const outcomes = new Set(runs.map((each) => outcomeOf(each, row.firstPrimary)));
      const downtime = rangeText(runs.map((each) => each.downtimeSeconds));
      return `${[...outcomes].join(', or ')} (${downtime} s)`;
    };
    const cause = causeOf(row.id);
    const withoutCause = corrected.includes(row.id) ? 'corrected since' : 'not explained';
    const difference = cause ? `cause ${CAUSES.indexOf(cause) + 1}` : withoutCause;
    return [
      `${row.title} (\`${row.id}\`)`,
      row.real.map((each) => describe([each])).join('; repeated: '),
      describe(row.predicted),
      differs(row) ? difference : 'none',
    ];
  });
  return table(['Row', 'Real outcome (downtime)', 'Simulated', 'Difference'], lines);
}

/** Returns the days on which rows were measured, such as `on 2026-12-30`. */
function datesOf(rows: readonly Row[]): string {
  const dates = [...new Set(rows.flatMap(({ measuredOn }) => measuredOn ?? []))].sort();
  return dates.length > 1 ? `from ${dates[0]} to ${dates.at(-1)}` : `on ${dates[0]}`;
}

function pgpoolSection(rows: readonly Row[], today: readonly Row[]): string {
  const corrected = today.filter((row) => !differs(row)).map(({ id }) => id);
  return `## Pgpool-II

These tests draw a layout, its checks and one or two faults. Pgpool-II runs its sample scripts for
failover and following. This is the blind score, of the predictions that preceded the real runs:

${table(SCORE_HEAD, [scoreOf(rows)])}
${harmsOf(rows)}
${sharpnessOf(rows)}

${details(rows.filter(differs), corrected)}
Today's model has this score on the same runs, which is not blind:

${table(SCORE_HEAD, [scoreOf(today)])}`;
}

export async function writeReport(): Promise<void> {
  const blind = measured('blind');
  const drawn = await predictRows(measured('drawn'), false);
  const aimed = await predictRows(measured('aimed'), true);
  const roles = measured('roles');
  const rolesToday = await predictRows(roles, false);
  const pgpool = measured('pgpool');
  const all = [...blind, ...roles, ...pgpool, ...drawn, ...aimed];
  const programs = [...new Set(all.flatMap((row) => row.programs))].sort().join(', ');
  const stall = Math.max(...all.flatMap(({ real }) => real.map((each) => each.stallSeconds)));
  const text = `# Real clusters

<!-- Generated by \`npm run rehearse -- report\`. -->

${provenance()}

The same scenarios ran in the simulator and on real programs: ${programs}.
The real runs were measured ${datesOf(all)}.

## Blind schedules

The model was not fitted to these schedules, and each prediction was recorded
before its real run, ${datesOf(blind)}. These predictions are not recomputed, so they stay blind.

${scoresByManager(blind)}
${harmsOf(blind)}
${sharpnessOf(blind)} The next table has every mismatch.

${details(blind.filter(differs))}
## Schedules that follow roles

These faults hit whichever server holds a role at that moment, which the real and the simulated run
each find for themselves. Some last over 135 s, and some hosts never return. Each etcd member shares
its host with a server. A fault is left out if its role never has a holder.

${injectionsOf(roles)}
This is the blind score, of the predictions that were recorded before the real runs:

${scoresByManager(roles)}
${harmsOf(roles)}
${sharpnessOf(roles)}

${details(roles.filter(differs))}
Today's model has this score on the same runs, which is not blind:

${table(SCORE_HEAD, [scoreOf(rolesToday)])}

${pgpoolSection(pgpool, await predictRows(pgpool, false))}
## Method

[A rehearsal](../docs/property-tests.md#confirm-a-counterexample-on-a-real-cluster)
builds a new cluster in network namespaces for each run.
One client inserts five rows a second. Except in the two sections above, schedules come from
\`pgherd hunt\`, have no slow disk or network, and end 75 s after their last repair.
A standby follows if it receives a row that is written at the end. Real runs from before 2027 asked
pg_stat_wal_receiver instead.

A prediction is ${SEEDS} simulations. An outcome is right if one of them matches it in all of these:
whether the same primary, a new one, none or several lead at the end; how many standbys follow;
whether two primaries ran for ${SHORTEST_SPLIT_SECONDS} s or more; \
whether commits were lost; and whether writes work at
the end. A run is wrongly called safe if it lost commits or split and no simulation did. Downtime is
the longest time without an acknowledged commit. Only a row's first real run is scored.

Many clusters shared one small machine, which slowed the start of programs and delayed the lab's
timers by up to ${stall} s.

## Schedules against which the model was corrected

These scores are those of today's model, so they are not blind. The measurements also keep the
prediction that preceded each run, which for these rows has eight simulations. Their simulated
client retries a refused connection up to a second sooner than the real one did.

${scoresByManager(drawn)}
${harmsOf(drawn)} These rows still differ:

${details(drawn.filter(differs))}
## Aimed scenarios

Each of these tests a claim of the manual or a simplification that \`src/ha/README.md\` lists.

${details(aimed)}
## Causes of the differences

${CAUSES.map(({ why }, index) => `${index + 1}. ${why.replace(/\s+/g, ' ')}`).join('\n')}
`;
  writeFileSync(join(ROOT, 'reports/clusters.md'), text);
}
