/** Simulates every cloud point, and generates the error ranges that results state. */
import { readFileSync, writeFileSync } from 'node:fs';
import { rounded, significant } from '../../../src/kernel/format.ts';
import type { PublishedErrors } from '../../../src/measure/error-ranges.ts';
import { read } from '../../../src/measure/reading.ts';
import { loadsOfRun, rangeBasis, sharesIn } from '../../../src/run/ranges.ts';
import { publishedErrors } from './factors.ts';
import { CLOUD_POINTS } from './points.ts';
import { replay } from './replay.ts';
import { type PointRecord, type Simulated, scored } from './score.ts';
import { cloudSection } from './section.ts';

const RECORD = new URL('simulated.json', import.meta.url);
const ERRORS = new URL('../../../src/measure/published-errors.json', import.meta.url);
export const REPORT = new URL('../../../reports/fidelity.md', import.meta.url);
/** A device that is less busy than this cannot become the limit within any range. */
const BUSY = 0.2;

export function recorded(): Simulated {
  return JSON.parse(readFileSync(RECORD, 'utf8')) as Simulated;
}

/** Simulates the point with this name. It writes nothing, so points can run in parallel. */
export async function recordPoint(name: string): Promise<PointRecord> {
  const point = CLOUD_POINTS.find((each) => each.name === name);
  if (point === undefined) throw new Error(`there is no cloud point named ${name}`);
  const { scenario, result } = await replay(point);
  const { metrics } = result;
  const tps = Math.round(read(metrics).amount('throughput.tps'));
  if (tps === 0) throw new Error(`${name} completed no transaction`);
  const basis = rangeBasis(scenario, metrics);
  const { loops, devices } = loadsOfRun(scenario, result, basis);
  const { shares, busy, offered } = loops[0]!;
  const metric = point.p99Ms ? 'latency.p99' : point.p95Ms ? 'latency.p95' : null;
  const seconds = metric && read(metrics).value(metric);
  return {
    ...{ tps, limit: basis.limit },
    loop: { shares, busy: rounded(busy, 3), offered: offered && rounded(offered, 3) },
    devices: devices
      .filter(({ utilization }) => utilization >= BUSY)
      .map((device) => ({ ...device, utilization: rounded(device.utilization, 3) })),
    ...(seconds && {
      tail: { ms: significant(1000 * seconds, 3), shares: sharesIn(result, basis, metric) },
    }),
  };
}

/** Rewrites `simulated.json` and the error ranges, and returns the report's section. */
export function writeRecords(simulated: Simulated): string {
  const names = CLOUD_POINTS.map(({ name }) => name).filter((name) => name in simulated);
  const ordered = Object.fromEntries(names.map((name) => [name, simulated[name]]));
  writeFileSync(RECORD, `${JSON.stringify(ordered, null, 2)}\n`);
  writeErrorRanges();
  return cloudSection(scored(simulated));
}

/** Rewrites the error ranges from the stored records and report, after either has changed. */
export function writeErrorRanges(): void {
  const text = `${JSON.stringify(storedErrors(), null, 2)}\n`;
  // Writing the same text into src would make the next command build the package again.
  if (text !== readFileSync(ERRORS, 'utf8')) writeFileSync(ERRORS, text);
}

/** Returns the errors that follow from `simulated.json` and from the summary of the report. */
export function storedErrors(): PublishedErrors {
  const row = /mostly CPU-bound.*throughput \| \d+ \| ([\d.]+)%, ([\d.]+)%/;
  const found = row.exec(readFileSync(REPORT, 'utf8'));
  if (found === null) throw new Error('reports/fidelity.md has no row for CPU-bound throughput');
  const [median, worst] = [found[1], found[2]].map((text) => rounded(Number(text) / 100, 3));
  return { ...publishedErrors(scored(recorded())), profile: { median: median!, worst: worst! } };
}
