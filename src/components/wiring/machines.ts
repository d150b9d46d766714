/** The machines, other than those of the region's cloud, on which a self-managed design can run. */
import { COMMON_AT_HETZNER } from '../../hardware/presets/hetzner.ts';
import { SELF_MANAGED } from './hosting.ts';
import { ownHosting } from './own-machine.ts';
import type { Design, Hosting } from './rules.ts';
import type { Values } from './values.ts';

/** A part of a design's name that replaces its hosting, as in `patroni+hetzner`. */
export interface Machines {
  readonly name: string;
  /** A sentence fragment that follows the design's, such as `at Hetzner`. */
  readonly summary: string;
  /** `machine` is an entry of `hardware` that the user has given outside the scenario. */
  hosting(machine?: Values): Hosting;
}

const HETZNER: Hosting = {
  ...SELF_MANAGED,
  name: 'Hetzner hosting',
  cloud: 'hetzner',
  series: () => COMMON_AT_HETZNER,
  sells: ({ cloud }) => cloud === 'hetzner',
};

export const MACHINES: readonly Machines[] = [
  { name: 'hetzner', summary: "on Hetzner's cloud or dedicated servers", hosting: () => HETZNER },
  { name: 'own', summary: 'on your own machines', hosting: ownHosting },
];

/** Returns a self-managed design on other machines. */
export function onMachines(design: Design, machines: Machines, machine?: Values): Design {
  const summary = `${design.summary}, ${machines.summary}`;
  const { summaryIn, withShards, vary } = design;
  const moved = (varied: Design | string | undefined): typeof varied =>
    typeof varied === 'object' ? onMachines(varied, machines, machine) : varied;
  return {
    ...design,
    summary,
    ...(summaryIn && { summaryIn: (zones) => `${summaryIn(zones)}, ${machines.summary}` }),
    hosting: machines.hosting(machine),
    ...(withShards && { withShards: (count) => onMachines(withShards(count), machines, machine) }),
    ...(vary && { vary: (variations) => moved(vary(variations)) }),
  };
}
