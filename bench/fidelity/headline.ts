/** Keeps the README's table of headline figures in step with the report. */

/** The README's rows, each with the text that starts its row in the report's overview. */
const FROM_OVERVIEW = [
  ['CPU-bound throughput', /mostly CPU-bound.*\| throughput/],
  ['Throughput with synchronous replication', /synchronous replication.*\| throughput/],
  ['WAL per transaction', /\| WAL per transaction/],
] as const;

/** Returns `readme` with the median errors of the overview in `report`. */
export function withHeadlines(readme: string, report: string): string {
  let text = readme;
  for (const [label, start] of FROM_OVERVIEW) {
    const row = new RegExp(`${start.source} \\| \\d+ \\| ([^,|]+).*? \\| ([^,|]+?)(?:,| \\|)`);
    const [, calibrated, plain] = row.exec(report) ?? [];
    if (calibrated && plain) text = withCells(text, label, { 3: plain, 4: calibrated });
  }
  return text;
}

/** Replaces cells, numbered from 1, in the row named `label`, and keeps their widths. */
function withCells(text: string, label: string, cells: Readonly<Record<number, string>>): string {
  const changed = (cell: string, i: number) =>
    cells[i] ? ` ${cells[i]} `.padEnd(cell.length) : cell;
  return text
    .split('\n')
    .map((line) => line.split('|'))
    .map((row) => (row[1]?.trim() === label ? row.map(changed) : row).join('|'))
    .join('\n');
}
