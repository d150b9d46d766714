/** reports/fidelity.md: the errors with the calibrated profile beside those with the defaults. */
import { provenance } from '../../scripts/shared/provenance.ts';
import { BASIS, CAUSES } from './causes.ts';
import { MOST_SEEDS } from './defaults.ts';
import type { ExperimentResult } from './harness.ts';
import { labelOf } from './labels.ts';
import { limitsOf, percent, table } from './markdown.ts';
import { SEEDS } from './pgbench.ts';
import { type Row, type Verdict, verdicts } from './row.ts';

const HEAD = `# Fidelity

${provenance()}

Written by \`npm run validate:fidelity\`. It runs each experiment in \`validation/fidelity/data\`
and compares the result with PostgreSQL 15.18 on a 2-vCPU AMD EPYC virtual machine with a fast disk,
where clients and servers shared the cores. Each experiment runs in two ways:

- **Calibrated**: one hardware profile, derived from single-client measurements of that host,
  with the Linux scheduler and pgbench's own CPU time. Points that vary by seed use ${SEEDS}.
- **Default**: only the cores, the memory and the median disk latencies, with the default CPU costs
  and scheduler, and clients that use no CPU. Points use one seed, or ${MOST_SEEDS} for lost
  commits and failovers. The default costs were measured on a similar CPU. The calibration is not
  run this way, nor are conflicts and bloat, whose results do not depend on CPU costs.

An error is |simulated − measured| / measured; for ratios it is the difference in points. A point is
within its tolerance if its error is below it, or below twice the spread of the measurement's
repeats. \`npm run validate:fidelity -- --only clients,lag\` prints every point; add \`--defaults\`
for default settings, or \`--json FILE\` for the raw rows.
`;

const BASIS_NOTE = `*Not blind* means that the experiment's errors guided which mechanisms
the model has. *Predicted* means that no rule or value is
known to have been chosen for it, although its results were available.
`;

/** The experiments that also run with default settings. */
export const WITH_DEFAULTS = 'V1 V2 V3 V4 V5 V6 V9 V10 V11 V11b V12'.split(' ');

const CAUSES_NOTE = `These are the known causes for the experiments that miss a tolerance above.
They may not account for every miss.
`;

/** The quantities that several experiments measure. */
const POOLED = ['throughput', 'latency p50', 'latency p99', 'WAL per transaction'];

/** Kinds of load, each with its experiments. Their errors differ too much for one median. */
const LOADS = [
  ['one server, mostly CPU-bound', ['V1', 'V5', 'V6', 'V9']],
  ['synchronous replication', ['V2']],
] as const;

export function summaryOf(
  calibrated: readonly ExperimentResult[],
  defaults: readonly ExperimentResult[],
): string {
  const experiments = calibrated.map(({ experiment: { name, title } }) => [
    labelOf(name),
    title,
    BASIS[name] ?? '',
  ]);
  const missing = calibrated
    .filter(({ rows }) => verdicts(rows).some(({ met }) => !met))
    .map(({ experiment }) => experiment.name);
  const causes = CAUSES.flatMap(({ experiments: all, text }) => {
    const names = all.filter((name) => missing.includes(name));
    return names.length > 0 ? [`- ${names.map(labelOf).join(', ')}: ${text}\n`] : [];
  });
  return [
    HEAD,
    '## Overview\n\nMedian and worst error of the pgbench runs.\n',
    pooledTable(calibrated, defaults),
    '## Experiments\n',
    BASIS_NOTE,
    table(['Name', 'Subject', 'Basis'], experiments),
    '## Verdicts\n\nMedian error, worst error, and the points within the tolerance.\n',
    verdictTable(calibrated, defaults),
    '## Causes of misses with the calibrated profile\n',
    CAUSES_NOTE,
    causes.join(''),
  ].join('\n');
}

/** Returns a row of the verdicts for each point that has no prediction in one of the two ways. */
function skipped({ experiment, refused }: ExperimentResult, plain: ExperimentResult | undefined) {
  const points = new Set([...refused.keys(), ...(plain?.refused.keys() ?? [])]);
  return [...points].map((point) => [
    ...[labelOf(experiment.name), `not simulated: ${point}`, ''],
    ...[refused.get(point) ?? '', plain?.refused.get(point) ?? ''],
  ]);
}

/** The verdicts of the calibrated rows, each with that of the default rows for the same target. */
function paired(calibrated: readonly Row[], defaults: readonly Row[]) {
  const others = verdicts(defaults);
  return verdicts(calibrated).map(
    (own) => [own, others.find(({ target }) => target === own.target)] as const,
  );
}

function pooledTable(
  calibrated: readonly ExperimentResult[],
  defaults: readonly ExperimentResult[],
): string {
  const lines = LOADS.flatMap(([load, names]) => {
    const rowsOf = (results: readonly ExperimentResult[]) =>
      results.flatMap(({ experiment, rows }) =>
        names.some((name) => name === experiment.name) ? rows : [],
      );
    return paired(rowsOf(calibrated), rowsOf(defaults))
      .filter(([{ target }]) => POOLED.includes(target.name))
      .map(([own, other], i) => [
        i === 0 ? `${load} (${names.map(labelOf).join(', ')})` : '',
        ...[own.target.name, String(own.rows), errors(own), errors(other)],
      ]);
  });
  return table(['Load', 'Quantity', 'Points', 'Calibrated', 'Default'], lines);
}

function verdictTable(
  calibrated: readonly ExperimentResult[],
  defaults: readonly ExperimentResult[],
): string {
  const lines = calibrated.flatMap((result) => {
    const { experiment, rows } = result;
    const plain = defaults.find((each) => each.experiment === experiment);
    const compared = paired(rows, plain?.rows ?? []).map(([own, other]) => [
      ...[labelOf(experiment.name), own.target.name, limitsOf(own.target)],
      ...[judged(own), judged(other)],
    ]);
    return [...compared, ...skipped(result, plain)];
  });
  return table(['Experiment', 'Quantity', 'Tolerance', 'Calibrated', 'Default'], lines);
}

function errors(verdict: Verdict | undefined): string {
  return verdict ? `${percent(verdict.median)}, ${percent(verdict.worst)}` : 'not run';
}

function judged(verdict: Verdict | undefined): string {
  if (!verdict) return 'not run';
  const { within, rows, met } = verdict;
  return `${errors(verdict)}, ${within} of ${rows}: ${met ? 'met' : '**missed**'}`;
}
