/** The second failures that pair a server's host with a witness, which has no server. */

import type { DaemonSpec } from '../../scenario/catalog.ts';
import type { Scenario, Server } from '../../scenario/model.ts';
import { type FailureMode, representatives } from './failure.ts';
import { MONITORS } from './places.ts';
import { setOfDaemon } from './processes.ts';
import type { Symmetry } from './symmetry.ts';

/**
 * Returns the loss of a server and a witness, in either order. A witness is the host of an HA
 * manager's monitor, or of a daemon whose other instances run on servers. `known` has their losses.
 */
export function witnessFailures(
  scenario: Scenario,
  symmetry: Symmetry,
  daemons: readonly DaemonSpec[],
  known: readonly FailureMode[],
): FailureMode[] {
  const near = [...scenario.servers.values()].filter(({ isRemote }) => !isRemote);
  const hosts = known.filter(({ kind, during }) => kind === 'host' && !during);
  return hosts.flatMap(({ fault, title, cases = 1, weakens: [set] = [] }) => {
    const witness = fault?.['power_off'];
    if (!fault || !set || typeof witness !== 'string' || scenario.servers.has(witness)) return [];
    const isPartner = (server: Server) =>
      set === MONITORS
        ? !server.isUnmanaged
        : daemons.some((each) => each.host === server.host && setOfDaemon(each) === set);
    const partners = near.filter(isPartner);

    const afterWitness = representatives(partners, (each) => symmetry.ofServer(each)).map(
      ([{ name }, alike]): FailureMode => ({
        id: `host:${witness}+${name}`,
        kind: 'host',
        title: `${name} loses power while ${witness} is down`,
        cases: alike,
        fault: { power_off: name },
        during: { set, fault },
      }),
    );
    // A primary that is down has become a standby.
    const standbys = partners.filter(({ standbyOf }) => standbyOf !== null);
    const afterServer = representatives(standbys, (each) => symmetry.setOf(each)).map(
      ([server]): FailureMode => ({
        id: `host:${server.name}+${witness}`,
        kind: 'host',
        title: `${title} while ${server.name} is down`,
        cases,
        fault,
        during: { set: symmetry.setOf(server), fault: { power_off: server.name } },
      }),
    );
    return [...afterWitness, ...afterServer];
  });
}
