/** Moves settings from where `patroni.yml` and a CloudNativePG Cluster keep them. */
import { CLUSTER_NESTED_UNUSED } from '../../ha/cloudnative-pg/settings.ts';
import { PATRONI_CLUSTER_WIDE } from '../../ha/patroni-settings.ts';
import { listed, type Path } from '../problem.ts';
import { patroni } from '../schema/availability.ts';
import { type Expansion, isMap } from './expansion.ts';
import type { PastedSetting } from './pasted.ts';
import { settingsAt } from './settings.ts';

/** Returns the PostgreSQL parameters found there, in rising order of precedence. */
export function liftManagerSettings(expansion: Expansion): PastedSetting[] {
  liftClusterSpec(expansion);
  dropUnusedFields(expansion);
  return [...liftPatroni(expansion), ...takeParameters(expansion, ['cloudnative_pg'])];
}

function takeParameters(expansion: Expansion, section: Path): PastedSetting[] {
  const path = [...section, 'postgresql', 'parameters'];
  if (expansion.get(path) === undefined) return [];
  const settings = settingsAt(expansion, path, 'nested');
  expansion.set(path, undefined);
  return settings;
}

function liftPatroni(expansion: Expansion): PastedSetting[] {
  const dcs = ['patroni', 'bootstrap', 'dcs'];
  const local = takeParameters(expansion, ['patroni']);
  if (!isMap(expansion.get(dcs))) return local;
  const dynamic = takeParameters(expansion, dcs);
  for (const [key] of expansion.entries([...dcs, 'postgresql']))
    liftValid(expansion, dcs, ['postgresql', key]);
  for (const [key] of expansion.entries(dcs))
    if (key !== 'postgresql' && key !== 'bootstrap') liftValid(expansion, dcs, [key]);
  expansion.set(dcs, undefined);
  if (expansion.entries(['patroni', 'bootstrap']).length === 0)
    expansion.set(['patroni', 'bootstrap'], undefined);
  const ignored = local.filter(({ name }) => PATRONI_CLUSTER_WIDE.includes(name));
  if (ignored.length > 0) {
    const names = listed(ignored.map(({ name }) => name));
    const why = `Patroni ignores ${names} here; move to bootstrap.dcs.postgresql.parameters`;
    expansion.warnings.push(ignored[0]!.locate({ path: [], why, atKey: true }));
  }
  return [...dynamic, ...local.filter((setting) => !ignored.includes(setting))];
}

/** Patroni ignores what it cannot use in its dynamic configuration, so that is only a warning. */
function liftValid(expansion: Expansion, dcs: Path, keys: readonly string[]): void {
  const from = [...dcs, ...keys];
  const value = expansion.get(from);
  if (value === null) return;
  const alone = keys.reduceRight((inner: unknown, key) => ({ [key]: inner }), value);
  const issue = patroni.safeParse(alone).error?.issues[0];
  if (issue === undefined) expansion.move(from, ['patroni', ...keys]);
  else {
    const why = issue.code === 'unrecognized_keys' ? 'Patroni has no such setting' : issue.message;
    expansion.warning(from, `is ignored: ${why}`, { atKey: true });
  }
}

function dropUnusedFields(expansion: Expansion): void {
  if (expansion.get(['cloudnative_pg']) === undefined) return;
  const paths = Object.entries(CLUSTER_NESTED_UNUSED)
    .flatMap(([parent, keys]) => keys.map((key) => ['cloudnative_pg', ...parent.split('.'), key]))
    .filter((path) => expansion.get(path) !== undefined);
  if (paths.length === 0) return;
  const names = paths.map((path) => path.slice(1).join('.'));
  const why = `recognized but not modelled: ${listed(names)}`;
  expansion.warning(paths[0]!, why, { what: 'cloudnative_pg', atKey: true });
  for (const path of paths) expansion.set(path, undefined);
}

/** A whole manifest may be pasted: its `spec` is the section, and keys beside it override it. */
function liftClusterSpec(expansion: Expansion): void {
  const section = ['cloudnative_pg'];
  if (!isMap(expansion.get([...section, 'spec']))) return;
  const lift = (keys: Path) => {
    const [from, to] = [
      [...section, 'spec', ...keys],
      [...section, ...keys],
    ];
    if (!isMap(expansion.get(from)) || !isMap(expansion.get(to))) expansion.move(from, to);
    else for (const [key] of expansion.entries(from)) lift([...keys, key]);
  };
  lift([]);
  for (const key of ['apiVersion', 'kind', 'metadata', 'spec', 'status'])
    expansion.set([...section, key], undefined);
}
