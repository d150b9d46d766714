/** The charges for hosts: instances, volumes and CPU credits. */

import { COMPONENTS } from '../../components/catalog.ts';
import {
  creditCharges,
  fixed,
  HOURS,
  inZone,
  ownPriceCharge,
  rdsClassOf,
  unknownPrice,
} from '../../components/charges.ts';
import { freeHostName } from '../../components/free-hosts.ts';
import { managerOf } from '../../components/managers/catalog.ts';
import { findDisk } from '../../hardware/presets/disks.ts';
import {
  cpuCreditPrice,
  instancePrice,
  volumeParts,
} from '../../hardware/presets/hardware-prices.ts';
import type { Instance } from '../../hardware/presets/instances.ts';
import { SERVICE_PRICES } from '../../hardware/presets/prices.ts';
import { GIB } from '../../hardware/sizes.ts';
import type { Charge, CostCategory } from '../../measure/charges.ts';
import type { HostSpec, Scenario } from '../../scenario/model.ts';

/**
 * Returns the charges for the hosts of servers, poolers, caches and the HA manager, and for the
 * named hosts, except those in `covered`.
 */
export function hostCharges(scenario: Scenario, covered: ReadonlySet<string>): Charge[] {
  const machineOf = (name: string) => scenario.hosts.get(name)?.host ?? name;
  const withServer = new Set([...scenario.servers.values()].map(({ host }) => machineOf(host)));
  const programs = new Map(
    billedDaemons(scenario).map(({ host, category }) => [machineOf(host), category]),
  );
  const paid = new Set([...covered].map(machineOf));
  const chargesFor = (spec: HostSpec): Charge[] => {
    if (withServer.has(spec.name)) return serverCharges(scenario, spec);
    const category = programs.get(spec.name);
    const { instance, ownPrice } = spec.machine;
    if (spec.forManager === 'small') return [managerHost(spec.name)];
    if (!spec.named && !spec.forManager && category === undefined) return [];
    return !spec.named && instance === null && ownPrice === null
      ? estimatedCharges(spec, category ?? 'instances')
      : machineCharges(spec, instance, category ?? 'instances');
  };
  const charges = [...scenario.hosts.values()]
    .filter(({ name, host }) => host === name && !paid.has(name))
    .flatMap((spec) => inZone(scenario, spec.zone, chargesFor(spec)));
  const { machines = [] } = managerOf(scenario).spec;
  const billed = machines.filter(({ isBilled }) => isBilled);
  const zones = new Map(billed.map(({ use, zone }) => [freeHostName(use, zone), zone]));
  const small = [...zones].flatMap(([name, zone]) => inZone(scenario, zone, [managerHost(name)]));
  return [...charges, ...small];
}

function managerHost(subject: string): Charge {
  const price = SERVICE_PRICES.managerHost;
  return { category: 'instances', subject, item: 'small VM', price, usage: fixed(HOURS) };
}

/** Returns a small VM for each proxy without a host, and the cost-free hosts that they run on. */
export function proxyCharges(scenario: Scenario): { charges: Charge[]; hosts: string[] } {
  const zones = new Map(
    COMPONENTS.filter(({ billedAs }) => billedAs === 'proxies')
      .flatMap((each) => each.freeHosts?.(scenario) ?? [])
      .map(({ use, zone }) => [freeHostName(use, zone), zone]),
  );
  const charges = billedDaemons(scenario)
    .filter(({ host }) => zones.has(host))
    .flatMap(({ name: subject, host, category }) => {
      const price = SERVICE_PRICES.proxyHost;
      const charge = { category, subject, item: 'small VM', price, usage: fixed(HOURS) };
      return inZone(scenario, zones.get(host)!, [charge]);
    });
  return { charges, hosts: [...zones.keys()] };
}

/** Returns the instance type that a server on this host is billed as; null if there is none. */
export function billedInstance(scenario: Scenario, { machine }: HostSpec): Instance | null {
  const { hosting = 'own' } = managerOf(scenario).manager ?? {};
  if (hosting === 'own') return machine.instance;
  return hosting === 'rds' ? rdsClassOf(machine.instance) : null;
}

function billedDaemons(scenario: Scenario) {
  return COMPONENTS.flatMap(({ billedAs: category, daemons }) =>
    (category ? (daemons?.(scenario) ?? []) : []).flatMap(({ name, host }) =>
      host === null ? [] : [{ name, host, category: category! }],
    ),
  );
}

function serverCharges(scenario: Scenario, spec: HostSpec): Charge[] {
  const instance = billedInstance(scenario, spec);
  const charges = machineCharges(spec, instance, 'instances');
  const provider = spec.machine.ownPrice === null ? instance?.provider : undefined;
  if (provider !== 'aws' && provider !== 'rds') return charges;
  const priceList = provider === 'aws' ? 'EC2' : 'RDS';
  return charges.map((each): Charge => ({ priceList, ...each }));
}

function machineCharges(
  { name: subject, machine }: HostSpec,
  instance: Instance | null,
  category: CostCategory,
): Charge[] {
  const own = ownPriceCharge(subject, machine, category);
  if (own) return [own];
  const usage = fixed(HOURS);
  if (instance === null) {
    const item = `hardware ${machine.name}`;
    return [{ category, subject, item, price: unknownPrice(machine), usage }];
  }
  const kind = findDisk(machine.disk.kind)!;
  const volume = volumeParts(kind, machine.volume, instance.provider === 'rds')
    .filter(({ quantity }) => quantity > 0)
    .map(({ part, item, price, quantity }): Charge => {
      const under = category === 'instances' ? part : category;
      return { category: under, subject, item, price, usage: fixed(quantity) };
    });
  return [
    { category, subject, item: instance.name, price: instancePrice(instance), usage },
    ...volume,
    ...creditCharges(subject, subject, machine, cpuCreditPrice(instance)),
  ];
}

/** Prices a host other than a server's without an instance type by its size. */
function estimatedCharges({ name: subject, machine }: HostSpec, category: CostCategory): Charge[] {
  const { genericVcpu, genericMemory } = SERVICE_PRICES;
  const memory = fixed((machine.memoryBytes / GIB) * HOURS);
  return [
    { category, subject, item: 'vCPUs', price: genericVcpu, usage: fixed(machine.cores * HOURS) },
    { category, subject, item: 'memory', price: genericMemory, usage: memory },
  ];
}
