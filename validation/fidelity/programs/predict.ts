/** Fits and verifies an import, and predicts a blind program, with pgherd's commands. */
import { cpSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { read } from '../../../src/measure/reading.ts';
import { startPgherd } from './command.ts';
import type { Outcome, Sample } from './records.ts';
import { SCENARIO } from './sample.ts';

/**
 * Works on a copy of the import in `imported`, where it leaves each command's output.
 * `smallSharedBuffers` is null unless the program is a blind test.
 */
export async function predict(
  imported: string,
  requestsPerSecond: Sample['requestsPerSecond'],
  smallSharedBuffers: string | null,
): Promise<Outcome> {
  const nothing = { match: null, readsPerRequest: null };
  const lastLine = (text: string) => text.trim().split('\n').at(-1);
  if (!existsSync(join(imported, SCENARIO))) {
    const message = lastLine(readFileSync(join(imported, 'import.txt'), 'utf8'));
    return { ...nothing, failures: [`\`import\` failed: ${message}`] };
  }
  const folder = `${imported}-fitted`;
  rmSync(folder, { recursive: true, force: true });
  cpSync(imported, folder, { recursive: true });
  const failures: string[] = [];
  const pgherd = async (command: string, ...words: string[]) => {
    const { status, out, err } = await startPgherd(folder, [command, SCENARIO, ...words]).ended;
    writeFileSync(join(folder, `${command}.txt`), out + err);
    if (out.startsWith('{')) return JSON.parse(out);
    if (command === 'fit' && (status === 0 || status === 1)) return null;
    failures.push(`\`${command}\` exited with ${status}: ${lastLine(err)}`);
    return null;
  };
  await pgherd('fit');
  const verified = await pgherd('verify', '--json', '-');
  const match = verified && {
    verdict: verified.verdict,
    reasons: verified.reasons,
    totals: verified.totals,
    overlap: verified.overlap,
  };
  if (smallSharedBuffers === null) return { ...nothing, match, failures };
  const options = ['--base-only', '--jobs', '1', '--json', '-'];
  const small = `postgresql.shared_buffers=${smallSharedBuffers}`;
  const run = (await pgherd('run', '--set', small, ...options))?.runs[0];
  return {
    match,
    readsPerRequest: run ? readsPerSecond(run.metrics) / requestsPerSecond : null,
    failures,
  };
}

function readsPerSecond(metrics: Parameters<typeof read>[0]): number {
  const reading = read(metrics);
  const each = reading.amount('servers.pg1.buffers.reads') / reading.amount('latency.count');
  return each * reading.amount('throughput.tps');
}
