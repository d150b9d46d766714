/** What restarts Patroni: its systemd unit if it is given (systemd.service(5), systemd.kill(5)). */

import { harmless } from '../../../unmodelled/effects.ts';
import { KeyTable } from '../../../unmodelled/key-table.ts';
import { ACCESS, FAILOVER, FILE, LOGGING, NAME } from '../../../unmodelled/tool-rules.ts';
import type { Draft } from '../../draft.ts';
import { Notes } from '../../notes.ts';
import type { FactReader, Place, SourceFile } from '../../reader.ts';
import { classified, reportUnread } from '../unread-keys.ts';

export interface PatroniUnit extends Place {
  /** The keys of `supervisor.agent`. */
  readonly agent: {
    readonly restart: boolean;
    readonly restart_delay?: string;
    readonly ends_postgres: boolean;
  };
  /** Whether the unit prepares a watchdog device. */
  readonly hasWatchdogDevice: boolean;
  readonly notes: Notes;
}

export const unitReader: FactReader<PatroniUnit> = {
  kind: 'patroni.service',
  recognizes: ({ text }) =>
    /^\[Service\]/m.test(text) && /^ExecStart *=.*\bpatroni(?:\.py)?(?:\s|$)/m.test(text),
  read: (file) => [readUnit(file)],
};

/** The values of `Restart` that start a process again after SIGKILL. */
const RESTARTING = ['always', 'on-failure', 'on-abnormal', 'on-abort'];

const READ = ['ExecStart', 'ExecStartPre', 'Restart', 'RestartSec', 'KillMode'];

const UNIT_KEYS = new KeyTable(FAILOVER, [
  [NAME, 'Description Documentation Alias'],
  [
    harmless('it only says when and how the unit starts'),
    `After Before Wants Requires WantedBy RequiredBy RequiresMountsFor Condition* Assert* Type
    NotifyAccess Environment EnvironmentFile ExecStartPost RemainAfterExit TimeoutStartSec`,
  ],
  [harmless('it applies only when the unit is reloaded'), 'ExecReload'],
  [
    harmless('it only bounds an orderly stop, which a simulated Patroni ends at once'),
    'TimeoutSec TimeoutStopSec',
  ],
  [FILE, 'WorkingDirectory PIDFile RuntimeDirectory* StateDirectory* LogsDirectory*'],
  [LOGGING, 'Standard* Syslog* LogLevelMax LimitCORE'],
  [
    ACCESS,
    `User Group SupplementaryGroups UMask PermissionsStartOnly NoNewPrivileges Private* Protect*
    ReadWrite* ReadOnly* AmbientCapabilities CapabilityBoundingSet`,
  ],
  [harmless('it matters only while the host is short of memory'), 'OOMScoreAdjust LimitMEMLOCK'],
  [
    (value) => (Number(value) < 1024 ? { gap: 'errors' } : harmless('it is ample')),
    'LimitNOFILE LimitNPROC TasksMax',
  ],
  [{ gap: 'work' }, 'CPUQuota CPUAffinity AllowedCPUs MemoryMax MemoryHigh MemoryLimit IO*'],
]);

function readUnit({ name: source, text }: SourceFile): PatroniUnit {
  const notes = new Notes();
  // The last line for a key wins, as with a drop-in in the output of `systemctl cat`.
  const lines = [...text.matchAll(/^[ \t]*(\w+)[ \t]*=[ \t]*(.*)/gm)];
  const last = (key: string) => lines.findLast((line) => line[1] === key)?.[2]?.trim() ?? '';
  const restart = RESTARTING.includes(last('Restart'));
  const [, amount, unit = 's'] = /^([\d.]+) ?(ms|min|s)?(?:ec)?$/.exec(last('RestartSec')) ?? [];
  if (restart && amount === undefined && last('RestartSec') !== '')
    notes.leftOver(source, {
      kind: 'recovery',
      name: 'RestartSec',
      what: 'RestartSec is left out',
      fix: 'set supervisor.agent.restart_delay and delete this entry in `unread`',
    });
  const agent = {
    restart,
    ...(restart && amount !== undefined && { restart_delay: amount + unit }),
    ends_postgres: !['process', 'none'].includes(last('KillMode')),
  };
  const hasWatchdogDevice = lines.some(
    ([, key, value = '']) => key === 'ExecStartPre' && /softdog|watchdog/.test(value),
  );
  const rest = lines.flatMap(([, key = '']) =>
    READ.includes(key) ? [] : [[key, last(key)] as const],
  );
  reportUnread(notes, source, classified(rest, UNIT_KEYS));
  return { source, agent, hasWatchdogDevice, notes };
}

/** Applies the first unit and returns it, unless the platform restarts Patroni. */
export function chooseUnit(units: readonly PatroniUnit[], draft: Draft): PatroniUnit | undefined {
  const unit = draft.get(['supervisor']) === undefined ? units[0] : undefined;
  for (const { source } of units.filter((each) => each !== unit))
    draft.notes.warning(source, 'is left out: another file says what restarts Patroni', 'none');
  if (unit === undefined) return undefined;
  const { source, agent, notes } = unit;
  draft.adopt(notes);
  draft.set(['supervisor'], { kind: 'systemd', agent: { ...agent } });
  draft.notes.mapped(source, `systemd ${agent.restart ? 'restarts' : 'does not restart'} Patroni`);
  const guess = 'systemd restarts the DCS, the proxies and the poolers';
  draft.notes.guessed(source, guess, 'other-units', ['supervisor', 'kind']);
  return unit;
}

/** Assumes a pod, or systemd. Most units in use have Restart=no for Patroni, so that is assumed. */
export function assumeSupervisor(draft: Draft, isPod: boolean): void {
  if (draft.get(['supervisor']) !== undefined) return;
  draft.set(
    ['supervisor'],
    isPod ? 'kubernetes' : { kind: 'systemd', agent: { restart: 'off' } },
    'guessed',
  );
  const text = isPod
    ? 'Kubernetes restarts a process that dies'
    : 'systemd restarts every process that dies, except Patroni; import patroni.service to ' +
      'check this';
  draft.notes.guessed('', text, 'supervisor', ['supervisor']);
}
