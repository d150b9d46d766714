/**
 * `npm run validate:hunts -- causes [PATTERN]` hunts in the cluster of each proof of test/causes
 * that violates an invariant, and prints whether the default schedules reach its cause. PATTERN is
 * a regular expression for the names. The exit status is 1 if fewer than nine in ten are reached.
 */

import { built } from '../../scripts/shared/built.ts';
import { HUNTED, type Program, type Reach, reach } from '../causes/reach.ts';

const TARGET = 0.9;

const program: Program = {
  ...(await built('testing/promises.js')),
  ...(await built('testing/causes/diagnose.js')),
};

function describe({ schedule, violations, rival }: Reach): string {
  if (schedule === null) return `MISSED, with ${violations} violations`;
  return `named in schedule ${schedule}${rival ? `, after ${rival}` : ''}`;
}

const pattern = process.argv[3] ?? '';
const chosen = HUNTED.filter(({ name }) => new RegExp(pattern).test(name));
if (chosen.length === 0)
  throw new Error(`no name matches ${pattern}; see validation/causes/proofs`);

let named = 0;
for (const proof of chosen) {
  const before = process.cpuUsage();
  const result = reach(program, proof);
  const { user, system } = process.cpuUsage(before);
  const seconds = ((user + system) / 1e6).toFixed(1).padStart(6);
  process.stdout.write(`${proof.name.padEnd(34)} ${seconds} CPU s  ${describe(result)}\n`);
  if (result.schedule !== null) named++;
}
process.stdout.write(`${named} of ${chosen.length} causes were named.\n`);
if (named < TARGET * chosen.length) process.exitCode = 1;
