/**
 * Learns what each transaction does and demands by running it alone, because a sample of the load
 * may not contain a rare one.
 */

import { MILLISECOND, type Nanoseconds, SECOND, toSeconds } from '../../../kernel/time.ts';
import { workOf } from '../../../run/build/work.ts';
import { withinWork } from '../../../run/build/work-limit.ts';
import { buildWorld, type World } from '../../../run/build/world.ts';
import type { Scenario } from '../../../scenario/model.ts';
import { buildScripts, readScripts } from '../../../scenario/scripts.ts';
import type { ClientGroup } from '../../../scenario/workload-model.ts';
import { clientsInFileOrder } from '../../../scenario/workload-model.ts';
import type { Parsed } from '../../../sql/script/parse.ts';
import type { Template } from '../../../sql/script/template.ts';
import type { Script } from '../../../workload/script.ts';
import { withOneSession } from '../../baseline/scenario-copies.ts';
import type { Instrument } from '../experiment.ts';

/** The means of one transaction, from empty caches on. They are lower bounds if none finished. */
export interface Demands {
  /** The time that it takes; infinite if none finished. */
  readonly seconds: number;
  /** The CPU time on all servers, in seconds at speed 1. */
  readonly cpuSeconds: number;
  readonly walRecords: number;
  readonly walBytes: number;
  /** The acknowledged commits that wrote WAL. */
  readonly commits: number;
  /** The cost of simulating it, in the estimated CPU seconds of `RunResult.work`. */
  readonly work: number;
}

export interface TransactionProfile extends Demands {
  /** Whether its script can change data, so that it counts as a write. */
  readonly writes: boolean;
  /** The mean number of round trips between the client and the server. */
  readonly roundTrips: number;
  /** Whether it changes a table's definition, locks a whole table or maintains one. */
  readonly isMaintenance: boolean;
  /** Whether it has an INSERT, COPY, UPDATE or DELETE, as a load that begins with TRUNCATE has. */
  readonly changesRows: boolean;
  /** Whether it chooses its own `synchronous_commit`, so that no other shows what it can lose. */
  readonly setsCommitLevel: boolean;
}

/** A session ends when it reaches one of these. */
export interface Limits {
  readonly transactions: number;
  readonly walRecords?: number;
  readonly work?: number;
}

const STEP: Nanoseconds = 2 * MILLISECOND;
const LONGEST: Nanoseconds = 600 * SECOND;
const PROFILE: Limits = { transactions: 200, work: 0.02 };
/** The first transaction may cost this multiple of the limit on work. */
const FIRST_FACTOR = 25;
/** A session is abandoned at this multiple, even within a statement, or else at `MOST_WORK`. */
const ABANDON_FACTOR = 10 * FIRST_FACTOR;
const MOST_WORK = 60;
const MAINTENANCE = ['alter', 'lock', 'vacuum', 'checkpoint'];

/** Gives the profile of each transaction that a client group runs, by name. */
export const TRANSACTION_PROFILES: Instrument<null, Map<string, TransactionProfile>> = {
  name: 'transactions',
  takeReading: ({ scenario }) => profilesOf(scenario),
};

function profilesOf(scenario: Scenario): Map<string, TransactionProfile> {
  const [scripts, parsed] = [buildScripts(scenario), readScripts(scenario)];
  const profiles = new Map<string, TransactionProfile>();
  for (const group of clientsInFileOrder(scenario.workload)) {
    for (const { transaction: name, weight } of group.run) {
      if (weight === 0 || profiles.has(name)) continue;
      const alone = { ...group, run: [{ transaction: name, weight: 1 }] };
      const spec = scenario.workload.transactions.get(name);
      profiles.set(name, {
        writes: scripts.get(name)!.writes,
        roundTrips: scripts.get(name)!.statements,
        isMaintenance: has(parsed.get(name), isMaintenance),
        changesRows: has(parsed.get(name), changesRows),
        setsCommitLevel: spec?.kind === 'script' && /\bsynchronous_commit\b/i.test(spec.script),
        ...demandsOf(scenario, alone, PROFILE, scripts),
      });
    }
  }
  return profiles;
}

function has(parsed: Parsed | undefined, test: (statement: Template) => boolean): boolean {
  const commands = parsed?.ok ? parsed.program.commands : [];
  return commands.some((each) => each.kind === 'statement' && test(each.template));
}

function isMaintenance({ verb, details }: Template): boolean {
  return MAINTENANCE.includes(verb) || Boolean(details?.tableCommand);
}

function changesRows(statement: Template): boolean {
  const { verb, writes = false } = statement;
  return !isMaintenance(statement) && (writes || ['insert', 'update', 'delete'].includes(verb));
}

/** Returns the demands of a group's transactions, which one session runs without pauses. */
export function demandsOf(
  scenario: Scenario,
  group: ClientGroup,
  { transactions, walRecords = Infinity, work = Infinity }: Limits,
  scripts?: ReadonlyMap<string, Script>,
): Demands {
  const alone = withOneSession(scenario, group, transactions === 1);
  const world = buildWorld(alone, scenario.seed, scripts);
  const { sim, observed } = world;
  const { invoked, acknowledged, failed } = observed.workload;
  const finished = () => acknowledged.count + failed.count;
  // Connecting is no part of a transaction.
  let before = totalsOf(world, alone);
  invoked.observe(() => {
    if (finished() === 0) before = totalsOf(world, alone);
  });
  const used = (name: keyof Demands) => totalsOf(world, alone)[name] - before[name];
  const isWithinLimits = () =>
    finished() < transactions &&
    used('walRecords') < walRecords &&
    used('work') < (finished() > 0 ? work : FIRST_FACTOR * work);
  withinWork(world, alone, Math.min(MOST_WORK, ABANDON_FACTOR * work), () => {
    while (sim.now < LONGEST && isWithinLimits())
      sim.run(sim.now + STEP + Math.floor(sim.now / 64));
  });
  const names = Object.keys(before) as (keyof Demands)[];
  const means = names.map((name) => [name, used(name) / Math.max(1, finished())]);
  const demands = Object.fromEntries(means) as unknown as Demands;
  return finished() > 0 ? demands : { ...demands, seconds: Infinity };
}

function totalsOf(world: World, scenario: Scenario): Demands {
  const { sim, observed } = world;
  const servers = observed.instances.map(({ server }) => server);
  const sum = (of: (server: (typeof servers)[number]) => number) =>
    servers.reduce((total, each) => total + of(each), 0);
  const speedOf = (name: string) => scenario.hosts.get(name)?.machine.speed ?? 1;
  return {
    seconds: toSeconds(sim.now),
    cpuSeconds: sum(({ host }) => toSeconds(host.cpu.served) * speedOf(host.name)),
    walRecords: sum(({ wal }) => wal.records),
    walBytes: sum(({ wal, state }) => (state === 'primary' ? wal.insertLsn : 0)),
    commits: observed.workload.commitAcknowledged.count,
    work: workOf(world, scenario),
  };
}
