/**
 * What could be set to shorten an outage: for each of its phases the settings that decide how long
 * it takes, why, and values that are worth a try. `pgherd explain` runs the scenario with each.
 */
import { API_TIMEOUT } from '../ha/patroni/steps.ts';
import { LEAST_TIMING as least } from '../ha/patroni-settings.ts';
import type { ConsulSettings } from '../ha/stores/consul.ts';
import { type Nanoseconds, SECOND } from '../kernel/time.ts';
import type { Outage, OutagePhase } from '../measure/result.ts';
import { brainCauses, handOverCauses } from './brain-causes.ts';
import { clientCauses, lonelyCause, returnCause } from './client-causes.ts';
import { confirmationCauses, isUnanswered, unansweredCause } from './confirmation-causes.ts';
import type { Scenario } from './model.ts';
import { refusalCause } from './refusal-causes.ts';

export interface Cause {
  /** What decides the length of the phase, with the values that hold. */
  readonly why: string;
  /** Each is tried by itself; empty: no setting is worth a try. */
  readonly instead: readonly Settings[];
}

/** What is set together, as a command line sets it: `path=value`. */
export type Settings = readonly string[];

export type Causes = Readonly<Partial<Record<OutagePhase, Cause>>>;
export type CausesByKind = Readonly<Record<Outage['kind'], Causes>>;

/** The causes of each phase, for a scenario as it stands. */
export function causesOf(scenario: Scenario): CausesByKind {
  const patroni = patroniCauses(scenario);
  const clients = clientCauses(scenario);
  const reconnect = returnCause(scenario) ?? clients.reconnect!;
  const failover = { ...byHand(scenario), ...patroni, ...brainCauses(scenario.brain), ...clients };
  return {
    failover,
    switchover: { ...handOverCauses(scenario.brain), ...clients },
    restart: { ...patroni, ...recoveryCauses(scenario), reconnect },
    demotion: { ...patroni, ...demotionCauses(scenario), reconnect },
    vacancy: { ...failover, ...majorityCauses(scenario) },
    confirmation: confirmationCauses(scenario),
  };
}

/** The same for an outage that happened, with what is known of it alone. */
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
  const lonely = lonelyCause(scenario, outage.to ?? outage.from);
  if (lonely !== null) causes.reconnect = both(lonely, causes.reconnect);
  const recovery = outage.phases.find(({ name }) => name === 'recovery');
  return recovery?.seconds === null ? { ...causes, ...patienceCauses(scenario) } : causes;
}

function both(one: Cause, other: Cause | undefined): Cause {
  if (other === undefined) return one;
  return { why: `${one.why}; ${other.why}`, instead: [...one.instead, ...other.instead] };
}

/** Of clients that the old leader served on after there was a new one. */
function splitCause({ fencing }: Scenario, { from, servedUntil }: Outage): Cause {
  const why =
    `${from} kept running as a primary until ${servedUntil!.toFixed(3)} s, and its clients ` +
    'stayed connected (split brain)';
  return { why, instead: fencing.includes('watchdog') ? [] : [['fencing=watchdog']] };
}

/** Somebody has asked for it. */
const RESTART_IN_ORDER: Causes = {
  down: { why: 'Postgres ends its sessions and writes a checkpoint before it stops', instead: [] },
  recovery: { why: 'there is no WAL to replay after a clean shutdown', instead: [] },
};

/** Of a leader whose Postgres is gone, or its data, and whose agent lives and says so. */
function releaseCause(scenario: Scenario, { phases, shutDown }: Outage): Cause {
  if (shutDown) {
    const why = 'the old primary shuts down cleanly and releases the leader key';
    return { why, instead: [] };
  }
  const { primary_start_timeout: patience } = scenario.patroni!.settings;
  const { seconds: took } = phases.find(({ name }) => name === 'detection')!;
  if (patience > 0 && took !== null && took * SECOND >= patience)
    return patienceCauses(scenario).recovery!;
  const down = patroniCauses(scenario).down!;
  return { ...down, why: `${down.why}, and then released the leader key` };
}

/** Where nothing decides who leads. */
function byHand({ patroni, brain }: Scenario): Causes {
  if (patroni !== null || brain !== null) return {};
  return {
    race: { why: 'there is no HA manager, so only an operator can promote a standby', instead: [] },
  };
}

function patroniCauses({ patroni, store, fencing }: Scenario): Causes {
  if (patroni === null) return {};
  const { ttl, loop_wait, retry_timeout } = patroni.settings;
  // loop_wait and twice retry_timeout have to fit into the ttl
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

/** Of a leader that its own agent has stopped. */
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

/** Of a server that has lost its standbys as well. */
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

/** Of a lease that nobody ends, since the store has lost too many of its members. */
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

/** Of a primary that has not come back, and whose key nobody else gets. */
function patienceCauses({ patroni }: Scenario): Causes {
  if (patroni === null) return {};
  const { primary_start_timeout: patience } = patroni.settings;
  const why =
    `Patroni waits primary_start_timeout (${seconds(patience)}) for Postgres to start before ` +
    'it releases the leader key';
  return { recovery: { why, instead: patience > 0 ? [['patroni.primary_start_timeout=0']] : [] } };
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
