/** Runs the steps of a release that have not run for this version, and records each as it ends. */
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';

export interface Step {
  readonly name: string;
  /** The program and its arguments. */
  readonly command: readonly string[];
  /** Such a step writes nothing and is not recorded, so it runs whenever it is chosen. */
  readonly isTest?: boolean;
}

export interface Release {
  readonly steps: readonly Step[];
  readonly version: string;
  /** The path of the JSON file that has the version for which each step last succeeded. */
  readonly record: string;
  /** Runs a step's command, and returns whether it succeeded. */
  execute(step: Step): boolean;
  log(line: string): void;
}

type Versions = Readonly<Record<string, string | undefined>>;

/** Runs the steps that are not current, in order, until one fails. Returns whether none failed. */
export function runRelease({ steps, version, record, execute, log }: Release): boolean {
  for (const step of steps) {
    const { name, command, isTest } = step;
    const isCurrent = readRecord(record)[name] === version;
    log(`${name}: ${isCurrent ? `already written for ${version}` : 'running'}`);
    if (isCurrent) continue;

    if (!execute(step)) {
      const advice = isTest
        ? 'after a fix, run the failed files and the tests of the fix'
        : 'the release resumes at this step';
      log(`${name}: \`${command.join(' ')}\` failed; ${advice}`);
      return false;
    }
    if (!isTest) updateRecord(record, { [name]: version });
  }
  return true;
}

/** Names the steps that are not current, and runs nothing. Returns true if there are none. */
export function checkRelease({ steps, version, record, log }: Release): boolean {
  const versions = readRecord(record);
  const stale = steps.filter(({ name, isTest }) => !isTest && versions[name] !== version);
  for (const { name } of stale) log(`${name} has not been written for ${version}`);
  if (stale.length === 0) log(`the chosen steps are current for ${version}`);
  return stale.length === 0;
}

/** Removes the steps from the record, so that they run again even after an interruption. */
export function resetSteps({ steps, record }: Release): void {
  updateRecord(record, Object.fromEntries(steps.map(({ name }) => [name, undefined])));
}

function readRecord(path: string): Versions {
  if (!existsSync(path)) return {};
  try {
    return JSON.parse(readFileSync(path, 'utf8'));
  } catch {
    throw new Error(`${path} is not valid JSON; restore it, or delete it to start again`);
  }
}

/** Replaces entries, and removes the undefined ones. An interruption cannot leave half a file. */
function updateRecord(path: string, changes: Versions): void {
  const entries = Object.entries({ ...readRecord(path), ...changes });
  const sorted = entries.sort(([a], [b]) => (a < b ? -1 : 1));
  writeFileSync(`${path}.new`, `${JSON.stringify(Object.fromEntries(sorted), null, 2)}\n`);
  renameSync(`${path}.new`, path);
}
