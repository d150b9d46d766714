/** The changes to an application that may end a metastable failure. */
import { NEVER } from '../../kernel/time.ts';
import type { SustainedOverload } from '../../measure/overload.ts';
import { mostOf } from '../../scenario/duration-spec.ts';
import type { Scenario } from '../../scenario/model.ts';
import type { ClientGroup } from '../../scenario/workload-model.ts';

/** Returns the keys to set on a group; none if the remedy does not apply or is in use. */
type GroupRemedy = (group: ClientGroup, cores: number) => readonly string[];

const hasDeadline = ({ limits }: ClientGroup) => (limits?.deadline ?? NEVER) < NEVER;

/** Whether the group retries errors of its own choice, which those of an overload must be. */
const hasRetries = ({ retry }: ClientGroup) => retry !== null && retry.on.length > 0;

const REMEDIES: Readonly<Record<string, GroupRemedy>> = {
  'a deadline': (group) => (hasDeadline(group) ? [] : ['deadline=1s', 'cancel_abandoned=true']),
  'cancelling abandoned statements': (group) =>
    (hasDeadline(group) || group.socketTimeout > 0) && !group.cancelsAbandoned
      ? ['cancel_abandoned=true']
      : [],
  'back-off with jitter': (group) => {
    if (!hasRetries(group) || (group.retry!.backoff && group.retry!.jitter)) return [];
    const wait = mostOf(group.retry!.wait) === 0 ? ['retry.wait=100ms'] : [];
    return [...wait, 'retry.backoff=2', 'retry.jitter=100%'];
  },
  'a retry budget': (group) =>
    hasRetries(group) && group.retry!.budget === undefined ? ['retry.budget=10%'] : [],
  'load shedding': ({ limits, count, rate }, cores) => {
    const most = 2 * cores;
    if (most < count) return most < (limits?.inFlight ?? count) ? [`shed.in_flight=${most}`] : [];
    return rate !== null && (limits?.queueWait ?? NEVER) === NEVER ? ['shed.queue_wait=50ms'] : [];
  },
};

/** Returns each remedy that applies to some group, and then all of them together. */
export function overloadRemedies(
  { workload, servers, hosts, caches }: Scenario,
  busiest: string,
  comesInWaves: boolean,
): SustainedOverload['remedies'] {
  const { cores } = hosts.get(servers.get(busiest)!.host)!.machine;
  const groups = [...workload.clients.values()];
  const single = Object.entries(REMEDIES)
    .map(([name, remedy]) => {
      const setOn = (group: ClientGroup) =>
        remedy(group, cores).map((key) => `workload.clients.${group.name}.${key}`);
      return { name, set: groups.flatMap(setOn) };
    })
    .filter(({ set }) => set.length > 0);
  const stampeded = [...caches.values()].filter(({ settings }) => !settings.singleFlight);
  if (comesInWaves && stampeded.length > 0) {
    const set = stampeded.map(({ name }) => `cache.${name}.single_flight=true`);
    single.push({ name: 'loading each missing key once', set });
  }
  const all = { name: 'all of these', set: [...new Set(single.flatMap(({ set }) => set))] };
  return single.length > 1 ? [...single, all] : single;
}
