/** The logic and the steps of `npm run release`. No real step is run. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { previousRelease } from '../../bench/speed/report.ts';
import { execute, parseArguments } from '../../scripts/release/command.ts';
import { checkRelease, resetSteps, runRelease, type Step } from '../../scripts/release/runner.ts';
import { STEPS } from '../../scripts/release/steps.ts';
import { RELEASE_VARIABLE } from '../../scripts/shared/measuring.ts';
import { VERSION } from '../../scripts/shared/provenance.ts';
import { pathsUnder, ROOT } from '../../scripts/shared/source.ts';

describe('a release', () => {
  const [REPORT, GUIDE] = ['report', 'guide'].map((name) => ({ name, command: ['write', name] }));
  const ALL = [REPORT, GUIDE, { name: 'tests', command: ['test'], isTest: true }];
  let record: string;
  beforeEach(() => {
    record = join(mkdtempSync(join(tmpdir(), 'pgherd-release-')), 'record.json');
  });
  afterEach(() => rmSync(join(record, '..'), { recursive: true }));

  /** Calls `action` for a release in which the step named `failing` fails. */
  function outcomeOf(action, version: string, failing = '', steps: Step[] = ALL) {
    const [ran, said] = [[] as string[], [] as string[]];
    const execute = ({ name }: Step) => ran.push(name) > 0 && name !== failing;
    const isDone = action({ steps, version, record, execute, log: (line) => said.push(line) });
    return { isDone, ran, said };
  }

  test('writes each report once for a version, and ends with the tests', () => {
    const whole = { isDone: true, ran: ['report', 'guide', 'tests'] };
    expect(outcomeOf(runRelease, '1.0.0')).toMatchObject(whole);
    expect(outcomeOf(runRelease, '1.0.0')).toMatchObject({ isDone: true, ran: ['tests'] });
    expect(outcomeOf(runRelease, '1.0.1')).toMatchObject(whole);
  });

  test('stops at a step that fails, and resumes there', () => {
    const failed = outcomeOf(runRelease, '1.0.0', 'guide');
    expect(failed).toMatchObject({ isDone: false, ran: ['report', 'guide'] });
    expect(failed.said.at(-1)).toContain('`write guide` failed');
    expect(outcomeOf(runRelease, '1.0.0').ran).toEqual(['guide', 'tests']);
  });

  test('fails with its tests, whose failure leaves the reports current', () => {
    expect(outcomeOf(runRelease, '1.0.0', 'tests').isDone).toBe(false);
    expect(outcomeOf(checkRelease, '1.0.0').isDone).toBe(true);
  });

  test('is checked without running or recording a step', () => {
    outcomeOf(runRelease, '1.0.0');
    outcomeOf(runRelease, '1.0.1', 'guide');
    const before = readFileSync(record, 'utf8');
    const said = ['guide has not been written for 1.0.1'];
    expect(outcomeOf(checkRelease, '1.0.1')).toEqual({ isDone: false, ran: [], said });
    expect(readFileSync(record, 'utf8')).toBe(before);
  });

  test('repeats a forced step until it succeeds, and no other', () => {
    outcomeOf(runRelease, '1.0.0');
    outcomeOf(resetSteps, '1.0.0', '', [REPORT]);
    expect(outcomeOf(runRelease, '1.0.0', 'report').ran).toEqual(['report']);
    expect(outcomeOf(runRelease, '1.0.0').ran).toEqual(['report', 'tests']);
  });

  test('says what to do about a damaged record', () => {
    writeFileSync(record, '<<<<<<< HEAD');
    expect(() => outcomeOf(runRelease, '1.0.0')).toThrow('restore it, or delete it');
  });
});

/** The commands that start a real server, as the script's name and its arguments. */
const MEASURING = [
  /^fidelity .*--(imported|twin|programs)\b/,
  /^fidelity --workloads(?! --predict)/,
  /^capacities .*--measure\b/,
  /^rehearse (?!report$)/,
  /^bench (.* )?(answer-time|queue)\b/,
  /^bench (--|$)/, // without a part, it runs all of them
];

test('no step is a measuring command, and each is a script of the package', () => {
  const { scripts } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
  for (const { command } of STEPS) {
    const [, script, words] = /^npm run -s (\S+) -- ?(.*)$/.exec(command.join(' '));
    expect(scripts).toHaveProperty([script]);
    expect(MEASURING.filter((pattern) => pattern.test(`${script} ${words}`))).toEqual([]);
  }
});

test('every step but the tests runs with the variable that forbids measuring', () => {
  const command = [process.execPath, '-e', `process.exit(process.env.${RELEASE_VARIABLE} ? 0 : 1)`];
  expect(execute({ ...STEPS[0], command })).toBe(true);
  expect(execute({ ...STEPS.at(-1), command })).toBe(false);
});

test('arguments select steps and groups of steps, in the order of the release', () => {
  const names = (...words: string[]) => parseArguments(words, STEPS).steps.map(({ name }) => name);
  expect(names('hunts', '--force', 'fidelity')).toEqual(['fidelity', 'hunts']);
  expect([...names('--skip', 'tests'), 'tests']).toEqual(names());
  expect(names('pictures')).toHaveLength(pathsUnder('docs/images').length);
  expect(() => names('picture')).toThrow('unknown step picture; use one of profiles,');
  expect(() => names('--check', '--force')).toThrow('give only one');
});

test('commands are paired with the previous release, also when they are timed again', () => {
  const section = (timed: string, paired: string) =>
    `Written by \`npm run bench -- commands\` for ${timed} on a host.\n| Time of ${paired} |`;
  const versions = { '0000000a': '0.0.1', '0000000b': '0.0.2', '0000000c': VERSION };
  const versionOf = (commit: string) => versions[commit] ?? null;
  expect(previousRelease(section('0000000b', '0000000a'), versionOf)).toBe('0000000b');
  expect(previousRelease(section('0000000c', '0000000b'), versionOf)).toBe('0000000b');
  expect(previousRelease(section('0000000c', '0000000d'), versionOf)).toBeUndefined();
});
