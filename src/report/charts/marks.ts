/** The faults, outages, recovery conflicts and checkpoints that time charts mark. */

import { formatCount, formatSeconds } from '../../kernel/format.ts';
import type { Outage, RunMark, RunResult } from '../../measure/result.ts';
import type { Mark } from './spec.ts';

/** Beyond this number of marks of one kind in a run, neighbours are merged into periods. */
const MOST_OF_A_KIND = 60;

const OUTAGES: Record<Outage['kind'], string> = {
  failover: 'failover',
  switchover: 'switchover',
  restart: 'restart',
  demotion: 'demotion',
  vacancy: 'loss',
  confirmation: 'wait for the synchronous standbys',
  storage: 'wait for the storage',
};

export interface NamedRun {
  readonly name: string;
  readonly run: RunResult;
}

/** Returns the marks of all runs in time order. A mark that runs have in common appears once. */
export function marksOf(runs: readonly NamedRun[]): Mark[] {
  const seen = new Map<string, { mark: Mark; variants: Set<string> }>();
  for (const { name, run } of runs) {
    for (const mark of marksOfRun(run)) {
      const key = JSON.stringify(mark);
      seen.getOrInsert(key, { mark, variants: new Set() }).variants.add(name);
    }
  }
  return [...seen.values()]
    .map(({ mark, variants }) =>
      variants.size === runs.length ? mark : { ...mark, variants: [...variants] },
    )
    .sort((a, b) => a.t - b.t);
}

function marksOfRun({ events, outages, marks = [], cost }: RunResult): Mark[] {
  const end = cost.simulatedSeconds;
  const faults = events.filter(({ kind }) => kind.startsWith('fault'));
  const routine = marks.map((mark) => routineMark(mark, end));
  return [
    faults.map(({ t, text }): Mark => ({ kind: 'fault', t, text })),
    outages.map((outage) => outageMark(outage, end)),
    routine.filter(({ kind }) => kind === 'conflict'),
    routine.filter(({ kind }) => kind === 'checkpoint'),
  ].flatMap(bounded);
}

function outageMark({ kind, from, to, at, phases }: Outage, end: number): Mark {
  const isOver = phases.every(({ seconds }) => seconds !== null);
  const length = phases.reduce((sum, { seconds }) => sum + (seconds ?? 0), 0);
  const servers = to === null || to === from ? `of ${from}` : `from ${from} to ${to}`;
  const outcome = isOver ? formatSeconds(length) : 'unfinished at the end';
  const text = `${OUTAGES[kind]} ${servers}, ${outcome}`;
  return { kind: 'failover', t: at, until: isOver ? at + length : end, text };
}

function routineMark({ kind, t, until, server, reason, count }: RunMark, end: number): Mark {
  const noun = kind === 'conflict' ? 'recovery conflict' : 'checkpoint';
  const subject = count === 1 ? noun : `${formatCount(count)} ${noun}s`;
  const text = `${subject} on ${server} (${reason}${until === null ? ', unfinished' : ''})`;
  return { kind, t, until: until ?? end, text };
}

function bounded(marks: readonly Mark[]): Mark[] {
  const size = Math.ceil(marks.length / MOST_OF_A_KIND);
  return marks.flatMap((first, i) => {
    if (i % size !== 0) return [];
    const group = marks.slice(i, i + size);
    if (group.length === 1) return [first];
    const until = Math.max(...group.map((mark) => mark.until ?? mark.t));
    return [{ ...first, until, text: `${first.text}, and ${group.length - 1} more` }];
  });
}
