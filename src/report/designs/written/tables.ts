/** The tables of a review of topologies as they are written. The first row is the header. */

import { formatNumber, formatPercent, formatSeconds, significant } from '../../../kernel/format.ts';
import type {
  BuiltTopology,
  GroupFigures,
  Latency,
  WrittenComparison,
  WrittenFigures,
} from '../../../studies/review/result.ts';
import type { Judgement } from '../../../studies/verdicts/judge.ts';
import { dollars, NO_FIGURE } from '../cells.ts';
import type { Rows } from '../table.ts';
import { comparedLosses } from './recovery.ts';

const MARKS = { meets: '', misses: ' ✗', overloaded: ' ✗', undecided: ' ?', unavailable: '' };

export function listBuilt({ designs }: WrittenComparison): BuiltTopology[] {
  return designs.filter((each): each is BuiltTopology => each.figures !== null);
}

/** Returns a column for each topology, so that all stand beside the first. */
export function sideBySideRows(all: readonly BuiltTopology[]): Rows {
  const rowOf = (label: string, cell: (figures: WrittenFigures) => string) => [
    label,
    ...all.map(({ figures }) => cell(figures)),
  ];
  const reference = all[0]?.figures;
  const difference = rowOf('  against the first', (figures) =>
    figures === reference ? '' : formatDifference(figures.monthly, reference?.monthly ?? null),
  );
  const groups = new Set(all.flatMap(({ figures }) => figures.clientGroups.map(nameOf)));
  const latencies = [...groups].flatMap((name) => {
    const groupIn = ({ clientGroups }: WrittenFigures) =>
      clientGroups.find((each) => each.name === name);
    const kinds = new Set(all.flatMap(({ figures }) => listKinds(groupIn(figures))));
    return [
      rowOf(`p99 of ${name}`, (figures) => formatTail(groupIn(figures))),
      ...[...kinds].map((kind) =>
        rowOf(`  ${kind}s`, (figures) => formatLatency(groupIn(figures)?.[kind], 'p99')),
      ),
    ];
  });
  return [
    ['', ...all.map(({ name, status }) => name + MARKS[status])],
    rowOf('monthly cost', ({ monthly }) => dollars(monthly)),
    ...(all.length > 1 && reference?.monthly !== null ? [difference] : []),
    rowOf('servers', ({ servers }) => String(servers)),
    rowOf('highest CPU utilization', ({ cpuUtilization }) => formatPercent(cpuUtilization)),
    ...latencies,
    ...comparedLosses(all.map(({ figures }) => figures)),
  ];
}

function nameOf({ name }: GroupFigures): string {
  return name;
}

function formatDifference(monthly: number | null, reference: number | null): string {
  if (monthly === null || reference === null) return NO_FIGURE;
  // The rounded prices stand above it, and must add up.
  const difference = Math.round(monthly) - Math.round(reference);
  return difference === 0
    ? 'the same'
    : (difference > 0 ? '+' : '−') + dollars(Math.abs(difference));
}

/** Returns the kinds of transaction that are shown apart: none unless the group has both. */
export function listKinds(group: GroupFigures | undefined): ('read' | 'write')[] {
  return group?.read && group.write ? ['read', 'write'] : [];
}

function formatLatency(latency: Latency | null | undefined, percentile: keyof Latency): string {
  return latency ? formatSeconds(latency[percentile]) : NO_FIGURE;
}

function formatTail(group: GroupFigures | undefined): string {
  if (!group?.latency) return NO_FIGURE;
  const isMissed = group.checks.some((each) => markCheck(each) === '✗');
  return (isMissed ? '✗ ' : '') + formatSeconds(group.latency.p99);
}

export function markCheck({ holds, undecided }: Judgement): '✓' | '✗' | '?' {
  if (undecided) return '?';
  return holds ? '✓' : '✗';
}

export function serverRows({ machines }: WrittenFigures): Rows {
  const rows = machines.map((each) => [
    each.server,
    each.standbyOf === null ? 'primary' : `standby of ${each.standbyOf}`,
    `${each.region}, ${each.zone}`,
    each.machine,
    each.disk ?? NO_FIGURE,
    formatPercent(each.cpuUtilization),
    each.disk === null ? NO_FIGURE : formatPercent(each.diskUtilization),
  ]);
  return [['server', 'role', 'place', 'machine', 'disk', 'CPU', 'disk I/O'], ...rows];
}

export function groupRows({ clientGroups }: WrittenFigures): Rows {
  const rows = clientGroups.flatMap((group) => {
    const { name, region, zone, load, latency, checks } = group;
    const [first = 'none', ...others] = checks.map(
      (each) => `${markCheck(each)} ${each.text.replaceAll(`clients.${name}.`, '')}`,
    );
    const rate = load === null ? NO_FIGURE : `${formatNumber(significant(load, 3))}/s`;
    const cellsOf = (of: Latency | null) => [formatLatency(of, 'p50'), formatLatency(of, 'p99')];
    return [
      [name, `${region}, ${zone}`, rate, ...cellsOf(latency), first],
      ...others.map((limit) => ['', '', '', '', '', limit]),
      ...listKinds(group).map((kind) => [`  ${kind}s`, '', '', ...cellsOf(group[kind]), '']),
    ];
  });
  return [['clients', 'place', 'load', 'median', 'p99', 'limits'], ...rows];
}
