/** Turns a scenario's faults into the lab's actions. */

import { daemonOf } from '../../../src/components/catalog.ts';
import type { FaultTarget, Stretch, Targets } from '../../../src/faults/fault.ts';
import { toSeconds } from '../../../src/kernel/index.ts';
import type { Fault } from '../../../src/scenario/catalog-types.ts';
import { toDistribution } from '../../../src/scenario/duration-spec.ts';
import type { Action, FaultPlan, Link } from '../lab/protocol.ts';
import { pgCtl } from './postgres.ts';
import { required, type Site, type Switchover } from './site.ts';

export const REHEARSED_FAULTS: readonly Fault['kind'][] = [
  'crash',
  'pause',
  'restart',
  'power_off',
  'zone_outage',
  'partition',
  'cut',
  'packet_loss',
  'slow_network',
  'promote',
  'switchover',
];

export function faultPlanOf(site: Site, fault: Fault, switchover: Switchover | null): FaultPlan {
  if (fault.start.kind !== 'time') throw new Error('the fault has no fixed time');
  const { at } = fault.start;
  return {
    at: toSeconds(at),
    until: fault.for === null ? null : toSeconds(at + fault.for),
    actions: actionsOf(site, fault, switchover),
  };
}

function actionsOf(site: Site, fault: Fault, switchover: Switchover | null): Action[] {
  const links = (from: Targets, to: Targets) =>
    site.hostsOf(from).flatMap((a) => site.hostsOf(to).map((b): Link => [a, b]));
  const linksOf = ({ from, to, bothWays }: Stretch) => {
    const all = [...links(from, to), ...(bothWays ? links(to, from) : [])];
    return [...new Map(all.map((link) => [link.join(' '), link])).values()];
  };
  const onProcesses = (
    targets: Targets,
    kind: 'kill' | 'stop',
    ofHost: 'kill backend' | 'freeze',
  ) =>
    targets.flatMap((target): Action[] => {
      const program = programOf(site, target);
      if (program !== undefined) return [{ kind, program }];
      return site.hostsOf([target]).map((host) => ({ kind: ofHost, host }));
    });
  switch (fault.kind) {
    case 'crash':
      return onProcesses(fault.targets, 'kill', 'kill backend');
    case 'pause':
      return onProcesses(fault.targets, 'stop', 'freeze');
    case 'restart':
      return fault.targets.map((target) => {
        return { kind: 'restart', program: required(programOf(site, target), 'such program') };
      });
    case 'power_off':
    case 'zone_outage':
      return site.hostsOf(fault.targets).map((host) => ({ kind: 'power off', host }));
    case 'partition': {
      const { sides } = fault;
      const across = sides.flatMap((a) => sides.flatMap((b) => (a === b ? [] : links(a, b))));
      return [{ kind: 'drop', links: across, share: 1 }];
    }
    case 'cut':
      return [{ kind: 'drop', links: links(fault.from, fault.to), share: 1 }];
    case 'packet_loss':
      return [{ kind: 'drop', links: linksOf(fault.stretch), share: fault.loss }];
    case 'slow_network': {
      const added = fault.delay === null ? 0 : toSeconds(toDistribution(fault.delay).mean);
      return [{ kind: 'slow', links: linksOf(fault.stretch), factor: fault.factor, added }];
    }
    case 'promote':
      return site
        .hostsOf(fault.targets)
        .map((host) => ({ kind: 'run', command: pgCtl(host, 'promote') }));
    case 'switchover':
      return [required(switchover, 'HA manager')(fault.from, fault.to)];
    default:
      throw new Error(`the lab has no fault ${fault.kind}`);
  }
}

function programOf({ scenario }: Site, target: FaultTarget): string | undefined {
  if (target.kind === 'server') return target.server;
  if (target.kind === 'patroni') return `${target.server}.patroni`;
  if (target.kind === 'agent') return `${target.server}.${target.program}`;
  return daemonOf(scenario, target)?.name;
}
