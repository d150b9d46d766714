/** Selects the client groups that matter to an outage of one cluster among several. */
import { endpointsOf, endpointsUsed } from '../../components/endpoints.ts';
import type { Scenario } from '../../scenario/model.ts';
import { managedPrimaries } from '../../scenario/resolve/managed-cluster.ts';
import type { ClientGroup } from '../../scenario/workload-model.ts';

/** Returns the scenario without the groups known to reach only other clusters than `server`'s. */
export function withClientsOf(scenario: Scenario, server: string): Scenario {
  const { servers, workload } = scenario;
  if (managedPrimaries(servers).length < 2) return scenario;
  const endpoints = endpointsOf(scenario);
  const mayReach = ({ connect }: ClientGroup): boolean => {
    const names =
      connect.kind === 'server'
        ? [connect.server]
        : connect.kind === 'group'
          ? connect.servers
          : [...endpointsUsed(scenario, [connect])];
    if (names.some((name) => endpoints.get(name)?.branches)) return true;
    const clusters = names.flatMap(
      (name) => servers.get(name)?.primary ?? endpoints.get(name)?.cluster ?? [],
    );
    return clusters.length === 0 || clusters.includes(servers.get(server)?.primary ?? '');
  };
  const clients = new Map([...workload.clients].filter(([, group]) => mayReach(group)));
  return { ...scenario, workload: { ...workload, clients } };
}
