/** Finds the design that stands for the service on which the user's server runs. */
import { serviceNamed } from '../../components/services/catalog.ts';
import { DESIGNS, parseDesign } from '../../components/wiring/catalog.ts';
import { classOf, currentInstances } from '../../components/wiring/hosting.ts';
import type { Hosting } from '../../components/wiring/rules.ts';
import { DEFAULT_REGION } from '../../components/wiring/wiring.ts';
import { CLOUDS } from '../../hardware/presets/clouds.ts';
import { cpuSpeedOf } from '../../hardware/presets/cpu-speeds.ts';
import type { Instance } from '../../hardware/presets/instances.ts';
import type { Parts } from './candidates.ts';
import { nameWith } from './candidates.ts';
import type { Read } from './question.ts';
import type { NamedServer } from './server-names.ts';

export interface TodaysService {
  readonly name: string;
  readonly parts: Parts;
}

/** Reads the name of a design whose servers one instance type and one utilization describe. */
export function readService(text: string): Read<TodaysService> {
  const written = text.replace(/\s/g, '').toLowerCase();
  const parsed = parseDesign(written);
  if (!parsed.ok) return { ok: false, why: parsed.why };
  const { design, additions } = parsed;
  if (design && !design.shards && !design.hosting.hasOneMachine) {
    const plain = written.split('+').filter((part) => !additions.some(({ name }) => name === part));
    const name = nameWith(plain.join('+'), additions);
    return { ok: true, value: { name, parts: { design, additions } } };
  }
  return { ok: false, why: 'expected a design without shards or +own, such as rds-multi-az' };
}

/**
 * Returns the first of the compared designs that sells the server under its name, or else the
 * plainest design that does. RDS goes before Aurora if both are compared.
 */
export function inferService(server: NamedServer, designs: readonly string[]): TodaysService {
  const instance = server.instance ?? server.successor;
  const selling = (names: readonly string[]): TodaysService[] =>
    names.flatMap((name) => {
      const read = readService(name.replace(/\+.*/, ''));
      if (!read.ok) return [];
      const { hosting } = read.value.parts.design;
      const isSold = instance ? !hosting.sellsShapes && hosting.sells(instance) : false;
      return isSold || (hosting.isSelfManaged && !instance?.service) ? read.value : [];
    });
  const kindOf = ({ parts }: TodaysService): string => parts.design.hosting.kind;
  const plainFirst = DESIGNS.toSorted((a, b) => +(a.failsOver ?? 0) - +(b.failsOver ?? 0));
  const all = selling(plainFirst.map(({ name }) => name));
  const named = selling(designs);
  const plainest = all.find((each) => named.map(kindOf).includes(kindOf(each))) ?? all[0]!;
  // In a serverless design, a class only stands for a capacity.
  const isProvisioned = ({ parts }: TodaysService): boolean =>
    !instance || parts.design.hosting.isSearched?.(instance) !== false;
  return named.find((each) => kindOf(each) === kindOf(plainest) && isProvisioned(each)) ?? plainest;
}

/** Returns the server as a hosting sells it; null if the hosting has no such instance type. */
export function serverOn(server: NamedServer, hosting: Hosting): NamedServer | null {
  const { vcpus, memoryBytes, speed } = server;
  const instance = server.instance ?? server.successor;
  if (instance && !hosting.sellsShapes) {
    const twin = serviceNamed(hosting.kind)?.classOf?.(instance) ?? classOf(instance, hosting);
    return hosting.sells(twin) ? { ...server, hosting } : null;
  }
  if (hosting.isSelfManaged) return { ...server, hosting };
  const region = hosting.cloud ? CLOUDS[hosting.cloud].referenceRegion : DEFAULT_REGION;
  const distanceOf = (each: Instance): number => Math.abs((cpuSpeedOf(each) ?? 1) - speed);
  const [alike] = currentInstances(hosting, region)
    .filter((each) => each.vcpus === vcpus && each.memoryBytes === memoryBytes && !each.cpuCredits)
    .sort((a, b) => distanceOf(a) - distanceOf(b));
  if (alike === undefined) return { ...server, hosting };
  const assumedCpu = hosting.sellsShapes ? null : alike.name;
  return { ...server, hosting, instance: alike, assumedCpu };
}
