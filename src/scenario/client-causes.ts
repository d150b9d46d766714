/** Explains how long clients take to reach the new primary, from routing and client settings. */
import { MILLISECOND, type Nanoseconds, NEVER, SECOND } from '../kernel/time.ts';
import { mostOf } from './law.ts';
import type { Scenario } from './model.ts';
import type { Cause, Causes, Settings } from './outage-causes.ts';
import { waysOf } from './ways.ts';
import type { ClientGroup, TransactionSpec } from './workload-model.ts';

/** A short tcp_user_timeout that still allows a few retransmissions. */
const PROMPT = 3 * SECOND;

/** The upper bound of `reconnect: 100ms`, which has 50% jitter. */
const SOON = 150 * MILLISECOND;

export function clientCauses(scenario: Scenario): Causes {
  const groups = writersOf(scenario);
  const routing = routingCause(scenario, groups);
  const { why, instead } = reconnectCause(scenario, groups);
  const sooner = groups.flatMap(({ name, reconnect }) =>
    areProxied(scenario, groups) || mostOf(reconnect) <= SOON
      ? []
      : [`workload.clients.${name}.reconnect=100ms`],
  );
  const reconnect = { why, instead: sooner.length > 0 ? [...instead, sooner] : instead };
  return { ...(routing ? { routing } : {}), reconnect };
}

function writersOf({ workload: { clients, transactions } }: Scenario): ClientGroup[] {
  return [...clients.values()].filter(({ run }) =>
    run.some(({ transaction }) => mayWrite(transactions.get(transaction))),
  );
}

const CHANGES = /\b(insert|update|delete|merge|copy|truncate)\b/i;

/** An outage ends with the first write, so read-only transactions do not affect it. */
function mayWrite(transaction: TransactionSpec | undefined): boolean {
  if (transaction === undefined) return true;
  if (transaction.kind === 'builtin') return transaction.builtin !== 'select-only';
  return transaction.readOnly !== true && CHANGES.test(transaction.script);
}

/** Explains how long one client group takes to find a new primary. */
export function wayBack(scenario: Scenario, group: string): Cause {
  const clients = scenario.workload.clients.get(group)!;
  const causes = [
    routingCause(scenario, [clients]) ?? whereTheyLook(clients),
    reconnectCause(scenario, [clients]),
    ...misledCauses(clients),
  ];
  return {
    why: causes.map(({ why }) => why).join('; '),
    instead: causes.flatMap(({ instead }) => instead),
  };
}

function whereTheyLook(group: ClientGroup): Cause {
  if (group.connect.kind === 'server') return knownByName([group]);
  return {
    why: 'the clients look for a primary among the servers that they can reach',
    instead: [],
  };
}

/** A stale name still resolves to the old primary, which may have rejoined as a standby. */
function misledCauses({ name, connect, pool }: ClientGroup): Cause[] {
  const path = `workload.clients.${name}.connect`;
  const life = pool?.maxLifetime
    ? `for maxLifetime (${seconds(pool.maxLifetime)})`
    : 'until it is closed';
  const why = `without target_session_attrs, a connection to a standby is kept ${life}`;
  if (connect.kind === 'dns' || connect.kind === 'vip') {
    const host = `${connect.kind}.${connect.name}`;
    return [{ why, instead: [[`${path}={hosts: [${host}], target_session_attrs: read-write}`]] }];
  }
  const isAnybody = connect.kind === 'hosts' && connect.target_session_attrs === 'any';
  const isAddress = isAnybody && connect.hosts.some((host) => /^(dns|vip)\./.test(host));
  return isAddress ? [{ why, instead: [[`${path}.target_session_attrs=read-write`]] }] : [];
}

/** Explains the routing delay of every path that the groups use; the fastest ends the phase. */
function routingCause(scenario: Scenario, groups: readonly ClientGroup[]): Cause | null {
  const { haproxy, dns, vip } = scenario;
  const ways = new Set(groups.flatMap(({ connect }) => waysOf(scenario, connect)));
  const causes = [
    ...(ways.has('haproxy.primary') ? [haproxyCause(haproxy!.settings)] : []),
    ...[...dns].flatMap(([name, spec]) => (ways.has(`dns.${name}`) ? [dnsCause(name, spec)] : [])),
    ...[...vip].flatMap(([name, spec]) => (ways.has(`vip.${name}`) ? [vipCause(name, spec)] : [])),
    ...(ways.has('cloudnative_pg.rw') ? [SERVICE] : []),
  ];
  if (causes.length === 0) return null;
  const why = causes.map((cause) => cause.why).join('; ');
  return { why, instead: causes.flatMap(({ instead }) => instead) };
}

function haproxyCause({ inter, rise }: NonNullable<Scenario['haproxy']>['settings']): Cause {
  const why =
    `HAProxy checks each server every inter (${seconds(inter)}), and routes to the new ` +
    `primary after rise (${rise}) successful checks`;
  return { why, instead: shorter({ 'haproxy.inter': inter }, SECOND) };
}

type SpecOf<Section extends 'dns' | 'vip'> =
  Scenario[Section] extends ReadonlyMap<string, infer Spec> ? Spec : never;

function dnsCause(name: string, { ttl, update, resolverCache }: SpecOf<'dns'>): Cause {
  const changes = update > 0 ? `is changed after update (${seconds(update)}) and ` : '';
  const kept =
    resolverCache > 0
      ? `, and applications cache it for resolver_cache (${seconds(resolverCache)})`
      : '';
  return {
    why: `the DNS record ${name} ${changes}is cached for its ttl (${seconds(ttl)})${kept}`,
    instead: [
      ...shorter(
        { [`dns.${name}.ttl`]: ttl, [`dns.${name}.resolver_cache`]: resolverCache },
        5 * SECOND,
      ),
      ...shorter({ [`dns.${name}.update`]: update }, SECOND),
    ],
  };
}

function vipCause(name: string, { interval, takeover }: SpecOf<'vip'>): Cause {
  const why =
    `the new primary's host checks its role every interval (${seconds(interval)}), and ` +
    `acquires vip.${name} within takeover (${seconds(takeover)})`;
  const settings = { [`vip.${name}.interval`]: interval, [`vip.${name}.takeover`]: takeover };
  return { why, instead: shorter(settings, SECOND) };
}

const SERVICE: Cause = {
  why: 'the service cloudnative_pg.rw routes to the new primary as soon as its pod is ready',
  instead: [],
};

/** Suggests lowering each setting that exceeds `to`, as separate alternatives. */
function shorter(settings: Readonly<Record<string, Nanoseconds>>, to: Nanoseconds): Settings[] {
  return Object.entries(settings).flatMap(([path, value]) =>
    value > to ? [[`${path}=${seconds(to)}`]] : [],
  );
}

function areProxied(scenario: Scenario, groups: readonly ClientGroup[]): boolean {
  const ways = groups.map(({ connect }) => waysOf(scenario, connect));
  return ways.length > 0 && ways.every((each) => each.includes('haproxy.primary'));
}

function reconnectCause(scenario: Scenario, groups: readonly ClientGroup[]): Cause {
  if (areProxied(scenario, groups)) return proxiedCause(scenario.haproxy!.settings);
  const { why, instead } = silenceCause(groups);
  return {
    why: `clients wait for their \`reconnect\` delay after losing a connection${why}`,
    instead,
  };
}

/** Explains HAProxy's delay when the same server comes back, whether marked down or not. */
export function returnCause(scenario: Scenario): Cause | null {
  if (!areProxied(scenario, writersOf(scenario))) return null;
  const { fall, rise, inter } = scenario.haproxy!.settings;
  const why =
    'clients wait for their `reconnect` delay after losing a connection; if HAProxy has ' +
    `marked the server down after fall (${fall}) failed checks, it must pass rise (${rise}) ` +
    `checks, inter (${seconds(inter)}) apart`;
  return { why, instead: shorter({ 'haproxy.inter': inter }, SECOND) };
}

/** Explains an outage of writers that connect directly to a server other than the primary. */
export function pinnedClientCause(scenario: Scenario, leader: string): Cause | null {
  const pinned = writersOf(scenario).filter(
    ({ connect }) => connect.kind === 'server' && connect.server !== leader,
  );
  return pinned.length === 0 ? null : knownByName(pinned);
}

function knownByName(groups: readonly ClientGroup[]): Cause {
  const all = '{hosts: all, target_session_attrs: read-write, tcp_user_timeout: 3s}';
  const known = groups.flatMap(({ name, connect }) =>
    connect.kind === 'server'
      ? [`clients ${name} are configured to connect only to ${connect.server}`]
      : [],
  );
  return {
    why: known.join(', '),
    instead: [groups.map(({ name }) => `workload.clients.${name}.connect=${all}`)],
  };
}

/** Explains a connection that HAProxy keeps open to a dead host or to a read-only standby. */
function proxiedCause(settings: NonNullable<Scenario['haproxy']>['settings']): Cause {
  const { fall, inter } = settings;
  if (settings['on-marked-down'] === 'none') {
    const why =
      'unless on-marked-down is shutdown-sessions, HAProxy keeps existing connections to a ' +
      'server that is marked down, even a dead host or a read-only standby';
    return { why, instead: [['haproxy.on-marked-down=shutdown-sessions']] };
  }
  const why =
    `HAProxy keeps clients on the old primary until fall (${fall}) checks have failed, inter ` +
    `(${seconds(inter)}) apart; they then wait for their \`reconnect\` delay`;
  return { why, instead: fall > 1 ? [['haproxy.fall=1']] : [] };
}

/** Explains when a half-open connection times out, using the group with the longest timeout. */
function silenceCause(groups: readonly ClientGroup[]): Cause {
  const waits = groups.flatMap(({ name, connect }) => {
    const path = `workload.clients.${name}.connect`;
    if (connect.kind === 'hosts') {
      return [
        {
          limit: connect.tcp_user_timeout ?? NEVER,
          set: `${path}.tcp_user_timeout=${seconds(PROMPT)}`,
        },
      ];
    }
    if (connect.kind !== 'dns' && connect.kind !== 'vip') return [];
    const host = `${connect.kind}.${connect.name}`;
    const set = `${path}={hosts: [${host}], tcp_user_timeout: ${seconds(PROMPT)}}`;
    return [{ limit: NEVER, set }];
  });
  if (waits.length === 0) return { why: '', instead: [] };
  const most = Math.max(...waits.map(({ limit }) => limit));
  const why =
    most === NEVER
      ? '; with no tcp_user_timeout, a connection to a dead host lasts until TCP times out or ' +
        'another host answers at that address'
      : `; a connection to a dead host ends after tcp_user_timeout (${seconds(most)})`;
  const set = waits.flatMap((each) => (each.limit > PROMPT ? [each.set] : []));
  return { why, instead: set.length > 0 ? [set] : [] };
}

const seconds = (time: Nanoseconds) => `${time / SECOND}s`;
