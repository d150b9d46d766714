/** Shrunken scenarios in which the fuzzer found a defect. */
import { expect, it } from 'vitest';
import { defectsOf, resultOf } from '../../scripts/fuzz/check-case.ts';
import { SECOND } from '../../src/kernel/index.ts';
import { buildWorld } from '../../src/run/build/world.ts';
import { load } from '../scenario/support.ts';

it('an RDS reader that stops during its promotion does not write the old timeline', () => {
  const { runs } = load(`
duration: 20s
network: {zones: {a: us-east-1, b: us-east-1, c: us-east-1}}
servers: {pg1: {}, pg2: {standby_of: pg1}, pg3: {standby_of: pg1}}
rds: {deployment: cluster}
postgresql: {restore_command: cp, wal_level: logical}
workload:
  transactions: {read: {builtin: select-only}}
  clients: {app: {run: read, rate: 3/s}}
faults:
  - {at: 1674ms, switchover: {}}
  - {at: 1920ms, rolling_restart: [pg2]}
  - {at: 7762ms, restart: {target: pg2, postgresql: {max_wal_senders: 8}}}
`);
  expect(defectsOf(runs[0])).toEqual([]);
});

it('Patroni runs no crash recovery while the postmaster still sends WAL to a distant site', () => {
  // The shutdown takes seconds on this link, so some cycle of the agent falls into it.
  const result = resultOf(`
duration: 20s
network:
  zones: {a: first, b: second}
  rtt: {first~second: 10ms}
  bandwidth: {first~second: 40Mbit}
postgresql: {wal_log_hints: on}
servers:
  pg1: {zone: a}
  pg2: {zone: b, standby_of: pg1, tags: {nofailover: true, nosync: true}}
patroni: {use_pg_rewind: true, ttl: 20, loop_wait: 1, retry_timeout: 3}
etcd: {members: [{name: e1, zone: a}]}
backup: {}
workload: {clients: {app: {rate: 2/s, count: 1, run: simple-update, connect: pg1}}}
faults: [{at: 5s, restart: pg1}]
`);
  expect(JSON.stringify(result)).not.toContain('single-user mode');
  expect(result.metrics['outage.write']).toBeGreaterThan(1);
  expect(result.metrics['outage.write.ongoing']).toBe(0);
});

it('staleness is a number when rereads go to a logical subscriber', () => {
  const { runs } = load(`
network: {zones: {a: us-east-1, b: us-east-1, c: us-east-1}}
servers: {pg1: {}, pg2: {zone: b, standby_of: pg1}, sub: {}}
postgresql: {wal_level: logical}
logical: {feed: {publisher: pg1, subscribers: sub, tables: pgbench_history}}
routing: {split: {}}
workload:
  transactions: {write: {builtin: simple-update}}
  clients: {app: {zone: c, rate: 3/s, run: write, connect: routing.split, reread: 50%}}
`);
  expect(defectsOf(runs[0])).toEqual([]);
});

it.each(['{}', '{preset: hikaricp}'])(
  'the pool %s reconnects after its keepalive was due',
  (pool) => {
    const result = resultOf(`
duration: 220s
servers: {pg1: {}}
workload: {clients: {app: {rate: 10/min, count: 2, run: simple-update, pool: ${pool}}}}
faults: [{at: 10s, for: 3min, crash: pg1}]
`);
    expect(result.metrics['outage.write']).toBeGreaterThan(150);
    expect(result.metrics['outage.write.ongoing']).toBe(0);
  },
);

it('a request that fails to connect before its thread turns to it counts as invoked', () => {
  const { runs } = load(`
duration: 3s
hosts: {web: {}}
servers: {pg1: {}}
workload:
  clients: {app: {host: web, threads: 1, cpu: 1ms, think: 100ms, connection: per-transaction}}
faults: [{at: 1s, for: 1s, crash: pg1}]
`);
  expect(defectsOf(runs[0])).toEqual([]);
});

it('CloudNativePG does not spin while a standby stays connected to a hung primary', () => {
  const { runs } = load(`
duration: 10min
network: {zones: {a: us-east-1, b: us-east-1}}
servers: {pg1: {}, pg2: {zone: b, standby_of: pg1}}
cloudnative_pg: {version: '1.25'}
postgresql: {wal_receiver_timeout: 0}
workload: {clients: {app: {rate: 1/s, run: simple-update}}}
faults: [{at: 1s, pause: pg1}]
`);
  const { sim } = buildWorld(runs[0].scenario, 1);
  sim.run(70 * SECOND);
  const before = sim.steps;
  sim.run(80 * SECOND);
  expect(sim.steps - before).toBeLessThan(2000);
});
