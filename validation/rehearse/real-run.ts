/** Starts the lab in namespaces of its own, and waits for its report. */
import { spawn } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { refuseDuringRelease } from '../../scripts/shared/measuring.ts';
import { namespaces } from './lab/isolation.ts';
import type { LabReport, Measurement, Plan } from './lab/protocol.ts';
import { Refusal } from './refusal.ts';

export const ROOT = fileURLToPath(new URL('../../', import.meta.url));
const LONGEST_SETUP_SECONDS = 600;

/** The real cluster could not be set up or measured. */
export class LabFailure extends Error {}

/**
 * However this process ends, the kernel kills `unshare`, which takes PID 1 of the new namespace and
 * so every process in it along. The namespaces and their files go with the last process. PID 1 is a
 * shell, because it has to reap killed postmasters.
 */
const LAUNCHER = [
  ['--pdeathsig=KILL', 'unshare', '--net', '--ipc', '--pid', '--mount-proc', '--kill-child'],
  ['bash', '-c', '"$@"; exit', 'lab'],
  [process.execPath, 'validation/rehearse/lab/main.ts'],
].flat();

export async function runForReal(plan: Plan, logFolder?: string): Promise<Measurement> {
  refuseDuringRelease();
  try {
    if (logFolder !== undefined) mkdirSync(logFolder, { recursive: true });
  } catch (error) {
    throw new Refusal(`--logs needs a folder that can be created (${(error as Error).message}).`);
  }
  const lab = spawn('setpriv', [...LAUNCHER, ...namespaces()], {
    cwd: ROOT,
    env: { PATH: plan.searchPath },
    timeout: Math.ceil(LONGEST_SETUP_SECONDS + plan.duration) * 1000,
    killSignal: 'SIGKILL',
  });
  lab.stdin.on('error', () => {}); // Its standard error says why it has ended.
  lab.stdin.end(JSON.stringify(plan));
  const [output, errors] = await Promise.all([text(lab.stdout), text(lab.stderr)]);
  if (output === '') throw new LabFailure(`The lab ended without a report. ${errors}`);
  const { result, logs } = JSON.parse(output) as LabReport;
  if (logFolder !== undefined)
    for (const [name, log] of Object.entries(logs)) writeFileSync(join(logFolder, name), log);
  if (!('error' in result)) return result;
  const where = logFolder === undefined ? 'Add --logs FOLDER to get' : `${logFolder} has`;
  throw new LabFailure(`The real cluster was not measured: ${result.error}. ${where} its logs.`);
}
