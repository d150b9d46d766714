/** Runs the steps of a release that are out of date, and records each one as it finishes. */
import { type Hashes, hashOf } from './checkout.ts';
import { readRecord, writeRecord } from './record.ts';

export interface Step {
  readonly name: string;
  /** The program and its arguments. */
  readonly command: readonly string[];
  /** A command that writes nothing, and succeeds if `command` would change no output. */
  readonly comparison?: readonly string[];
  /** Returns all that the outputs depend on. The step's own outputs among them do not count. */
  inputs(): Hashes;
  outputs(): Hashes;
}

/** The hashes with which a step last succeeded. */
interface Entry {
  readonly inputs: string;
  readonly outputs: Hashes;
}

export interface Release {
  readonly steps: readonly Step[];
  /** The path of the JSON file that has an entry for each finished step. */
  readonly record: string;
  /** Runs a step's command, and returns whether it succeeded. */
  execute(step: Step): boolean;
  log(line: string): void;
}

const CHANGED_INPUTS = 'its inputs have changed';

/** Runs the steps in order until one fails. Returns whether all are then up to date. */
export function runRelease(release: Release): boolean {
  const { steps, record, log } = release;
  for (const step of steps) {
    const reason = reasonToRun(step, readRecord<Entry>(record)[step.name]);
    log(`${step.name}: ${reason ?? 'up to date'}`);
    if (reason !== null && !runStep(step, release)) return false;
  }
  // Each step runs at most once, even if a file changed meanwhile.
  return checkRelease(release);
}

/** Names the steps that are out of date, and writes nothing. Returns true if there are none. */
export function checkRelease({ steps, record, execute, log }: Release): boolean {
  const entries = readRecord<Entry>(record);
  const lines = steps.flatMap((step) => {
    let reason = reasonToRun(step, entries[step.name]);
    if (reason === CHANGED_INPUTS && step.comparison)
      reason = execute({ ...step, command: step.comparison }) ? null : 'its output would change';
    return reason === null ? [] : [`${step.name} is out of date: ${reason}`];
  });
  for (const line of lines) log(line);
  return lines.length === 0;
}

function runStep(step: Step, { record, execute, log }: Release): boolean {
  // The inputs are read first, so that an edit during the step leaves it out of date.
  const inputs = inputsOf(step);
  const before = JSON.stringify(step.outputs());
  writeEntry(record, step.name, undefined);
  const start = performance.now();
  const hasSucceeded = execute(step);
  const outputs = step.outputs();
  const missing = Object.keys(outputs).find((name) => outputs[name] === null);
  if (!hasSucceeded || missing !== undefined) {
    const what = hasSucceeded ? `did not write ${missing}` : 'did not finish';
    log(`${step.name}: \`${step.command.join(' ')}\` ${what}; the release resumes at this step`);
    return false;
  }
  writeEntry(record, step.name, { inputs, outputs });
  const result = JSON.stringify(outputs) === before ? 'found the same output' : 'done';
  log(`${step.name}: ${result} in ${Math.round((performance.now() - start) / 1000)} s`);
  return true;
}

/** Returns null if the step is up to date. */
function reasonToRun(step: Step, entry: Entry | undefined): string | null {
  if (entry === undefined) return 'no finished run is recorded';
  if (entry.inputs !== inputsOf(step)) return CHANGED_INPUTS;
  const outputs = step.outputs();
  const names = Object.keys({ ...entry.outputs, ...outputs });
  const changed = names.find((name) => outputs[name] !== entry.outputs[name]);
  if (changed === undefined) return null;
  return `${changed} ${outputs[changed] ? 'has changed' : 'is missing'}`;
}

function inputsOf(step: Step): string {
  const [inputs, outputs] = [step.inputs(), step.outputs()];
  const names = Object.keys(inputs).filter((name) => !(name in outputs));
  return hashOf(JSON.stringify([step.command, names.sort().map((name) => [name, inputs[name]])]));
}

/** Replaces or removes an entry. */
function writeEntry(record: string, name: string, entry: Entry | undefined): void {
  writeRecord(record, { ...readRecord<Entry>(record), [name]: entry });
}
