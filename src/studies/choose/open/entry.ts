/** Reads which entry of `hardware` a scenario leaves open, and refuses one that is not rented. */

import { managerOf } from '../../../components/managers/catalog.ts';
import { isOnOwnMachines } from '../../../components/wiring/own-prices.ts';
import { hasSetting } from '../../../components/wiring/tuning.ts';
import { entriesAt, valueAt } from '../../../components/wiring/values.ts';
import { cloudOf } from '../../../hardware/presets/region-prices.ts';
import { type Warning, warnIf } from '../../../measure/warnings.ts';
import type { Server } from '../../../scenario/model.ts';
import { machineOf } from '../../../scenario/server-machine.ts';
import type { Run } from '../../../scenario/variants.ts';
import type { OpenEntry } from '../../experiments/hardware.ts';
import { openEntryNames, sizeSectionOf } from '../../review/size-section.ts';
import { CannotStudy } from '../../simulator.ts';
import { listedTypes, refuseClass } from '../instance-types.ts';

/** Returns null if the scenario has no `size.hardware`. Throws `CannotStudy`. */
export function openEntryOf(run: Run): OpenEntry | null {
  const { scenario, values } = run;
  const refusal = (why: string) =>
    new CannotStudy([run.locate({ path: ['size', 'hardware'], why })]);
  const [name, second] = new Set(openEntryNames(values));
  if (name === undefined) return null;
  if (second !== undefined)
    throw refusal('can open only one entry of `hardware`; give the others a machine');

  const all = [...scenario.servers.values()];
  const entryOf = (server: Server) => machineOf(scenario, server.name).name;
  const used = [...new Set(all.map(entryOf))].filter((each) => scenario.hardware.has(each));
  if (!used.includes(name)) {
    const fix = used.length > 0 ? `name one of ${used.join(', ')}` : 'add it to `hardware`';
    throw refusal(`no server has an entry of \`hardware\` named ${name}; ${fix}`);
  }

  const servers = all.filter((each) => entryOf(each) === name);
  const [ownership] = servers.flatMap((each) => ownershipOf(run, each) ?? []);
  if (ownership !== undefined) {
    throw refusal(
      `can choose only a rented machine, but ${ownership}; remove this key, give ` +
        `hardware.${name} its cores, memory, disk and price, and compare machines as variants`,
    );
  }
  const unsized = servers.filter((each) => !statesBuffers(run, each));
  const namesOf = (some: readonly Server[]) => some.map((each) => each.name);
  const isSized = valueAt(values, ['hardware', name, 'disk', 'size']) !== undefined;
  const diskBytes = isSized ? scenario.hardware.get(name)!.volume.sizeBytes : null;
  return { name, servers: namesOf(servers), unsized: namesOf(unsized), diskBytes };
}

/**
 * Returns the service whose classes `size.instances` lists for servers that are in no service;
 * undefined if it lists none. Throws `CannotStudy` if the servers cannot move there.
 */
export function serviceOfListedTypes(run: Run, entry: OpenEntry): string | undefined {
  const types = listedTypes(sizeSectionOf(run.values)?.instances);
  const type = types.find(({ service }) => service);
  if (type === undefined) return undefined;
  const { manager } = managerOf(run.scenario);
  const stranger = types.find(({ service }) => service !== type.service);
  const other = [...run.scenario.servers.keys()].find((name) => !entry.servers.includes(name));
  if (manager && !manager.byHand) refuseClass(run, type, `the servers run under ${manager.name}`);
  if (other) refuseClass(run, type, `${other} is self-managed`);
  if (stranger) refuseClass(run, type, `${stranger.name} is not`);
  return type.service;
}

/** Warns that `subject`, which replaces all hardware, has no use for `size.hardware`. */
export function ignoredOpenEntry({ values }: Run, subject: string): Warning[] {
  return warnIf(
    openEntryNames(values).length > 0,
    { code: 'ignored-key', gap: 'none' },
    `size.hardware is ignored, because ${subject} gives all servers the same machine; to choose ` +
      'that entry alone, use `pgherd compare --as-written`',
  );
}

/** Returns what shows that a server is the user's own; null if it can be rented. */
function ownershipOf({ scenario, values }: Run, { name, zone }: Server): string | null {
  const region = scenario.network.zones.get(zone)?.region ?? zone;
  if (!cloudOf(region)) return `${name} is in ${region}, which is not a cloud's region`;
  const { instance, ownPrice } = machineOf(scenario, name);
  const isOwn = instance === null && (ownPrice !== null || isOnOwnMachines(values));
  return isOwn ? `${name} is priced as your own machine` : null;
}

function statesBuffers({ values }: Run, { name, group }: Server): boolean {
  const own = entriesAt(values, 'servers').filter(([key]) => key === (group ?? name));
  return hasSetting({ ...values, servers: Object.fromEntries(own) }, 'shared_buffers');
}
