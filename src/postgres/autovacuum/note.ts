/** The trace note for a finished vacuum: a summary of the log_autovacuum_min_duration log line. */

import { formatFixedSeconds, formatMilliseconds } from '../../kernel/format.ts';
import { SECOND } from '../../kernel/index.ts';
import type { Table } from '../heap/relation.ts';
import type { VacuumReport } from './lazy-vacuum.ts';

/** Filters out short vacuums that removed nothing, which insert-only tables get every minute. */
export function isWorthNoting(report: VacuumReport): boolean {
  const { tuplesRemoved, recentlyDead, pagesCut } = report.summary;
  if (tuplesRemoved + recentlyDead + pagesCut > 0 || report.duration >= SECOND) return true;
  return report.outcome !== 'done' || report.isAggressive || report.isFailsafe;
}

/** `holder` describes what has held back the horizon since before the vacuum began, if anything. */
export function vacuumNote(
  table: Table,
  report: VacuumReport,
  isAutovacuum: boolean,
  holder: string | null = null,
): string {
  const { summary, outcome, duration, isAggressive, isFailsafe } = report;
  const kind = isAutovacuum ? 'autovacuum' : 'VACUUM';
  const how = isFailsafe ? ' (failsafe)' : isAggressive ? ' (aggressive)' : '';
  const end = outcome === 'done' ? 'took' : `was ${outcome} after`;
  const time =
    duration < SECOND ? formatMilliseconds(duration, 1) : formatFixedSeconds(duration / SECOND, 1);
  const parts = [
    `pages: ${summary.scannedPages} scanned, ${summary.skippedPages} skipped`,
    `tuples: ${summary.tuplesRemoved} removed, ${summary.recentlyDead} dead but not yet removable`,
    `index scans: ${summary.indexPasses}`,
  ];
  if (summary.recentlyDead > 0 && holder !== null) parts.push(`xmin horizon held by ${holder}`);
  if (summary.pagesCut > 0) parts.push(`${summary.pagesCut} pages truncated`);
  const { name } = table.definition;
  return `${kind}${how} of ${name} ${end} ${time}: ${parts.join('; ')}`;
}
