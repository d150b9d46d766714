/**
 * Finds the planner settings that could give a server other plans than the simulated ones. Plans
 * are made once, with the first primary's settings. Statements on pgbench's tables that need no
 * planner run as they do under the defaults.
 */

import { PAGE_BYTES } from '../../hardware/sizes.ts';
import { defaultSettings, type PostgresSettings } from '../../postgres/guc/settings.ts';
import { nodesOf, type PlanNode } from '../../sql/compile/plan.ts';
import type { PlanAnswer } from '../../sql/compile/request.ts';
import type { Parsed } from '../../sql/script/parse.ts';
import { PLAN_CACHE_MODE, PLANNER_SETTINGS } from '../../sql/script/planner-settings.ts';
import { declaring, gapWhen } from '../../unmodelled/effects.ts';
import type { Catalog } from '../catalog.ts';
import type { Scenario, Server } from '../model.ts';
import { pathText, type WarningFinding } from '../problem.ts';
import { explainedStatements } from '../resolve/workload/plans.ts';
import type { ScenarioFile } from '../schema/root.ts';
import type { ClientGroup } from '../workload-model.ts';
import { settingPath } from './setting-path.ts';

/** The planner does not read max_parallel_workers, and each server applies its own. */
const NAMES = [...PLANNER_SETTINGS, PLAN_CACHE_MODE].filter(
  (name) => name !== 'max_parallel_workers',
);

/** The statements of one transaction, by what can change their plans. */
interface Work {
  /** Whether Postgres planned them. */
  readonly isPlanned: boolean;
  /** `lookup`: by a unique key, or in a tiny table. `scan`: a whole table that no index helps. */
  readonly kind: 'lookup' | 'scan' | 'other';
  /** The node types of the plans; null if routines run further plans. */
  readonly nodes: readonly string[] | null;
}

const JOINS = /Join|Nested Loop/;

/** The settings that act only on plans with certain nodes, whichever value they have. */
const NEEDS_NODE: readonly (readonly [settings: RegExp, nodes: RegExp])[] = [
  [/^(geqo|\w+_collapse_limit|enable_(hashjoin|mergejoin|nestloop|memoize|parallel_hash)$)/, JOINS],
  [/^enable_(partitionwise_\w+|\w+_append)$/, /Append/],
  [/^recursive_/, /Recursive/],
];

/** The nodes that each switch forbids. Turning it off changes no plan that has none of them. */
const FORBIDS: Readonly<Record<string, RegExp>> = {
  enable_bitmapscan: /Bitmap/,
  enable_gathermerge: /Gather Merge/,
  enable_hashagg: /Aggregate|SetOp/,
  enable_hashjoin: /Hash Join/,
  enable_incremental_sort: /Incremental Sort/,
  enable_indexonlyscan: /Index Only Scan/,
  enable_indexscan: /^Index/,
  enable_material: /Materialize/,
  enable_memoize: /Memoize/,
  enable_mergejoin: /Merge Join/,
  enable_nestloop: /Nested Loop/,
  enable_seqscan: /Seq Scan/,
  enable_sort: /^Sort/,
  enable_tidscan: /Tid/,
};

/** A table of up to this many pages is read about as fast with an index as without. */
const TINY_PAGES = 16;
/** The rows in a page of pgbench_accounts. */
const ROWS_PER_PAGE = 61;
/** The operators that the planner charges for descending three levels (selfuncs.c). */
const DESCENT_OPERATORS = 170;

export function plannerSettingWarnings(
  scenario: Scenario,
  file: ScenarioFile,
  catalog: Catalog,
  scripts: ReadonlyMap<string, Parsed>,
): WarningFinding[] {
  const servers = [...scenario.servers.values()];
  const first = servers.find(({ standbyOf }) => standbyOf === null)!;
  const { schema, clients } = scenario.workload;
  const usedFor = (server: Server, isPlanned: boolean): PostgresSettings =>
    isPlanned ? first.settings : defaultSettings(server.version);
  const differing = (server: Server, isPlanned: boolean): string[] => {
    const used = usedFor(server, isPlanned);
    return NAMES.filter((name) => (server.settings[name] ?? used[name]) !== used[name]);
  };
  const suspects = servers.filter(
    (each) => differing(each, true).length + (schema === null ? differing(each, false).length : 0),
  );
  if (suspects.length === 0) return [];

  const works = worksOf(scenario, scripts);
  const found = new Map<string, WarningFinding>();
  for (const group of clients.values()) {
    const queried = catalog.serversBehind(scenario, group.connect);
    const own = group.run.flatMap(({ transaction }) => works.get(transaction) ?? []);
    for (const server of suspects) {
      const isQueried = queried.includes(server.name);
      const follows = group.connect.kind !== 'server' && queried.includes(server.primary);
      if (!isQueried && !follows) continue;
      for (const work of own)
        for (const name of differing(server, work.isPlanned)) {
          if (!canChange(work, group, name, server.settings)) continue;
          const path = settingPath(file, name, server, ...(work.isPlanned ? [first] : []));
          if (!isQueried && found.has(pathText(path))) continue;
          found.set(pathText(path), {
            code: 'model-limit',
            ...declaring(isQueried ? { gap: 'plan' } : gapWhen('plan', 'promotions')),
            path,
            atKey: true,
            why: work.isPlanned
              ? `differs between ${server.name} and ${first.name}, but all servers run the plans ` +
                `of ${first.name}; give both the same value`
              : "could change the plans on pgbench's tables, which are fixed; to have them " +
                'planned, define the tables in workload.schema',
          });
        }
    }
  }
  return [...found.values()];
}

/** Whether a server's value of a setting, which the plans were not made with, can change them. */
function canChange(
  { kind, nodes, isPlanned }: Work,
  { protocol }: ClientGroup,
  name: string,
  settings: PostgresSettings,
): boolean {
  const value = settings[name];
  if (nodes === null) return true;
  if (name === PLAN_CACHE_MODE)
    return isPlanned
      ? protocol !== 'simple'
      : protocol === 'prepared' && value === 'force_custom_plan';
  const has = (pattern: RegExp): boolean => nodes.some((node) => pattern.test(node));
  if (value === false && name in FORBIDS) return has(FORBIDS[name]!);
  if (kind === 'lookup') return upsetsLookups(name, settings);
  // Only the workers of a scan can change. `statements.ts` warns of those of a fixed aggregate.
  if (kind === 'scan')
    return isPlanned ? /parallel|_cost$/.test(name) : name === 'parallel_tuple_cost';
  return NEEDS_NODE.every(([names, needed]) => !names.test(name) || has(needed));
}

/** Whether a cost setting helps to make a scan or a parallel plan cheaper than a lookup. */
function upsetsLookups(name: string, settings: PostgresSettings): boolean {
  const of = (each: string): number => Number(settings[each]);
  if (/^(min_)?parallel_/.test(name))
    return of('parallel_setup_cost') < 1 && of('min_parallel_index_scan_size') <= PAGE_BYTES;
  if (!/^(cpu_\w+|\w+_page)_cost$/.test(name)) return false;
  const operator = of('cpu_operator_cost');
  const row = of('cpu_tuple_cost') + operator;
  const entry = of('cpu_index_tuple_cost') + DESCENT_OPERATORS * operator;
  const lookup = 2 * of('random_page_cost') + entry + row;
  return lookup >= TINY_PAGES * (of('seq_page_cost') + ROWS_PER_PAGE * row);
}

/** Returns the work of each transaction. */
function worksOf(scenario: Scenario, scripts: ReadonlyMap<string, Parsed>): Map<string, Work[]> {
  const { plans, clients } = scenario.workload;
  const planned = Map.groupBy(explainedStatements(scenario), ({ transaction }) => transaction);
  const lookup: Work = { isPlanned: false, kind: 'lookup', nodes: ['Index Scan'] };
  const scan: Work = { isPlanned: false, kind: 'scan', nodes: ['Seq Scan'] };
  const worksIn = (name: string): Work[] => {
    const statements = planned.get(name);
    if (statements) return statements.flatMap((each) => plannedWork(each, plans!));
    const parsed = scripts.get(name);
    if (parsed === undefined) return [lookup]; // one of pgbench's own scripts
    return (parsed.ok ? parsed.program.commands : []).flatMap((command) => {
      if (command.kind !== 'statement') return [];
      const { kind } = command.template.rows;
      return kind === 'all' ? scan : ['one', 'range', 'list'].includes(kind) ? lookup : [];
    });
  };
  const names = [...clients.values()].flatMap(({ run }) => run);
  return new Map(names.map(({ transaction }) => [transaction, worksIn(transaction)]));
}

function plannedWork(statement: PlanAnswer['statements'][number], plans: PlanAnswer): Work[] {
  const { generic, custom, effects } = statement;
  if (generic === undefined) return [];
  const all = [generic, ...custom].flatMap(nodesOf);
  const isScan = [generic, ...custom].every((plan) => isPlainScan(plan, plans));
  const kind = all.every((node) => isLookup(node, plans)) ? 'lookup' : isScan ? 'scan' : 'other';
  return [{ isPlanned: true, kind, nodes: effects ? null : all.map((node) => node['Node Type']) }];
}

/** Whether a node reads no table, a tiny one, or one row by all columns of a unique index. */
function isLookup(node: PlanNode, { catalog }: PlanAnswer): boolean {
  const { 'Node Type': type, 'Index Name': name, 'Index Cond': condition = '' } = node;
  if (['Result', 'Values Scan', 'ModifyTable', 'LockRows', 'Limit'].includes(type)) return true;
  if (type === 'Seq Scan') return node['Total Cost'] <= 2 * TINY_PAGES;
  const index = catalog.tables.flatMap(({ indexes }) => indexes).find((each) => each.name === name);
  const equalities = condition.match(/ = (?!ANY)/g)?.length ?? 0;
  return index?.unique === true && equalities >= index.columns.length;
}

/** Whether a plan reads one table and at most sorts or totals it, by columns without an index. */
function isPlainScan(plan: PlanNode, { catalog }: PlanAnswer): boolean {
  const nodes = nodesOf(plan);
  const scan = nodes.at(-1)!;
  const isPlain = ({ 'Node Type': type, Strategy: strategy, Plans: inputs }: PlanNode): boolean =>
    inputs?.length === 1 && (strategy === 'Plain' || /^(Sort|Limit|Result|Gather.*)$/.test(type));
  if (scan['Node Type'] !== 'Seq Scan' || !nodes.slice(0, -1).every(isPlain)) return false;
  const words = `${scan.Filter ?? ''} ${nodes.flatMap((node) => node['Sort Key'] ?? [])}`.split(
    /\W+/,
  );
  return catalog.tables
    .filter(({ name }) => name === scan['Relation Name'])
    .flatMap(({ indexes }) => indexes)
    .every(({ definition }) => {
      const first = /USING \w+ \((\w+)/.exec(definition)?.[1];
      return first !== undefined && !words.includes(first);
    });
}
