/** Takes a statement log from a running server. */
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { RealPostgres } from '../../../scripts/shared/real-postgres.ts';
import type { Settings } from './prepare.ts';
import type { Program } from './program.ts';

const EXTENSIONS = { stderr: 'log', csvlog: 'csv', jsonlog: 'json' };
/** The time that the sessions need to see a new setting, and the collector to write their lines. */
const SETTLING_MS = 300;

/** The settings that a server must start with. The prefix is the one that Debian sets. */
export function logSettings({ format }: Program['log']): Settings {
  return {
    logging_collector: 'on',
    log_destination: format,
    log_filename: 'statements.log',
    log_rotation_size: '0',
    log_line_prefix: '%m [%p] %q%u@%d ',
  };
}

/** Logs until `during` ends, copies the log into `folder`, and returns the copy's path. */
export async function takeLog(
  server: RealPostgres,
  { format, sampleRate }: Program['log'],
  folder: string,
  during: () => Promise<unknown>,
): Promise<string> {
  const alter = (change: string) =>
    server.sql('postgres', `ALTER SYSTEM ${change}; SELECT pg_reload_conf();`);
  alter(`SET log_transaction_sample_rate = ${sampleRate}`);
  await during();
  alter('RESET log_transaction_sample_rate');
  await sleep(SETTLING_MS);
  const name = `statements.${EXTENSIONS[format]}`;
  const data = server.sql('postgres', 'SHOW data_directory');
  copyFileSync(join(data, 'log', name), join(folder, name));
  return join(folder, name);
}
