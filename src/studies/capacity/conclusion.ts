/** Turns the probes of one variant into its result. */

import { formatPercent } from '../../kernel/format.ts';
import { toSeconds } from '../../kernel/time.ts';
import { read } from '../../measure/reading.ts';
import { SATURATED } from '../../measure/utilization/resources.ts';
import { codedWarnings, type Warning, warnIf, warningFields } from '../../measure/warnings.ts';
import { loadVaries, peakLoad } from '../../scenario/offered-load.ts';
import { problemText } from '../../scenario/problem.ts';
import type { Run } from '../../scenario/variants.ts';
import { scaleLoad } from '../load.ts';
import type { SimulationRequest } from '../simulator.ts';
import { isDevice } from '../utilization.ts';
import { bracketOf, isPlateau } from './next-loads.ts';
import { checksOf } from './probe.ts';
import type { CapacityOutcome, Probe, VariantCapacity } from './result.ts';
import { capacityOf, type Explored, type Judged } from './search.ts';

/** With fewer transactions, fewer than 20 lie above the 99th percentile. */
const FEW_TRANSACTIONS = 2000;

const CREDITS_EMPTIED =
  'the load would use up burst credits, so the search used `start.burst_credits: empty`. Set ' +
  'it to `full` for the capacity during a burst';

export function conclude({ run, seed }: SimulationRequest, explored: Explored): VariantCapacity {
  const { isClosed, start, windows, fullRuns } = explored;
  const isLowered = fullRuns[0]?.passes === false;
  const deciding = isLowered ? fullRuns : windows;
  const capacity = capacityOf(deciding, isClosed);
  const { low, high } = bracketOf(deciding);
  const isFlat = isClosed && capacity !== null && (capacity !== low || isPlateau(deciding));
  const next = isFlat ? null : high;
  const today = windows[0]!;
  const shown = capacity ?? high!;
  const limit = next ?? shown;
  const ascending = (probes: readonly Judged[]) => [...probes].sort((a, b) => a.factor - b.factor);
  const known = new Set(run.warnings.map(problemText));
  const judged = isLowered ? shown : (fullRuns[0] ?? shown);
  return {
    variant: run.variant,
    seed,
    loop: isClosed ? 'closed' : 'open',
    peakAt: loadVaries(run.scenario) ? toSeconds(peakLoad(run.scenario).at) : null,
    outcome: outcomeOf(capacity, next, isFlat),
    today: plain(today),
    capacity: capacity && plain(capacity),
    next: next && plain(next),
    headroom: capacity && headroomOf(capacity, today, isClosed),
    resolution: capacity && next && next.factor / capacity.factor - 1,
    bottleneck: limit.bottleneck,
    checks: checksOf(judged.trial),
    set: capacity && { ...scaleLoad(run, capacity.factor), ...start },
    probes: [...ascending(windows), ...ascending(fullRuns)].map(plain),
    ...warningFields([
      ...warnIf('start.burst_credits' in start, { code: 'assumed-value' }, CREDITS_EMPTIED),
      ...ownWarnings(run, limit, isClosed),
      ...new Map(primaryWarnings(shown).map((each) => [each.text, each])).values(),
      ...codedWarnings(judged.trial.result).filter(
        ({ code, text }) => !known.has(text) && (judged.isFullRun || code !== 'before-checkpoint'),
      ),
    ]),
    confidence: limit.trial.result.confidence ?? [],
  };
}

function plain({ trial, ...probe }: Judged): Probe {
  return probe;
}

function outcomeOf(capacity: Probe | null, next: Probe | null, isFlat: boolean): CapacityOutcome {
  if (capacity === null) return 'none';
  if (isFlat) return 'plateau';
  return next === null ? 'at least' : 'found';
}

function headroomOf(capacity: Probe, today: Probe, isClosed: boolean): number {
  const byThroughput = isClosed && !capacity.isFullRun && today.throughput > 0;
  return byThroughput ? capacity.throughput / today.throughput : capacity.factor;
}

function ownWarnings({ scenario }: Run, limit: Judged, isClosed: boolean): Warning[] {
  const warnings: Warning[] = [];
  const { bottleneck, resources, throughput, measuredSeconds, isFullRun } = limit;
  const device = resources.find(isDevice);
  if (bottleneck?.kind === 'sessions' && bottleneck.utilization > 0.5 && device) {
    const { subject } = bottleneck;
    const { count } = scenario.workload.clients.get(subject)!;
    const text =
      `the ${count} sessions of ${subject} are the limit, while ${device.name} is at ` +
      `${formatPercent(device.utilization)}. If the application would open more ` +
      `connections, raise workload.clients.${subject}.count`;
    warnings.push({ code: 'session-limit', clients: subject, sessions: count, text });
  }
  const writeBack = limit.trial.result.writeBack?.find(({ demand }) => demand >= SATURATED);
  if (writeBack && !isFullRun) {
    const { server, demand } = writeBack;
    const text =
      `the disk load of ${server} includes an estimate of write-back, because the ` +
      'runs end before the first checkpoint. Latencies leave it out, and are higher near the ' +
      'capacity. To simulate it, add --set start.steady=true (slow)' +
      (isClosed ? '. Closed-loop sessions would then slow down rather than fail' : '');
    warnings.push({ code: 'estimated-write-back', server, demand, text });
  }
  const measured = Math.round(throughput * measuredSeconds);
  if (measured < FEW_TRANSACTIONS && limit.factor > 1 / 8) {
    const text =
      `only ${measured} transactions were measured near the capacity, so it varies with the ` +
      'seed';
    warnings.push({ code: 'few-transactions', transactions: measured, text });
  }
  const isCold = [...scenario.servers.values()].some(({ start }) => start.buffers === 'cold');
  const cold = 'servers start with cold caches, which a short run does not fill';
  return [...warnings, ...warnIf(isCold && !isFullRun, { code: 'model-limit' }, cold)];
}

/** Describes what the load at the capacity costs or leaves out on each primary. */
function primaryWarnings({ trial: { run, result } }: Judged): Warning[] {
  const { servers, hosts } = run.scenario;
  const primaries = [...servers.values()].filter(({ standbyOf }) => standbyOf === null);
  return primaries.flatMap(({ name, host, start }) => {
    const own = read(result.metrics, `servers.${name}`);
    const { instance } = hosts.get(host)!.machine;
    const baseline = instance?.cpuCredits?.baseline ?? Number.POSITIVE_INFINITY;
    return [
      ...warnIf(
        own.exceeds('cpu.utilization', baseline),
        { code: 'burstable-cpu', instance: instance?.name ?? '' },
        `${instance?.name} is burstable: above ${formatPercent(baseline)} CPU it needs ` +
          'unlimited mode, and the CPU time costs extra',
      ),
      ...warnIf(
        start.areImagesLogged && own.exceeds('wal.bytes') && own.value('wal.fpi_bytes') === 0,
        { code: 'model-limit' },
        '`start.full_page_images: logged` leaves out full-page images, which a higher load would ' +
          'log more often. To include them, add --set start.full_page_images=due',
      ),
    ];
  });
}
