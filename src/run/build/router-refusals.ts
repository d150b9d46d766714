/** Finds the connections of a shard router that would bring a statement to a wrong server. */
import {
  endpointsOf,
  endpointsUsed,
  hostsIn,
  namesIn,
  offerOf,
} from '../../components/endpoints.ts';
import type { ConnectTarget, Scenario } from '../../scenario/model.ts';
import type { Finding } from '../../scenario/problem.ts';
import { firstPrimary } from '../../scenario/resolve/servers.ts';

export function routerRefusals(scenario: Scenario): Finding[] {
  const endpoints = endpointsOf(scenario);
  return [...endpoints].flatMap(([router, { branches }]) => {
    if (branches === undefined) return [];
    const misled = [...branches].flatMap(([cluster, { target, path }]) => {
      const why = whyMisled(scenario, router, cluster, target);
      return why === null ? [] : [{ path, why }];
    });
    const splitting = [...endpoints].flatMap(([name, { next }]) => {
      if (!next || !namesIn(next.target).includes(router)) return [];
      const isSplit = [...scenario.workload.clients.values()].some(
        ({ connect }) => offerOf(connect)?.isHost === false && namesIn(connect).includes(name),
      );
      const why = `${name} would send reads to servers that lack their rows; connect to ${router}`;
      return isSplit ? [{ path: next.path, why }] : [];
    });
    return [...misled, ...splitting];
  });
}

/** Returns why `target` does not lead to the servers of `cluster` alone, or null if it does. */
function whyMisled(scenario: Scenario, router: string, cluster: string, target: ConnectTarget) {
  if (offerOf(target)?.isHost === false) return 'must be a server, a pooler, a proxy or a name';
  if (endpointsUsed(scenario, [target]).has(router)) {
    return `leads back to ${router}; name a way to ${cluster}`;
  }
  const other = clustersBehind(scenario, target).find((each) => each !== cluster);
  if (other === undefined) return null;
  return (
    `leads to ${other}, which does not hold the rows of ${cluster}; give each shard an ` +
    'endpoint of its own, with `server` or `cluster` set to that shard'
  );
}

/** Returns the first primary of each cluster that a target is known to lead to. */
function clustersBehind(scenario: Scenario, target: ConnectTarget): string[] {
  const { servers } = scenario;
  const endpoints = endpointsOf(scenario);
  const names = new Set(hostsIn(target));
  const clusters: string[] = [];
  for (const name of names) {
    const endpoint = endpoints.get(name);
    if (endpoint === undefined) clusters.push(servers.get(name)!.primary);
    else if ('cluster' in endpoint) clusters.push(endpoint.cluster ?? firstPrimary(servers));
    else if (endpoint.next) for (const each of hostsIn(endpoint.next.target)) names.add(each);
  }
  return clusters;
}
