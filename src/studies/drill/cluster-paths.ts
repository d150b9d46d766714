/** Describes the path that writes or reads take from the clients to the servers. */
import { destinationOf, endpointsOf, hostsIn, onwardTargets } from '../../components/endpoints.ts';
import { counted } from '../../kernel/format.ts';
import type { ConnectTarget, Scenario } from '../../scenario/model.ts';
import { UNREAD_PROXIES, type Unread } from '../../scenario/unread.ts';
import { clientsInFileOrder } from '../../scenario/workload-model.ts';
import { namesText, type Statement } from './cluster-statements.ts';

/** Whether each transaction writes, by its name. */
export type Writers = ReadonlyMap<string, { readonly writes: boolean }>;

interface Path extends Statement {
  /** The endpoints that it passes; null if no client takes it. */
  readonly through: readonly string[] | null;
}

/** The server that libpq chooses from a list, by `target_session_attrs`. */
const CHOICES: Readonly<Record<string, string>> = {
  'read-write': 'accepts writes',
  primary: 'is the primary',
  'read-only': 'is read-only',
  standby: 'is a standby',
  'prefer-standby': 'is a standby, if any',
};

/** Describes the path of the first client group that writes, or reads, and counts the others. */
export function pathOf(scenario: Scenario, writers: Writers, isWrite: boolean): Path {
  const groups = clientsInFileOrder(scenario.workload).filter(({ run }) =>
    run.some(({ transaction }) => (writers.get(transaction)?.writes ?? false) === isWrite),
  );
  const paths = groups.map(({ connect }) => follow(scenario, connect, isWrite));
  const [first] = paths;
  if (first === undefined) {
    const text = isWrite ? 'No client writes' : 'No client runs read-only transactions';
    return { text, keys: ['workload.clients'], through: null };
  }
  const { length } = paths.filter(({ text }) => text !== first.text);
  const others = counted(length, 'other client group goes', 'other client groups go');
  return {
    ...first,
    text: length > 0 ? `${first.text}; ${others} elsewhere` : first.text,
    keys: [...first.keys, `workload.clients.${groups[0]!.name}.connect`],
  };
}

/**
 * Describes the path of reads, and names an endpoint for standbys that they bypass. The model has
 * more endpoints than the user's files, so `isStated` tells which of them the files have.
 */
export function readsOf(
  scenario: Scenario,
  writers: Writers,
  isStated: (endpoint: string) => boolean,
): Path {
  const path = pathOf(scenario, writers, false);
  const bypassed = [...endpointsOf(scenario).keys()].find(
    (name) =>
      isStated(name) &&
      !path.through?.includes(name) &&
      destinationOf(scenario, name).kind !== 'primary',
  );
  if (bypassed === undefined) return path;
  const text = `${path.text}; ${bypassed} leads to the standbys, but is not drilled`;
  return { ...path, text, keys: [...path.keys, bypassed], guess: 'route' };
}

/** Names the proxy that the import left out, and gives the drilled path as its substitute. */
export function mentionUnreadProxy(path: Path, unread: readonly Unread[]): Statement {
  const names = unread.map(({ name }) => name);
  const [, proxy] =
    Object.entries(UNREAD_PROXIES).find(([program]) =>
      names.some((name) => name.toLowerCase().includes(program)),
    ) ?? [];
  if (proxy === undefined || path.through === null) return path;
  const isOnlyRoute = names.includes(proxy) && path.through.length === 0;
  const real = `${isOnlyRoute ? 'Through' : 'Perhaps through'} ${proxy}, which is not imported`;
  const drilled = path.text[0]!.toLowerCase() + path.text.slice(1);
  return { ...path, text: `${real}; in its place, the drill connects ${drilled}`, guess: 'route' };
}

function follow(scenario: Scenario, start: ConnectTarget, isWrite: boolean): Path {
  const endpoints = endpointsOf(scenario);
  const passed: string[] = [];
  const endOf = (target: ConnectTarget): string => {
    const names = hostsIn(target);
    const name = names.find((each) => endpoints.has(each) && !passed.includes(each));
    if (name === undefined) return serversText(target);
    passed.push(name);
    const endpoint = endpoints.get(name)!;
    const [next, second] = onwardTargets(endpoint);
    if (second !== undefined) return 'the shards';
    const onward = next && (isWrite || !endpoint.reads) ? endOf(next) : null;
    // A proxy chooses the server even if it reaches that through a pooler.
    if (onward !== null && !endpoint.routingCause && !endpoint.balances) return onward;
    if (endpoint.uncheckedServers) return `${namesText(endpoint.uncheckedServers)}, in any role`;
    const { kind, servers } = destinationOf(scenario, name);
    if (kind === 'primary') return 'the current primary';
    return namesText([...new Set(servers)]) || 'no server';
  };
  const end = endOf(start);
  return {
    text: `${passed.length > 0 ? `Through ${namesText(passed)}` : 'Directly'} to ${end}`,
    keys: passed.map((name) => name.split('.')[0]!),
    through: passed,
  };
}

function serversText(target: ConnectTarget): string {
  const names = hostsIn(target);
  if (target.kind !== 'hosts' || names.length === 1) return namesText(names);
  return `whichever of ${namesText(names)} ${CHOICES[target.target_session_attrs] ?? 'answers'}`;
}
