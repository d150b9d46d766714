/**
 * `npm run validate:fixed-rates -- [SOURCE]...`: simulates the real latencies at fixed rates again,
 * and writes reports/fixed-rates.md. It starts no server, and needs no build.
 */
import { writeFileSync } from 'node:fs';
import { RATE_POINTS, recordSources, scoredPoints } from './record.ts';
import { REPORT, reportOf, summaryOf } from './report.ts';

const all = [...new Set(RATE_POINTS.map(({ source }) => source))];
const chosen = process.argv.slice(2);
const unknown = chosen.find((name) => !all.includes(name));
if (unknown !== undefined) {
  console.error(`no source is named "${unknown}"; use one of ${all.join(', ')}`);
  process.exit(2);
}

await recordSources(chosen.length > 0 ? chosen : all);
const points = scoredPoints();
writeFileSync(REPORT, reportOf(points));
console.log(summaryOf(points));
