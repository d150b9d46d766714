/**
 * Measures the cluster's own recovery, as clients with short timeouts see it. Placeholder clients
 * have no timeouts, and so wait on a dead connection long after another server has taken over.
 */

import { findCauses, type Incident, remedyOf } from '../../components/causes/catalog.ts';
import { SILENT_KINDS } from '../../components/failures/reach.ts';
import { wiringOf } from '../../components/wiring/apply.ts';
import { allowSecondHost } from '../../components/wiring/duplicate.ts';
import { mapAt } from '../../components/wiring/values.ts';
import { assumptionsOf } from '../../run/assumptions.ts';
import type { Scenario } from '../../scenario/model.ts';
import { firstPrimary } from '../../scenario/resolve/servers.ts';
import type { Run } from '../../scenario/variants.ts';
import { deriveOrThrow, prepare } from '../experiments/executor.ts';
import { worstState } from '../failover/downtime.ts';
import { firstInjection, outcomesOf } from '../failover/examine.ts';
import type { Finding, Findings } from '../failover/findings.ts';
import { DEAD_CONNECTION, inject, type Observation } from '../failover/observation.ts';
import { withShortestOutage } from '../failover/permanent-loss/outage.ts';
import { examineChoices, underChoice } from '../failover/repeats/choices.ts';
import { differs } from '../failover/repeats/repetition.ts';
import type { DrilledFailure } from '../failover/result.ts';
import { simulatedRow } from '../failover/rows.ts';
import type { Testbed } from '../failover/testbed.ts';
import { inLockstep } from '../lockstep.ts';
import type { Simulator } from '../simulator.ts';
import { edited } from '../values.ts';
import { type OwnRecovery, SHORT_TIMEOUT } from './result.ts';

/** What clients with short timeouts saw of one failure. */
export interface TimedOutcome {
  /** Null if it ended no sooner for them. */
  readonly sooner: OwnRecovery | null;
  /** Why the service stays down, which a dead connection no longer hides. */
  readonly cause: string | null;
}

/** Returns, by id, the outcome of each failure that timeouts could have shortened. */
export async function ownRecoveries(
  { testbed, found }: Findings,
  moments: number,
  simulator: Simulator,
): Promise<Map<string, TimedOutcome>> {
  const suspects = found.filter(
    ({ row }) =>
      row.moments > 0 && SILENT_KINDS.includes(row.kind) && longestOf(row) > 2 * SHORT_TIMEOUT,
  );
  const timed = suspects.length > 0 ? await withTimeouts(testbed, simulator) : null;
  if (timed === null) return new Map();
  const all = await inLockstep(simulator, suspects, (each, own) =>
    recoveryOf(each, timed, moments, own),
  );
  return new Map(all.flatMap((each, i) => (each ? [[suspects[i]!.row.id, each]] : [])));
}

/** Returns the names of the client groups that are only assumed to have no timeouts. */
export function groupsWithoutTimeouts(run: Run): string[] {
  const assumed = assumptionsOf(run).filter(({ code }) => code === 'no-client-timeouts');
  return [...run.scenario.workload.clients.keys()].filter((name) =>
    assumed.some(({ key }) => key.startsWith(`workload.clients.${name}.`)),
  );
}

/**
 * Repeats failures with proxies and poolers that close dead connections, and unchanged clients.
 * Returns their settings by the id of each failure in which they save most of what timeouts save.
 */
export async function proxyFixes(
  { testbed, found }: Findings,
  own: ReadonlyMap<string, TimedOutcome>,
  moments: number,
  simulator: Simulator,
): Promise<Map<string, readonly string[]>> {
  const settings = closingSettings(testbed.probed.scenario);
  if (settings.length === 0 || found.length === 0) return new Map();
  const changes = Object.fromEntries(settings.map((each) => each.split('=')));
  const closing = { ...testbed, probed: await deriveOrThrow(simulator, testbed.probed, changes) };

  const areEnded = await inLockstep(simulator, found, async (known, inTurn) => {
    const timed = own.get(known.row.id)?.sooner;
    if (!timed) return false;
    const closed = (await recoveryOf(known, closing, moments, inTurn))?.sooner;
    return !!closed && worstOf(closed) < (worstOf(timed) + worstOf(known.row)) / 2;
  });
  return new Map(found.filter((_, i) => areEnded[i]).map(({ row }) => [row.id, settings]));
}

/** Returns the settings, as `key=value`, that the proxies and poolers on the clients' path lack. */
function closingSettings(scenario: Scenario): string[] {
  const incident: Incident = {
    harms: ['dead connections'],
    primary: firstPrimary(scenario.servers),
    clients: [...scenario.workload.clients.keys()],
  };
  return findCauses(scenario, incident)
    .flatMap((each) => remedyOf(each).set)
    .filter((setting) => !setting.startsWith('workload.'));
}

async function withTimeouts(testbed: Testbed, simulator: Simulator): Promise<Testbed | null> {
  const changes = edited(testbed.probed, (values) => {
    const groups = groupsWithoutTimeouts(testbed.probed).map((name) =>
      mapAt(values, 'workload', 'clients', name),
    );
    for (const group of groups) {
      allowSecondHost(group);
      group['socket_timeout'] ??= `${SHORT_TIMEOUT}s`;
    }
    wiringOf(values).addClientTimeouts(groups);
  });
  const derived = await prepare(simulator, { run: testbed.probed, changes });
  return derived.ok ? { ...testbed, probed: derived.run } : null;
}

/** Returns null if one run shows that the changed `testbed` makes no difference. */
async function recoveryOf(
  known: Finding,
  testbed: Testbed,
  moments: number,
  simulator: Simulator,
): Promise<TimedOutcome | null> {
  // The losses are known, so no run at the real load is needed.
  const chosen = underChoice(testbed, known.failure, known.first);
  const failure = { ...chosen, stopsPrimary: false, atWorst: null };
  const [first] = await inject([firstInjection(testbed, failure)], simulator);
  const endsLater = worstState(first!) !== 'over' && isHeldUp(known);
  if (!endsLater && !isSooner(first!, known.first!)) return null;
  const examined = await examineChoices(first!, moments, simulator);
  const timed = { failure, row: simulatedRow(examined), outcomes: outcomesOf(examined) };
  const { row } = withShortestOutage(testbed, timed);
  const { writes, reads, affected, meanDowntime, recovery, isPartial, cause } = row;
  const gains = [longestOf, worstOf].some((figure) => {
    const [was, is] = [figure(known.row), figure(row)];
    return is < was && differs(was, is, SHORT_TIMEOUT);
  });
  return {
    cause,
    sooner: gains ? { writes, reads, affected, meanDowntime, recovery, isPartial, cause } : null,
  };
}

/** Whether the clients may have waited past a recovery that takes longer than the first run. */
function isHeldUp({ row }: Finding): boolean {
  return row.recovery === 'automatic' || row.cause === DEAD_CONNECTION;
}

function isSooner(seen: Observation, known: Observation): boolean {
  return (['write', 'read'] as const).some((operation) => {
    const [is, was] = [seen[operation], known[operation]];
    if (!is || !was || is.state === 'down') return false;
    if (is.state !== was.state) return was.state !== 'over';
    return is.seconds < was.seconds && differs(is.seconds, was.seconds, SHORT_TIMEOUT);
  });
}

function worstOf({ writes, reads }: OwnRecovery): number {
  return Math.max(writes?.worst ?? 0, reads?.worst ?? 0);
}

function longestOf({ writes, reads }: DrilledFailure): number {
  return (writes ?? reads)?.typical ?? 0;
}
