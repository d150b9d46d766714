/** Container images and resource limits, as Kubernetes and Docker write them. */

import { GIB, MIB } from '../../hardware/sizes.ts';
import { writeSize } from '../../scenario/units.ts';
import type { Draft, DraftMap } from '../draft.ts';

/** The last part of an image's name, and its tag: `postgresql` and `16.4`. */
export function imageParts(image: string): { readonly name: string; readonly tag: string } {
  const [name = '', tag = ''] = image.split('@')[0]!.split('/').at(-1)!.split(':');
  return { name: name.toLowerCase(), tag };
}

/** PostgreSQL's major version in an image; null if neither its name nor its tag gives it. */
export function versionOfImage(image: string): number | null {
  const { name, tag } = imageParts(image);
  const match =
    /(?:^|-)pg(\d\d)/.exec(tag) ??
    /^(?:spilo|postgresql)-(?:cdp-)?(\d\d)/.exec(name) ??
    (/postg|cloudnative|cnpg/.test(name) ? /^(9|\d\d)(?!\d)/.exec(tag) : null);
  return match === null ? null : Number(match[1]);
}

/** Null: not given. Sizes are in bytes. */
export interface Resources {
  readonly cpus: number | null;
  readonly memory: number | null;
  /** The size of a Kubernetes volume. */
  readonly disk?: number | null;
  /** What the scheduler reserves. Without a limit, a container may use all that its host has. */
  readonly requested?: { readonly cpus: number | null; readonly memory: number | null };
}

/** The memory limit in bytes, or else a guess of the host's memory. */
export function memoryOf({ memory, requested }: Resources): number {
  return memory ?? Math.max(16 * GIB, requested?.memory ?? 0);
}

const PREFIXES = 'kmgtp';

/** A Kubernetes quantity: `500m` is 0.5, `1G` is 10^9 and `1Gi` is 2^30. Null if it is none. */
export function kubernetesQuantity(text: string): number | null {
  const [, amount, prefix, binary] = /^([\d.]+(?:e\d+)?)(?:([mkKMGTP])(i)?)?$/.exec(text) ?? [];
  const power = prefix === 'm' ? -1 : PREFIXES.indexOf(prefix?.toLowerCase() ?? '-') + 1;
  return positive(Number(amount) * (binary ? 1024 : 1000) ** power);
}

/** A Docker size, in which `g`, `gb` and `GiB` all mean 2^30. Null if it is none. */
export function dockerSize(text: string): number | null {
  const [, amount, prefix] = /^([\d.]+) ?([kmgtp])?i?b?$/.exec(text.toLowerCase()) ?? [];
  return positive(Number(amount) * 1024 ** (PREFIXES.indexOf(prefix ?? '-') + 1));
}

export function positive(value: number): number | null {
  return value > 0 && Number.isFinite(value) ? value : null;
}

/**
 * A volume's class may be local or on the network, and its name does not tell which. The volume
 * therefore gets the median latencies and the limits of gp3, but is still lost with its host.
 */
const NETWORK_SPEED = {
  read: '700us',
  write: '700us',
  fsync: '1ms',
  iops: 3000,
  throughput: '125MB/s',
};

/** Adds a machine with these resources under `hardware`. Returns false if none are given. */
export function addHardware(draft: Draft, source: string, name: string, given: Resources): boolean {
  const { cpus, memory, disk = null, requested } = given;
  if (!(cpus || memory || disk || requested?.cpus || requested?.memory)) return false;
  const cores = Math.ceil(cpus ?? Math.max(4, requested?.cpus ?? 0));
  const size = writeSize(Math.max(MIB, memoryOf(given) + MIB / 2), MIB);
  const unlimited = (request: unknown) => (request ? ' (a request is not a limit)' : '');
  const machine: DraftMap = {
    cores,
    memory: size,
    disk:
      disk === null
        ? 'nvme'
        : { kind: 'nvme', size: writeSize(Math.max(MIB, disk + MIB / 2), MIB), ...NETWORK_SPEED },
  };
  const guessed = [
    ...(cpus === null ? [`${cores} cores${unlimited(requested?.cpus)}`] : []),
    ...(cpus !== null && !Number.isInteger(cpus) ? [`${cpus} CPUs rounded up`] : []),
    ...(memory === null ? [`${size} of memory${unlimited(requested?.memory)}`] : []),
    disk === null ? 'a local NVMe disk' : 'a disk as slow as a network volume',
  ].join(', ');
  draft.set(['hardware', name], machine, `guessed: ${guessed}`);
  draft.notes.mapped(source, `resources as the hardware ${name}`);
  const parts = [
    ...(Number.isInteger(cpus) ? [] : ['cores']),
    ...(memory === null ? ['memory'] : []),
    'disk',
  ];
  const paths = parts.map((part) => ['hardware', name, part]);
  draft.notes.guessed(source, `hardware ${name}: ${guessed}`, 'hardware', ...paths);
  return true;
}
