/** Compares the failures of a scenario with and without a remedy. */

import type { Finding } from '../failover/findings.ts';
import { differs } from '../failover/repeats/repetition.ts';
import type { DrilledFailure, Year } from '../failover/result.ts';
import type { ChangedFailure, TriedRemedy } from './result.ts';

type Row = ChangedFailure['after'];
type Aspect = ChangedFailure['aspect'];

/** The amount of each harm, the most severe first. */
const HARMS: Readonly<Record<Aspect, (row: Row) => number>> = {
  'all data': ({ recovery }) => Number(recovery === 'never'),
  'split brain': ({ hasSplitBrain }) => Number(hasSplitBrain),
  loss: ({ lossShare, canLoseCommits }) => Number(lossShare > 0 || canLoseCommits === true),
  writes: ({ writes }) => writes?.typical ?? 0,
  reads: ({ reads }) => reads?.typical ?? 0,
};
const ASPECTS = Object.keys(HARMS) as Aspect[];

/** A failure can be in both lists, such as one that loses less but lasts longer. */
export function changesOf(
  before: readonly Finding[],
  after: readonly Finding[],
): Pick<TriedRemedy, 'better' | 'worse'> {
  const all = after
    .filter(({ row }) => row.scope !== 'second')
    .map(({ row }) => {
      const isGone = (id: string) => !after.some((each) => each.row.id === id);
      const known = before.find(
        ({ row: { id } }) => id === row.id || (isSame(id, row.id) && isGone(id)),
      );
      return { before: known ? withoutScenario(known.row) : null, after: withoutScenario(row) };
    });
  // A part that was doubled is only as good as the worse of the two, which may be the active one.
  const pairs = all.filter((pair) => {
    const twins = all.filter(({ before: was }) => was !== null && was.id === pair.before?.id);
    return twins.length === 0 || twins.toSorted((a, b) => worseFirst(a.after, b.after))[0] === pair;
  });
  const changed = (sign: number) =>
    pairs.flatMap((pair): ChangedFailure | [] => {
      // The time of a restore is no loss against having nothing to restore.
      const aspects = pair.before?.recovery === 'never' ? ASPECTS.slice(0, 1) : ASPECTS;
      const aspect = aspects.find((each) => sign * gainOf({ aspect: each, ...pair }) > 0);
      return aspect ? { aspect, ...pair } : [];
    });
  return { better: changed(1).sort(byHarm), worse: changed(-1).sort(byHarm) };
}

function worseFirst(a: Row, b: Row): number {
  return ASPECTS.map((aspect) => HARMS[aspect](b) - HARMS[aspect](a)).find(Boolean) ?? 0;
}

export function byHarm(a: ChangedFailure, b: ChangedFailure): number {
  const severer = ASPECTS.indexOf(a.aspect) - ASPECTS.indexOf(b.aspect);
  return severer || Math.abs(gainOf(b)) - Math.abs(gainOf(a));
}

/** A part that was doubled may have a new name, such as haproxy.a for haproxy. */
export function isSame(old: string, id: string): boolean {
  return id === old || (id.startsWith(`${old}.`) && !id.includes('+'));
}

/** Returns by how much a harm shrinks, or 0 if the change is within the noise. */
export function gainOf({ aspect, before, after }: ChangedFailure): number {
  const [was, is] = [before ? HARMS[aspect](before) : 0, HARMS[aspect](after)];
  if (aspect !== 'writes' && aspect !== 'reads') return was - is;
  // A remedy may have run at one moment, and is no worse if an earlier moment took as long.
  const spread = before?.recovery === 'automatic' && after.moments === 1 ? before[aspect] : null;
  const isWithin = spread !== null && was < is && is <= spread.worst;
  return isWithin || !differs(was, is) ? 0 : was - is;
}

function withoutScenario({ scenario: _, ...row }: DrilledFailure): Row {
  return row;
}

/** One failure's expected downtime in a year, in seconds, without and with a remedy. */
export interface ChangedShare {
  readonly id: string;
  readonly title: string;
  readonly before: number;
  readonly after: number;
}

/** A year, with the findings that it was estimated from. */
interface Estimated {
  readonly found: readonly Finding[];
  readonly year: Year;
}

/** Pairs the shares of two years. The failures of a doubled part count for the one it was. */
export function sharesOf(before: Estimated, after: Estimated): ChangedShare[] {
  const shares = new Map<string, ChangedShare>();
  const titleIn = ({ found }: Estimated, id: string) =>
    found.find(({ row }) => row.id === id)!.row.title;
  for (const { id, downtime } of before.year.shares)
    shares.set(id, { id, title: titleIn(before, id), before: downtime, after: 0 });
  const gone = [...shares.keys()].filter((id) => !after.found.some(({ row }) => row.id === id));
  for (const { id: own, downtime } of after.year.shares) {
    const id = shares.has(own) ? own : (gone.find((old) => isSame(old, own)) ?? own);
    const share = shares.get(id) ?? { id, title: titleIn(after, id), before: 0, after: 0 };
    shares.set(id, { ...share, after: share.after + downtime });
  }
  return [...shares.values()];
}
