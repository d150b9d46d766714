/** Warnings about what an estimate leaves out in a particular scenario. */

import { PAGE_BYTES } from '../../hardware/sizes.ts';
import { formatPercent, formatRoughSeconds } from '../../kernel/format.ts';
import { NEVER, toSeconds } from '../../kernel/time.ts';
import { type Match, read } from '../../measure/reading.ts';
import type { Declared } from '../../measure/uncertainty/gaps.ts';
import { codedWarnings, type Warning, warnIf } from '../../measure/warnings.ts';
import { SKIP_PAGES_THRESHOLD } from '../../postgres/heap/vacuum-skip.ts';
import { unbilledJobWarnings } from '../../run/billing/fault-warnings.ts';
import { isIdle } from '../../run/judge/work.ts';
import type { Scenario } from '../../scenario/model.ts';
import { stallSentence } from '../shortcuts/scaled-twin/twin.ts';
import { saturatedIn, timeOf } from '../shortcuts/scaled-twin/validity.ts';
import { lateErrors, type Parts } from './combine.ts';
import type { Exhaustion } from './credits.ts';
import { isCutShort, isFollowedByTwin } from './windows.ts';

/** Growth of the tables from which the windows' initial tables no longer stand for the run. */
const NOTABLE_GROWTH = 0.25;
/** Vacuum reads all of a smaller table, and so can always advance its relfrozenxid. */
const UNSKIPPED_BYTES = SKIP_PAGES_THRESHOLD * PAGE_BYTES;
/** A table that grows to this many times that size is below it only briefly. */
const OUTGROWN = 20;
/** The same for an insert-only table, whose error is that of being extended 8 pages at a time. */
const OUTGROWN_BY_INSERTS = 5;
/** The SQLSTATE of a transaction that gets no transaction ID. */
const WRAPAROUND = '54000';
const INEXACT = { code: 'inexact-estimate' } as const;

export function caveats(
  scenario: Scenario,
  parts: Parts,
  drained: readonly Exhaustion[],
  stallSeconds: number,
): Warning[] {
  const credits = drained
    .filter(({ server }, i) => drained.findIndex((each) => each.server === server) === i)
    .map(
      ({ server, at }): Warning => ({
        code: 'burst-credits',
        server,
        resource: 'disk',
        runOutAt: toSeconds(at),
        text:
          `the disk of ${server} runs out of burst credits about ` +
          `${formatRoughSeconds(toSeconds(at))} into the run`,
      }),
    );
  const ofWindows = codedWarnings(parts.windows[0]!.result).filter(
    (each) =>
      each.code === 'regional-price' ||
      (each.code === 'burst-credits' && each.resource === 'network'),
  );
  return [
    ...warnIf(stallSeconds > 0, INEXACT, stallSentence(parts.twin, stallSeconds)),
    ...credits,
    ...ofWindows,
    ...saturation(parts),
    ...partialCycles(parts),
    ...fullDisks(parts),
    ...errors(parts),
    ...growth(parts),
    ...earlyFreezing(parts),
    ...longJobs(parts),
    ...unbilledJobs(scenario, parts),
    ...unestimated(scenario, parts),
  ];
}

/** The queue of a saturated resource takes longer to settle than a window lasts. */
function saturation({ windows }: Parts): Warning[] {
  const window = windows.find((each) => each.level.job === null && saturatedIn(each));
  if (window === undefined) return [];
  const text =
    `${timeOf(window)}, ${saturatedIn(window)}; its queue settles slowly, so a full run may ` +
    'have much higher latencies';
  return [{ ...INEXACT, gap: 'work', text }];
}

/** A window's own advice, a longer `duration`, would not lengthen the window. */
function partialCycles({ windows }: Parts): Warning[] {
  const partial = windows
    .filter(({ withoutCheckpoint }) => !withoutCheckpoint)
    .flatMap(({ result }) => codedWarnings(result))
    .find((each) => each.code === 'partial-cycle');
  if (partial === undefined) return [];
  const text =
    `the load on ${partial.server}'s disk varies over a write-back cycle of about ` +
    `${formatRoughSeconds(partial.seconds)}, and latency and utilization were measured in only a ` +
    'part of it; run without --fast to measure whole cycles';
  return [{ ...partial, text }];
}

/** A disk counts as full once another WAL segment does not fit. */
function fullDisks({ twin: { scenario }, small: { metrics } }: Parts): Warning[] {
  return [...scenario.servers.values()].flatMap(({ name, host, settings }) => {
    const { disk, walVolumeBytes } = scenario.hosts.get(host)!.machine;
    const wal = [...scenario.servers.values()]
      .filter((each) => each.host === host)
      .reduce((sum, each) => sum + read(metrics).total(`servers.${each.name}.wal.size.max`), 0);
    const isWalFull = wal > (walVolumeBytes ?? Infinity) - settings.wal_segment_size;
    // The data cannot use what the WAL leaves free on its own volume.
    const limit = disk.sizeBytes - ((walVolumeBytes ?? wal) - wal) - settings.wal_segment_size;
    const isFull = isWalFull || read(metrics).exceeds(`servers.${name}.disk.used.max`, limit);
    const text = `the ${isWalFull ? 'WAL volume' : 'disk'} of ${name} fills during the run`;
    return warnIf(isFull, { code: 'disk-full', server: name }, text);
  });
}

function errors(parts: Parts): Warning[] {
  const late = lateErrors(parts);
  if (late.length === 0) return [];
  const { firstErrors, small } = parts;
  const timeOf = (states: readonly string[]) =>
    formatRoughSeconds(
      toSeconds(Math.min(...states.map((each) => firstErrors.get(each) ?? NEVER))),
    );
  const stopped = read(small.metrics).ranked('servers.<server>.autovacuum.refusals');
  const wraparound = ({ subject: server }: Match): Warning => ({
    code: 'wraparound',
    server,
    text:
      `${server} reaches the wraparound limit and stops assigning transaction IDs about ` +
      `${timeOf([WRAPAROUND])} into the run`,
  });
  return [
    ...(late.includes(WRAPAROUND) ? stopped.map(wraparound) : []),
    {
      code: 'late-errors',
      sqlstates: late,
      text:
        `transactions fail with SQLSTATE ${late.join(', ')} from about ${timeOf(late)} into the ` +
        'run; apart from stalls, latency and utilization describe the time before that',
    },
    ...warnIf(
      late.some((each) => each.startsWith('08')),
      INEXACT,
      'failed connection attempts do not scale with the load, so error counts are too high',
    ),
  ];
}

/** Returns the share by which the tables grow during the run; 0 if that is not notable. */
export function growthOf({ small: { metrics } }: Parts): number {
  const total = (suffix: string) =>
    read(metrics).total(`servers.<server>.tables.<table>.bytes.${suffix}`);
  const grown = total('end') / total('min') - 1;
  return grown >= NOTABLE_GROWTH ? grown : 0;
}

function growth(parts: Parts): Warning[] {
  const grown = growthOf(parts);
  const amount = grown < 10 ? `by ${formatPercent(grown)}` : 'more than tenfold';
  return warnIf(
    grown > 0,
    INEXACT,
    `the tables grow ${amount}, but latency and utilization were measured at their initial ` +
      'size; run again with the final size to see its effect',
  );
}

/**
 * Names the growing tables that vacuum reads in full for longer in the twin. `runTwin` corrects
 * this for insert-only tables, unless they are so small that single pages decide.
 */
function earlyFreezing({ twin, small: { metrics } }: Parts): Warning[] {
  const vacuumed = read(metrics).ranked('servers.<server>.tables.<table>.vacuums');
  const tables = vacuumed.flatMap(({ parts: [server, table] }) => {
    const of = (name: string) => read(metrics, `servers.${server}.tables.${table}`).value(name)!;
    const grows = of('live_tuples.max') > 2 * of('live_tuples.min');
    const largest = of('heap_bytes.max');
    const limit = UNSKIPPED_BYTES * (of('dead_tuples.max') > 0 ? OUTGROWN : OUTGROWN_BY_INSERTS);
    const staysSmall = of('heap_bytes.min') < UNSKIPPED_BYTES && largest < limit;
    return grows && staysSmall && largest * twin.factor > UNSKIPPED_BYTES ? [table] : [];
  });
  return warnIf(
    tables.length > 0,
    { ...INEXACT, gap: 'space' },
    `the transaction ID age of ${[...new Set(tables)].join(', ')} may be too low, because vacuum ` +
      'skips fewer pages of a table that is still tiny in the scaled-down copy; give its real ' +
      'size in `statistics`, or run without --fast',
  );
}

function longJobs(parts: Parts): Warning[] {
  return parts.windows.flatMap((window) =>
    warnIf(
      isCutShort(window) && !isFollowedByTwin(parts, window),
      { ...INEXACT, gap: 'work' },
      `the job ${window.level.job?.name} did not finish within its full-scale run of ` +
        `${window.seconds} s, so latency and utilization may be too low`,
    ),
  );
}

function unbilledJobs(scenario: Scenario, { windows }: Parts): Warning[] {
  if (!windows[0]!.result.jobUsage) return [];
  return unbilledJobWarnings(scenario, (name) => ({
    hasBegun: windows.some(({ result }) => !isIdle(name, result.metrics)),
    isUnfinished: windows.some((each) => each.level.job?.name === name && isCutShort(each)),
  }));
}

function unestimated(scenario: Scenario, { windows }: Parts): Warning[] {
  const { transactions } = scenario.workload;
  const isSkewed = [...transactions.values()].some(
    (each) => each.kind === 'script' && /random_zipfian/i.test(each.script),
  );
  const has = (pattern: string) =>
    windows.some(({ result }) => read(result.metrics).total(pattern) > 0);
  const standbysRead = [...scenario.servers.values()].some(
    ({ name, standbyOf }) => standbyOf !== null && has(`servers.${name}.connections.active`),
  );
  const notes: readonly (readonly [boolean, Declared, string])[] = [
    [
      isSkewed,
      'overstated',
      'Zipfian keys are more concentrated at full scale than in the scaled-down copy, so ' +
        'full-page images, checkpoint writes and bloat may be overestimated',
    ],
    [
      has('servers.<server>.multixacts.created'),
      'space',
      'the age of multixacts and the vacuums it causes are left out',
    ],
    [
      standbysRead,
      'conflicts',
      'recovery conflicts caused by vacuum count only if they stall a standby',
    ],
    [scenario.alerts.length > 0, 'none', 'alerts are not evaluated with --fast'],
    [
      scenario.invariants.length > 0,
      'none',
      '--fast simulates only parts of a run, so it can find a violation of an invariant but ' +
        'cannot confirm that the invariant holds',
    ],
  ];
  return notes.flatMap(([applies, gap, text]) => warnIf(applies, { ...INEXACT, gap }, text));
}
