import { describe, expect, test } from 'vitest';
import { RULES } from '../../src/ha/patroni/rules.ts';
import type { Outage } from '../../src/measure/result.ts';
import { recoveryBound } from '../../src/run/build/recovery-bound.ts';
import { causesFor } from '../../src/run/causes/outages.ts';
import { loadDocument } from '../../src/run/index.ts';
import { applyOptions } from '../../src/scenario/document/changes.ts';
import { causesOf } from '../helpers/outage-causes.ts';
import { load, minimal, problems, warnings } from './support.ts';

const S = 1_000_000_000;

describe('HA managers other than Patroni', () => {
  test('on-call monitoring polls every 15 s, and the operator responds in 10 to 30 minutes', () => {
    expect(load(minimal('on_call: {}')).scenario.brain).toEqual({
      kind: 'on_call',
      machines: [{ use: 'monitoring', zone: 'a' }],
      zone: 'a',
      interval: 15 * S,
      holdsFor: 60 * S,
      response: { kind: 'uniform', min: 600 * S, max: 1800 * S },
    });
  });

  test.each([
    ['', '2.2', null],
    ['version: 2.1', '2.1', null],
    ['version: 2.3', '2.3', 10 * S],
    ['guard_data_loss: on', '2.3', 10 * S],
    ['replication_stall_timeout: 5s', '2.3', 5 * S],
    ['replication_stall_timeout: 0', '2.2', null],
    ['replication_stall_timeout: 0, guard_data_loss: off', '2.3', 10 * S],
  ])('pg_auto_failover with {%s} is version %s', (keys, version, timeout) => {
    const text = minimal(`pg_auto_failover: {${keys}}`);
    const settings = { replication_stall_timeout: timeout };
    expect(load(text).scenario.brain).toMatchObject({ version, settings });
    expect(JSON.stringify(warnings(text)).includes('least value')).toBe(keys.includes(': 0'));
  });

  test.each(['guard_data_loss: off', 'replication_stall_timeout: 5s'])(
    'pg_auto_failover 2.2 has no %s',
    (key) => {
      const found = problems(minimal(`pg_auto_failover: {version: 2.2, ${key}}`));
      expect(JSON.stringify(found)).toContain('requires pg_auto_failover 2.3');
    },
  );

  test('pg_auto_failover has a dedicated monitor host and its own defaults', () => {
    const { scenario } = load(
      minimal('pg_auto_failover: {nodes: {pg1: {candidate_priority: 60}}}'),
    );
    expect(scenario.brain).toMatchObject({
      monitor: 'monitor',
      settings: {
        health_check_timeout: 5 * S,
        primary_demote_timeout: 30 * S,
        number_sync_standbys: 0,
      },
      nodes: new Map([['pg1', { candidatePriority: 60, replicationQuorum: true }]]),
    });
    expect(scenario.hosts.has('monitor')).toBe(true);
    expect(scenario.servers.get('pg1')!.settings.wal_sender_timeout).toBe(30 * S);
  });

  test('CloudNativePG has its own defaults and parameters, and a lease from 1.30 on', () => {
    const { scenario } = load(minimal('cloudnative_pg: {failoverDelay: 5}'));
    expect(scenario.brain).toMatchObject({
      kind: 'cloudnative_pg',
      host: 'kubernetes',
      settings: { failoverDelay: 5 * S, smartShutdownTimeout: 180 * S, stopDelay: 1800 * S },
      isolationCheck: { enabled: true, requestTimeout: S },
      liveness: { periodSeconds: 10 * S, failureThreshold: 3 },
      primaryLease: { leaseDurationSeconds: 15 * S, retryPeriodSeconds: 2 * S },
      synchronous: null,
      slots: { updateInterval: 30 * S, slotPrefix: '_cnpg_' },
    });
    const [server] = scenario.servers.values();
    expect(server!.settings.wal_receiver_timeout).toBe(5 * S);
    const before = load(minimal('cloudnative_pg: {version: 1.29}')).scenario.brain;
    expect(before).toMatchObject({ primaryLease: null });
  });

  test('repmgr has no witness and no automatic failover unless the file says so', () => {
    expect(load(minimal('repmgr: {nodes: {pg1: {location: north}}}')).scenario.brain).toMatchObject(
      {
        witness: null,
        settings: { failover: 'manual', reconnect_attempts: 6, reconnect_interval: 10 * S },
        nodes: new Map([['pg1', { priority: 100, location: 'north' }]]),
      },
    );
    const { scenario } = load(minimal('repmgr: {witness: {zone: a}, failover: automatic}'));
    expect(scenario.brain).toMatchObject({ witness: 'witness' });
    expect(scenario.hosts.has('witness')).toBe(true);
  });

  test('a Multi-AZ instance has an idle standby, and Aurora has storage in three zones', () => {
    const pair = minimal('rds: {}', '{pg1: {}, pg2: {standby_of: pg1}}');
    expect(load(pair).scenario.brain).toMatchObject({ deployment: 'instance', idle: ['pg2'] });
    const zones = 'network: {zones: {a: r, b: r, c: r}}';
    expect(load(minimal(`${zones}\naurora: {}`)).scenario.brain).toMatchObject({
      storageZones: ['a', 'b', 'c'],
      tiers: new Map([['pg1', 1]]),
    });
  });

  test.each([
    'pg_auto_failover: {}',
    'repmgr: {failover: automatic}',
    'on_call: {}',
    'cloudnative_pg: {}',
    'rds: {}',
    'network: {zones: {a: r, b: r, c: r}}\naurora: {}',
  ])('the suggestions to shorten an outage under %s are valid settings', (brain) => {
    const text = minimal(brain, '{pg1: {}, pg2: {standby_of: pg1}}');
    const { scenario, document } = load(text);
    if (!brain.startsWith('on_call'))
      expect(recoveryBound(scenario)).toBeGreaterThan(recoveryBound(load(minimal('')).scenario));
    const causes = causesOf(scenario);
    expect(causes.failover.detection!.why).toMatch(/\d+s\)/);
    const phases = Object.values(causes).flatMap((each) => Object.values(each));
    for (const settings of phases.flatMap(({ instead }) => instead)) {
      const changed = applyOptions(document, settings);
      expect(changed.ok && loadDocument(changed.document).ok).toBe(true);
    }
  });

  test('the Patroni rules that block every promotion can be lifted by settings', () => {
    const section = 'patroni: {synchronous_mode: on}\netcd: {members: [a]}';
    const zones = 'network: {zones: {a: r, b: r, c: r}}';
    const text = minimal(
      `${zones}\n${section}`,
      '{pg1: {zone: a}, pg2: {standby_of: pg1, zone: b}}',
    );
    const { scenario, document } = load(text);
    const outage = { from: 'pg1', to: null, at: 1, phases: [], storeElected: false };
    const refused = RULES.map((rule) => ({ server: 'pg2', rule }));
    const kept = causesFor(scenario, { ...outage, kind: 'vacancy', refused });
    expect(kept.race!.why).toContain(
      'pg2 excluded from promotion by maximum_lag_on_failover (1 MB): its lag',
    );
    expect(kept.race!.instead.flat()).toContain('patroni.synchronous_mode=off');
    expect(kept.expiry!.instead).toEqual([['etcd.members=[a, b, c]']]);
    const never = [{ name: 'recovery' as const, seconds: null }];
    const hung = causesFor(scenario, { ...outage, kind: 'restart', phases: never });
    expect(hung.recovery!.why).toContain('primary_start_timeout (300s)');
    const phases = [kept, hung, ...Object.values(causesOf(scenario))].flatMap((causes) =>
      Object.values(causes),
    );
    for (const settings of phases.flatMap(({ instead }) => instead)) {
      const changed = applyOptions(document, settings);
      expect(changed.ok && loadDocument(changed.document).ok, settings.join()).toBe(true);
    }
  });

  test('pg_auto_failover blames its guard, if it has one, when no standby is promoted', () => {
    const insteadOf = (settings: string) =>
      causesOf(load(minimal(`pg_auto_failover: {${settings}}`)).scenario).vacancy.race!.instead;
    const unguarded = 'pg_auto_failover.guard_data_loss=false';
    expect(insteadOf('')).toEqual([['pg_auto_failover.version="2.3"', unguarded]]);
    expect(insteadOf('version: "2.3"')).toEqual([[unguarded]]);
    expect(insteadOf('guard_data_loss: false')).toEqual([]);
  });

  test('a promotion waits for STONITH, or for the lease of an old primary that shuts down', () => {
    const insteadOf = (text: string) =>
      causesOf(load(minimal(text)).scenario).failover.promotion!.instead;
    expect(insteadOf('patroni: {}')).toEqual([]);
    expect(insteadOf('patroni: {}\nfencing: stonith')).toEqual([['fencing=watchdog']]);
    const hurry = ['cloudnative_pg.smartShutdownTimeout=10'];
    expect(insteadOf('cloudnative_pg: {}')).toContainEqual(hurry);
    expect(insteadOf('cloudnative_pg: {smartShutdownTimeout: 0}')).not.toContainEqual(hurry);
  });

  test('an outage is attributed to the DCS and the names that clients depend on', () => {
    const { expiry } = causesOf(load(minimal('patroni: {}\netcd: {}')).scenario).failover;
    expect(expiry!.why).toMatch(/^etcd takes/);
    const text = `dns: {db: {ttl: 1min, update: 20s}}
servers: {pg1: {}}
on_call: {}
workload: {clients: {app: {connect: dns.db}, jobs: {connect: {hosts: [dns.db]}}}}`;
    const { routing } = causesOf(load(text).scenario).failover;
    expect(routing!.why).toMatch(/record db .*update \(20s\).*ttl \(60s\)/);
    expect(routing!.instead).toEqual([['dns.db.ttl=5s'], ['dns.db.update=1s']]);
    const address = text
      .replace('dns: {db: {ttl: 1min, update: 20s}}', 'vip: {db: {interval: 10s, takeover: 20s}}')
      .replaceAll('dns.db', 'vip.db');
    const { routing: taken } = causesOf(load(address).scenario).failover;
    expect(taken!.why).toMatch(/interval \(10s\).*takeover \(20s\)/);
    expect(taken!.instead).toEqual([['vip.db.interval=1s'], ['vip.db.takeover=1s']]);
  });

  test('the HA manager forces hot_standby on', () => {
    const text = (section: string) => minimal(`${section}postgresql: {hot_standby: off}`);
    const on = (section: string) => load(text(section)).scenario.servers.get('pg1')!.settings;
    expect(on('').hot_standby).toBe(false);
    expect(on('patroni: {}\n').hot_standby).toBe(true);
    expect(warnings(text('patroni: {}\n')).join()).toContain('Patroni always turns it on');
  });

  test('clients pinned to a server other than the primary are advised to list all servers', () => {
    const text = `servers: {pg1: {}, pg2: {standby_of: pg1}}
patroni: {}
workload: {clients: {app: {connect: pg1}, reports: {connect: pg2, run: select-only}}}`;
    const { scenario } = load(text);
    const change: Omit<Outage, 'to'> = {
      ...{ kind: 'failover', from: 'pg1', at: 0, phases: [], storeElected: false },
    };
    const { reconnect } = causesFor(scenario, { ...change, to: 'pg2' });
    expect(reconnect!.why).toMatch(/^the `app` clients are configured to connect only to pg1; /);
    expect(reconnect!.instead[0]).toEqual([
      expect.stringMatching(/^workload\.clients\.app\.connect=\{hosts: all, .*read-write/),
    ]);
    const back = causesFor(scenario, { ...change, kind: 'restart', to: 'pg1' });
    expect(back.reconnect!.why).not.toContain('configured to connect only to');
  });

  test('by default, HAProxy leaves clients on the old primary', () => {
    const text = (settings: string) => minimal(`patroni: {}\nhaproxy: {${settings}}`);
    const insteadOf = (settings: string) =>
      causesOf(load(text(settings)).scenario).switchover.reconnect!.instead;
    const set = ['haproxy.on-marked-down=shutdown-sessions'];
    expect(insteadOf('')).toEqual([set]);
    expect(insteadOf('on-marked-down: shutdown-sessions')).toEqual([['haproxy.fall=1']]);
  });

  test.each([
    [
      'on_call: {}\npatroni: {}',
      'a cluster can have only one HA manager, and this one already has patroni',
    ],
    ['on_call: {reponse: 5min}', 'did you mean response?'],
    ['on_call: {interval: 0s}', 'must be greater than 0'],
    ['on_call: {zone: q}', 'is not a zone'],
    ['repmgr: {nodes: {witness: {priority: 0}}}', 'is not a node'],
    ['pg_auto_failover: {nodes: {pg9: {}}}', 'is not a server'],
    ['pg_auto_failover: {number_sync_standbys: 1}', 'needs 2 standbys with replication_quorum'],
    ['rds: {}', 'needs exactly 1 of its servers to have standby_of; found 0'],
    ['rds: {}', 'or set deployment: single-az'],
    ['aurora: {tiers: {pg9: 0}}', 'is not a server'],
    ['cloudnative_pg: {failoverdelay: 5}', 'did you mean failoverDelay?'],
    ['cloudnative_pg: {version: 1.29, primaryLease: {}}', 'requires version 1.30'],
    ['cloudnative_pg: {primaryLease: {leaseDurationSeconds: 5}}', 'must be greater than'],
    [
      'cloudnative_pg: {postgresql: {synchronous: {number: 3}}}',
      'exceeds the number of other instances \\(\\d\\)',
    ],
  ])('%s is rejected at its location', (text, why) => {
    expect(problems(minimal(text)).join()).toMatch(new RegExp(`:\\d+:\\d+: .*${why}`));
  });
});

test('connecting to rds by name suggests its endpoint', () => {
  const servers = 'servers: {a: {}, b: {standby_of: a}}\nrds: {}\n';
  expect(problems(`${servers}workload: {clients: {x: {connect: rds.w}}}`)).toEqual([
    expect.stringMatching(
      /^.*:3:.*define a managed database's endpoint as a DNS record.*dns\.endpoint$/,
    ),
  ]);
});
