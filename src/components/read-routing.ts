/** Read/write splitting in the application. */

import { z } from 'zod';
import { type Nanoseconds, NEVER } from '../kernel/time.ts';
import { type ReadReplica, ReadRouter } from '../routing/read-routing.ts';
import type { Resolving } from '../scenario/catalog.ts';
import type { ConnectTarget, Scenario } from '../scenario/model.ts';
import { type Finding, withCode } from '../scenario/problem.ts';
import { firstPrimary } from '../scenario/resolve/servers.ts';
import {
  duration,
  name,
  named,
  oneOrMore,
  optional,
  placement,
  section,
  text,
  word,
} from '../scenario/schema/values.ts';
import type { Component, Driver, Site } from './component.ts';
import { checkPlacement, namesOf, resolveEach } from './helpers.ts';

const readYourWrites = z.union([
  word('none', 'lsn'),
  section('read_your_writes', {
    window: duration.describe('how long after a write the session reads from the primary'),
  }),
]);

const schema = named(
  section('routing', {
    ...placement,
    writes: optional(
      text,
      'the connection target for transactions that write; default the first primary',
    ),
    reads: optional(oneOrMore(name), 'the servers for read-only transactions; default all servers'),
    balance: optional(
      word('random', 'round-robin', 'nearest', 'least-lag'),
      'how a server is chosen for a read; default random',
    ),
    read_your_writes: optional(
      readYourWrites,
      'how a session sees its own writes. `lsn` reads only from a server that has replayed ' +
        'them, and {window} reads from the primary for a time; default none',
    ),
    max_lag: optional(duration, 'exclude standbys whose replay lag exceeds this; default no limit'),
  }),
);

const sections = {
  routing: optional(
    schema,
    'named read/write splits in the application; clients connect to routing.NAME',
  ),
};

export interface Route {
  readonly name: string;
  readonly writes: ConnectTarget;
  /** Servers, in file order. */
  readonly reads: readonly string[];
  readonly balance: 'random' | 'round-robin' | 'nearest' | 'least-lag';
  readonly readYourWrites:
    | { readonly kind: 'none' }
    | { readonly kind: 'lsn' }
    | { readonly kind: 'window'; readonly window: Nanoseconds };
  readonly maxLag: Nanoseconds | null;
}

export const readRouting: Component<
  typeof sections,
  { readonly routing: ReadonlyMap<string, Route> },
  { readonly kind: 'routing'; readonly route: string }
> = {
  sections,
  links: ({ routing }) =>
    [...routing].map(([name, { reads }]) => ({
      kind: 'connection',
      from: `routing.${name}`,
      to: reads,
    })),
  page: 'routing.md',
  resolve: (resolving) => ({ routing: resolveRoutes(resolving) }),
  endpoints: {
    section: 'routing',
    kind: 'routing',
    isHost: false,
    names: (file) => namesOf(file.routing),
    target: (route) => ({ kind: 'routing', route }),
    nameOf: ({ route }) => route,
    describe: ({ routing }) =>
      [...routing].map(([name, { writes }]) => {
        const definedAt = ['routing', name];
        return [name, { definedAt, next: { target: writes, path: [...definedAt, 'writes'] } }];
      }),
  },
  lint: (scenario) => withCode('ignored-key', ignoredPreferences(scenario)),
  build: (site, { routing }) => ({
    drivers: new Map(
      [...routing].map(([name, route]) => [`routing.${name}`, driverOf(site, route)]),
    ),
  }),
};

function resolveRoutes({
  context,
  servers: { servers },
  hosts,
  targets,
}: Resolving): ReadonlyMap<string, Route> {
  return resolveEach(context.file.routing, (name, given): Route => {
    const path = ['routing', name];
    const { read_your_writes: rule = 'none' } = given;
    checkPlacement(hosts, path, given);
    return {
      name,
      writes: targets.read([...path, 'writes'], given.writes ?? firstPrimary(servers)),
      reads: targets.allServers([...path, 'reads'], given.reads ?? [...servers.keys()]),
      balance: given.balance ?? 'random',
      readYourWrites:
        typeof rule === 'object' ? { kind: 'window', window: rule.window } : { kind: rule },
      maxLag: given.max_lag ?? null,
    };
  });
}

/** Warns about each `read_preference` of a transaction that a group runs without a route. */
function ignoredPreferences({ workload: { transactions, clients } }: Scenario): Finding[] {
  return [...transactions.values()].flatMap(({ name, readPreference }) => {
    const group = [...clients.values()].find(
      ({ connect, run }) =>
        connect.kind !== 'routing' && run.some(({ transaction }) => transaction === name),
    );
    if (readPreference === undefined || group === undefined) return [];
    const why = `has no effect on clients.${group.name}; connect them to a routing.NAME`;
    return [{ path: ['workload', 'transactions', name, 'read_preference'], why, atKey: true }];
  });
}

function driverOf(site: Site, { writes, reads, balance, readYourWrites, maxLag }: Route): Driver {
  const { sim, network, cluster } = site;
  return ({ name, settings, database, loginTimeout }, host) => {
    const replicas = reads.map((each): ReadReplica => {
      const instance = cluster.instances.get(each)!;
      const there = network.path(host, instance.server.host).meanDelay;
      const back = network.path(instance.server.host, host).meanDelay;
      const connection = {
        ...site.connectionTo({ kind: 'server', server: each }),
        loginTimeout: loginTimeout || NEVER,
        settings,
        database,
      };
      return { connection, distance: there + back, lag: () => instance.reportedLag };
    });
    const options = { replicas, balance, readYourWrites, maxLag };
    const router = new ReadRouter(sim, sim.random(`clients/${name}/routing`), options);
    return { connection: site.connectionTo(writes), router };
  };
}
