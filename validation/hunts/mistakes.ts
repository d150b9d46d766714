/**
 * `npm run validate:hunts -- mistakes [PATTERN]` scores the default hunt on the configurations of
 * validation/mistakes whose names match a regular expression. `--schedules N` limits the schedules
 * of each, and `--write` records the scores of all in reports/hunts.md. The exit status is 1 if a
 * mistake is missed or a sound cluster fails.
 */
import { parseArgs } from 'node:util';
import { built } from '../../scripts/shared/built.ts';
import { currentCommit } from '../../scripts/shared/provenance.ts';
import { type Configuration, MISTAKES, SOUND } from '../mistakes/catalog.ts';
import { DEFAULT_SCHEDULES, score } from '../mistakes/score.ts';
import { writeScores } from './report.ts';

const { scenarioUnderTest }: typeof import('../../src/testing/promises.ts') =
  await built('testing/promises.js');

/** A sound cluster runs all its schedules, so it gets fewer than a mistake. */
const SOUND_SCHEDULES = 52;

const HEAD = `Written by \`npm run validate:hunts -- mistakes --write\` at commit
${currentCommit()}. Each
configuration named \`CLUSTER/MISTAKE\` differs from a sound cluster by one mistake, and has a
schedule in \`validation/mistakes\` that proves the harm. The hunt is not given that schedule, and
stops at its first violation. The search was tuned on these configurations.

| Configuration | Expected violation | Outcome | Schedules |
| --- | --- | --- | --: |
`;

const { values, positionals } = parseArgs({
  args: process.argv.slice(3),
  allowPositionals: true,
  options: { schedules: { type: 'string' }, write: { type: 'boolean' } },
});
const [pattern = ''] = positionals;
if (values.write && pattern) throw new Error('--write records every score; remove the pattern');
if (!/^[1-9]\d*$/.test(values.schedules ?? '1'))
  throw new Error('--schedules is not a count; give a whole number of at least 1');

/** Hunts in a configuration and prints the outcome. Returns its row of the report. */
function scoreRow(configuration: Configuration & { readonly violates?: string }): string {
  const { name, violates = null } = configuration;
  const limit = Number(values.schedules ?? (violates ? DEFAULT_SCHEDULES : SOUND_SCHEDULES));
  const before = process.cpuUsage();
  const { schedules, found, violated } = score(scenarioUnderTest, configuration, limit);
  const { user, system } = process.cpuUsage(before);
  const isRight = violated === violates;
  const wrong = violated ? `VIOLATED ${violated}` : 'MISSED';
  const right = violated ? 'found' : 'passed';
  const outcome = isRight ? right : wrong;
  const seconds = ((user + system) / 1e6).toFixed(1);
  const cost = `${String(schedules).padStart(4)} schedules ${seconds.padStart(6)} CPU s`;
  process.stdout.write(`${name.padEnd(54)} ${cost}  ${outcome}\n`);
  if (found && !isRight) {
    const { trial, violation } = found;
    process.stdout.write(`  seed ${trial.seed}, faults: ${JSON.stringify(trial.faults)}\n`);
    process.stdout.write(`  at ${violation.at} s, ${violation.who}: ${violation.why}\n`);
  }
  if (!isRight) process.exitCode = 1;
  return `| ${name} | ${violates ?? 'none'} | ${outcome} | ${schedules} |\n`;
}

const chosen = [...MISTAKES, ...SOUND].filter(({ name }) => new RegExp(pattern).test(name));
if (chosen.length === 0)
  throw new Error(`no name matches ${pattern}; see validation/mistakes/clusters`);
const rows = chosen.map(scoreRow);
if (values.write) writeScores(HEAD + rows.join(''));
