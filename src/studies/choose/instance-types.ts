/** Lists the instance types among which `size` and `compare` choose. */

import { serviceNamed } from '../../components/services/catalog.ts';
import { classOf, currentInstances, SELF_MANAGED } from '../../components/wiring/hosting.ts';
import type { Hosting } from '../../components/wiring/rules.ts';
import { cpuSpeedOf } from '../../hardware/presets/cpu-speeds.ts';
import { findInstance, type Instance } from '../../hardware/presets/instances.ts';
import { instancesMatching } from '../../scenario/schema/size.ts';
import type { Run } from '../../scenario/variants.ts';
import { CannotStudy } from '../simulator.ts';

/** A type is left out if this multiple of its price buys this multiple of its CPU speed. */
const BETTER_BUY = { price: 1.08, speed: 1.7 };

/**
 * Returns the types that are worth their price, the cheapest first: the current ones, and the
 * family of the scenario's `own` type. That type itself always stays.
 */
export function candidateTypes(hosting: Hosting, region: string, own: Instance | null): Instance[] {
  const usual = currentInstances(hosting, region);
  if (hosting.sellsShapes) return usual;
  const twin = own && classOf(own, hosting);
  const family = twin && twin.cloud === usual[0]?.cloud ? familyOf(twin) : [];
  const bySize = Map.groupBy(usual, ({ vcpus }) => vcpus);
  const isBeaten = (type: Instance) => bySize.get(type.vcpus)?.some((b) => isBetterBuy(b, type));
  return [...new Set([...usual, ...family.filter((each) => hosting.sells(each))])]
    .filter((each) => each === twin || !isBeaten(each))
    .sort((a, b) => a.hourlyPrice - b.hourlyPrice);
}

/** Returns the types that patterns select, under the names that they were given. */
export function listedTypes(patterns: readonly string[] = []): Instance[] {
  return patterns.flatMap(instancesMatching).map((name) => findInstance(name)!);
}

/** Refuses a service's class in `size.instances`, where the servers cannot run in that service. */
export function refuseClass(run: Run, type: Instance, reason: string): never {
  const twin = classOf(type, SELF_MANAGED);
  const fix = twin === type ? 'an instance type of the cloud' : `a type such as ${twin.name}`;
  const service = serviceNamed(type.service)!.title;
  const why = `${type.name} is a class of ${service}, but ${reason}; name ${fix} instead`;
  throw new CannotStudy([run.locate({ path: ['size', 'instances'], why })]);
}

/** Returns the types that patterns select. Where shapes are sold, each shape counts once. */
export function findTypes(patterns: readonly string[], hosting: Hosting): Instance[] {
  const types = listedTypes(patterns).map((each) => classOf(each, hosting));
  const keys = types.map(({ name, vcpus, memoryBytes }) =>
    hosting.sellsShapes ? `${vcpus} ${memoryBytes}` : name,
  );
  return types.filter((_, index) => keys.indexOf(keys[index]!) === index);
}

/** Whether a type is nearly twice as fast as another and no smaller, for a few percent more. */
function isBetterBuy(one: Instance, other: Instance): boolean {
  return (
    one.hourlyPrice <= BETTER_BUY.price * other.hourlyPrice &&
    one.memoryBytes >= other.memoryBytes &&
    one.threadsPerCore <= other.threadsPerCore &&
    one.defaultDisk === other.defaultDisk &&
    one.volumes.baselineIops >= other.volumes.baselineIops &&
    !(one.cpuCredits || other.local) &&
    speedOf(one) >= BETTER_BUY.speed * speedOf(other)
  );
}

/** Returns all sizes of an instance type that has a name such as `r7g.large`. */
export function familyOf({ name }: Instance): Instance[] {
  return instancesMatching(name.replace(/\.[^.]+$/, '.*')).flatMap((n) => findInstance(n) ?? []);
}

const SPEEDS = new WeakMap<Instance, number>();

export function speedOf(instance: Instance): number {
  return SPEEDS.getOrInsertComputed(instance, () => cpuSpeedOf(instance) ?? 1);
}
