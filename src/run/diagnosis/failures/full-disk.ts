/** Explains what filled a server's disk. */

import { formatBytes } from '../../../kernel/format.ts';
import { toSeconds } from '../../../kernel/time.ts';
import {
  type Explanation,
  leadingTo,
  momentText,
  type RootCause,
} from '../../../measure/diagnosis.ts';
import { read } from '../../../measure/reading.ts';
import type { Evidence } from '../evidence.ts';
import { lossOf, momentBefore, whySlotStalls, whySlotTrails } from '../replication/slots.ts';
import type { ServerLog } from '../server-log.ts';
import { causedBy, hitsPostgres } from './suspects.ts';

/** `files` are those that could not grow, which matters if the WAL has its own volume. */
export function explainFullDisk(
  evidence: Evidence,
  server: ServerLog,
  at: number,
  files: 'wal' | 'data' = 'wal',
): Explanation {
  const { faults } = evidence.log;
  const { name, host } = server;
  const now = { from: at, until: at };
  const filled = faults.on(['disk space'], now).find(({ hosts }) => hosts.has(host));
  if (filled) return filled.blamed;
  const { disk } = server.instance.server.host;
  const volume = disk.walSpace === disk ? 'disk' : files === 'wal' ? 'WAL volume' : 'data volume';
  const fills = `the ${volume} of ${name} fills up`;
  const kept = volume === 'data volume' ? null : retainedWal(evidence, server, at)?.cause;
  if (kept) return causedBy(kept.kind, kept.subject, `${fills}: ${kept.text}`);
  const cause = faults.on(['load'], now).findLast((each) => hitsPostgres(each, server))?.blamed;
  if (cause) return leadingTo(cause, fills);
  if (volume === 'WAL volume')
    return causedBy('wal size', name, `${fills} before a checkpoint can remove old WAL`);
  const what = volume === 'disk' ? 'the tables and the WAL' : 'the tables';
  return causedBy('data size', name, `${what} of ${name} outgrow its ${volume}`);
}

export interface RetainedWal {
  readonly cause: RootCause;
  /** The server's gauge of the retained WAL, and its peak. */
  readonly gauge: string;
  readonly bytes: number;
  /** Whether the slot or the archive is known to have stopped, and is not only behind. */
  readonly isStalled: boolean;
}

/**
 * Blames the slot or the archive that holds the most WAL, if that is half of what pg_wal gained.
 */
export function retainedWal(evidence: Evidence, server: ServerLog, at: number): RetainedWal | null {
  const { name, instance } = server;
  const own = read(evidence.metrics, `servers.${name}`);
  const [slot] = own.ranked('slots.<slot>.retained_bytes.max');
  const [backlog] = own.ranked('archiver.backlog.max');
  const bytes = Math.max(slot?.value ?? 0, backlog?.value ?? 0);
  const growth = (gauge: string) => own.total(`${gauge}.max`) - own.total(`${gauge}.min`);
  if (bytes <= instance.server.wal.segments.bytes / 4 || 2 * bytes < growth('disk.used'))
    return null;
  if (slot?.value === bytes) {
    const { subject } = slot;
    const { text, isStalled } = slotText(evidence, name, subject, bytes, at);
    const cause = { kind: 'replication slot', subject, text };
    return { cause, gauge: `slots.${subject}.retained_bytes`, bytes, isStalled };
  }
  const cause = { kind: 'archive', subject: name, text: archiveText(evidence, server) };
  return { cause, gauge: 'archiver.backlog', bytes, isStalled: own.exceeds('archiver.failed') };
}

/**
 * Describes a slot that retains `bytes`, with the reason if it has stalled at the second `at`. An
 * invalidated slot retains nothing, so it is described as it was before.
 */
export function slotText(
  evidence: Evidence,
  server: string,
  slot: string,
  bytes: number,
  at: number,
): { text: string; reason: string | null; isStalled: boolean } {
  const loss = lossOf(evidence, slot, at, server);
  const second = loss ? momentBefore(evidence, loss) : at;
  const why = whySlotStalls(evidence, slot, second);
  const isActive = read(evidence.metrics, `servers.${server}`).exceeds(`slots.${slot}.active`, 0.5);
  const isUnused = why === null && !isActive && !loss;
  const holder = `the ${isUnused ? 'unused ' : ''}replication slot ${slot}`;
  const reason = why ?? whySlotTrails(evidence, slot, second);
  const text = `${holder} retains ${formatBytes(bytes)} of WAL${reason ? `, as ${reason}` : ''}`;
  const lack = isUnused ? 'nothing reads from it' : null;
  return { text, reason: reason ?? lack, isStalled: isUnused || why !== null };
}

/** States when the archive first became unavailable; null if it never did. */
export function archiveOutageText({ scenario, world }: Evidence): string | null {
  const starts = (scenario.archive?.failures ?? []).map(({ from }) => from);
  const first = Math.min(...starts);
  if (first > world.sim.now) return null;
  return `the archive is unavailable from ${momentText(toSeconds(first))}`;
}

export function archiveText({ metrics }: Evidence, { name }: ServerLog): string {
  const own = read(metrics, `servers.${name}`);
  const size = formatBytes(own.total('archiver.backlog.max'));
  const state = own.exceeds('archiver.failed') ? 'fails' : 'is too slow';
  return `archiving ${state} on ${name}, which retains ${size} of WAL`;
}
