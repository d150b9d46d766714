/** Runs the client of a case under `serve`. */
import { spawn } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { type ServeResult, serve } from '../../src/serve/index.ts';
import { working } from '../rehearse/lab/application.ts';
import { type Case, CLIENT } from './cases.ts';
import type { Outcome } from './outcomes.ts';

/** Returns the client's own report, and what `serve` says of it. `set` changes the scenario. */
export async function runServed(
  { cluster: scenario, faults, seconds }: Case,
  set: readonly string[],
): Promise<{ outcome: Outcome; result: ServeResult }> {
  const cluster = await serve({ ...scenario, duration: `${seconds}s` }, { set });
  const client = spawn(process.execPath, [CLIENT], {
    env: cluster.env,
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  try {
    const application = await working(client);
    let now = 0;
    for (const { at, fault } of faults) {
      await sleep((at - now) * 1000);
      now = at;
      cluster.fault(fault);
    }
    await Promise.all([cluster.newPrimary(), sleep((seconds - now) * 1000)]);
    const outcome = (await application.finish()) as Outcome;
    return { outcome, result: await cluster.stop() };
  } finally {
    client.kill();
    await cluster.stop();
  }
}
