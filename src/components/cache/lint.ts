/** Warns about the statements and keys that a cache ignores. */

import {
  changedKeys,
  changesExistingRows,
  readsTables,
  unsharded,
  whyUncacheable,
} from '../../caching/keys.ts';
import type { Declared } from '../../measure/uncertainty/gaps.ts';
import type { Scenario } from '../../scenario/model.ts';
import type { Finding, WarningFinding } from '../../scenario/problem.ts';
import type { ScenarioFile } from '../../scenario/schema/root.ts';
import { buildScripts, readScripts, tablesOf } from '../../scenario/scripts.ts';
import type { Script } from '../../workload/script.ts';
import { trialStatements } from '../../workload/trial-statements.ts';
import { workersOf } from './build.ts';
import { writablePrimaries } from './primaries.ts';
import { resultNotes } from './result-lint.ts';
import type { CacheSpec } from './section.ts';
import { cacheOf, holds } from './users.ts';

const isPlanned = ({ workload }: Scenario) => workload.schema === null || workload.plans !== null;

function tablesIn(scenario: Scenario) {
  return tablesOf(scenario, [...scenario.servers.values()][0]!);
}

export function refusals(scenario: Scenario): Finding[] {
  return [...scenario.caches.values()].flatMap((spec) => {
    const findings: Finding[] = [];
    if (workersOf(spec).length > 0 && spec.connect.kind === 'routing') {
      const why = 'must be a server, a proxy or a pooler, not a route of the application';
      findings.push({ path: ['cache', spec.name, 'connect'], why });
    }
    findings.push(...resultRefusals(scenario, spec));
    if (spec.tables === null || !isPlanned(scenario)) return findings;
    const names = new Set(tablesIn(scenario).flatMap(({ name, parent }) => [name, parent ?? name]));
    for (const table of spec.tables.filter((each) => !names.has(each))) {
      const why = `${table} is not a table; expected one of ${[...names].slice(0, 8).join(', ')}`;
      findings.push({ path: ['cache', spec.name, 'tables'], why });
    }
    return findings;
  });
}

function resultRefusals(scenario: Scenario, { name, settings, stated }: CacheSpec): Finding[] {
  const results = stated?.transactions ?? settings.results;
  if (results.length === 0) return [];
  const path = ['cache', name, 'transactions'];
  const known = [...scenario.workload.transactions.keys()];
  const scripts = isPlanned(scenario) ? buildScripts(scenario) : new Map<string, Script>();
  return results.flatMap((each) => {
    if (!known.includes(each))
      return { path, why: `${each} is not a transaction; expected one of ${known.join(', ')}` };
    const why = `${each} writes, so a cache cannot answer it; list only transactions that read`;
    return scripts.get(each)?.writes ? { path, why } : [];
  });
}

export function lint(scenario: Scenario, file: ScenarioFile): WarningFinding[] {
  if (scenario.caches.size === 0) return [];
  const scripts = isPlanned(scenario) ? buildScripts(scenario) : new Map<string, Script>();
  const parsed = readScripts(scenario);
  const groups = [...scenario.workload.clients.values()];
  const runnable = (name: string) =>
    parsed.get(name)?.ok === false ? undefined : scripts.get(name);
  const statementsOf = (name: string) => {
    const script = runnable(name);
    return script ? Array.from(trialStatements(script), ({ statement }) => statement) : [];
  };
  return [...scenario.caches.values()].flatMap((spec) => {
    const path = ['cache', spec.name];
    const users = groups.filter((group) => cacheOf(scenario, group) === spec);
    const used = new Set(users.flatMap(({ run }) => run.map(({ transaction }) => transaction)));
    const { results } = spec.settings;
    const notes = [...used].flatMap((name) => {
      const script = runnable(name);
      if (script === undefined || spec.stated !== null) return [];
      const found = results.includes(name)
        ? [...resultNotes(scenario, spec, name, tablesIn(scenario), statementsOf)].map(
            (why) => [why, 'none'] as const,
          )
        : omissions(scenario, spec, script);
      return [...found].map(
        ([why, gap]): WarningFinding => ({
          code: 'model-limit',
          gap,
          path,
          why: `transaction ${name}: ${why}`,
          atKey: true,
        }),
      );
    });
    const warn = (applies: unknown, code: WarningFinding['code'], why: string): WarningFinding[] =>
      applies ? [{ code, gap: 'none', path, why, atKey: true }] : [];
    const rereads = users.some(({ reread }) => reread > 0);
    const isIdle =
      file.cache?.[spec.name]?.flush_interval && spec.settings.pattern !== 'write-behind';
    const notifies = spec.settings.invalidate === 'notify';
    const flushes = spec.settings.pattern === 'write-behind';
    const listensEverywhere = notifies && writablePrimaries(scenario).length > 0;
    const flushedTo = flushes && spec.connect.kind === 'server' ? spec.connect.server : null;
    const flushedCluster = scenario.servers.get(flushedTo ?? '')?.primary ?? '';
    const shardServers = scenario.shards?.nodes ?? scenario.citus?.workers ?? [];
    return [
      ...warn(
        listensEverywhere && !flushes && file.cache?.[spec.name]?.connect,
        'ignored-key',
        '`connect` has no effect, because the listener connects to every primary',
      ),
      ...warn(
        notifies && (scenario.citus || scenario.shards?.commit === 'two-phase'),
        'likely-mistake',
        'Postgres cannot prepare a transaction that has run NOTIFY, so one that changes cached ' +
          'rows and commits in two phases fails with 0A000; use invalidate: on-write',
      ),
      ...warn(
        shardServers.includes(flushedCluster),
        'likely-mistake',
        `its flusher sends the writes of all shards to ${flushedTo}; set connect to ` +
          (scenario.citus?.coordinator ?? 'shards.router'),
      ),
      ...notes,
      ...(spec.stated ? statedNotes(spec, file) : []),
      ...warn(!users.length, 'ignored-key', 'no client group uses it; list one under `clients`'),
      ...warn(
        rereads,
        'model-limit',
        '`reread` bypasses the cache; cache.stale_reads counts the stale hits',
      ),
      ...warn(isIdle, 'ignored-key', 'flush_interval has no effect without pattern: write-behind'),
    ];
  });
}

/** Says what a stated hit ratio leaves out, since no key is followed. */
function statedNotes({ name }: CacheSpec, file: ScenarioFile): WarningFinding[] {
  const idle = (['memory', 'single_flight'] as const).filter((key) => file.cache?.[name]?.[key]);
  return [
    {
      code: 'model-limit',
      gap: 'staleness',
      path: ['cache', name],
      why: 'its hits are drawn by `hit_ratio`, so stale hits are not counted',
      atKey: true,
    },
    ...idle.map(
      (key): WarningFinding => ({
        code: 'ignored-key',
        gap: 'none',
        path: ['cache', name, key],
        why: 'has no effect, because `hit_ratio` decides the hits',
        atKey: true,
      }),
    ),
  ];
}

/** Returns what the cache leaves to Postgres in a script, as sentences with their gaps. */
function omissions(scenario: Scenario, spec: CacheSpec, script: Script): Map<string, Declared> {
  const tables = tablesIn(scenario);
  const { pattern, invalidate } = spec.settings;
  const found = new Map<string, Declared>();
  for (const { statement: routed, inBlock, isBatched } of trialStatements(script)) {
    const statement = unsharded(routed);
    const { relation, verb } = statement;
    const table = relation && tables[relation.index];
    if (table && !holds(spec, table)) continue;
    const subject = `${verb.toUpperCase()}${table ? ` on ${table.parent ?? table.name}` : ''}`;
    const why = isBatched ? 'is part of a pipeline' : whyUncacheable(statement, inBlock);
    const remedy = script.writes ? '' : '; list it under `transactions` to cache its result';
    if (readsTables(statement) && why)
      found.set(`${subject} is not cached because it ${why}${remedy}`, 'none');
    if (!changesExistingRows(statement)) continue;
    if (pattern === 'write-behind' && verb === 'update' && why) {
      found.set(`${subject} goes straight to Postgres because it ${why}`, 'none');
    }
    if (changedKeys(statement) !== null) continue;
    if (routed.route?.kind === 'values' || routed.route?.kind === 'all') {
      found.set(
        `${subject} names no keys of a sharded table, so it invalidates nothing and ` +
          'cache.stale_reads does not count the entries that it outdates',
        'staleness',
      );
    } else if (invalidate !== 'notify' && invalidate !== 'none') {
      found.set(
        `${subject} invalidates nothing because it names no keys; use invalidate: notify`,
        'none',
      );
    }
  }
  return found;
}
