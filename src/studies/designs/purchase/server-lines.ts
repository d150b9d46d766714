/** Writes the lines of a specification for the database servers, and checks a quote by them. */

import {
  DRIVE_IOPS,
  LEAST_GIB_PER_CORE,
  OWN_SERVERS,
} from '../../../hardware/presets/own-servers.ts';
import { lastingRate } from '../../../hardware/presets/volume.ts';
import { GIB } from '../../../hardware/sizes.ts';
import {
  counted,
  formatBytes,
  formatPercent,
  formatWhole,
  significant,
} from '../../../kernel/format.ts';
import { keptMemoryBytes, wantedMemoryBytes } from '../../choose/common/suitability.ts';
import { loadOf, perSecondOf } from '../../estimate/demand.ts';
import { cpuUnitOf } from '../../review/labels.ts';
import { excessesOver, ROOM } from '../../review/margin.ts';
import type { Drives, PurchaseLine, SpecifiedServer } from '../../review/purchase-result.ts';
import type { Quote } from '../machine.ts';
import { measureNeeds, type Needs, type Sized } from './needs.ts';

/** The estimate of the design on the user's machine, and what the user has said of its drives. */
interface Quoted {
  readonly found: Sized;
  readonly stated: Quote | undefined;
  /** Set if the size of the disk is only a default, and so is not checked. */
  readonly isDiskUnsized?: boolean;
}

type Row = readonly [item: string, buy: string, determinedBy: string, kind?: PurchaseLine['kind']];
type Checks = Readonly<Record<string, PurchaseLine['quote'] | false>>;

export function listServerLines(
  { server, chosen }: { server: SpecifiedServer; chosen: Sized },
  quote: Quoted | null,
  days: number,
): PurchaseLine[] {
  const { need, busiest } = chosen;
  const { drives } = server;
  const needs = measureNeeds(chosen, days);
  const members = busiest.servers.map(({ member }) => member);
  const primaries = members.filter(({ role }) => role === 'primary').length;
  const standbys = counted(members.length - primaries, 'standby').replace(/^0/, 'no');
  const sites = counted(new Set(members.map(({ zone }) => zone)).size, 'site');
  const limit =
    (need.leastIops ?? 0) > needs.iops / need.margin.disk
      ? 'slower drives stall on write-back'
      : `at most ${formatPercent(need.margin.disk)} busy`;
  const dwpd = significant(needs.ratedBytesPerDay / drives.usableBytes, 2);
  const written = formatBytes(needs.writtenBytesPerDay);
  const parity = describeParity(drives, needs, need.margin.disk);
  const rows: Row[] = [
    [
      'servers',
      counted(server.count, 'machine'),
      `${counted(primaries, 'primary', 'primaries')} and ${standbys} in ${sites}`,
    ],
    ['CPU', `${server.cores} cores`, explainCpu(chosen, needs), 'cpu'],
    ['memory', `${formatBytes(server.memoryBytes)} ECC`, explainMemory(chosen), 'memory'],
    [
      'disk space',
      `${formatBytes(drives.usableBytes)} usable`,
      explainSpace(chosen, needs),
      'disk-space',
    ],
    [
      'drives',
      describeDrives(drives),
      `${drives.count > 2 ? 'RAID 10' : 'RAID 1'}, so that one drive may fail${parity}`,
    ],
    [
      'IOPS',
      formatWhole(server.iops),
      `${formatWhole(significant(needs.iops, 2))} at the peak with that memory; ${limit}`,
      'disk',
    ],
    [
      'endurance',
      `${drives.dwpd} DWPD`,
      `writes of ${written} a day need ${dwpd} DWPD`,
      'write-endurance',
    ],
    ['power loss', 'protected drives', 'every commit waits for a flush'],
    [
      'network port',
      formatBandwidth(server.networkBitsPerSecond),
      `${formatBandwidth(needs.networkBitsPerSecond)} of results and WAL at the peak`,
    ],
  ];
  const checks = quote ? checkQuote(quote, days) : {};
  return rows.map(([item, buy, determinedBy, kind]) => {
    const check = checks[item];
    return {
      role: 'database',
      item,
      ...(kind && { kind }),
      buy,
      determinedBy,
      ...(check && { quote: check }),
    };
  });
}

/** Judges a quote by the needs and the margins of a cloud machine, not by the rounded sizes. */
function checkQuote({ found, stated, isDiskUnsized }: Quoted, days: number): Checks {
  const { dwpd = null, hasPowerLossProtection: isProtected = null } = stated ?? {};
  const { machine, need, peaks, shortfall } = found;
  const { cores, memoryBytes, disk } = machine;
  const needs = measureNeeds(found, days);
  const excesses = [shortfall, ...peaks.flatMap((each) => excessesOver(need.margin, each))];
  const suffices = (kind: string): boolean => !excesses.some((each) => each?.kind === kind);
  const unit = cpuUnitOf(machine);
  const space = disk.sizeBytes / needs.diskBytes;
  return {
    CPU: { has: `${counted(cores, unit)} at ${formatPercent(needs.cpu)}`, passes: suffices('cpu') },
    memory: {
      has: formatBytes(memoryBytes),
      passes: memoryBytes >= wantedMemoryBytes(need.current),
    },
    'disk space': !isDiskUnsized && {
      has: formatBytes(disk.sizeBytes),
      passes: space >= 1,
      ...(space < 1 && ROOM * space >= 1 && { holdsData: true }),
    },
    IOPS: (machine.volume.iops !== null || disk.kind === 'hdd' || !suffices('disk')) && {
      has: `${formatWhole(lastingRate(disk, 'operations'))} at ${formatPercent(needs.disk)}`,
      passes: suffices('disk'),
    },
    endurance: dwpd !== null && {
      has: `${dwpd} DWPD`,
      passes: dwpd * disk.sizeBytes >= needs.ratedBytesPerDay,
    },
    'power loss': isProtected !== null && {
      has: isProtected ? 'protected' : 'unprotected',
      passes: isProtected,
    },
    'network port': !suffices('network') && {
      has: formatBandwidth(machine.networkBitsPerSecond),
      passes: false,
    },
  };
}

function explainCpu({ need, machine }: Sized, { cpu }: Needs): string {
  const [peak] = need.demands.peaks;
  const load = loadOf(peak);
  const each = significant((1000 * perSecondOf(peak, (kind) => kind.cpu.seconds)) / load, 2);
  const [busy, most] = [cpu, need.margin.cpu].map((share) => formatPercent(share));
  const isSmallest = machine.cores === OWN_SERVERS[0]?.vcpus && 2 * cpu < need.margin.cpu;
  const fewer = Math.max(
    0,
    ...OWN_SERVERS.map(({ vcpus }) => vcpus).filter((n) => n < machine.cores),
  );
  const isNeeded = fewer > 0 && (cpu * machine.cores) / fewer > need.margin.cpu;
  const limit = isNeeded ? `${fewer} cores would exceed the ${most} limit` : `the limit is ${most}`;
  const bound = isSmallest ? 'the series has no smaller CPU' : limit;
  return `${formatWhole(load)}/s of ${each} ms use ${busy}; ${bound}`;
}

function explainMemory({ need: { current }, busiest, machine }: Sized): string {
  const { workingSet, dataBytes } = current;
  const kept = keptMemoryBytes(current);
  const hits = `${formatPercent(busiest.hitRatio, 1)} cache hits`;
  const cached = workingSet ? `${formatBytes(workingSet.share * dataBytes)} in active use` : hits;
  const todays = kept > 0 ? `, today’s ${formatBytes(kept)}` : '';
  // The user's own machine may have less than a listed one.
  const hasUsual = machine.memoryBytes >= LEAST_GIB_PER_CORE * GIB * machine.cores;
  return `${cached}${todays}${hasUsual ? `; buy ${LEAST_GIB_PER_CORE} GB a core` : ''}`;
}

function explainSpace({ need: { current, growthDays } }: Sized, { diskBytes }: Needs): string {
  const [all, data, wal] = [diskBytes, current.dataBytes, current.walBytes].map(formatBytes);
  const hasInserts = growthDays * current.bytesPerDay > 0;
  const inserts = hasInserts ? `${counted(growthDays, 'day')} of inserts, ` : '';
  return (
    `needs ${all}: ${data} of data, ${wal} of WAL, ${inserts}and ${formatPercent(ROOM - 1)} ` +
    'more for bloat and a table rewrite'
  );
}

/** Offers RAID 6 if it saves drives, and if those bear its extra work; otherwise empty. */
function describeParity({ count, bytesEach, dwpd }: Drives, needs: Needs, margin: number): string {
  const fewer = Math.ceil(needs.diskBytes / bytesEach) + 2;
  // A small write reads and rewrites its own block and two blocks of parity.
  const lasts = 3 * needs.ratedBytesPerDay <= fewer * bytesEach * dwpd;
  const keepsUp = 6 * needs.iops <= margin * Math.max(...DRIVE_IOPS);
  if (fewer >= count || fewer < 4 || !lasts || !keepsUp) return '';
  return `; ${fewer} in RAID 6 also hold it, with slower writes than simulated`;
}

/** Drives are sold in decimal terabytes. */
export function describeDrives({ count, bytesEach }: Drives): string {
  const size = bytesEach < 1e12 ? `${bytesEach / 1e9} GB` : `${bytesEach / 1e12} TB`;
  return `${count} × ${size} NVMe`;
}

export function formatBandwidth(bitsPerSecond: number): string {
  const megabits = significant(bitsPerSecond / 1e6, 2);
  return megabits < 1000 ? `${megabits} Mbit/s` : `${megabits / 1000} Gbit/s`;
}
