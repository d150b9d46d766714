/**
 * Aims a fault at a primary. Failover and fencing are tested only if a primary is out of reach for
 * longer than the failure detector's timeout, which few uniformly drawn schedules achieve.
 */
import type { Scenario } from '../scenario/model.ts';
import { type Choices, oneOf } from './choices.ts';
import { Names } from './draw-value.ts';

/** Names whose first is the target, and whose sides separate the target from all the others. */
class AimedNames extends Names {
  private readonly target: string;
  private readonly others: readonly string[];
  private isTaken = false;

  constructor(choices: Choices, target: string, others: readonly string[]) {
    super(choices, others);
    this.target = target;
    this.others = others;
  }

  override take(): string {
    if (this.isTaken) return super.take();
    this.isTaken = true;
    return this.target;
  }

  override sides(): string[][] {
    return [[this.target], [...this.others]];
  }
}

/**
 * Aims `names` at a server that starts as a primary, at its agent or at its zone. Returns null if
 * `names` has none of these.
 */
export function aimAtPrimary(
  choices: Choices,
  { servers, groups }: Scenario,
  names: readonly string[],
): Names | null {
  const single = [...new Set(names.flatMap((name) => groups.get(name) ?? [name]))];
  const primaries = [...servers].filter(([, { standbyOf }]) => standbyOf === null);
  const targets = single.filter((name) =>
    primaries.some(([server, { zone }]) => name === zone || name.split('.')[0] === server),
  );
  if (targets.length === 0) return null;
  const target = oneOf(choices, targets);
  const others = single.filter((name) => name !== target);
  return new AimedNames(choices, target, others);
}
