/**
 * `npm run release -- [STEP...] [--skip STEP]... [--check | --force]`; see README.md. The exit
 * status is 1 if a step fails or `--check` lists one, and 2 for bad input.
 */
import { CHECKOUT } from '../build/freshness.ts';
import { VERSION } from '../shared/provenance.ts';
import { execute, parseArguments } from './command.ts';
import { checkRelease, resetSteps, runRelease } from './runner.ts';
import { RECORD, STEPS } from './steps.ts';

const log = (line: string) => void process.stdout.write(`release: ${line}\n`);

try {
  const { steps, isCheck, isForced } = parseArguments(process.argv.slice(2), STEPS);
  const release = { steps, version: VERSION, record: CHECKOUT + RECORD, execute, log };
  if (isForced) resetSteps(release);
  process.exitCode = (isCheck ? checkRelease(release) : runRelease(release)) ? 0 : 1;
} catch (error) {
  process.stderr.write(`${(error as Error).message}\n`);
  process.exitCode = 2;
}
