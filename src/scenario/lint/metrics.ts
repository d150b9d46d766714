/** Warns of checks on metrics that have a valid name but get no value in a run. */

import { familyOf, knownMetric } from '../../measure/catalog.ts';
import { ALL_STATES } from '../../measure/metrics/clients/errors.ts';
import { readFamily } from '../../measure/metrics/clients/reads.ts';
import { startupFamily } from '../../measure/metrics/replication/startup.ts';
import { waitEventName, waitFamily } from '../../measure/metrics/server/waits.ts';
import { shardingFamily } from '../../measure/metrics/sharding/sharding.ts';
import { quotedName } from '../../measure/names.ts';
import { resolveMetric } from '../../measure/resolve.ts';
import { WAIT_EVENTS } from '../../postgres/waits.ts';
import type { Catalog } from '../catalog.ts';
import { type Comparison, metricsOf, splitReference } from '../checks/expression.ts';
import type { Scenario } from '../model.ts';
import type { Path, WarningFinding } from '../problem.ts';
import { nearest } from '../suggest.ts';
import type { TransactionSpec } from '../workload-model.ts';

/** Returns why a scenario does not measure a metric, or null if the rule sees no obstacle. */
type Rule = (name: string, scenario: Scenario, catalog: Catalog) => string | null;

/**
 * Returns a warning for each unmeasured metric in `comparisons`, which are listed at `path`.
 * `scenarioOf` gets the variant that a metric's prefix names, or null if it has no prefix.
 */
export function unmeasuredMetrics(
  scenarioOf: (variant: string | null) => Scenario,
  path: Path,
  comparisons: readonly Comparison[],
  catalog: Catalog,
): WarningFinding[] {
  return comparisons.flatMap((comparison, i) =>
    metricsOf(comparison).flatMap(({ name, offset }) => {
      const { variant, metric } = splitReference(name);
      const scenario = scenarioOf(variant);
      const reason = RULES.reduce<string | null>(
        (why, rule) => why ?? rule(metric, scenario, catalog),
        null,
      );
      if (reason === null) return [];
      const where = variant ? quotedName(variant) : 'this scenario';
      const why = `is not measured in ${where}: ${reason}`;
      return [{ code: 'unmeasured-metric', path: [...path, i], what: `"${name}"`, why, offset }];
    }),
  );
}

const notImplemented: Rule = (name) => {
  if (knownMetric(name)) return null;
  const other = [name.replace(/\.\w+$/, ''), `${name}.max`].find((each) => knownMetric(each));
  return other ? `use ${other}` : 'no run reports it; `pgherd metrics` lists those that exist';
};

const neverStandby: Rule = (name, scenario, catalog) => {
  const { servers, faults } = scenario;
  const { scope, subject, concern } = resolveMetric(name) ?? {};
  const isOfStandby =
    scope === 'servers' && (concern === 'lag' || familyOf(name) === startupFamily);
  const server = isOfStandby && servers.get(subject ?? '');
  if (!server || server.standbyOf !== null) return null;
  const standby = [...servers.values()].find(({ standbyOf }) => standbyOf === server.name);
  if (!standby) return `${server.name} is a primary without standbys`;
  const mayRejoin = faults.length > (catalog.hasManager(scenario) ? 0 : 1);
  if (mayRejoin) return null;
  return `${server.name} is the primary; name a standby, such as ${standby.name}`;
};

const noManager: Rule = (name, scenario, catalog) => {
  const { concern, statistic, quantity } = resolveMetric(name) ?? {};
  const isPhase = concern === 'failover' && statistic !== null && statistic !== 'count';
  return (isPhase || quantity === 'leader_key.age') && !catalog.hasManager(scenario)
    ? 'it has no HA manager; outage.write measures the downtime of a manual failover'
    : null;
};

const noRereads: Rule = (name, { workload }) =>
  familyOf(name) === readFamily && ![...workload.clients.values()].some(({ reread }) => reread > 0)
    ? 'no client group has `reread`'
    : null;

const noPrice: Rule = (name, scenario, catalog) => {
  if (!['cost.monthly', 'cost.instances', 'cost.per_million_transactions'].includes(name))
    return null;
  const unpriced = [...scenario.servers.values()].find((each) => !catalog.hasPrice(scenario, each));
  return unpriced ? `the hardware of ${unpriced.name} has no known price` : null;
};

const noSuchTransactions: Rule = (name, { workload }) => {
  const metric = resolveMetric(name);
  if (!metric || !['latency', 'downtime', 'availability'].includes(metric.concern)) return null;
  const { scope, subject, operation: kind } = metric;
  if (scope === 'transactions' && !workload.transactions.has(subject!)) return null;
  const groups = [...workload.clients.values()].filter(
    (group) => scope !== 'clients' || group.name === subject,
  );
  const run = groups
    .flatMap((group) => group.run.map(({ transaction }) => transaction))
    .filter((each) => scope !== 'transactions' || each === subject);
  if (run.length === 0 && scope === 'transactions') return `no client group runs ${subject}`;
  if (kind === null) return null;
  if (kind === 'read' && scope !== 'transactions' && groups.some(({ reread }) => reread > 0))
    return null;
  const other = kind === 'read' ? 'write' : 'read';
  const kinds = run.map((each) => kindOf(workload.transactions.get(each)));
  if (!kinds.every((each) => each === other)) return null;
  const covered = kind === 'read' ? 'read-only' : 'writing';
  return `it covers only ${covered} transactions, and none is run`;
};

/** Whether a transaction reads or writes; null if that depends on its plans. */
function kindOf(spec: TransactionSpec | undefined): 'read' | 'write' | null {
  if (spec === undefined) return null;
  if (spec.kind === 'builtin') return spec.builtin === 'select-only' ? 'read' : 'write';
  if (spec.readOnly) return 'read';
  return /(^|;)[^\S\r\n\u2028\u2029]*(insert|update|delete|merge)\b/im.test(spec.script)
    ? 'write'
    : null;
}

const noSuchWait: Rule = (name, { postgresVersion }) => {
  if (familyOf(name) !== waitFamily) return null;
  const names = WAIT_EVENTS.map((event) => `waits.${waitEventName(event, postgresVersion)}`);
  if (names.includes(name)) return null;
  const near = nearest(name, names);
  const hint = near === undefined ? '' : `; the nearest is ${near}`;
  return `no such wait event is simulated for PostgreSQL ${postgresVersion}${hint}`;
};

const noSuchError: Rule = (name) => {
  const state = resolveMetric(name)?.placeholders['sqlstate'];
  if (state === undefined || ALL_STATES.includes(state)) return null;
  return `no simulated error has the SQLSTATE ${state}`;
};

function notSharded(metric: string, { workload }: Scenario): string | null {
  const needsShards = familyOf(metric) === shardingFamily;
  return needsShards && !workload.layout ? 'the scenario has no sharded database' : null;
}

const RULES: readonly Rule[] = [
  notImplemented,
  neverStandby,
  noManager,
  noRereads,
  noPrice,
  noSuchTransactions,
  notSharded,
  (name, scenario, catalog) => catalog.whyUnmeasured(name, scenario),
  noSuchWait,
  noSuchError,
];
