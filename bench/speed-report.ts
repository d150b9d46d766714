/** Writes reports/speed.md from the benchmarks that describe whole runs. */
import { writeFileSync } from 'node:fs';
import { availableParallelism, cpus, loadavg } from 'node:os';
import { fileURLToPath } from 'node:url';
import { wholeRuns } from './run.ts';
import { statements } from './statements.ts';
import { markdownTable, type Row } from './table.ts';

const REPORT = fileURLToPath(new URL('../reports/speed.md', import.meta.url));

/** Runs the benchmarks, writes the report and returns its path. */
export async function writeSpeedReport(): Promise<string> {
  const load = loadavg()[0]!.toFixed(1);
  const rows: Row[] = [];
  for (const part of [statements, wholeRuns]) {
    rows.push(...(await part()));
  }
  const totals = rows.filter(({ what }) => !what.startsWith(' ')); // profile shares are indented
  const host = `${cpus()[0]?.model.trim()}, ${availableParallelism()} cores`;
  const head = `# Speed

Written by \`npm run bench -- report\` on ${host}, Node ${process.versions.node},
with a load average of ${load} at the start. Times are wall-clock times of the built package. A run
uses one core. "Checks" are the simulator's consistency checks, which are always
on for users.
`;
  writeFileSync(REPORT, `${head}\n${markdownTable(totals)}`);
  return REPORT;
}
