/**
 * Explains one phase of an outage: the settings that determine its length, and alternative values
 * that could shorten it. `pgherd explain` reruns the scenario with each alternative.
 */
import { API_TIMEOUT } from '../ha/patroni/steps.ts';
import { LEAST_TIMING as least } from '../ha/patroni-settings.ts';
import type { ConsulSettings } from '../ha/stores/consul.ts';
import { type Nanoseconds, SECOND } from '../kernel/time.ts';
import type { Outage, OutagePhase } from '../measure/result.ts';
import { clientCauses, pinnedClientCause, returnCause } from './client-causes.ts';
import { confirmationCauses, isUnanswered, unansweredCause } from './confirmation-causes.ts';
import { haManagerCauses, handOverCauses } from './ha-manager-causes.ts';
import type { Scenario } from './model.ts';
import { refusalCause } from './refusal-causes.ts';

export interface Cause {
  /** What determines the length of the phase, with the current values. */
  readonly why: string;
  /** Alternatives to try separately; empty if no setting would help. */
  readonly instead: readonly Settings[];
}

/** Settings to apply together, each as `path=value`. */
export type Settings = readonly string[];

export type Causes = Readonly<Partial<Record<OutagePhase, Cause>>>;
export type CausesByKind = Readonly<Record<Outage['kind'], Causes>>;

/** Returns the cause of each phase, for each kind of outage. */
export function causesOf(scenario: Scenario): CausesByKind {
  const patroni = patroniCauses(scenario);
  const clients = clientCauses(scenario);
  const reconnect = returnCause(scenario) ?? clients.reconnect!;
  const failover = {
    ...byHand(scenario),
    ...patroni,
    ...haManagerCauses(scenario.brain),
    ...clients,
  };
  return {
    failover,
    switchover: { ...handOverCauses(scenario.brain), ...clients },
    restart: { ...patroni, ...recoveryCauses(scenario), reconnect },
    demotion: { ...patroni, ...demotionCauses(scenario), reconnect },
    vacancy: { ...failover, ...majorityCauses(scenario) },
    confirmation: confirmationCauses(scenario),
  };
}

/** Returns the causes of one observed outage, refined by its details. */
export function causesFor(scenario: Scenario, outage: Outage): Causes {
  const causes: Partial<Record<OutagePhase, Cause>> = { ...causesOf(scenario)[outage.kind] };
  if (outage.kind === 'restart' && outage.shutDown) Object.assign(causes, RESTART_IN_ORDER);
  if (outage.storeElected) causes.expiry = patroniCauses(scenario).expiry!;
  if (outage.released) causes.detection = releaseCause(scenario, outage);
  if (outage.refused) {
    const phase = outage.kind === 'demotion' ? 'store' : 'race';
    causes[phase] = refusalCause(scenario, outage.refused);
  }
  if (outage.servedUntil !== undefined) causes.reconnect = splitCause(scenario, outage);
  if (isUnanswered(scenario, outage)) causes.reply = unansweredCause(scenario);
  const pinned = pinnedClientCause(scenario, outage.to ?? outage.from);
  if (pinned !== null) causes.reconnect = both(pinned, causes.reconnect);
  const recovery = outage.phases.find(({ name }) => name === 'recovery');
  return recovery?.seconds === null ? { ...causes, ...startTimeoutCauses(scenario) } : causes;
}

function both(one: Cause, other: Cause | undefined): Cause {
  if (other === undefined) return one;
  return { why: `${one.why}; ${other.why}`, instead: [...one.instead, ...other.instead] };
}

/** Explains why the old primary kept serving clients after a new one was promoted. */
function splitCause({ fencing }: Scenario, { from, servedUntil }: Outage): Cause {
  const why =
    `${from} kept running as a primary until ${servedUntil!.toFixed(3)} s, and its clients ` +
    'stayed connected (split brain)';
  return { why, instead: fencing.includes('watchdog') ? [] : [['fencing=watchdog']] };
}

/** The causes of a requested, clean restart. */
const RESTART_IN_ORDER: Causes = {
  down: { why: 'Postgres ends its sessions and writes a checkpoint before it stops', instead: [] },
  recovery: { why: 'there is no WAL to replay after a clean shutdown', instead: [] },
};

/** Explains the release of the leader key by a live agent that lost its Postgres or its data. */
function releaseCause(scenario: Scenario, { phases, shutDown }: Outage): Cause {
  if (shutDown) {
    const why = 'the old primary shuts down cleanly and releases the leader key';
    return { why, instead: [] };
  }
  const { primary_start_timeout: timeout } = scenario.patroni!.settings;
  const { seconds: took } = phases.find(({ name }) => name === 'detection')!;
  if (timeout > 0 && took !== null && took * SECOND >= timeout)
    return startTimeoutCauses(scenario).recovery!;
  const down = patroniCauses(scenario).down!;
  return { ...down, why: `${down.why}, and then released the leader key` };
}

/** Returns the causes for a cluster without an HA manager. */
function byHand({ patroni, brain }: Scenario): Causes {
  if (patroni !== null || brain !== null) return {};
  return {
    race: { why: 'there is no HA manager, so only an operator can promote a standby', instead: [] },
  };
}

function patroniCauses({ patroni, store, fencing }: Scenario): Causes {
  if (patroni === null) return {};
  const { ttl, loop_wait, retry_timeout } = patroni.settings;
  // loop_wait + 2 * retry_timeout must not exceed ttl
  const calm = Math.floor(least.ttl / 3 / SECOND) * SECOND;
  const shorter = [
    `patroni.ttl=${seconds(least.ttl)}`,
    `patroni.loop_wait=${seconds(Math.min(loop_wait, calm))}`,
    `patroni.retry_timeout=${seconds(Math.min(retry_timeout, calm))}`,
  ];
  const half = Math.max(least.loop_wait, Math.floor(loop_wait / 2 / SECOND) * SECOND);
  return {
    detection: {
      why:
        `the leader key expires ttl (${seconds(ttl)}) after its last renewal, and the leader ` +
        `renews it every loop_wait (${seconds(loop_wait)})`,
      instead: ttl > least.ttl ? [shorter] : [],
    },
    expiry: {
      why: `${store?.name ?? 'the DCS'} takes this long to revoke an expired lease`,
      instead: [],
    },
    race: raceCause(store, loop_wait, half),
    promotion: promotionCause(fencing),
    down: {
      why: `Patroni checks Postgres every loop_wait (${seconds(loop_wait)})`,
      instead: half < loop_wait ? [[`patroni.loop_wait=${seconds(half)}`]] : [],
    },
  };
}

function promotionCause(fencing: Scenario['fencing']): Cause {
  if (fencing.includes('stonith')) {
    const why =
      "before promoting, the new leader powers off the old primary's host (STONITH), and " +
      'releases the leader key if that fails';
    return { why, instead: [['fencing=watchdog']] };
  }
  const why =
    'the new leader replays the WAL that it has received, and copies a 16 MB segment to start ' +
    'a new timeline';
  return { why, instead: [] };
}

function raceCause(store: Scenario['store'], loopWait: Nanoseconds, half: Nanoseconds): Cause {
  const { lock_delay: delay = 0 } = (store?.settings ?? {}) as Partial<ConsulSettings>;
  const asked =
    'members are notified as soon as the leader key is free and compare WAL positions, ' +
    `waiting ${seconds(API_TIMEOUT)} for an unreachable member; without a notification they ` +
    `poll every loop_wait (${seconds(loopWait)})`;
  const sooner = half < loopWait ? [[`patroni.loop_wait=${seconds(half)}`]] : [];
  if (delay < SECOND) return { why: asked, instead: sooner };
  const held = `Consul blocks the key of an expired session for ${seconds(delay)}`;
  return {
    why: `${held} (lock_delay), and sends no notification when that ends; ${asked}`,
    instead: [['consul.lock_delay=1ms'], ...sooner],
  };
}

/** Explains the outage of a primary that its own agent demoted. */
function demotionCauses({ patroni, store, servers }: Scenario): Causes {
  if (patroni === null) return {};
  const { retry_timeout, failsafe_mode } = patroni.settings;
  const why =
    `a leader that cannot renew its key within retry_timeout (${seconds(retry_timeout)}) ` +
    `demotes itself, and is promoted again once it can reach ${store?.name ?? 'the DCS'}`;
  const unless = '; failsafe_mode keeps it primary only if every member responds';
  const down = shutdownCause([...servers.values()][0]!.settings.wal_sender_timeout);
  return failsafe_mode
    ? { down, store: { why: `${why}${unless}`, instead: [] } }
    : { down, store: { why, instead: [['patroni.failsafe_mode=on']] } };
}

/** Explains the slow shutdown of a server that cannot reach its standbys. */
function shutdownCause(silence: Nanoseconds): Cause {
  const why =
    'Postgres stops once its walsenders have sent all WAL; an unreachable standby delays this ' +
    `until its connection closes or wal_sender_timeout (${seconds(silence)}) expires`;
  const half = Math.max(SECOND, Math.floor(silence / 2 / SECOND) * SECOND);
  return {
    why,
    instead: half < silence ? [[`postgresql.wal_sender_timeout=${seconds(half)}`]] : [],
  };
}

/** Explains a lease that cannot expire because the DCS has lost its quorum. */
function majorityCauses({ store, network }: Scenario): Causes {
  if (store === null) return {};
  const { name, members } = store;
  const why =
    `${name} revokes an expired lease only while a majority of its ${members.length} members ` +
    'is available';
  const inZone = (zone: string) => members.filter((member) => member.zone === zone).length;
  const zones = [...network.zones.keys()].slice(0, 3);
  const isSafe = members.every(({ zone }) => 2 * inZone(zone) < members.length);
  const instead = isSafe || zones.length < 3 ? [] : [[`${name}.members=[${zones.join(', ')}]`]];
  return { expiry: { why, instead } };
}

/** Explains the wait for a failed primary that keeps the leader key while it restarts. */
function startTimeoutCauses({ patroni }: Scenario): Causes {
  if (patroni === null) return {};
  const { primary_start_timeout: timeout } = patroni.settings;
  const why =
    `Patroni waits primary_start_timeout (${seconds(timeout)}) for Postgres to start before ` +
    'it releases the leader key';
  return { recovery: { why, instead: timeout > 0 ? [['patroni.primary_start_timeout=0']] : [] } };
}

function recoveryCauses({ servers }: Scenario): Causes {
  const first = [...servers.values()].find(({ standbyOf }) => standbyOf === null);
  if (!first) return {};
  const { checkpoint_timeout } = first.settings;
  const why =
    'crash recovery replays all WAL since the last checkpoint, which checkpoint_timeout ' +
    `(${seconds(checkpoint_timeout)}) and max_wal_size limit`;
  const half = Math.max(30 * SECOND, Math.round(checkpoint_timeout / 2 / SECOND) * SECOND);
  const instead = [[`postgresql.checkpoint_timeout=${seconds(half)}`]];
  return { recovery: { why, instead: half < checkpoint_timeout ? instead : [] } };
}

const seconds = (time: Nanoseconds) => `${time / SECOND}s`;
