import type { ConnectTarget, Scenario } from './model.ts';

/** Returns the endpoints that route a target to the primary, such as `haproxy.primary`. */
export function waysOf(scenario: Scenario, connect: ConnectTarget): readonly string[] {
  switch (connect.kind) {
    case 'hosts':
      return connect.hosts;
    case 'service':
      return [connect.name];
    case 'haproxy':
      return [`haproxy.${connect.frontend}`];
    case 'dns':
    case 'vip':
      return [`${connect.kind}.${connect.name}`];
    case 'routing':
      return waysOf(scenario, scenario.routing.get(connect.route)!.writes);
    default:
      return [];
  }
}

/** Returns the endpoints that any client group uses. */
export function waysOfClients(scenario: Scenario): ReadonlySet<string> {
  const groups = [...scenario.workload.clients.values()];
  return new Set(groups.flatMap(({ connect }) => waysOf(scenario, connect)));
}
