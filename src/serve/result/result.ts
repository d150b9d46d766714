/** What an application did in a served cluster. Times are simulated seconds. */
import type { Remedy } from '../../components/causes/catalog.ts';
import type { ComparisonResult, Outage, RunEvent, Verdict } from '../../measure/result.ts';
import type { Delay } from '../pacer.ts';
import type { DataCheck } from '../requests/findings.ts';
import type { SentRequest } from '../requests/requester.ts';

/** How the application's process ended. */
export interface Exit {
  readonly at: number;
  readonly status: number | null;
  readonly signal: string | null;
}

export interface Commits {
  /** The writing transactions whose commit was acknowledged to the application. */
  readonly acknowledged: number;
  /** Those of them that the primary lacks. With `whyUnknown`, it is null or a lower bound. */
  readonly lost: number | null;
  readonly whyUnknown?: string;
  /** The commits that took effect, although their reply never reached the application. */
  readonly unacknowledged: number;
}

/** The requests that pgherd has made, from the first that succeeded. */
export interface Requests {
  /** Those that failed or timed out since the first fault. */
  readonly failed: number;
  /** Those of them that began after the cluster had recovered. */
  readonly failedAfterRecovery: number;
  /** Set if no fault began, because the work of healthy requests was not finished. */
  readonly isUnfinished?: true;
  readonly log: readonly {
    readonly token: string;
    readonly at: number;
    readonly seconds: number;
    readonly outcome: SentRequest['outcome'];
    readonly message?: string;
  }[];
}

/** The time after the cluster's recovery in which a pooler kept the application down. */
export interface PoolerDowntime {
  readonly seconds: number;
  readonly why: string;
}

export interface ServeResult {
  readonly scenario: string;
  readonly verdict: Verdict;
  readonly seconds: number;
  /** The major version of the real servers. */
  readonly postgres: number;
  readonly cluster: {
    /** The longest time in which the cluster could take no write. */
    readonly downtime: number;
    readonly isDown: boolean;
    /** The primary at the end, and that at the start. */
    readonly primary: string | null;
    readonly firstPrimary: string;
    readonly outages: readonly Outage[];
  };
  readonly application: {
    /** The requests that succeeded. */
    readonly requests: number;
    /** Downtime counts writes if the application makes any, and otherwise all requests. */
    readonly operation: 'write' | 'read';
    /** The longest time without a success since the first fault; null without any success. */
    readonly downtime: number | null;
    readonly isDown: boolean;
    readonly errors: readonly { code: string; message: string; count: number }[];
    /** The connections that stayed behind while the cluster served new ones elsewhere. */
    readonly stranded: readonly {
      readonly server: string;
      readonly state: 'former primary' | 'dead host';
      readonly connections: number;
      /** The longest time that one of them stayed. */
      readonly seconds: number;
    }[];
    /** Null if the process was running at the end, or pgherd did not start it. */
    readonly exit: Exit | null;
  };
  /** Present, like `data`, if pgherd has made requests. They then decide the downtime too. */
  readonly requests?: Requests;
  readonly data?: DataCheck;
  /** The poolers that the application used, if any. Its `errors` then include theirs. */
  readonly poolers?: readonly string[];
  readonly poolerDowntime?: PoolerDowntime;
  /** Each change of the server that takes the application's new connections; null for none. */
  readonly serving: readonly { readonly at: number; readonly server: string | null }[];
  readonly commits: Commits;
  readonly checks: readonly ComparisonResult[];
  readonly causes: readonly Remedy[];
  readonly delays: readonly Delay[];
  /** What the test left out. */
  readonly notes: readonly string[];
  readonly events: readonly RunEvent[];
}
