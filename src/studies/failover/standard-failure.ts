/** The one failure by which `size` and `compare --designs` measure loss and downtime. */

import type { FailureMode } from '../../components/failures/catalog.ts';
import { wiringOf } from '../../components/wiring/apply.ts';
import { SECOND, toSeconds } from '../../kernel/time.ts';
import { read } from '../../measure/reading.ts';
import type { RequestFigures } from '../../measure/requests/figures.ts';
import { resolveMetric } from '../../measure/resolve.ts';
import type { Unfinished } from '../../measure/unfinished/entry.ts';
import type { Run } from '../../scenario/variants.ts';
import type { Sample, Simulator } from '../simulator.ts';
import { copyOf } from '../values.ts';
import { worstState } from './downtime.ts';
import { canLoseCommits, firstInjection, TCP_HOLD } from './examine.ts';
import { type Injection, loadName } from './injection.ts';
import { inject, type Observation } from './observation.ts';
import type { Outcome } from './outcome.ts';
import type { DrilledFailure } from './result.ts';
import { simulatedRow } from './rows.ts';
import type { Setup, Testbed } from './testbed.ts';

const HOST_RETURNS_AFTER = 300 * SECOND;
/** An outage begins with a probe's next request, so it can be this much shorter than its fault. */
const PROBE_DELAY = 5 * SECOND;

export const STANDARD_FAILURE =
  'the primary is cut off from its standbys for 1 s under load (except from an RDS mirror) and ' +
  'then loses power. Its host returns with its disk after 5 min (on Neon, a new one after 10 s). ' +
  'The downtime is that of the worst client group, with its own timeouts';

/** Its metrics of downtime and loss are those of `row`. */
export interface StandardFailure extends Sample {
  readonly row: DrilledFailure;
  readonly seen: Observation;
  /** The seconds without a write, or without a read if nothing writes; null if nothing runs. */
  readonly downtime: number | null;
  readonly recovery: 'by itself' | 'with its host' | 'never';
  /** Null if nothing writes. */
  readonly lostCommits: number | null;
}

/** Throws `CannotStudy` if the model cannot simulate the failure in this topology. */
export async function standardFailure(
  testbed: Testbed,
  simulator: Simulator,
): Promise<StandardFailure> {
  const host = primaryHostFailure(testbed.loaded, testbed.failures);
  const first = standardInjection(testbed);
  let seen = (await inject([first], simulator))[0]!;
  // The return of the host can hold up clients again, as when pg_rewind fills the primary's link.
  if (worstState(seen) === 'down' || unfinishedOf(seen).some(({ kind }) => kind === 'requests'))
    seen = (await inject([{ ...first, after: TCP_HOLD }], simulator))[0]!;
  const canLose = await canLoseCommits(firstInjection(testbed, host), [seen], simulator);
  const row = simulatedRow({
    first: seen,
    probed: [seen],
    loaded: [],
    inFlight: [],
    canLose,
    withoutReturn: null,
  });
  const { run, result } = seen.sample;
  const metrics = { ...result.metrics, ...metricsOf(seen, row) };
  return {
    run,
    result: { ...result, metrics, requests: requestsOf(seen), unfinished: unfinishedOf(seen) },
    row,
    seen,
    downtime: metrics['outage.write'] ?? metrics['outage.read'] ?? null,
    recovery: standardRecovery(seen),
    lostCommits: row.writes && seen.loss.commits,
  };
}

/** Returns the failure in which the host of the first primary loses power. */
function primaryHostFailure(run: Run, failures: readonly FailureMode[]): FailureMode {
  const { primary } = wiringOf(copyOf(run));
  const hosts = failures.filter((each) => each.kind === 'host' && each.stopsPrimary);
  return hosts.find(({ id }) => id === `host:${primary}`) ?? hosts[0]!;
}

export function standardMode(run: Run, failures: readonly FailureMode[]): FailureMode {
  const host = primaryHostFailure(run, failures);
  return { ...host, lasts: host.lasts ?? HOST_RETURNS_AFTER };
}

export function standardInjection<Bed extends Setup>(setup: Bed): Injection<Bed> {
  const failure = standardMode(setup.loaded, setup.failures);
  return { ...firstInjection(setup, failure), isLoaded: true, leadIn: 'cut', measures: 'all' };
}

export function standardRecovery(outcome: Outcome): StandardFailure['recovery'] {
  if (worstState(outcome) === 'down') return 'never';
  const seconds = (outcome.write ?? outcome.read)?.seconds ?? 0;
  return seconds >= toSeconds(HOST_RETURNS_AFTER - PROBE_DELAY) ? 'with its host' : 'by itself';
}

/**
 * The probes stand for the clients, and the run ends once they have recovered. The real load only
 * supplies the commits that can be lost, and nothing waits for it to be served again.
 */
function unfinishedOf({ sample, injection }: Observation): Unfinished[] {
  const groups = [...injection.testbed.loaded.scenario.workload.clients.keys()];
  const loads = groups.map((name) => loadName(name, injection));
  return (sample.result.unfinished ?? []).filter(
    ({ kind, subject }) =>
      kind === 'commits' ||
      ((kind === 'outage' || kind === 'requests') && !loads.includes(subject)),
  );
}

/** The downtime is that of the probes, which `metricsOf` gives, and not that of the real load. */
function requestsOf({ sample }: Observation): RequestFigures {
  const all = Object.entries(sample.result.requests ?? {});
  return Object.fromEntries(all.filter(([, { kind }]) => kind !== 'downtime'));
}

/** The metrics of a client group are those of its probe, so the loss of its real load is added. */
function metricsOf({ sample, injection }: Observation, row: DrilledFailure) {
  const all = read(sample.result.metrics);
  const { loaded, unprobed, readers } = injection.testbed;
  const lost = (...scopes: string[]) => {
    const commits = scopes.reduce((sum, each) => sum + all.amount(`${each}commits.lost`), 0);
    // Without a probe that commits, no loss is no evidence.
    return commits || (row.canLoseCommits ? 1 : unprobed.length > 0 ? null : 0);
  };
  const metrics: Record<string, number | null> = { 'commits.lost': lost('') };
  for (const name of loaded.scenario.workload.clients.keys()) {
    const groups = [name, loadName(name, injection)];
    metrics[`clients.${name}.commits.lost`] = lost(...groups.map((each) => `clients.${each}.`));
  }
  for (const [name, reader] of readers)
    for (const [key, value] of Object.entries(sample.result.metrics)) {
      const metric = resolveMetric(key);
      if (metric?.scope === 'clients' && metric.subject === reader && metric.operation === 'read')
        metrics[`clients.${name}.${metric.unscoped}`] = value;
    }
  for (const [operation, range] of [['write', row.writes] as const, ['read', row.reads] as const])
    for (const suffix of ['', '.worst_group'])
      metrics[`outage.${operation}${suffix}`] =
        range && Math.max(range.typical, all.value(`outage.${operation}`) ?? range.typical);
  return metrics;
}
