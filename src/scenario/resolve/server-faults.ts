/** Faults that model an operator's work on one server: new settings, DROP, a base backup. */
import { REQUIRED_PARAMETERS } from '../../replication/required-parameters.ts';
import type { Fault } from '../faults.ts';
import type { FaultReader, Injection } from './faults.ts';
import { withManagerOverrides } from './managed-settings.ts';
import { checkSyncNames } from './servers.ts';
import { DEFAULT_VERSION, readSettings, versionOf } from './settings.ts';

type Settings = NonNullable<Extract<Fault, { kind: 'restart' }>['settings']>;

/** The settings that can change during a run, by reload or by restart. */
const CHANGEABLE: Readonly<Record<'reload' | 'restart', readonly string[]>> = {
  reload: ['synchronous_standby_names'],
  restart: REQUIRED_PARAMETERS,
};

/** Resolves a reload or restart: of processes unchanged, or of one server with new settings. */
export function reconfigured(
  { context, targets, path, given }: FaultReader,
  kind: 'reload' | 'restart',
): Injection | null {
  const written = given[kind]!;
  if (Array.isArray(written)) return { kind, targets: targets.read(path, written) };
  const server = targets.server([...path, 'target'], written.target);
  const at = [...path, 'postgresql'];
  const common = context.file.postgresql;
  const version = versionOf(context, ['postgresql'], common) ?? DEFAULT_VERSION;
  const read = readSettings(context, at, written.postgresql, version);
  const settings: Settings = kind === 'restart' ? withManagerOverrides(context, at, read) : read;
  for (const name of Object.keys(settings)) {
    if (CHANGEABLE[kind].includes(name)) continue;
    const ways = Object.entries(CHANGEABLE).map(([way, names]) => `${names.join(', ')} by ${way}`);
    const why = `cannot be changed by ${kind} during a run; supported: ${ways.join('; ')}`;
    context.findings.problem([...at, name], why, { atKey: true });
  }
  checkSyncNames(context, at, settings);
  return server === null ? null : { kind, targets: [{ kind: 'server', server }], settings };
}

export function drop({ context, targets, path, given }: FaultReader): Injection | null {
  const { target, database, tablespace } = given.drop!;
  const server = targets.server([...path, 'target'], target);
  const name = database ?? tablespace;
  if (name === undefined || (database !== undefined && tablespace !== undefined)) {
    context.findings.problem(path, 'needs either `database` or `tablespace`');
    return null;
  }
  const what = database === undefined ? 'tablespace' : 'database';
  return server === null ? null : { kind: 'drop', server, what, name };
}

export function basebackup({ targets, path, given }: FaultReader): Injection | null {
  const written = given.basebackup!;
  if (typeof written === 'string') {
    const server = targets.server(path, written);
    return server === null ? null : { kind: 'basebackup', server, options: {} };
  }
  const { target, checkpoint = 'spread', max_rate: maxRate = Number.POSITIVE_INFINITY } = written;
  const server = targets.server([...path, 'target'], target);
  return server === null ? null : { kind: 'basebackup', server, options: { checkpoint, maxRate } };
}
