/** The failures that components declare for their daemons. */

import type { DaemonSpec } from '../../scenario/catalog.ts';
import type { Scenario } from '../../scenario/model.ts';
import type { FailureMode } from './failure.ts';

/** Returns a daemon's name in a sentence, such as `PgBouncer main`. */
type TitleOf = (daemon: DaemonSpec) => string;

/** A proxy, a pooler or a cache can die, hang, be restarted, or lose a host of its own. */
export function daemonFailures(
  scenario: Scenario,
  daemons: readonly DaemonSpec[],
  titleOf: TitleOf,
): FailureMode[] {
  const running = daemons.filter(({ host }) => host !== null);
  const apart = running.filter(
    (each) => hasOwnHost(scenario, each) && running.find(({ host }) => host === each.host) === each,
  );
  const set = running[0]?.target.kind ?? '';
  const weakens = [set];
  const of = (daemon: DaemonSpec): FailureMode[] => {
    const { name } = daemon;
    const subject = titleOf(daemon);
    const mode = (how: string, kind: FailureMode['kind'], title: string, fault: string) => {
      return { id: `${how}:${name}`, kind, title, fault: { [fault]: name } };
    };
    return [
      { ...mode('crash', 'process-death', `${subject} crashes`, 'crash'), weakens },
      { ...mode('hang', 'hang', `${subject} hangs`, 'pause'), weakens },
      { ...mode('restart', 'restart', `${subject} is restarted`, 'restart'), isPermanent: true },
      ...(apart.includes(daemon)
        ? [{ ...mode('host', 'host', `the host of ${subject} loses power`, 'power_off'), weakens }]
        : []),
    ];
  };
  return [...running.flatMap(of), ...secondLoss(set, apart, titleOf)];
}

/** Names the set of redundant daemons to which one belongs. */
export function setOfDaemon({ target }: DaemonSpec): string {
  return target.kind === 'store' ? target.store : target.kind;
}

/** Returns the loss of a second host among redundant daemons; nothing if there is only one. */
export function secondLoss(
  set: string,
  daemons: readonly DaemonSpec[],
  titleOf: TitleOf,
): FailureMode[] {
  const [first, second] = daemons;
  if (first === undefined || second === undefined) return [];
  return [
    {
      id: `host:${first.name}+${second.name}`,
      kind: 'host',
      title: `${titleOf(second)} loses power while ${titleOf(first)} is down`,
      cases: daemons.length - 1,
      fault: { power_off: second.name },
      during: { set, fault: { power_off: first.name } },
    },
  ];
}

/** The host of a server fails with that server, and the application's is not the drill's matter. */
export function hasOwnHost({ servers, workload, hosts }: Scenario, { host }: DaemonSpec): boolean {
  if (host === null || host.startsWith('clients@')) return false;
  // A container loses power only with its machine, which has a failure of its own.
  if ((hosts.get(host)?.host ?? host) !== host) return false;
  return [...servers.values(), ...workload.clients.values()].every((each) => each.host !== host);
}
