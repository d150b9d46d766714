/** Lists the names that bundled scenarios define, which options and metric names can use. */
import { createHash } from 'node:crypto';
import { catalog } from '../../src/components/language.ts';
import { loadScenario } from '../../src/run/load.ts';
import { valueOfTarget } from '../../src/scenario/document/document.ts';
import { metricScope } from '../../src/scenario/resolve/scenario.ts';
import type { Run } from '../../src/scenario/variants.ts';

/** The maps whose keys the author of a scenario chooses, besides the subjects of metrics. */
const SECTIONS = [
  ...['hardware', 'hosts', 'servers', 'logical', 'agents', 'routing', 'dns', 'vip', 'neon'],
  ...['cache', 'pgbouncer', 'odyssey', 'proxysql', 'supervisor.processes'],
  ...['workload.clients', 'workload.transactions', 'workload.statements'],
];

const keysOf = (map: unknown): string[] => (typeof map === 'object' && map ? Object.keys(map) : []);

/** Returns `KIND NAME` for each name of a run, such as `clients app` or `hardware db`. */
function namesOfRun({ scenario, values }: Run): string[] {
  const alerts = scenario.alerts.map(({ name }) => name);
  const subjects = Object.entries(metricScope(scenario, alerts, catalog));
  const written = SECTIONS.map((section) => [
    section.split('.').at(-1),
    keysOf(valueOfTarget({ value: values }, section)),
  ]);
  // Only Postgres can list the tables of a schema, so they are read from its text.
  const schema = JSON.stringify(valueOfTarget({ value: values }, 'workload.schema') ?? '');
  const tables = [...schema.matchAll(/CREATE TABLE (\w+)/gi)].map(([, name]) => name);
  const found = [...subjects, ...written, ['tables', tables]].flatMap(([kind, names]) =>
    [...names].map((name) => `${kind} ${name}`),
  );
  return [...new Set(found)].filter((name) => !name.startsWith('tables pgbench_')).sort();
}

/** The names in each run of a scenario, by each name that `--variant` accepts for the run. */
export type NamesByRun = Map<string, string[]>;

/** Loads a scenario and returns its names. Throws if it is invalid. */
export function namesByRun(text: string): NamesByRun {
  const loaded = loadScenario(text, { plans: () => undefined });
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems[0]));
  return new Map(
    loaded.runs.flatMap((run) => {
      const names = namesOfRun(run);
      return [run.variant, ...(run.aliases ?? [])].map((variant) => [variant, names]);
    }),
  );
}

/** The names that a release added: to all of the runs listed here, and to each of them. */
interface AddedNames {
  readonly all: readonly string[];
  readonly runs: Readonly<Record<string, readonly string[]>>;
}

export interface ReleasedScenario {
  /** The checksum of a released text that has all of these names; null if none is known. */
  readonly checksum: string | null;
  readonly releases: Readonly<Record<string, AddedNames>>;
}

export type ReleasedScenarios = Record<string, ReleasedScenario>;

export function checksumOf(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 12);
}

/** Returns the names of all releases together, in the form that `namesByRun` returns. */
export function releasedByRun(releases: ReleasedScenario['releases']): NamesByRun {
  const byRun: NamesByRun = new Map();
  for (const { all, runs } of Object.values(releases))
    for (const [run, own] of Object.entries(runs))
      byRun.set(run, [...(byRun.get(run) ?? []), ...all, ...own]);
  return byRun;
}

/** Returns the released names that are not in the same runs now, with the run that lacks each. */
export function missingNames(released: NamesByRun, now: NamesByRun): string[] {
  return [...released].flatMap(([run, former]) => {
    const names = now.get(run);
    if (names === undefined) return [`variants ${run}`];
    return former.filter((name) => !names.includes(name)).map((name) => `${name} in ${run}`);
  });
}

/** Returns a scenario's entry with the new runs and names of `text` under `release`. */
export function withScenario(
  entry: ReleasedScenario | undefined,
  release: string,
  text: string,
): ReleasedScenario {
  const found = namesByRun(text);
  const releases = { ...entry?.releases };
  const known = releasedByRun(releases);
  const checksum = missingNames(known, found).length === 0 ? checksumOf(text) : null;

  // A release can be recorded twice, as a candidate and when it ships.
  const added = releasedByRun(release in releases ? { [release]: releases[release] } : {});
  for (const [run, names] of found) {
    const fresh = names.filter((name) => !known.get(run)?.includes(name));
    if (fresh.length > 0 || !known.has(run)) added.set(run, [...(added.get(run) ?? []), ...fresh]);
  }
  if (added.size > 0) releases[release] = factored(added);
  return { checksum, releases };
}

/** Lists the names that all runs share only once. */
function factored(byRun: NamesByRun): AddedNames {
  const runs = [...byRun];
  const all = runs[0][1].filter((name) => runs.every(([, names]) => names.includes(name)));
  const own = runs.map(([run, names]) => [run, names.filter((name) => !all.includes(name)).sort()]);
  return { all: all.sort(), runs: Object.fromEntries(own) };
}

/** Returns the JSON text of the list, with one scenario a line. */
export function scenarioListText(scenarios: ReleasedScenarios): string {
  const lines = Object.keys(scenarios)
    .sort()
    .map((name) => `  ${JSON.stringify(name)}: ${JSON.stringify(scenarios[name])}`);
  return `{\n${lines.join(',\n')}\n}\n`;
}
