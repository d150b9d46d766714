/** Turns measurements into the values of a hardware profile. */

import { rounded } from '../kernel/format.ts';
import { MICROSECOND } from '../kernel/index.ts';
import { DEFAULT_COSTS, FURTHER_ROWS } from '../postgres/costs.ts';
import { joinPlanningTime } from '../sql/compile/planning-work.ts';
import {
  type ConnectionTimes,
  JOINED_TABLES,
  type RoundTrip,
  type StatementTimes,
  type WorkTimes,
} from './probes.ts';
import { condense } from './samples.ts';

/** Times in microseconds. */
export interface Measurements {
  readonly statements: StatementTimes;
  readonly work: WorkTimes;
  /** The extra time of each durable commit; null if the server runs with fsync off. */
  readonly flushes: readonly number[] | null;
  readonly roundTrip: RoundTrip;
  readonly connections: ConnectionTimes;
}

export interface Fit {
  /** The `costs` and `disk` sections of a profile. */
  readonly profile: Readonly<Record<string, unknown>>;
  /** The parts of a round trip outside the server, in microseconds. */
  readonly network: number;
  readonly client: number;
}

const FLUSH_SAMPLES = 50;
/** The share of a BEGIN or COMMIT that is its message; the rest is its execution. */
const MESSAGE_SHARE = 0.8;

/** Formats microseconds as a duration. Noise can make a difference negative, which becomes 0. */
export const micros = (value: number): string => `${Math.max(0, rounded(value, 2))}us`;

export function fitProfile({
  statements: times,
  work,
  flushes,
  roundTrip,
  connections,
}: Measurements): Fit {
  const pipelinedMessage = MESSAGE_SHARE * times.beginOrCommit;
  // A backend with a full pipeline never sleeps, but one with an ordinary client does each time.
  const message = pipelinedMessage + DEFAULT_COSTS.sleep / MICROSECOND;
  const control = { execute: micros(times.beginOrCommit - pipelinedMessage) };
  const statement = (prepared: number, simple: number) => ({
    plan: micros(simple - prepared),
    execute: micros(prepared - pipelinedMessage),
  });
  const outside = Math.max(0, roundTrip.total - message);
  const client = Math.min(roundTrip.client, outside);
  const network = outside - client;
  const costs = {
    message: micros(message),
    statements: {
      begin: control,
      select: statement(times.select, times.simpleSelect),
      update: statement(times.update, times.simpleUpdate),
      insert: statement(times.insert, times.simpleInsert),
      commit: control,
      rollback: control,
    },
    ...scalesOf(work, times),
    commit: micros(times.committedInsert - times.insert),
    ...connectionCosts(connections, outside),
  };
  return { profile: { costs, ...(flushes && { disk: diskOf(flushes) }) }, network, client };
}

/** Compares rows and joins with the reference host. Noise cannot take a scale below a tenth. */
function scalesOf({ scannedRow, plannedJoin }: WorkTimes, times: StatementTimes) {
  const scale = (micros: number, reference: number) =>
    Math.max(0.1, rounded((micros * MICROSECOND) / reference, 2));
  const beyondLookup = plannedJoin - Math.max(0, times.simpleSelect - times.select);
  return {
    row_scale: scale(scannedRow, FURTHER_ROWS.scanned),
    planning_scale: scale(beyondLookup, joinPlanningTime(JOINED_TABLES)),
  };
}

/** No client waits for a backend's exit or sees the fork alone, so both keep their proportions. */
function connectionCosts(times: ConnectionTimes, roundTrip: number) {
  const { fork, backendStart, backendExit } = DEFAULT_COSTS;
  const scale = (times.login - roundTrip) / (backendStart + (times.loginIncludesFork ? fork : 0));
  return {
    fork: micros(Math.round(scale * fork)),
    backend_start: micros(Math.round(scale * backendStart)),
    first_query: micros(times.firstQuery),
    backend_exit: micros(Math.round(scale * backendExit)),
  };
}

/** The simulator adds the CPU time of a flush to the device's latency, so it is taken out here. */
function diskOf(flushes: readonly number[]) {
  const { flush, walPageWrite, sleep } = DEFAULT_COSTS;
  const cpu = (flush + walPageWrite + sleep) / MICROSECOND;
  const samples = condense(flushes, FLUSH_SAMPLES).map((time) => Math.max(1, time - cpu));
  return { fsync: { samples: samples.map((time) => micros(Math.round(time))) } };
}
