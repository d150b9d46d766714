/** Looks up the endpoints that components offer, and follows a target through them. */

import type { ConnectTarget, Scenario } from '../scenario/model.ts';
import type { Finding, Path } from '../scenario/problem.ts';
import { COMPONENTS } from './catalog.ts';
import type { Endpoint, Endpoints } from './component.ts';
import { MANAGERS } from './managers/catalog.ts';

/** The endpoint declarations of all HA managers and components. */
export const OFFERS = [...MANAGERS, ...COMPONENTS].flatMap(({ endpoints }) => endpoints ?? []);

/** Returns the declaration of a target's endpoint; undefined for servers and connection strings. */
export function offerOf(target: ConnectTarget): Endpoints<ConnectTarget> | undefined {
  return OFFERS.find(({ kind }) => kind === target.kind);
}

/** Returns the endpoints that a target names as `SECTION.NAME`, or a connection string's hosts. */
export function namesIn(target: ConnectTarget): readonly string[] {
  if (target.kind === 'hosts') return target.hosts;
  const offer = offerOf(target);
  return offer === undefined ? [] : [`${offer.section}.${offer.nameOf(target)}`];
}

/** Returns a scenario's endpoints by `SECTION.NAME`, in catalog order. */
export function endpointsOf(scenario: Scenario): ReadonlyMap<string, Endpoint> {
  return new Map(
    OFFERS.flatMap((offer) =>
      [...offer.describe(scenario)].map(
        ([name, each]) => [`${offer.section}.${name}`, each] as const,
      ),
    ),
  );
}

/** Returns the names of the endpoints that writes to any of the targets pass through. */
export function endpointsUsed(
  scenario: Scenario,
  targets: readonly ConnectTarget[],
): ReadonlySet<string> {
  const endpoints = endpointsOf(scenario);
  const names = new Set(targets.flatMap(namesIn));
  for (const name of names) {
    const next = endpoints.get(name)?.next;
    if (next !== undefined) for (const each of namesIn(next.target)) names.add(each);
  }
  return names;
}

/** Returns the target of each client group. */
export function clientTargets({ workload }: Scenario): ConnectTarget[] {
  return [...workload.clients.values()].map(({ connect }) => connect);
}

/** Warns about each key that defines endpoints, if no client or component connects to any. */
export function unusedEndpoints(base: Scenario, runs: readonly Scenario[]): Finding[] {
  const targets = runs.flatMap((run) => [
    ...clientTargets(run),
    ...COMPONENTS.flatMap((each) => each.connectsTo?.(run) ?? []),
    ...[...endpointsOf(run).values()].flatMap(({ next }) => next?.target ?? []),
  ]);
  const used = new Set(targets.flatMap(namesIn));
  const byKey = new Map<string, { path: Path; names: string[] }>();
  for (const [name, { definedAt: path }] of endpointsOf(base)) {
    if (path === undefined) continue;
    byKey.set(path.join(), { path, names: [...(byKey.get(path.join())?.names ?? []), name] });
  }
  const [only, second] = base.workload.clients.keys();
  const key = `workload.clients.${only === undefined || second ? 'GROUP' : only}.connect`;
  return [...byKey.values()]
    .filter(({ names }) => !names.some((name) => used.has(name)))
    .map(({ path, names }) => ({
      path,
      why: `no client connects to it; set \`${key}: ${names[0]}\``,
      atKey: true,
    }));
}
