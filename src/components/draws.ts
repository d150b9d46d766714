/** Building blocks for the generators of components. */
import type { PlainValues } from './component.ts';
import type { Arbitrary } from './managers/manager.ts';

/** Returns each key with a probability of 1 / `times`, and with one of its values. */
export function someOf(
  draw: Pick<Arbitrary, 'onceIn' | 'oneOf'>,
  times: number,
  options: Readonly<Record<string, readonly unknown[]>>,
): PlainValues {
  const chosen = Object.entries(options).filter(() => draw.onceIn(times));
  return Object.fromEntries(chosen.map(([key, values]) => [key, draw.oneOf(values)]));
}

/** Returns the names of the generated cluster's servers: `pg1` and its standbys. */
export function clusterServers({ servers }: PlainValues): string[] {
  return Object.keys(servers as object).filter((name) => /^pg\d$/.test(name));
}
