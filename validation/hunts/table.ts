import { createHash } from 'node:crypto';
import type { Hunt } from '../../src/workers/model.ts';

/** The progress of the hunt for one kind of fencing. */
export interface Row {
  readonly fencing: string;
  /** The number of schedules tried so far. */
  readonly schedules: number;
  /** The invariant and the number of the schedule that broke it, or `none`. */
  readonly broken: string;
  /** A hash of the first runs, which changes with the model or the scenario. */
  readonly fingerprint: string;
  /** The commits with which the schedules were tried. */
  readonly commits: readonly string[];
}

const HEAD = `# Fault hunts

Written by \`npm run validate:hunts\`, which tries random fault schedules on
\`scenarios/failover/hunted-cluster.yaml\`. Its faults are crash, power_off,
partition, cut, packet_loss and slow_disk; with a hardware watchdog or STONITH they also
pause agents and hosts. Writes must resume, also after one host is lost for good. If none of n
schedules violates an invariant, fewer than 3 / n do, with 95% confidence (Hanley and Lippman-Hand,
1983). The figures hold for the commits named; the fingerprint changes when the model does.

| Fencing | Schedules | Violations | Fewer than 1 in | Fingerprint | Commits |
| --- | --: | --- | --: | --- | --- |
`;

/** The number of schedules in a fingerprint. */
const TRIED = 10;

export function fingerprintOf(hunt: Hunt): string {
  const hash = createHash('sha256');
  for (let n = 0; n < TRIED; n++) hash.update(hunt.subject.attempt(hunt.plan(n)).digest);
  return hash.digest('hex').slice(0, 12);
}

export function huntedTable(rows: readonly Row[]): string {
  const lines = rows.map(({ fencing, schedules, broken, fingerprint, commits }) => {
    const bound = broken === 'none' ? Math.floor(schedules / 3) : '';
    const cells = [fencing, schedules, broken, bound, fingerprint, commits.join(', ')];
    return `| ${cells.join(' | ')} |\n`;
  });
  return HEAD + lines.join('');
}

/** Reads the rows of a report. A missing row starts at zero schedules. */
export function readRows(text: string, fencings: readonly string[]): Row[] {
  return fencings.map((fencing) => {
    const line = new RegExp(`^\\| ${fencing} \\|(.*)\\|$`, 'm').exec(text)?.[1] ?? '';
    const cells = line.split('|').map((cell) => cell.trim());
    const [schedules = '0', broken = 'none', , fingerprint = '', commits = ''] = cells;
    return {
      fencing,
      schedules: Number(schedules),
      broken,
      fingerprint,
      commits: commits.split(', ').filter((each) => each !== ''),
    };
  });
}
