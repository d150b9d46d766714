/** The parts that the operators' resources have in common: counts, pods and volumes. */

import { MIB } from '../../../hardware/sizes.ts';
import { writeSize } from '../../../scenario/units.ts';
import type { Draft, DraftMap } from '../../draft.ts';
import { ImportError, type Place } from '../../reader.ts';
import type { LeftoverKind } from '../../unread/leftovers.ts';
import type { Platform } from '../build/platform.ts';
import { MOST_SERVERS, primaryOf } from '../cluster.ts';
import { kubernetesQuantity, type Resources } from '../containers.ts';
import { textAt } from '../documents.ts';

export interface Resource extends Place {
  readonly api: string;
  readonly kind: string;
  readonly name: string;
  /** Empty if the manifest leaves it to kubectl. */
  readonly namespace: string;
  readonly spec: DraftMap;
  /** The whole resource, with its metadata. */
  readonly document: DraftMap;
}

/** What an operator runs for a cluster, with the other resources that describe it. */
export interface Operated extends Platform {
  readonly used: readonly Resource[];
}

/** Returns the resources of a kind that can be in the namespace of `cluster`. */
export function beside(cluster: Resource, all: readonly Resource[], kind: string): Resource[] {
  const isNear = ({ namespace }: Resource) =>
    namespace === cluster.namespace || namespace === '' || cluster.namespace === '';
  return all.filter((each) => each.kind === kind && isNear(each));
}

/** The resources whose absence could change a verdict. */
const LEFTOVERS: Readonly<Record<string, LeftoverKind>> = {
  ObjectStore: 'backup',
  SGPostgresConfig: 'hazard',
  SGPoolingConfig: 'queue',
};

/** Returns the resource that `cluster` refers to, with a warning if no file has it. */
export function referenced(
  cluster: Resource,
  all: readonly Resource[],
  [kind, name]: readonly [string, string],
  draft: Draft,
): Resource | undefined {
  if (name === '') return undefined;
  const found = beside(cluster, all, kind).find((each) => each.name === name);
  if (found === undefined) {
    const what = `no file has the ${kind} ${name}, so defaults stand in for it`;
    const [leftover, fix] = [LEFTOVERS[kind], 'add its manifest'];
    if (leftover === undefined) draft.notes.warning(cluster.source, `${what}; ${fix}`, 'none');
    else draft.notes.leftOver(cluster.source, { kind: leftover, name, what, fix });
  }
  return found;
}

/** Records that the manifest takes the cluster out of service, which a scenario cannot show. */
export function noteStopped({ source }: Resource, why: string, draft: Draft): void {
  draft.notes.leftOver(source, {
    kind: 'stopped',
    name: 'stopped',
    what: `${why}; the scenario shows the cluster in service`,
    fix: 'import the manifest as it is in service',
  });
  draft.notes.assumed('in-service', ['servers', primaryOf(draft)]);
}

/** Returns a number of pods. Throws `ImportError`, naming `key`, if the value is not one. */
export function podCount(source: string, key: string, value: unknown, least = 1): number {
  const count = typeof value === 'string' || typeof value === 'number' ? Number(value) : Number.NaN;
  if (Number.isInteger(count) && count >= least && count <= MOST_SERVERS) return count;
  throw new ImportError(source, `${key} must be a number from ${least} to ${MOST_SERVERS}`);
}

/** The limits and requests of a container, with one disk as large as all `volumes` together. */
export function podResources(resources: unknown, volumes: readonly string[]): Resources {
  const [limits, requested] = ['limits', 'requests'].map((key) => ({
    cpus: kubernetesQuantity(textAt(resources, key, 'cpu')),
    memory: kubernetesQuantity(textAt(resources, key, 'memory')),
  }));
  const sizes = volumes.map((size) => kubernetesQuantity(size) ?? 0);
  const disk = sizes[0] ? sizes.reduce((sum, size) => sum + size) : null;
  return { ...limits!, requested: requested!, disk };
}

/** Records that a WAL volume of `size` has become a part of the one disk of `hardware`. */
export function noteWalVolume(draft: Draft, source: string, hardware: string, size: string): void {
  const { notes } = draft;
  notes.guessed(source, 'the data and the WAL share the I/O of one disk', 'wal-disk', [
    'hardware',
    hardware,
    'disk',
  ]);
  const bytes = kubernetesQuantity(size);
  const disk = ['hardware', hardware, 'disk'];
  if (bytes && draft.get([...disk, 'size']))
    draft.set([...disk, 'wal_size'], writeSize(Math.max(MIB, bytes), MIB));
  else
    notes.leftOver(source, {
      kind: 'outage',
      name: 'wal_volume',
      what: `the WAL volume of ${size} is left out, and may fill up sooner`,
    });
}

/** The size that the spec of a PersistentVolumeClaim asks for; empty if there is none. */
export function claimedSize(claim: unknown): string {
  return textAt(claim, 'resources', 'requests', 'storage');
}
