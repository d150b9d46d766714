import type { Clock } from './health.ts';
import {
  isBeingDemoted,
  isDemoted,
  isOfPrimary,
  type NodeRecord,
  type State,
  takesPartInFailover,
  takesWrites,
} from './states.ts';

/** A goal that the monitor gives a node, and why. */
export interface Assignment {
  readonly node: string;
  readonly goal: State;
  readonly why: string;
}

/** The cluster's nodes during one decision. Each assigned goal is visible to later rules. */
export class Group {
  readonly clock: Clock;
  readonly assignments: Assignment[] = [];
  private readonly nodes: Map<string, NodeRecord>;

  constructor(nodes: readonly NodeRecord[], clock: Clock) {
    this.nodes = new Map(nodes.map((node) => [node.name, node]));
    this.clock = clock;
  }

  get all(): readonly NodeRecord[] {
    return [...this.nodes.values()];
  }

  get(name: string): NodeRecord {
    return this.nodes.get(name)!;
  }

  others(name: string): readonly NodeRecord[] {
    return this.all.filter((node) => node.name !== name);
  }

  /** Assigns a goal, unless the node already has it. */
  assign(name: string, goal: State, why: string): void {
    const node = this.get(name);
    if (node.goal === goal) return;
    this.nodes.set(name, { ...node, goal, changedAt: this.clock.now });
    this.assignments.push({ node: name, goal, why });
  }

  /**
   * The current or designated primary. Failing that, the former primary, preferring one that is
   * being demoted to one that is demoted (GetPrimaryOrDemotedNodeInGroupFromList).
   */
  get primary(): NodeRecord | null {
    const leader = this.all.find(({ goal }) => takesWrites(goal));
    if (leader) return leader;
    let former: NodeRecord | null = null;
    for (const node of this.all) {
      if (!isOfPrimary(node.reported) && node.reported !== 'demoted') continue;
      if (former === null || !isBeingDemoted(former) || !isDemoted(node)) former = node;
    }
    return former;
  }

  get isFailingOver(): boolean {
    return this.all.some(takesPartInFailover);
  }
}
