/** The entry in which a component declares a cause of harm, and the edit that removes it. */

import type { Blocker } from '../../measure/diagnosis.ts';
import type { Outage, OutagePhase } from '../../measure/result.ts';
import type { AssumptionCode } from '../../scenario/assumptions/catalog.ts';
import type { ConnectTarget } from '../../scenario/model.ts';
import type { Path, PlainCode } from '../../scenario/problem.ts';
import type { FailureKind } from '../failures/kinds.ts';
import type { Wiring } from '../wiring/wiring.ts';
import type { CauseName } from './names.ts';

/**
 * `outage` is any long downtime, and `failover` the usual downtime of one. `total loss` leaves no
 * copy of the data. A phase of an outage stands for the time that it takes. An `overload`
 * outlasts its trigger, and may come in `waves`. Only a real application gives `wrong answers`.
 */
export type Harm =
  | 'split brain'
  | 'loss'
  | 'total loss'
  | 'duplicates'
  | 'wrong answers'
  | 'blocked statements'
  | 'retained WAL'
  | 'stranded standby'
  | 'outage'
  | 'needless demotion'
  | 'no successor'
  | 'waiting commits'
  | 'stranded clients'
  | 'queued clients'
  | 'rejected clients'
  | 'dead connections'
  | 'failover'
  | 'overload'
  | 'waves'
  | OutagePhase;

/** Arguments of `--set` to apply together, each as `path=value`. */
export type Settings = readonly string[];

/** Settings, or a function if it rewires the scenario. That may throw `CannotWire`. */
export type Edit = Settings | ((wiring: Wiring) => void);

/** Marks a cause that the configuration alone shows to be a mistake, and not a trade-off. */
export interface MistakeMark {
  /** The key that is wrong or missing. */
  readonly at: Path;
  /** Replaces the cause's `why`, if the cause has several places. */
  readonly why?: string;
  /** A clause with the scenario's own values, or with the effect, if `why` lacks them. */
  readonly detail?: string;
  /** Set if it is a mistake only where a requirement forbids this harm. */
  readonly onlyAgainst?: 'loss' | 'split brain';
  /** Set if an import, which has no requirements, still names it with that condition. */
  readonly isOftenUnintended?: boolean;
  /** A sentence with what must hold for it to be a mistake, if the scenario does not show that. */
  readonly condition?: string | undefined;
  /** Set if only an import names it, and only without `guesses`: a sentence with its condition. */
  readonly onlyImportedIf?: string;
  /** The guesses of an import on which its condition may rest. */
  readonly guesses?: readonly AssumptionCode[];
  /** The setting of Postgres on which it rests, which an import may not have seen. */
  readonly setting?: string;
  /** A limit that is exceeded. If an import guessed its key, a close call is not named. */
  readonly limit?: { readonly key: string; readonly isClose: boolean };
  /** Another key of the HA manager's section on which it rests. */
  readonly comparedWith?: string;
  /** Set if every command that loads the scenario warns of it, under this code. */
  readonly warning?: PlainCode | undefined;
}

export interface Cause {
  readonly name: CauseName;
  /** The name of its edit in a drill's result and in the imported formats; default `name`. */
  readonly remedyName?: string;
  /** Whether the scenario has it. */
  readonly applies: boolean;
  readonly harms: readonly Harm[];
  /** The kinds of failure in which it does harm; default all. */
  readonly affects?: readonly FailureKind[];
  /** A clause that names the setting and its effect. */
  readonly why: string;
  /** A noun phrase for the edit, such as `a watchdog`. */
  readonly title: string;
  /** Empty if no change of the scenario removes it, so that `title` is only advice. */
  readonly edit: Edit;
  /** A clause that says what the edit costs or risks; null if it only corrects a mistake. */
  readonly price: string | null;
  /** The kinds of failure that the edit can turn from harmless to harmful. */
  readonly risks?: readonly FailureKind[];
  /** Set if the edit changes neither the latency nor the bill while nothing fails. */
  readonly isDormant?: true;
  /** Set if it alone explains the harm. Otherwise only a run with the edit can show that. */
  readonly isCertain?: boolean;
  /**
   * Set if many sound clusters have it, and nothing in the incident points to it. A hunt still
   * tries it, which takes one run. A drill does not, and `explain` does for a phase in `harms`
   * or an outage that never ends.
   */
  readonly isSpeculative?: boolean;
  /** Set if its edit would also hide another cause, which is therefore tried first. */
  readonly isFallback?: boolean;
  /** Set if the design has it even when it is configured as its manual says. */
  readonly isKnown?: boolean;
  /** Set if its edit switches off a guard against another harm. A hunt offers it as a choice. */
  readonly dropsGuard?: boolean;
  /** Set if `check` and `import` name it whenever it applies; a list if it has several places. */
  readonly mistake?: MistakeMark | MistakeMark[] | false;
}

/** A cause as plain data, with its edit as arguments of `--set`. */
export interface Remedy extends Pick<Cause, 'name' | 'why' | 'title' | 'price'> {
  readonly set: Settings;
}

/** The most connections that a pooler can open to one server. */
export interface PoolDemand {
  /** The endpoint through which clients use it. */
  readonly endpoint: string;
  readonly at: Path;
  readonly target: ConnectTarget;
  readonly count: number;
  /** Names the pooler, and shows how `count` follows from its settings. */
  readonly terms: string;
  /** Returns the settings with which it opens at most `limit`; undefined if there are none. */
  shrink?(limit: number): Settings | undefined;
}

export interface HarmfulFailure {
  /** `HOW:SUBJECT`, such as `host:pg1`. */
  readonly id: string;
  readonly kind: FailureKind;
  /** Whether the service stayed down until the failure was repaired. */
  readonly waits: boolean;
}

/** What a real application was seen to do. */
export interface ApplicationConduct {
  readonly endedAfterError: boolean;
  readonly keptReadOnlyConnection: boolean;
  readonly stoppedConnecting: boolean;
  readonly wroteTwice: boolean;
  /** It acknowledged a request, and never stored all of it. */
  readonly droppedWork: boolean;
  /** A failed request has kept only some of the rows that belong together. */
  readonly wroteHalf: boolean;
  /** It accepts requests, but no longer finishes their work. */
  readonly stoppedWorker: boolean;
  readonly stoppedListening: boolean;
  /** It stopped listening because it keeps an idle connection to a silent host. */
  readonly keptSilentListener: boolean;
  readonly usedUnloggedTable: boolean;
  readonly readStaleReplica: boolean;
}

/** What went wrong in a run or in a drill. */
export interface Incident {
  readonly harms: readonly Harm[];
  /** The primary that failed last, or else the first one. */
  readonly primary: string;
  /** The names of the client groups that suffered. */
  readonly clients: readonly string[];
  readonly blocker?: Blocker;
  /** The failures that did the harm, if they are known. */
  readonly failures?: readonly HarmfulFailure[];
  /** The outage to explain, if there is one. */
  readonly outage?: Outage | undefined;
  /** The hosts that were seen to stay down until the end of the outage. */
  readonly lostHosts?: readonly string[];
  /** The most utilized server of an overload. */
  readonly busiest?: string;
  /** Set if the real clients may have more users and databases than the workload. */
  readonly hasOtherLogins?: boolean;
  /** Present if the clients were a real application. */
  readonly application?: ApplicationConduct;
}

export interface RoutedIncident extends Incident {
  /** The endpoints through which its clients connect, such as `dns.db`. */
  readonly endpoints: ReadonlySet<string>;
}
