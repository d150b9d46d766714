/** Separated storage as a component: passes each step of the pipeline on to the volumes' kinds. */
import { storageFamily } from '../../measure/metrics/server/storage.ts';
import type { Resolving } from '../../scenario/catalog.ts';
import type { Server } from '../../scenario/model.ts';
import type { Path } from '../../scenario/problem.ts';
import type { Built, Component, Site } from '../component.ts';
import { kindOf, STORAGE_KINDS, storageKind } from './catalog.ts';
import type { Volume } from './kind.ts';
import { usageOf } from './usage.ts';

export interface StorageFields {
  /** The separated storage of each cluster that has it, by the name of its first primary. */
  readonly volumes: ReadonlyMap<string, Volume>;
}

export const storage: Component<Record<never, never>, StorageFields> = {
  sections: {},
  views: STORAGE_KINDS.flatMap(({ views = [] }) => views),
  resolve(resolving) {
    const primaries = [...resolving.servers.servers.values()].filter(
      ({ name, primary, storage }) => name === primary && storage.kind !== 'local',
    );
    return { volumes: new Map(primaries.map((each) => [each.name, volumeOf(resolving, each)])) };
  },
  lint: (scenario) =>
    [...scenario.volumes.values()].flatMap((each) => kindOf(each).lint?.(each, scenario) ?? []),
  refusals: (scenario) =>
    [...scenario.volumes.values()].flatMap((volume) => {
      const kind = kindOf(volume);
      if (kind.build) return kind.refusals?.(volume, scenario) ?? [];
      return [{ path: volume.path, why: `${volume.kind} storage is not implemented`, atKey: true }];
    }),
  recoveryDelays: ({ volumes }) =>
    [...volumes.values()].flatMap((each) => kindOf(each).recoveryDelays?.(each) ?? []),
  build: (site, scenario) =>
    merged([
      common(site, scenario),
      ...[...site.cluster.volumes.values()].map((each) => each.start?.(site) ?? {}),
    ]),
};

function volumeOf(resolving: Resolving, primary: Server): Volume {
  const { name, group, storage: given } = primary;
  const standbys = [...resolving.servers.servers.values()].filter(
    (each) => each !== primary && each.primary === name && each.storage.kind === given.kind,
  );
  const server: Path = ['servers', group ?? name];
  const isWritten = resolving.context.file.servers[group ?? name]?.storage !== undefined;
  const volume = {
    kind: given.kind,
    name,
    servers: [name, ...standbys.map((each) => each.name)],
    isWritten,
    path: isWritten ? [...server, 'storage'] : server,
  };
  return { ...volume, spec: storageKind(given.kind)!.resolve(resolving, given, volume) };
}

function common({ cluster, hosts }: Site, { volumes }: StorageFields): Built {
  const servers = [...cluster.instances.values()].map(({ server }) => usageOf(server));
  const names = [...volumes.values()].flatMap((each) => kindOf(each).hosts?.(each.spec) ?? []);
  const nodes = names.map((name) => hosts.get(name)!);
  return { measured: [storageFamily.of({ servers, nodes })] };
}

function merged(all: readonly Built[]): Built {
  return {
    endpoints: new Map(all.flatMap((each) => [...(each.endpoints ?? [])])),
    daemons: new Map(all.flatMap((each) => [...(each.daemons ?? [])])),
    views: new Map(all.flatMap((each) => [...(each.views ?? [])])),
    controls: Object.assign({}, ...all.map((each) => each.controls)),
    measured: all.flatMap((each) => each.measured ?? []),
    billing: all.flatMap((each) => each.billing ?? []),
    observed: Object.assign({}, ...all.map((each) => each.observed)),
  };
}
