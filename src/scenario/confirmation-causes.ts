/** Explains how long commits wait when their synchronous standby is lost. */
import { type Nanoseconds, SECOND } from '../kernel/time.ts';
import type { Outage } from '../measure/result.ts';
import { haManagerCauses } from './ha-manager-causes.ts';
import type { Scenario } from './model.ts';
import type { Cause, Causes, Settings } from './outage-causes.ts';

/** `choice` lasts until other standbys are selected, `reply` until enough have acknowledged. */
export function confirmationCauses(scenario: Scenario): Causes {
  const first = [...scenario.servers.values()].find(({ standbyOf }) => standbyOf === null);
  if (!first) return {};
  const choice = choiceCause(scenario, first.settings.wal_sender_timeout);
  return { ...(choice ? { choice } : {}), reply: replyCause(scenario) };
}

function choiceCause({ patroni, brain }: Scenario, silence: Nanoseconds): Cause | undefined {
  if (patroni === null) return haManagerCauses(brain).detection;
  const { loop_wait, synchronous_mode } = patroni.settings;
  const half = Math.max(SECOND, Math.floor(silence / 2 / SECOND) * SECOND);
  const instead: Settings[] = [];
  if (half < silence) instead.push([`postgresql.wal_sender_timeout=${seconds(half)}`]);
  if (synchronous_mode === 'on') instead.push(['patroni.synchronous_mode=quorum']);
  return {
    why:
      'Patroni chooses other synchronous standbys in its next cycle (loop_wait, ' +
      `${seconds(loop_wait)}) after the lost standby's walsender exits, which takes ` +
      `wal_sender_timeout (${seconds(silence)})`,
    instead,
  };
}

/** Whether Patroni selected no replacement standby while commits were waiting. */
export function isUnanswered({ patroni }: Scenario, { kind, phases }: Outage): boolean {
  if (kind !== 'confirmation' || patroni === null) return false;
  return !patroni.settings.synchronous_mode_strict && !phases.some(({ name }) => name === 'choice');
}

export function unansweredCause(scenario: Scenario): Cause {
  const { choice } = confirmationCauses(scenario);
  const why =
    'the synchronous standbys did not reply, and Patroni did not replace them during the ' +
    `outage: it must reach ${scenario.store?.name ?? 'the DCS'} to do so, and ${choice?.why}`;
  return { why, instead: choice?.instead ?? [] };
}

function replyCause({ patroni, servers }: Scenario): Cause {
  if (patroni?.settings.synchronous_mode_strict) {
    const why =
      'synchronous_mode_strict blocks commits until a standby is available to confirm them';
    return { why, instead: [['patroni.synchronous_mode_strict=off']] };
  }
  const standby = [...servers.values()].find(({ standbyOf }) => standbyOf !== null);
  const interval = standby?.settings.wal_receiver_status_interval ?? 0;
  if (patroni !== null) {
    return {
      why:
        'the new synchronous standby releases commits with its next reply, sent every ' +
        `wal_receiver_status_interval (${seconds(interval)}) when there is no new WAL`,
      instead: interval > SECOND ? [['postgresql.wal_receiver_status_interval=1s']] : [],
    };
  }
  const why = 'commits wait indefinitely for the standbys in synchronous_standby_names';
  return { why, instead: [['postgresql.synchronous_commit=local']] };
}

const seconds = (time: Nanoseconds) => `${time / SECOND}s`;
