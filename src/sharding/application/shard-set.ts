/** An application's shards: where each one is, where it may be stored, and their resharding. */

import { PAGE_BYTES } from '../../hardware/sizes.ts';
import { type Nanoseconds, type Process, SECOND, type Simulation } from '../../kernel/index.ts';
import type { Server } from '../../postgres/server.ts';
import { ShardGate } from '../shard-gate.ts';
import type { ShardMove, ShardMover } from '../shard-mover.ts';

/** The wait before a failed move starts again from the beginning. */
const RETRY_DELAY = 5 * SECOND;

/** A cluster that can hold shards. */
export interface ShardNode {
  readonly name: string;
  /** Returns the cluster's current primary. */
  primary(): Server;
  /** The primary and its standbys, each with its region. */
  readonly members: readonly { readonly name: string; readonly region: string }[];
  /** The regions that may store the rows which the node holds at the start. */
  readonly allowedRegions: readonly string[];
}

/** Rows that are stored outside their allowed regions. */
export interface MisplacedRows {
  readonly at: Nanoseconds;
  /** The node that held the rows at the start. */
  readonly home: ShardNode;
  readonly server: string;
  readonly region: string;
}

export class ShardSet {
  readonly nodes: readonly ShardNode[];
  /** The index in `nodes` of each shard's current node. */
  readonly placement: number[];
  readonly gates: readonly ShardGate[];
  /** The nodes that hold at least one shard, in ascending order. */
  holders: readonly number[];
  /** One entry for each server and home whose rows it must not store, in order of time. */
  readonly misplaced: MisplacedRows[] = [];
  /** The fraction of all rows that has changed its node. */
  movedFraction = 0;
  /** The time from the start of the resharding to its last cutover; null until then. */
  reshardingTime: Nanoseconds | null = null;
  private readonly sim: Simulation;
  private readonly homes: readonly number[];
  /** The number of shards that each node holds at the start. */
  private readonly homeCounts: number[];

  constructor(sim: Simulation, nodes: readonly ShardNode[], placement: readonly number[]) {
    this.sim = sim;
    this.nodes = nodes;
    this.homes = placement;
    this.placement = [...placement];
    this.gates = placement.map(() => new ShardGate(sim));
    this.holders = distinct(placement);
    this.homeCounts = nodes.map(() => 0);
    for (const node of placement) this.homeCounts[node]!++;
    for (const node of this.holders) this.noteCopy(nodes[node]!, nodes[node]!);
  }

  /** Returns the node that held `shard` at the start, whose residency rule it keeps. */
  homeOf(shard: number): ShardNode {
    return this.nodes[this.homes[shard]!]!;
  }

  /**
   * Moves shards until the placement is `wanted`, `parallel` at a time. `isSharded` selects the
   * tables whose rows move.
   */
  *reshard(
    mover: ShardMover,
    wanted: readonly number[],
    parallel: number,
    isSharded: (table: string) => boolean,
  ): Process {
    const { sim, placement } = this;
    const began = sim.now;
    const homeCount = this.holders.length;
    const pending = [...wanted.keys()].filter((shard) => wanted[shard] !== placement[shard]);
    sim.trace.note(
      'shards',
      `resharding starts: ${pending.length} of ${wanted.length} shards move`,
    );
    while (pending.length > 0) {
      const batch = pending.slice(0, parallel);
      const moves = batch.map((shard) => this.moveOf(shard, wanted[shard]!, isSharded));
      const isMoved = yield* mover.move(moves, () => {
        for (const shard of batch) {
          this.movedFraction += 1 / (this.homeCounts[this.homes[shard]!]! * homeCount);
          placement[shard] = wanted[shard]!;
        }
        this.holders = distinct(placement);
      });
      if (isMoved) pending.splice(0, parallel);
      else {
        sim.trace.note('shards', 'a shard move failed and will start again');
        yield sim.hold(RETRY_DELAY);
      }
    }
    this.reshardingTime = sim.now - began;
    sim.trace.note('shards', 'resharding is complete');
  }

  /** Describes a move. A node's rows are taken to be divided equally among its shards. */
  private moveOf(shard: number, to: number, isSharded: (table: string) => boolean): ShardMove {
    const source = this.homeOf(shard).primary();
    const share = 1 / this.homeCounts[this.homes[shard]!]!;
    let [rows, bytes] = [0, 0];
    for (const { definition, heap, pages } of source.storage.database.tables) {
      if (!isSharded(definition.parent ?? definition.name)) continue;
      rows += heap.nextRow * share;
      bytes += pages * PAGE_BYTES * share;
    }
    this.noteCopy(this.homeOf(shard), this.nodes[to]!);
    return { source, target: this.nodes[to]!.primary(), rows, bytes, gate: this.gates[shard]! };
  }

  /** Checks the residency of rows from `home` that every member of `holder` now stores. */
  private noteCopy(home: ShardNode, holder: ShardNode): void {
    for (const { name: server, region } of holder.members) {
      if (home.allowedRegions.includes(region)) continue;
      if (this.misplaced.some((each) => each.home === home && each.server === server)) continue;
      this.misplaced.push({ at: this.sim.now, home, server, region });
    }
  }
}

function distinct(nodes: readonly number[]): number[] {
  return [...new Set(nodes)].sort((a, b) => a - b);
}
