/** The rule for all that an import leaves over: its kind tells which verdicts it could change. */
import { OUTCOMES, type Unread } from '../../scenario/unread.ts';
import type { Effect, GapEffect, GapKind } from '../../unmodelled/effects.ts';

/** The verdicts that an entry of `unread` can change. */
export type Reach = Pick<Unread, 'affects' | 'improves' | 'when' | 'workload'>;

/** Only synchronous replication keeps a failover from losing commits, so few kinds improve that. */
const REACH = {
  /** A server that the scenario lacks, or a member's file or tags that match no server. */
  member: { affects: ['loss', 'downtime'], improves: ['downtime'], when: 'faults' },
  /** A hook or an option that decides whether a standby is promoted, and which one. */
  promotion: { affects: ['loss', 'downtime'], improves: ['downtime'], when: 'faults' },
  /** A proxy, a backend, a pooler or an address through which clients may connect. */
  route: { affects: ['downtime'] },
  /** A probe, a restart rule or a part of the DCS, which decides how soon writes resume. */
  recovery: { affects: ['downtime'], when: 'faults' },
  /** Something that can only lengthen the outage after a failure. */
  delay: { affects: ['downtime'], improves: [], when: 'faults' },
  /** Something that can only make a failure do more harm, of any kind. */
  damage: { affects: OUTCOMES, improves: [], when: 'faults' },
  /** Something that may stop writes even while nothing fails, and shortens no outage. */
  outage: { affects: ['downtime'], improves: [] },
  /** A server or a proxy that is out of service, and so answers no request. */
  stopped: { affects: ['downtime', 'waits'], improves: [] },
  /** A server that cannot start at all, and so has neither answers nor data. */
  broken: { affects: [...OUTCOMES, 'waits'], improves: [] },
  /** Something that can only weaken the commits of a session. */
  session: { affects: ['loss'], improves: [] },
  /** A server that may not have the copy of the data on which the scenario counts. */
  replica: { affects: ['loss', 'downtime'], improves: [], when: 'faults' },
  /** Something that can make any outcome worse, and none better. */
  hazard: { affects: OUTCOMES, improves: [] },
  /** A further backup, which can only help. */
  dump: { affects: [], improves: ['restore'] },
  /** The backups on which the scenario counts. */
  backup: { affects: ['restore'] },
  /** A file or a patch that may change any setting. */
  settings: { affects: OUTCOMES },
  /** Backups that restore less, or more slowly, than those of the scenario. */
  weakBackup: { affects: ['restore'], improves: [] },
  /** Further servers that hold a part of the data, and may fail too. */
  shards: { affects: ['downtime', 'work'], improves: [] },
  /** A replication slot, which retains WAL. */
  slot: { affects: ['space'] },
  /** A standby that replays late, and must catch up before it is promoted. */
  delayed: { affects: ['lag', 'downtime'], improves: [] },
  /** A setting or a limit on resources that may slow a server. */
  tuning: { affects: ['work'] },
  /** A setting that may make requests wait, such as the size of a pool. */
  queue: { affects: ['waits'] },
  /** A server's setting that may make requests fail. */
  limit: { affects: ['errors'] },
  /** Statements or calls that the clients send. */
  load: { affects: ['work'], workload: true },
  /** A part of the schema, which changes the work of the statements. */
  schema: { affects: ['plan'], workload: true },
  /** A command of the clients that makes sessions wait. */
  locks: { affects: ['waits'], workload: true },
  /** A timeout or an isolation level of the clients. */
  aborts: { affects: ['errors'], workload: true },
  /** A weaker synchronous_commit of the clients. */
  commits: { affects: ['loss'], improves: [], workload: true },
} as const satisfies Record<string, Reach>;

export type LeftoverKind = keyof typeof REACH;

export interface Leftover extends Pick<Unread, 'name' | 'what' | 'shownBy' | 'share'> {
  readonly kind: LeftoverKind;
  /** How to supply the fact, as an order; by default, to describe it in the scenario. */
  readonly fix?: string;
}

/**
 * What every warning and every ignored item declares. `none` says that the scenario is no safer or
 * faster for it: the item is harmless, has no effect on the real cluster either, is simulated, or
 * is replaced by an assumed value. A gap is stored with the note's text, or with its own `what` if
 * that text is no clause or may quote a source.
 */
export type DeclaredGap = 'none' | (Omit<Leftover, 'what'> & { readonly what?: string });

const DESCRIBE = 'describe its effect in the scenario and delete its entry in `unread`';

/** Returns the entry of the scenario's `unread` section for a leftover. */
export function unreadLeftover({ kind, fix = DESCRIBE, ...leftover }: Leftover): Unread {
  return { ...leftover, ...REACH[kind], fix };
}

/** The reach that an entry of `unread` needs to cover each kind of gap. */
const OF_GAPS: Readonly<Record<GapKind, Reach>> = {
  work: REACH.tuning,
  'write-back': REACH.tuning,
  plan: { affects: ['plan'] },
  overstated: { affects: ['plan'] },
  waits: REACH.queue,
  errors: REACH.limit,
  conflicts: REACH.limit,
  staleness: { affects: ['lag'] },
  lag: { affects: ['lag'] },
  space: REACH.slot,
  cost: { affects: [] },
  delay: REACH.delay,
  failover: REACH.recovery,
  durability: REACH.session,
  management: REACH.promotion,
  corruption: REACH.damage,
  restore: REACH.backup,
  rebuild: { affects: ['rebuild'] },
  // What it changes after a fault needs a second entry, of the kind `replica`.
  replication: { affects: ['lag'] },
  wiring: REACH.route,
  anything: { affects: [...OUTCOMES, 'work', 'waits', 'errors', 'lag', 'space'] },
};

/** Returns the reach of an effect in a `KeyTable`; null if it is harmless. */
export function reachOfEffect(effect: Effect): Reach | null {
  if (effect.gap === 'none') return null;
  const { gap, when } = effect;
  return { ...OF_GAPS[gap], ...(when && { when: when.quantity, above: when.above }) };
}

/** Returns the entry of the scenario's `unread` section for a key that a `KeyTable` calls a gap. */
export function unreadOfEffect(
  effect: GapEffect,
  { fix = DESCRIBE, ...key }: Omit<Leftover, 'kind'>,
): Unread {
  return { ...key, ...reachOfEffect(effect)!, fix };
}
