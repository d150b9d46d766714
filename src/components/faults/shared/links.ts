/** The links between two sides, for faults that degrade the network. */
import { z } from 'zod';
import type { Stretch } from '../../../faults/fault.ts';
import { type FaultWorld, hostsOfAll } from '../../../faults/world.ts';
import type { Degradation } from '../../../hardware/network.ts';
import type { FaultReader } from '../../../scenario/catalog.ts';
import { targetNames } from '../../../scenario/schema/faults.ts';
import { optional } from '../../../scenario/schema/values.ts';
import { namesOf } from './target-names.ts';

export const link = {
  from: optional(targetNames, 'the senders, with `to`; only this direction is affected'),
  to: optional(targetNames, 'the receivers, with `from`'),
  between: optional(
    z.array(targetNames).length(2),
    'two sides, instead of `from` and `to`; both directions are affected',
  ),
};

export function readStretch(
  { from, to, between }: z.output<z.ZodObject<typeof link>>,
  { context, targets, path }: FaultReader,
): Stretch {
  if (between !== undefined) {
    if (from !== undefined || to !== undefined)
      context.findings.problem(path, 'cannot combine `between` with `from` or `to`');
    const sides = between.map((names, i) => targets.read([...path, 'between', i], names, true));
    return { from: sides[0]!, to: sides[1]!, bothWays: true };
  }
  if (from === undefined || to === undefined) {
    context.findings.problem(path, 'needs from and to, or between: [one side, other side]');
    return { from: [], to: [], bothWays: false };
  }
  return {
    from: targets.read([...path, 'from'], from, true),
    to: targets.read([...path, 'to'], to, true),
    bothWays: false,
  };
}

/** Degrades every path between two sides. The returned undo leaves other faults in place. */
export function degrade(world: FaultWorld, stretch: Stretch, how: Degradation): () => void {
  const from = hostsOfAll(world, stretch.from);
  const to = hostsOfAll(world, stretch.to);
  const { network } = world;
  const there = network.pathsBetween(from, to);
  const back = stretch.bothWays ? network.pathsBetween(to, from) : [];
  const undo = [...new Set([...there, ...back])].map((path) => path.degrade(how));
  return () => {
    for (const restore of undo) restore();
  };
}

/** 'between pg1 and pg2', 'from pg1 to pg2'. */
export function stretchText({ from, to, bothWays }: Stretch): string {
  const words = bothWays ? ['between', 'and'] : ['from', 'to'];
  return `${words[0]} ${namesOf(from)} ${words[1]} ${namesOf(to)}`;
}
