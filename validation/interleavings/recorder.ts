/** Records the waits, errors and row counts of an interleaving on real servers. */
import {
  groupTransactions,
  type Interleaving,
  type Recording,
  type Step,
  type StepResult,
  usesChildren,
  usesStandby,
  writeSchema,
} from './interleaving.ts';
import { recordUsualOutcome } from './races.ts';
import type { RealCluster } from './real-cluster.ts';

/** Counts row versions and dead line pointers. Unlike a scan, it prunes no page. */
const COUNT_ITEMS = `
  SELECT count(*)::int FROM generate_series(0, pg_relation_size('t') / 8192 - 1) AS page,
    heap_page_items(get_raw_page('t', page)) WHERE lp_flags IN (1, 3)`;

export function recordInterleaving(
  cluster: RealCluster,
  interleaving: Interleaving,
): Promise<Recording> {
  return recordUsualOutcome(() => runSteps(cluster, interleaving));
}

/** Runs the steps. Those that follow an error in its transaction are listed without a result. */
async function runSteps(cluster: RealCluster, interleaving: Interleaving): Promise<Recording> {
  await prepareTables(cluster, interleaving);
  const transactions = groupTransactions(interleaving.steps);
  const failed = new Set<Step[]>();
  const steps: Step[] = [];
  const results: (StepResult | null)[] = [];
  for (const step of cluster.orderSteps(interleaving.steps)) {
    const index = steps.push(step) - 1;
    results.push(null);
    const transaction = transactions.find((each) => each.includes(step))!;
    if (failed.has(transaction)) continue;
    cluster.sessions.get(step.session)!.send(step.sql, (reply) => {
      results[index] = { endedAt: steps.length - 1, ...reply };
      if (reply.error !== null) failed.add(transaction);
    });
    await cluster.awaitSessions();
    if (usesStandby(interleaving)) await cluster.awaitReplay();
  }
  const items = await cluster.primary.readValue<number>(COUNT_ITEMS);
  const live = await cluster.primary.readValue<number>('SELECT count(*)::int FROM t');
  return { ...interleaving, steps, results, live, dead: items - live };
}

async function prepareTables(cluster: RealCluster, interleaving: Interleaving): Promise<void> {
  await cluster.connectSessions(interleaving.steps);
  await cluster.primary.execute(`DROP TABLE IF EXISTS child, t, flushes;
      ${writeSchema(interleaving)}
      INSERT INTO t SELECT n, n FROM generate_series(1, ${interleaving.rows}) AS n`);
  const tables = usesChildren(interleaving) ? 't, child' : 't';
  await cluster.primary.execute(`VACUUM (FREEZE, ANALYZE) ${tables}`);
  if (usesStandby(interleaving)) await cluster.vacuumCatalogs();
}
