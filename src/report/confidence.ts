/** States the origin of the costs behind CPU-bound figures, and the error measured for them. */

import { formatPercent } from '../kernel/format.ts';
import { type ErrorRange, MANY_VCPUS } from '../measure/error-ranges.ts';
import { isPoorMatch } from '../measure/match.ts';
import type { Confidence, RunResult } from '../measure/result.ts';
import { type Style, wrap } from './terminal/style.ts';

const MOST_NAMES = 4;

const ORIGINS: Readonly<Record<Confidence['costs'], string>> = {
  calibration: 'a calibration',
  profile: 'a hardware profile that `pgherd calibrate` did not check',
  preset: 'an instance preset',
  default: 'the generic default; no CPU is named, so the error may be larger than this',
  fitted: 'the measured server',
};

const COMPARISONS: Readonly<Record<Exclude<ErrorRange['basis'], 'measured-cpu'>, string>> = {
  cloud: `In published pgbench runs on up to ${MANY_VCPUS} vCPUs`,
  'many-cores': `In published pgbench runs on more than ${MANY_VCPUS} vCPUs`,
  'reference-profile': "With a profile of pgherd's 2-core reference host",
  'calibration-check': "In the calibration's check, on small cached tables",
};

/** Returns one note for each combination of origin and error range, naming its runs and servers. */
export function confidenceNotes(
  runs: readonly Pick<RunResult, 'variant' | 'confidence' | 'match'>[],
): string[] {
  const notes = new Map<string, { servers: Set<string>; variants: Set<string> }>();
  // The error factor of a poor match is no bound: the time may be on the wrong statements.
  for (const { variant, confidence = [] } of runs.filter((each) => !isPoorMatch(each))) {
    for (const each of confidence) {
      const text = statementOf(each);
      const note = notes.get(text) ?? { servers: new Set(), variants: new Set() };
      note.servers.add(each.server);
      note.variants.add(variant);
      notes.set(text, note);
    }
  }
  const all = new Set(runs.map(({ variant }) => variant)).size;
  return [...notes].map(([text, { servers, variants }]) => {
    const where = variants.size === all ? '' : ` (${listed(variants)})`;
    return `CPU-bound on ${listed(servers)}${where}: ${text}`;
  });
}

export function confidenceLines(runs: readonly RunResult[], style: Style): string[] {
  return confidenceNotes(runs).flatMap((note) =>
    wrap(note, style.width - 2, 4).map((line) => style.faint(`  ${line}`)),
  );
}

function statementOf({ costs, error }: Confidence): string {
  const { basis, median, low, high, matchFactor } = error;
  const range = `${low.toFixed(2)} to ${high.toFixed(2)} times the real one`;
  if (basis === 'measured-cpu' || matchFactor !== undefined) {
    const change = basis === 'measured-cpu' ? 'another load' : 'other hardware';
    return (
      `costs come from ${ORIGINS[costs]}. With the error of the match and that of predicting ` +
      `${change}, simulated throughput may be ${range}.`
    );
  }
  const typical = median === null ? '' : ` (median error ${formatPercent(median)})`;
  return (
    `costs come from ${ORIGINS[costs]}. ${COMPARISONS[basis]}, simulated throughput was ` +
    `${range}${typical}.`
  );
}

function listed(names: ReadonlySet<string>): string {
  const shown = [...names].slice(0, MOST_NAMES).join('; ');
  return names.size > MOST_NAMES ? `${shown} and ${names.size - MOST_NAMES} more` : shown;
}
