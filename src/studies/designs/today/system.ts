/** Reads today's service and protection from `--service`, or else from the user's scenario. */

import { failuresOf, remainsAfter } from '../../../components/failures/catalog.ts';
import { managerOf } from '../../../components/managers/catalog.ts';
import {
  ADDITIONS as ALL_ADDITIONS,
  autoscales,
  hostingOf,
  rulesIn,
} from '../../../components/wiring/catalog.ts';
import { remoteBackup, remoteReplica } from '../../../components/wiring/remote.ts';
import type { Addition, Hosting, RemoteCopy } from '../../../components/wiring/rules.ts';
import type { Current } from '../../choose/current.ts';
import { regionsOf } from '../../failover/region-loss.ts';
import { type Named, nameWith, withCopy } from '../candidates.ts';
import { partsOf } from '../choice/entries.ts';
import type { DesignOptions } from '../options.ts';
import type { Protection } from '../recommendation.ts';

export interface StatedSystem {
  readonly hosting: Hosting;
  /** Absent for a named design, whose own figures tell. */
  readonly protection?: Protection;
  /** What it keeps in a second region, if anything. */
  readonly copy: RemoteCopy | undefined;
  /** The other additions that `--service` names, such as replicas or a pooler. */
  readonly additions?: readonly Addition[];
  readonly hasKubernetes: boolean;
}

const ADDITIONS = { replica: remoteReplica, backup: remoteBackup };

/** Returns undefined if the question states no system. With `--designs`, a scenario states none. */
export function statedSystem(
  current: Current,
  { statedService, service, designs }: DesignOptions,
): StatedSystem | undefined {
  if (statedService !== undefined) {
    const { design, additions } = partsOf(statedService, false, undefined);
    const copy = (['replica', 'backup'] as const).find((key) => additions.includes(ADDITIONS[key]));
    return {
      hosting: design.hosting,
      copy,
      additions: additions.filter((each) => !copy || each !== ADDITIONS[copy]),
      hasKubernetes: design.needsKubernetes === true,
    };
  }
  // The name of today's server can imply another service than the scenario's.
  const implied = service && partsOf(service, false, undefined).design.hosting.kind;
  if (designs?.length || (implied && implied !== current.storage)) return undefined;
  return systemIn(current);
}

/** Servers without a service or an HA manager may be anything, so they state no system. */
function systemIn({
  run: { scenario, values },
  storage,
  manager,
}: Current): StatedSystem | undefined {
  const isManaged = storage !== 'local';
  if (!isManaged && manager === null) return undefined;
  const host = failuresOf(scenario, values).find(
    ({ kind, stopsPrimary }) => kind === 'host' && stopsPrimary,
  );
  if (host === undefined) return undefined;
  const { isReplaced, standby } = remainsAfter(scenario, host);
  const promotes = isManaged || (standby !== null && !managerOf(scenario).manager?.byHand);
  const backup = [...scenario.backups.values()].some(({ copyTo }) => copyTo) ? 'backup' : undefined;
  const spansRegions = regionsOf(scenario).length > 1;
  return {
    hosting: hostingOf(storage),
    protection: {
      failsOver: !isReplaced && promotes,
      isLossless: isManaged || standby?.isSynchronous === true,
      spansRegions,
      autoscales: autoscales(values),
    },
    copy: spansRegions ? 'replica' : backup,
    hasKubernetes: rulesIn(values).some(({ designs }) =>
      designs?.some((each) => each.needsKubernetes),
    ),
  };
}

/** Gives a design today's additions, except replicas or backups that it cannot have. */
export function withTodaysAdditions(named: Named, stated: StatedSystem | undefined): Named {
  const { design, additions: own } = named.parts;
  const added = (stated?.additions ?? []).filter(
    (each) =>
      !(each.addsServers && design.shards) &&
      !(each.name === 'backup' && !design.hosting.isSelfManaged),
  );
  const additions = ALL_ADDITIONS.flatMap((addition) => {
    const found = [...own, ...added].filter((each) => each === addition);
    return addition.addsServers ? found : found.slice(0, 1);
  });
  return added.length > 0
    ? { name: nameWith(named.name, added), parts: { design, additions } }
    : named;
}

/** Whether a design's name has all of today's additions. A remote replica covers a backup. */
export function hasTodaysAdditions(name: string, stated: StatedSystem | undefined): boolean {
  if (!stated?.additions) return true;
  const { additions, copy } = stated;
  const countOf = (addition: Addition) => name.split('+').filter((n) => n === addition.name).length;
  const hasCopy = !copy || countOf(ADDITIONS[copy]) + countOf(remoteReplica) > 0;
  return (
    hasCopy &&
    additions.every((each) => countOf(each) >= additions.filter((a) => a === each).length)
  );
}

/** Returns the designs of today's service with today's copy in a second region, if it has one. */
export function withTodaysCopy(all: readonly Named[], stated: StatedSystem | undefined): Named[] {
  const copy = stated?.copy && ADDITIONS[stated.copy];
  if (!copy) return [];
  const extended = all
    .filter(({ parts: { design } }) => design.hosting.kind === stated.hosting.kind)
    .filter(({ parts: { design, additions } }) => !design.sites && !additions.includes(copy));
  return extended.map((each) => withCopy(each, copy));
}
