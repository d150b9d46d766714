/** Warns of hardware that no provider sells. Such hardware is simulated as written. */

import type { DiskKind, VolumeSize } from '../../hardware/presets/disks.ts';
import { findInstance, type Instance } from '../../hardware/presets/instances.ts';
import { brokenRdsRules, rdsDiskKinds } from '../../hardware/presets/rds-volumes.ts';
import { GIB } from '../../hardware/sizes.ts';
import type { Path } from '../problem.ts';
import type { Context } from './context.ts';

/** The disk kinds that each provider attaches over the network. */
const VOLUMES: Readonly<Record<Instance['provider'], readonly string[]>> = {
  aws: ['gp3', 'gp2', 'io1', 'io2'],
  rds: rdsDiskKinds,
  gcp: ['pd-ssd', 'hyperdisk-balanced'],
  azure: ['premium-ssd-v2'],
};

/** Whether a server of this instance type runs on RDS for PostgreSQL, Aurora excluded. */
export function isOnRds({ file, catalog }: Context, instance: Instance | null): boolean {
  const hosting = catalog.managerIn(file).manager?.hosting;
  return hosting === 'rds' || (hosting === undefined && instance?.provider === 'rds');
}

/** Whether a database server, and not only a pooler or a client, has this hardware entry. */
export function hasServer({ file }: Context, entry: string): boolean {
  const isOnly = Object.keys(file.hardware ?? {}).length === 1;
  return Object.values(file.servers).some(({ host, hardware }) => {
    const placed = host === undefined ? undefined : file.hosts?.[host];
    const machine = placed?.host === undefined ? placed : file.hosts?.[placed.host];
    const name = hardware ?? machine?.hardware;
    return name === undefined ? isOnly : name === entry;
  });
}

export interface Purchase {
  readonly instance: Instance | null;
  readonly kind: DiskKind;
  readonly wanted: VolumeSize;
  /** Whether the disk is the storage of an RDS instance. */
  readonly isRds: boolean;
}

/** Warns at `path` if the disk cannot be bought, or not with this instance. */
export function checkDisk(context: Context, path: Path, purchase: Purchase): void {
  for (const why of diskObjections(purchase)) warnNotSold(context, path, why);
}

function warnNotSold({ findings }: Context, path: Path, objection: string): void {
  findings.warning('not-sold', path, `${objection}; it is simulated as written`, { objection });
}

function diskObjections({ instance, kind, wanted, isRds }: Purchase): string[] {
  if (isRds && rdsDiskKinds.includes(kind.name)) return brokenRdsRules(kind.name, wanted);
  if (instance === null) return [];
  if (isRds)
    return [`RDS keeps a database only on ${rdsDiskKinds.join(', ')}, not on ${kind.name}`];
  const { name, local, provider, defaultDisk } = instance;
  if (kind.attached === 'network') {
    const offered = defaultDisk === 'hyperdisk-balanced' ? [defaultDisk] : VOLUMES[provider];
    if (offered.includes(kind.name)) return [];
    return [`${name} cannot attach a ${kind.name} volume, only ${offered.join(', ')}`];
  }
  if (local === null || kind.name !== 'nvme') {
    const missing = local === null ? 'drive' : 'hard disk';
    return [
      `${name} has no local ${missing}, and its price includes none: ` +
        `use ${defaultDisk} or a type with local drives`,
    ];
  }
  // Providers count drives in decimal gigabytes, and scenarios in binary ones.
  const gigabytes = Math.round(local.bytes / 1e9);
  const drives = `the local drives of ${name}`;
  return [
    ...(wanted.sizeBytes > gigabytes * GIB ? [`${drives} hold only ${gigabytes} GB`] : []),
    ...((wanted.iops ?? 0) > local.iops ? [`${drives} reach only ${local.iops} IOPS`] : []),
  ];
}

/** Warns at `path` if the managed service does not offer a database server of this type. */
export function checkClass(context: Context, path: Path, instance: Instance): void {
  const { manager, given } = context.catalog.managerIn(context.file);
  const isListed = instance.provider === 'rds' || findInstance(`db.${instance.name}`) !== null;
  const why =
    manager?.hosting === 'rds' && !isListed
      ? `the catalog has no RDS class for ${instance.name}, so its price is unknown`
      : manager?.classObjection?.(given, instance);
  if (why) warnNotSold(context, path, why);
}
