/** A hunt names the planted mistake, also if a broader remedy or another layout would cover it. */
import { expect, test } from 'vitest';
import { hunt } from './hunt-command.ts';

const TWO_SITES = ['servers.pg3=null', 'network.zones.c=null', 'workload.clients.app.zone=a'];
const LOSSES = 'hunt={faults: [power_off, zone_outage], at_most: 1}';
const member = (name, zone) => `{name: ${name}, zone: ${zone}, dedicated: on}`;

test.for([
  {
    cause: 'no-restart',
    runs: 2,
    set: [
      'patroni={}',
      'supervisor={kind: systemd, agent: {restart: off}}',
      'hunt={faults: [{pause: [pg1.patroni]}, {crash: [pg1.patroni]}], at_most: 1}',
    ],
  },
  {
    cause: 'repmgr-no-consensus',
    runs: 6,
    set: [
      'servers.pg3=null',
      'repmgr={failover: automatic, witness: {zone: c}}',
      'hunt={faults: [partition], at_most: 1}',
    ],
  },
  {
    cause: 'patroni-dcs-zones',
    runs: 4,
    set: [
      ...TWO_SITES,
      LOSSES,
      'patroni={}',
      `etcd.members=[${member('x', 'a')}, ${member('y', 'a')}, ${member('z', 'b')}]`,
    ],
  },
  {
    cause: 'auto-failover-monitor-zone',
    runs: 4,
    set: [...TWO_SITES, LOSSES, 'pg_auto_failover.monitor.zone=b'],
  },
  {
    cause: 'pgbouncer-dead-connections',
    runs: 2,
    set: [
      ...['servers.pg3=null', LOSSES, 'rds={}', 'dns.db.ttl=5s'],
      'pgbouncer.p={zone: c, server: dns.db, pool_mode: transaction, tcp_keepidle: 10}',
      'workload.clients.app={zone: c, count: 2, rate: 1/s, connect: pgbouncer.p}',
    ],
  },
])('$cause', async ({ cause, runs, set }) => {
  const { counterexamples } = await hunt(set, ['--runs', `${2 * runs}`]);
  const remedied = counterexamples.filter(
    (each) => each.treatment === 'remedy' && !each.needsChanges,
  );
  expect(remedied.map(({ name }) => name)).toContain(cause);
});
