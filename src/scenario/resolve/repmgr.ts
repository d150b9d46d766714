import { REPMGR_FACTS, REPMGR_UNUSED, type RepmgrSettings } from '../../ha/repmgr/settings.ts';
import type { RepmgrNodeSettings, RepmgrSpec } from '../ha-manager-model.ts';
import type { ScenarioFile } from '../schema/root.ts';
import { warnUnused, withDefaults } from './availability.ts';
import { unknownName } from './context.ts';
import type { Ground } from './ha-managers.ts';

const WITNESS = 'witness';
/** priority and location in repmgr.conf. */
const DEFAULTS: RepmgrNodeSettings = { priority: 100, location: 'default' };

/** Hints for per-node repmgr.conf settings, since the scenario has one section for all nodes. */
const ELSEWHERE = {
  priority: 'has no effect here; set repmgr.nodes.NAME.priority',
  location: 'has no effect here; set repmgr.nodes.NAME.location',
};

/** Resolves repmgr. The optional witness gets a dedicated host unless it names one. */
export function resolveRepmgr(
  { context, servers, hosts }: Ground,
  given: NonNullable<ScenarioFile['repmgr']>,
): RepmgrSpec {
  const path = ['repmgr'];
  warnUnused(context, path, given, REPMGR_UNUSED, ELSEWHERE);
  const witness = given.witness && hosts.place([...path, WITNESS], given.witness, WITNESS).name;
  const names = witness === undefined ? [...servers.keys()] : [...servers.keys(), WITNESS];
  for (const name of Object.keys(given.nodes ?? {})) {
    const at = [...path, 'nodes', name];
    if (!names.includes(name)) unknownName(context, at, name, 'a node', names);
  }
  const nodes = names.map((name): [string, RepmgrNodeSettings] => {
    const { priority, location } = given.nodes?.[name] ?? {};
    return [
      name,
      { priority: priority ?? DEFAULTS.priority, location: location ?? DEFAULTS.location },
    ];
  });
  const settings = withDefaults<RepmgrSettings>(REPMGR_FACTS, given);
  return {
    ...{ kind: 'repmgr', agent: 'repmgrd', switchesOver: true, witness: witness ?? null },
    ...{ settings, nodes: new Map(nodes) },
  };
}
