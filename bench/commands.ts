/** Times whole commands once each, from the start of Node and with an empty plan cache. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ROOT } from '../src/platform/assets.ts';
import { PGHERD } from '../test/helpers/program.ts';
import type { Row } from './table.ts';

const COMMANDS = [
  'run async-failover',
  'compare --designs single,rds-multi-az,aurora,patroni --load 2000/s --data 200GB',
  'drill async-failover',
  'capacity bench/capacity.yaml',
  'run bench/whole-day.yaml --fast',
];

/** The exit statuses of a command that finished: passed, failed and undecided. */
const FINISHED: readonly (number | null)[] = [0, 1, 3];

export async function commands(): Promise<Row[]> {
  return COMMANDS.map((command) => {
    const cache = mkdtempSync(join(tmpdir(), 'pgherd-bench-'));
    const env = { ...process.env, XDG_CACHE_HOME: cache };
    const started = performance.now();
    const words = [PGHERD, ...command.split(' ')];
    const { status, stderr } = spawnSync(process.execPath, words, { cwd: ROOT, env });
    const nanoseconds = (performance.now() - started) * 1e6;
    rmSync(cache, { recursive: true });
    if (!FINISHED.includes(status)) throw new Error(`pgherd ${command} failed:\n${stderr}`);
    return { what: `\`pgherd ${command}\``, nanoseconds, per: 'command' };
  });
}
