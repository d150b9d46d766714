/**
 * A run starts with a running cluster. Finds standbys that Postgres would not let start, and
 * reports them with Postgres's message and the location of the setting.
 */

import { managerOf } from '../../components/managers/catalog.ts';
import { insufficient } from '../../replication/required-parameters.ts';
import type { Scenario, Server } from '../../scenario/model.ts';
import type { Finding } from '../../scenario/problem.ts';

export function standbyFindings(scenario: Scenario): Finding[] {
  const servers = [...scenario.servers.values()];
  return servers.flatMap((server) => {
    const standbys = servers.filter(({ standbyOf }) => standbyOf === server.name);
    return [...ofUpstream(scenario, server, standbys), ...ofStandby(scenario, server)];
  });
}

function finding({ name, group }: Server, why: string): Finding {
  return { path: ['servers', group ?? name], why, atKey: true };
}

function ofUpstream(scenario: Scenario, server: Server, standbys: readonly Server[]): Finding[] {
  if (standbys.length === 0) return [];
  const { max_wal_senders: senders, max_replication_slots: slots, wal_level } = server.settings;
  if (wal_level === 'minimal') {
    return [finding(server, 'has standbys, which need wal_level = replica or logical')];
  }
  const { manager, spec } = managerOf(scenario);
  const useSlots = manager?.slots?.(spec)?.includesPrimary;
  const members = [...scenario.servers.values()].filter((each) => each.primary === server.primary);
  const own = useSlots ? members.length - 1 : standbys.filter(({ slot }) => slot).length;
  const findings: Finding[] = [];
  if (standbys.length > senders) {
    const why = `has ${standbys.length} standbys, but max_wal_senders = ${senders}; increase it`;
    findings.push(finding(server, why));
  }
  if (own > slots) {
    const why = `needs ${own} replication slots, but max_replication_slots = ${slots}; increase it`;
    findings.push(finding(server, why));
  }
  return findings;
}

function ofStandby(scenario: Scenario, server: Server): Finding[] {
  if (server.standbyOf === null) return [];
  const { settings: primary, version } = scenario.servers.get(server.primary)!;
  if (version !== server.version) {
    const files = `the data directory was initialized by PostgreSQL version ${version}`;
    const why = `${files}, which is not compatible with this version ${server.version}`;
    return [finding(server, `database files are incompatible with server: ${why}`)];
  }
  const why = insufficient(server.settings, primary);
  return why === null ? [] : [finding(server, `hot standby is not possible: ${why}`)];
}
