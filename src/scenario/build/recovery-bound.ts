/**
 * How long a cluster may take, once nothing is wrong any more, until writes succeed: the longest
 * way through its time-outs, one after the other. Invariants that are due `eventually` are held
 * against it.
 */
import { longestFencing } from '../../ha/fencing/stonith.ts';
import { storeKind } from '../../ha/stores/catalog.ts';
import { MILLISECOND, type Nanoseconds, SECOND } from '../../kernel/index.ts';
import type { Haproxy, Patroni, Scenario, Store } from '../model.ts';
import { brainDelays } from './brain-delays.ts';
import { BOOT_TIME } from './fencing.ts';

/** A stretch of the way. */
export interface Delay {
  /** What is waited for, and the settings behind it. */
  readonly what: string;
  readonly duration: Nanoseconds;
}

export function recoveryBound(scenario: Scenario): Nanoseconds {
  return recoveryDelays(scenario).reduce((sum, { duration }) => sum + duration, 0);
}

export function recoveryDelays(scenario: Scenario): Delay[] {
  const { patroni, store, haproxy, brain } = scenario;
  return [
    ...(patroni && store ? failoverDelays(patroni, store) : restartDelays()),
    ...brainDelays(brain),
    ...fencingDelays(scenario),
    ...(haproxy ? routingDelays(haproxy) : []),
    { what: 'clients reconnect', duration: 2 * SECOND },
  ];
}

/** Elections may fail, and start again after another time-out. */
const ELECTIONS = 3;
/** lessor.go looks for expired leases so often. */
const EXPIRY_CHECK = 500 * MILLISECOND;

function failoverDelays({ settings }: Patroni, store: Store): Delay[] {
  const { ttl, loop_wait, retry_timeout } = settings;
  return [
    {
      what: 'the DCS elects a leader',
      duration: ELECTIONS * storeKind(store.name).longestElection(store.settings),
    },
    { what: 'the leader key expires (ttl)', duration: ttl + EXPIRY_CHECK },
    {
      what: 'Patroni finishes its current HA cycle (loop_wait, retry_timeout)',
      duration: loop_wait + 2 * retry_timeout,
    },
    { what: 'leader race and promotion', duration: 5 * SECOND },
  ];
}

/** Machines that were reset last may have held the store's majority, or be all that is left. */
function fencingDelays({ fencing, stonith }: Scenario): Delay[] {
  const fences = fencing.includes('stonith');
  const what = 'the old primary is fenced (power_wait, power_timeout)';
  return [
    ...(fences ? [{ what, duration: longestFencing(stonith.settings) }] : []),
    ...(fences || fencing.includes('watchdog')
      ? [{ what: 'fenced hosts reboot', duration: BOOT_TIME }]
      : []),
  ];
}

/** The service manager's pause, and crash recovery. */
function restartDelays(): Delay[] {
  return [{ what: 'Postgres is started again', duration: 10 * SECOND }];
}

function routingDelays({ settings }: Haproxy): Delay[] {
  const { inter, rise } = settings;
  const interval = Math.max(inter, settings.fastinter ?? 0, settings.downinter ?? 0);
  return [
    { what: 'HAProxy detects the new primary (inter, rise)', duration: (rise + 1) * 2 * interval },
  ];
}
