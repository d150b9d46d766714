/**
 * The CPU time that a plan's nodes take to start and to compute their expressions, beyond the
 * costs in `postgres/costs.ts`. `operations.ts` describes the measurements.
 */
import { FURTHER_ROWS } from '../../../postgres/costs.ts';
import type { Computation } from '../../../postgres/executor/plan-cache.ts';
import type { NodeTime } from '../../../postgres/plan/plan-work.ts';
import { childrenOf, inputsOf, nodesOf, type PlanNode } from '../plan.ts';
import { withoutFurtherPartitions } from '../planning-shape.ts';
import type { PlannedWorld } from '../tables/planned-tables.ts';
import { Evaluator, outputOf } from './evaluator.ts';
import { keyTime, outputTime, SIMPLE, totalOf } from './operations.ts';

/** Initializing and ending a node, from prepared statements on one row. */
const STARTUP: Readonly<Record<string, number>> = {
  Limit: 1_000,
  Sort: 2_000,
  'Incremental Sort': 2_000,
  Aggregate: 2_500,
  WindowAgg: 2_500,
};
/** Starting a further scan, and opening an index for writing (`validation/fidelity/protocols`). */
const FURTHER_TABLE = 3_500;
const OPENED_INDEX = 450;
const AGGREGATE_STARTUP = 500;
/** Projecting, describing and sending a column after the first. */
const FURTHER_COLUMN = 300;

/** The time for each row of these nodes. */
const ROW: Readonly<Record<string, number>> = { 'Function Scan': 25, WindowAgg: 70 };
/** The costs of a scan and of an aggregate include this much for their expressions. */
const INCLUDED = { filter: 2 * SIMPLE, transitions: 10 };

interface OwnTimes {
  /** For each row that its filter tests, that it reads from below, and that it returns. */
  readonly examined: number;
  readonly input: number;
  readonly output: number;
  readonly aggregates: number;
}

function ownTimes(world: PlannedWorld, root: PlanNode, node: PlanNode): OwnTimes {
  const evaluator = new Evaluator(world, root, node);
  const values = (texts: readonly string[] = []) => texts.map((each) => evaluator.evaluate(each));
  const computed = values(node.Output?.filter((each) => each.includes('(')));
  const filter = evaluator.evaluate(node['Join Filter'] ?? node.Filter ?? '').time;
  const keys = node.Strategy === 'Hashed' ? values(node['Group Key'] as string[] | undefined) : [];
  const transitions = sum([...evaluator.transitions.values()]);
  return {
    examined: Math.max(0, filter - INCLUDED.filter),
    input: Math.max(0, transitions - INCLUDED.transitions) + sum(keys.map(keyTime)),
    output: totalOf(computed, 'time') + (ROW[node['Node Type']] ?? 0),
    aggregates: evaluator.transitions.size,
  };
}

/** The time of sending one row of the result to the client. */
function sendingTime(world: PlannedWorld, root: PlanNode): number {
  const evaluator = new Evaluator(world, root, root);
  return sum(outputOf(root).map((each) => outputTime(evaluator.evaluate(each))));
}

/** Returns the times of the nodes of a plan tree, in the order of EXPLAIN. */
export function nodeTimesOf(world: PlannedWorld, root: PlanNode): NodeTime[] {
  const above = new Map([[root, sendingTime(world, root)]]);
  return nodesOf(root).map((node) => {
    const { examined, input, output } = ownTimes(world, root, node);
    for (const child of childrenOf(node)) above.set(child, input);
    return { examined, returned: output + (above.get(node) ?? 0) };
  });
}

/** Returns a statement's times. `share` of the rows that its scan finds pass the filter. */
export function computationOf(world: PlannedWorld, root: PlanNode, share: number): Computation {
  const nodes = withoutFurtherPartitions(world, root);
  const times = nodes.map((node) => ownTimes(world, root, node));
  const scans = nodes.filter((node) => node['Relation Name'] && node.Operation === undefined);
  const aggregates = sum(times.map((each) => each.aggregates));
  const inputs = new Set(inputsOf(root));
  const main = times.filter((_, at) => inputs.has(nodes[at]!));
  const ofRow = main.some((each) => each.aggregates > 0)
    ? sum(main.map(({ input }) => input))
    : sum(main.map(({ output }) => output)) + sendingTime(world, root);
  const startup =
    sum(nodes.map((node) => STARTUP[node['Node Type']] ?? 0)) +
    FURTHER_TABLE * Math.max(0, scans.length - 1) +
    FURTHER_COLUMN * Math.max(0, outputOf(root).length - 1) +
    AGGREGATE_STARTUP * aggregates +
    sum(nodes.map((node) => indexTime(world, node)));
  return { startup, examined: sum(main.map(({ examined }) => examined)), found: share * ofRow };
}

/**
 * Returns the time that a write spends on its table's indexes (execIndexing.c). The base cost of an
 * UPDATE includes one index, and that of an INSERT none. Left out: the entries of a non-HOT update.
 */
function indexTime(world: PlannedWorld, node: PlanNode): number {
  if (node.Operation !== 'Insert' && node.Operation !== 'Update') return 0;
  const indexes = world.tableOf(node)?.catalog.indexes.length ?? 0;
  if (node.Operation === 'Insert') return indexes * (OPENED_INDEX + FURTHER_ROWS.entered);
  return Math.max(0, indexes - 1) * OPENED_INDEX;
}

function sum(times: readonly number[]): number {
  return times.reduce((total, time) => total + time, 0);
}
