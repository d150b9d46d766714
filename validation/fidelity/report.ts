/** The detailed report: every point, the ablations and the derived profile. */
import { CAUSES } from './causes.ts';
import type { ExperimentResult, Fidelity } from './harness.ts';
import { limitsOf, percent, table } from './markdown.ts';
import { isWithin, type Row, targetOf, verdicts } from './row.ts';
import { median } from './statistics.ts';

const HEAD = `# Fidelity in detail

An error is (predicted - measured) / measured; for ratios it is the difference in points. The noise
is the spread of a measurement's repeats as a share of their mean; a point measured once takes the
median noise of its experiment. A row is also within its target if it is within twice the noise.
Counts of rare events must lie in the 95% interval of the measured mean. reports/fidelity.md
describes the method.
`;

export function reportOf(fidelity: Fidelity, withCauses: boolean, defaults: boolean): string {
  const parts = [
    HEAD,
    summary(fidelity),
    ...fidelity.results.map((result) => section(result, withCauses)),
    defaults ? 'These runs used default settings.\n' : calibrationTable(fidelity),
  ];
  return `${parts.join('\n')}`;
}

function summary({ results, without }: Fidelity): string {
  const rows = results.flatMap(({ experiment, rows: all, refused }) => {
    const judged = verdicts(all).map((verdict) => {
      const { target, within, rows: of, median: middle, worst, met } = verdict;
      return [
        experiment.name,
        target.name,
        limitsOf(target),
        percent(middle),
        percent(worst),
        `${within} of ${of}`,
        met ? 'met' : '**missed**',
      ];
    });
    const missing = refused.size;
    if (missing === 0) return judged;
    const note = `${missing} points not simulated`;
    return [...judged, [experiment.name, note, '', '', '', '', 'open']];
  });
  const head = ['experiment', 'target', 'allowed', 'median', 'worst', 'within', 'verdict'];
  const rest = without.length > 0 ? `\nNo scenarios yet: ${without.join(', ')}.\n` : '';
  return `## Verdicts\n\n${table(head, rows)}${rest}`;
}

function section(result: ExperimentResult, withCauses: boolean): string {
  const { experiment, rows, refused } = result;
  const parts = [`## ${experiment.name}: ${experiment.title}\n`];
  if (experiment.differences.length > 0) {
    const differences = experiment.differences.map((each) => `- ${each}`).join('\n');
    parts.push(`Differences from the measurement:\n\n${differences}\n`);
  }
  const simulated = rows.filter(({ point }) => !refused.has(point));
  if (simulated.length > 0) parts.push(pointsTable(simulated));
  if (refused.size > 0) parts.push(refusals(result));
  if (result.ablations.length > 0) parts.push(ablationTable(result));
  const causes = withCauses
    ? CAUSES.filter((each) => each.experiments.includes(experiment.name))
    : [];
  if (causes.length > 0) {
    const lines = causes.map(({ text, evidence = '' }) => `- ${text} ${evidence}`.trimEnd());
    parts.push(`Known causes of misses:\n\n${lines.join('\n')}\n`);
  }
  return parts.join('\n');
}

/** One row per point and one column per metric, with measured, predicted, error and noise. */
function pointsTable(rows: readonly Row[]): string {
  const metrics = [...Map.groupBy(rows, ({ metric }) => metric).keys()];
  const points = [...Map.groupBy(rows, ({ point }) => point)].map(([point, own]) => [
    point,
    ...metrics.map((metric) => cell(own.find((row) => row.metric === metric))),
  ]);
  const legend = 'Measured → predicted (error; ± noise); **bold** misses its target.\n';
  return `${legend}\n${table(['point', ...metrics], points)}`;
}

function cell(row: Row | undefined): string {
  if (!row) return '';
  const { measured, predicted, error, noise, metric, interval } = row;
  if (predicted === null) return `${figure(measured)} → not predicted`;
  if (interval) {
    const range = interval.map(figure).join(' to ');
    const text = `${figure(measured)} (${range}) → ${figure(predicted)}`;
    return isWithin(row) ? text : `**${text}**`;
  }
  const difference = targetOf(metric)?.isDifference ?? false;
  const off = error === null ? '' : signed(error, difference);
  const spread = noise === null ? '' : `; ± ${percent(noise)}`;
  const text = `${figure(measured)} → ${figure(predicted)} (${off}${spread})`;
  return isWithin(row) === false ? `**${text}**` : text;
}

function refusals({ refused }: ExperimentResult): string {
  const reasons = Map.groupBy([...refused], ([, why]) => why);
  const lines = [...reasons].map(([why, points]) => `- ${points.length} points: ${why}`);
  return `Not simulated:\n\n${lines.join('\n')}\n`;
}

const ABLATED = ['tps', 'p50_ms', 'p99_ms', 'wal_bytes_per_txn', 'lost_commits', 'outage_s'];

/** Medians of the absolute errors, with all mechanisms and without each. */
function ablationTable({ rows: every, ablations }: ExperimentResult): string {
  const points = new Set(ablations.flatMap(({ rows }) => rows.map(({ point }) => point)));
  const rows = every.filter(({ point }) => points.has(point));
  const metrics = ABLATED.filter((metric) => rows.some((row) => row.metric === metric));
  const line = (name: string, own: readonly Row[]) => [
    name,
    ...metrics.map((metric) => {
      const errors = own.flatMap((row) =>
        row.metric === metric && row.error !== null ? [Math.abs(row.error)] : [],
      );
      return percent(median(errors));
    }),
  ];
  const all = [line('all mechanisms', rows), ...ablations.map((a) => line(a.name, a.rows))];
  const head = `Median error of ${points.size} points without a mechanism:`;
  return `${head}\n\n${table(['', ...metrics], all)}`;
}

function calibrationTable({ calibration }: Fidelity): string {
  const rows = calibration.derived.map(({ name, value, unit, how }) => [
    name,
    `${figure(value)} ${unit}`.trim(),
    how,
  ]);
  return `## The calibrated profile\n\n${table(['value', '', 'from'], rows)}`;
}

function figure(value: number): string {
  if (Number.isInteger(value) && Math.abs(value) < 1e15) return String(value);
  const size = Math.abs(value);
  return size >= 1000 ? value.toFixed(0) : value.toPrecision(size >= 1 ? 4 : 3);
}

function signed(error: number, difference: boolean): string {
  const sign = error < 0 ? '-' : '+';
  const size = Math.abs(error) * 100;
  return `${sign}${size.toFixed(size < 9.95 ? 1 : 0)}${difference ? ' points' : '%'}`;
}
