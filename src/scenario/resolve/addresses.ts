import { SECOND } from '../../kernel/time.ts';
import type { DnsSpec, Network, VipSpec } from '../model.ts';
import { naturalEntries } from '../natural.ts';
import { type Context, unknownName } from './context.ts';
import type { Servers } from './servers.ts';

/** The default TTL of a DNS record, as is common in hosted zones. */
const TTL = 60 * SECOND;
/** vip-manager's `interval` setting. */
const INTERVAL = SECOND;

/** Resolves the DNS records and virtual IPs. */
export function resolveAddresses(
  context: Context,
  { servers }: Servers,
  network: Network,
): { dns: ReadonlyMap<string, DnsSpec>; vip: ReadonlyMap<string, VipSpec> } {
  const { file, findings } = context;
  const dns = naturalEntries(file.dns ?? {}).map(([name, given]): [string, DnsSpec] => {
    const { target, ttl = TTL, resolver_cache: resolverCache = 0, update = 0 } = given;
    if (target !== undefined && !servers.has(target))
      unknownName(context, ['dns', name, 'target'], target, 'a server', servers.keys());
    return [name, { target: target ?? null, ttl, resolverCache, update }];
  });
  const zones = new Set([...servers.values()].map(({ zone }) => zone));
  const regions = new Set([...zones].map((zone) => network.zones.get(zone)?.region));
  const vip = naturalEntries(file.vip ?? {}).map(([name, given]): [string, VipSpec] => {
    const { interval = INTERVAL, takeover, zone } = given;
    if (zone !== undefined && !network.zones.has(zone))
      unknownName(context, ['vip', name, 'zone'], zone, 'a zone', network.zones.keys());
    if (regions.size > 1)
      findings.problem(
        ['vip', name],
        `a virtual IP cannot move between regions (${[...regions].join(' to ')}); use dns instead`,
        { atKey: true },
      );
    else if (takeover === undefined && zones.size > 1)
      findings.warning(
        ['vip', name],
        'its servers are in several zones, which ARP does not span; moving the address needs ' +
          'a cloud API call, so set `takeover` (now 0)',
      );
    return [name, { interval, takeover: takeover ?? 0 }];
  });
  return { dns: new Map(dns), vip: new Map(vip) };
}
