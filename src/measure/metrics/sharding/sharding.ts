import type { Nanoseconds } from '../../../kernel/time.ts';
import type { ShardedDatabase } from '../../../sharding/nodes.ts';
import {
  allOf,
  componentFamily,
  type JudgedBy,
  type Meter,
  type MetricDefinition,
  type MetricSheet,
  scopesOf,
  underScopes,
} from '../../family.ts';
import { Histogram } from '../../latency/histogram.ts';
import { doneBy, lower, type Meaning, neutral, sampling } from '../../meaning.ts';
import { groupsOfSessions, type Observed } from '../../observed.ts';
import { IN_DOUBT_METRICS, InDoubtMeter } from './in-doubt.ts';

function count(name: string, meaning: Meaning, judgedBy: JudgedBy, doc: string): MetricDefinition {
  return { name: `sharding.${name}`, meaning, kind: 'number', unit: 'count', judgedBy, doc };
}

const DEFINITIONS: readonly MetricDefinition[] = [
  ...underScopes([
    {
      name: 'shards_touched',
      meaning: doneBy(lower('activity', 'number of shards touched')),
      kind: 'distribution',
      unit: 'count',
      judgedBy: 'window',
      looseSuffix: 'any',
      doc: 'Distinct shards that a successful transaction used. Reference tables count as none.',
    },
    {
      name: 'nodes_touched',
      meaning: doneBy(lower('activity', 'number of nodes touched')),
      kind: 'distribution',
      unit: 'count',
      judgedBy: 'window',
      doc: 'Distinct nodes to which a successful transaction sent statements.',
    },
  ]),
  {
    name: 'sharding.fan_out.<fan_out>.latency',
    meaning: sampling(lower('waits', 'latency at a fan-out of $1'), 'requests', 'request'),
    kind: 'distribution',
    unit: 'seconds',
    judgedBy: 'window',
    doc: 'Latency of the transactions that touched exactly this number of shards.',
  },
  count(
    'skew',
    lower('activity', 'shard skew'),
    'window',
    'Tasks of the busiest shard, divided by the mean over all shards; 1 is even.',
  ),
  count(
    'node_skew',
    lower('activity', 'node skew'),
    'window',
    'Tasks of the busiest node, divided by the mean over all nodes; 1 is even.',
  ),
  count(
    'nodes.<shard_node>.tasks',
    neutral('activity', 'tasks of $1'),
    'total',
    'Statements sent to a node, without transaction commands.',
  ),
  count(
    'round_trips',
    lower('activity', 'round trips to shard nodes'),
    'total',
    'Statements and transaction commands sent to all nodes.',
  ),
  count(
    'connections_opened',
    lower('connections', 'connections opened to shard nodes'),
    'total',
    'Connections that routers began to open to nodes.',
  ),
  count(
    'commits.two_phase',
    neutral('activity', 'two-phase commits'),
    'total',
    'Two-phase commits begun.',
  ),
  count(
    'commits.best_effort',
    neutral('activity', 'best-effort commits'),
    'total',
    'Commits on several nodes begun without two phases.',
  ),
  count(
    'commits.partial',
    lower('consistency', 'partial commits', 'commits'),
    'total',
    'Transactions that are committed on some nodes and missing on others.',
  ),
  count(
    'recovered.committed',
    neutral('recovery', 'transactions committed by recovery'),
    'faults',
    'Prepared transactions that recovery committed.',
  ),
  count(
    'recovered.rolled_back',
    neutral('recovery', 'transactions rolled back by recovery'),
    'faults',
    'Prepared transactions that recovery rolled back.',
  ),
  ...IN_DOUBT_METRICS,
];

/** The shards and nodes that a session's current transaction has used. */
interface Touched {
  readonly shards: Set<number>;
  readonly nodes: Set<number>;
}

class FanOutMeter implements Meter {
  private readonly database: ShardedDatabase;
  private readonly bySession: Touched[] = [];
  private readonly scopes;
  private readonly latencies = new Map<number, Histogram>();
  private shardTasks: number[] = [];
  private nodeTasks: number[] = [];

  constructor(database: ShardedDatabase, run: Observed) {
    this.database = database;
    this.scopes = scopesOf(run).map((scope) => ({
      shards: new Histogram(),
      nodes: new Histogram(),
      ...scope,
    }));
    const groupOf = groupsOfSessions(run.groups);
    const { acknowledged, failed, retried, unknown } = run.workload;
    database.touched.observe((session, node, shard) => this.touch(session, node, shard));
    acknowledged.observe((_, session, transaction, latency) => {
      this.record(this.touchedBy(session), groupOf[session]!, transaction, latency);
      this.reset(session);
    });
    failed.observe((_, session) => this.reset(session));
    retried.observe((_, session) => this.reset(session));
    unknown.observe((_, session) => this.reset(session));
  }

  restart(): void {
    for (const { shards, nodes } of this.scopes) for (const each of [shards, nodes]) each.clear();
    this.latencies.clear();
    this.shardTasks = [];
    this.nodeTasks = [];
  }

  report(sheet: MetricSheet): void {
    const { shardCount, nodes } = this.database;
    for (const scope of this.scopes) {
      sheet.distribution(`${scope.prefix}shards_touched`, scope.shards, 1);
      sheet.distribution(`${scope.prefix}nodes_touched`, scope.nodes, 1);
    }
    for (const [shards, latency] of [...this.latencies].sort(([a], [b]) => a - b)) {
      sheet.distribution(`sharding.fan_out.${shards}.latency`, latency, 1e-9);
    }
    sheet.put('sharding.skew', skewOf(this.shardTasks, shardCount));
    sheet.put('sharding.node_skew', skewOf(this.nodeTasks, nodes.length));
    nodes.forEach(({ name }, node) => {
      sheet.put(`sharding.nodes.${name}.tasks`, this.nodeTasks[node] ?? 0);
    });
  }

  private touch(session: number, node: number, shard: number): void {
    this.nodeTasks[node] = (this.nodeTasks[node] ?? 0) + 1;
    if (shard >= 0) this.shardTasks[shard] = (this.shardTasks[shard] ?? 0) + 1;
    if (session < 0) return;
    const { shards, nodes } = this.touchedBy(session);
    nodes.add(node);
    if (shard >= 0) shards.add(shard);
  }

  private touchedBy(session: number): Touched {
    this.bySession[session] ??= { shards: new Set(), nodes: new Set() };
    return this.bySession[session];
  }

  private reset(session: number): void {
    this.bySession[session]?.shards.clear();
    this.bySession[session]?.nodes.clear();
  }

  private record({ shards, nodes }: Touched, group: number, type: number, latency: Nanoseconds) {
    for (const scope of this.scopes) {
      if ((scope.group ?? group) !== group || (scope.transaction ?? type) !== type) continue;
      scope.shards.record(shards.size);
      scope.nodes.record(nodes.size);
    }
    if (!this.latencies.has(shards.size)) this.latencies.set(shards.size, new Histogram());
    this.latencies.get(shards.size)!.record(latency);
  }
}

/** Returns the largest count divided by the mean over `size` counts; null if all are 0. */
function skewOf(counts: readonly number[], size: number): number | null {
  const total = counts.reduce((sum, each) => sum + each, 0);
  return total === 0 ? null : (counts.reduce((a, b) => Math.max(a, b), 0) * size) / total;
}

/** Routing and distributed commits, for Citus and application sharding. */
export const shardingFamily = componentFamily<ShardedDatabase>(
  {
    metrics: DEFINITIONS,
    placeholders: { fan_out: /^\d+$/, shard_node: /^[\w-]+$/ },
    topic: 'Sharding',
  },
  (database, run, shared) => {
    const { counts, commits } = database;
    let before = { ...counts };
    const counters: Meter = {
      restart() {
        before = { ...counts };
      },
      report(sheet) {
        const since = (key: keyof typeof counts) => counts[key] - before[key];
        const counted = commits.filter(({ startedAt }) => startedAt >= run.warmup);
        const twoPhase = counted.filter(({ isTwoPhase }) => isTwoPhase).length;
        const { partial } = shared.ledger.report;
        sheet.put('sharding.round_trips', since('roundTrips'));
        sheet.put('sharding.connections_opened', since('connections'));
        sheet.put('sharding.commits.two_phase', twoPhase);
        sheet.put('sharding.commits.best_effort', counted.length - twoPhase);
        sheet.put('sharding.commits.partial', partial.filter(({ at }) => at >= run.warmup).length);
        sheet.put('sharding.recovered.committed', since('recoveredCommits'));
        sheet.put('sharding.recovered.rolled_back', since('recoveredRollbacks'));
      },
    };
    return allOf([new FanOutMeter(database, run), counters, new InDoubtMeter(database, run)]);
  },
);
