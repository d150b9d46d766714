/** Builds the DCS that the Patroni agents use. */
import { behaviourOf } from '../../ha/patroni/versions.ts';
import { storeKind } from '../../ha/stores/catalog.ts';
import type { Store, StoreGround } from '../../ha/stores/store.ts';
import type { Host } from '../../hardware/host.ts';
import type { Scenario } from '../model.ts';

/** The inputs of a DCS that do not come from the scenario. */
type Surroundings = Pick<StoreGround<object>, 'network' | 'events' | 'cluster' | 'indexOf'>;

export function buildStore(
  surroundings: Surroundings,
  scenario: Scenario,
  hosts: ReadonlyMap<string, Host>,
): Store {
  const { name, version, settings, members } = scenario.store!;
  const patroni = scenario.patroni!;
  return storeKind(name).build({
    ...surroundings,
    version,
    settings,
    patroni: patroni.settings,
    behaviour: behaviourOf(patroni.version),
    members: members.map((member) => ({ name: member.name, host: hosts.get(member.host)! })),
  });
}
