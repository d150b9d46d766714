/** The settings of an application that let an overload outlast its trigger. */

import { NEVER } from '../../kernel/time.ts';
import { mostOf } from '../../scenario/duration-spec.ts';
import type { Scenario } from '../../scenario/model.ts';
import type { ClientGroup } from '../../scenario/workload-model.ts';
import type { Cause, Incident, Settings } from './cause.ts';

export function listOverloadCauses(
  { servers, hosts, caches }: Scenario,
  groups: readonly ClientGroup[],
  { busiest }: Incident,
): Cause[] {
  if (busiest === undefined) return [];
  const { cores } = hosts.get(servers.get(busiest)!.host)!.machine;
  const stampeded = [...caches.values()].filter(
    ({ settings, stated }) => !settings.singleFlight && !stated,
  );
  const lacking = (keysOf: (group: ClientGroup) => Settings) => {
    const edit = groups.flatMap((group) =>
      keysOf(group).map((key) => `workload.clients.${group.name}.${key}`),
    );
    return { applies: edit.length > 0, harms: ['overload'] as const, edit };
  };

  return [
    {
      name: 'client-no-deadline',
      ...lacking((group) => (hasDeadline(group) ? [] : ['deadline=1s', 'cancel_abandoned=true'])),
      why: 'without a deadline, requests are queued and retried however old they are',
      title: 'a deadline',
      price: 'a request that outlasts the deadline fails',
    },
    {
      name: 'client-abandoned-statements',
      ...lacking((group) => (abandons(group) ? ['cancel_abandoned=true'] : [])),
      why: 'the server keeps running statements whose clients have given up',
      title: 'cancelling abandoned statements',
      price: 'each cancellation opens a connection',
    },
    {
      name: 'client-no-backoff',
      ...lacking(addBackoff),
      why: 'without back-off and jitter, retries arrive together',
      title: 'back-off with jitter',
      price: 'a request that is retried takes longer',
    },
    {
      name: 'client-no-retry-budget',
      ...lacking(({ retry }) =>
        retry?.on.length && retry.budget === undefined ? ['retry.budget=10%'] : [],
      ),
      why: 'without a budget, retries multiply the load',
      title: 'a retry budget',
      price: 'requests beyond the budget fail without a retry',
    },
    {
      name: 'client-no-shedding',
      ...lacking((group) => addShedding(group, 2 * cores)),
      why: 'the application admits more requests than the server can run',
      title: 'load shedding',
      price: 'some requests of a burst are rejected',
    },
    {
      name: 'cache-stampede',
      applies: stampeded.length > 0,
      harms: ['waves'],
      why: 'without single_flight, every request for a missing key queries the database',
      title: 'loading each missing key once',
      edit: stampeded.map(({ name }) => `cache.${name}.single_flight=true`),
      price: 'one slow query delays all requests for its key',
    },
  ];
}

function hasDeadline({ limits }: ClientGroup): boolean {
  return (limits?.deadline ?? NEVER) < NEVER;
}

function abandons(group: ClientGroup): boolean {
  return (hasDeadline(group) || group.socketTimeout > 0) && !group.cancelsAbandoned;
}

function addBackoff({ retry }: ClientGroup): Settings {
  // The errors of an overload are retried only if `on` lists them.
  if (!retry?.on.length || (retry.backoff && retry.jitter)) return [];
  const wait = mostOf(retry.wait) === 0 ? ['retry.wait=100ms'] : [];
  return [...wait, 'retry.backoff=2', 'retry.jitter=100%'];
}

function addShedding({ limits, count, rate }: ClientGroup, most: number): Settings {
  if (most < count) return most < (limits?.inFlight ?? count) ? [`shed.in_flight=${most}`] : [];
  return rate !== null && (limits?.queueWait ?? NEVER) === NEVER ? ['shed.queue_wait=50ms'] : [];
}
