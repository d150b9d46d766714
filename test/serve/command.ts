/** Runs `pgherd serve` as a process. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { PGHERD } from '../../scripts/shared/program.ts';

/** Returns the command of an application in this folder. */
export const program = (file) => [process.execPath, fileURLToPath(new URL(file, import.meta.url))];

export const RESTART = 'faults=[{at: 0s, crash: pg1, for: 1s}]';

/** Returns the options with which a name follows the standby after `fault` has hit the primary. */
export function replacement(fault, ...declared) {
  return [
    ...['servers.pg2={zone: a, hardware: db, standby_of: pg1}', 'dns.db={ttl: 1s}'],
    ...['connect=dns.db', ...declared].map((each) => `workload.clients.app.${each}`),
    `faults=[{at: 0s, ${fault}: pg1}, {at: 0s, promote: pg2}]`,
  ];
}

export function start(words, env = {}) {
  const child = spawn(process.execPath, [PGHERD, 'serve', ...words], {
    env: { ...process.env, ...env },
  });
  const seen = { out: '', err: '' };
  child.stdout.on('data', (text) => Object.assign(seen, { out: seen.out + text }));
  child.stderr.on('data', (text) => Object.assign(seen, { err: seen.err + text }));
  const ended = once(child, 'close').then(([status]) => ({ status, ...seen }));
  return { child, seen, ended };
}

export async function tested(design, set, command) {
  const options = [...set.flatMap((each) => ['--set', each]), '--wait', '7s', '--json', '-'];
  const { status, out, err } = await start([design, ...options, '--', ...command]).ended;
  if (out === '') throw new Error(err);
  const result = JSON.parse(out);
  return { status, ...result, names: result.causes.map(({ name }) => name) };
}
