/** Bottlenecks in the hardware: CPU, disk, memory and network. */
import { oneOf } from '../../src/testing/choices.ts';
import {
  ANY_ROUTE,
  ASYNCHRONOUS,
  addClients,
  alone,
  appRuns,
  type Bottleneck,
  costlyLookups,
  equip,
  inject,
  LOOKUP,
  once,
  patient,
  UNMANAGED,
} from './bottleneck.ts';
import type { Drawn } from './healthy.ts';

const SCAN = 'SELECT sum(abalance) FROM pgbench_accounts;';

/** Makes the table several times as large as the primary's memory, and `app` read all over it. */
function outgrowMemory(drawn: Drawn, disk: object): void {
  const { scenario, app, choices } = patient(drawn, 2);
  alone(drawn);
  equip(drawn, 'pg1', { memory: '512MB', disk });
  scenario.postgresql.shared_buffers = '32MB';
  scenario.workload.pgbench.scale = choices.integer(100, 150);
  app.run = 'select-only';
}

/** Gives the primary a volume of some MB/s, which the clients alone use only a little. */
function narrowDisk(drawn: Drawn): void {
  const throughput = `${drawn.choices.integer(4, 8)}MB/s`;
  equip(drawn, 'pg1', { disk: { kind: 'gp3', throughput } });
}

/** Starts the primary with empty caches, and makes `app` read all over a table on a slow disk. */
function startCold(drawn: Drawn): void {
  const { scenario, app, choices } = patient(drawn, 4);
  equip(drawn, 'pg1', { disk: { kind: 'nvme', read: `${choices.integer(5, 20)}ms` } });
  scenario.servers.pg1.start = { buffers: 'cold', os_cache: 'cold' };
  scenario.workload.pgbench.scale = 10;
  app.run = 'select-only';
}

export const DEVICE_ROWS: readonly Bottleneck[] = [
  {
    name: 'cpu: the clients need more than there is',
    step: 'cpu',
    cause: 'cpu',
    needs: ANY_ROUTE,
    plant(drawn) {
      const { app, choices } = patient(drawn, 4);
      equip(drawn, 'pg1', { cores: 2, profile: costlyLookups(40) });
      Object.assign(app, { run: 'select-only', count: 12, rate: `${choices.integer(60, 90)}/s` });
      return 'pg1';
    },
  },
  {
    name: 'cpu: reports take it from short transactions',
    step: 'cpu',
    cause: 'cpu',
    needs: ANY_ROUTE,
    plant(drawn) {
      equip(patient(drawn, 4), 'pg1', { cores: 1, profile: costlyLookups(200) });
      appRuns(
        drawn,
        '\\set aid random(1, 100000)\nUPDATE pgbench_accounts SET abalance = 1 WHERE aid = :aid;',
      );
      addClients(drawn, 'reports', LOOKUP, { count: drawn.choices.integer(10, 16) });
      return 'reports';
    },
  },
  {
    name: 'cpu: one slow statement on an idle host',
    step: 'computing',
    cause: 'slow statement',
    needs: ANY_ROUTE,
    plant(drawn) {
      const profile = costlyLookups(drawn.choices.integer(80, 200));
      equip(patient(drawn), 'pg1', { cores: 8, profile });
      Object.assign(drawn.app, { count: 8, rate: '5/s', run: 'select-only' });
      return 'abalance';
    },
  },
  {
    name: 'cpu: a missing index makes a statement scan its table',
    step: 'cpu',
    cause: 'sequential scan',
    alike: ['cpu', 'slow statement'],
    hasSchema: true,
    hasNoDecoy: true,
    needs: ASYNCHRONOUS,
    plant(drawn) {
      const { scenario, app, choices } = drawn;
      alone(patient(drawn));
      equip(drawn, 'pg1', { cores: 2 });
      Object.assign(scenario, { warmup: '200ms', duration: '1500ms' });
      // The table fits into memory, and passes through a ring of shared buffers.
      Object.assign(scenario.postgresql, { version: 18, shared_buffers: '32MB' });
      delete scenario.workload.pgbench;
      scenario.workload.schema = 'CREATE TABLE parcels (id int PRIMARY KEY, code int, note text);';
      scenario.workload.statistics = { parcels: { rows: 500_000 } };
      appRuns(drawn, 'SELECT id FROM parcels WHERE code = 7;');
      Object.assign(app, { count: 12, rate: `${choices.integer(150, 200)}/s` });
      return 'scans parcels';
    },
  },
  {
    name: 'cpu: the clients have too little of their own',
    step: 'client',
    cause: 'cpu',
    needs: ANY_ROUTE,
    plant(drawn) {
      const { scenario, app, choices } = patient(drawn, 4);
      scenario.hardware.small = { cores: 1 };
      scenario.hosts.worker = { zone: 'web', hardware: 'small' };
      delete app.zone;
      Object.assign(app, { host: 'worker', rate: '40/s', cpu: `${choices.integer(30, 50)}ms` });
      return 'worker';
    },
  },
  {
    name: 'disk: IOPS',
    step: 'iops',
    cause: 'iops',
    alike: ['small memory'],
    hasNoDecoy: true,
    needs: ASYNCHRONOUS,
    plant(drawn) {
      outgrowMemory(drawn, { kind: 'io2', iops: drawn.choices.integer(100, 140) });
      drawn.app.rate = '200/s';
      return 'pg1';
    },
  },
  {
    name: 'disk: burst credits',
    step: 'burst-credits',
    cause: 'burst credits',
    alike: ['iops', 'small memory'],
    hasNoDecoy: true,
    needs: ASYNCHRONOUS,
    plant(drawn) {
      outgrowMemory(drawn, { kind: 'gp2', size: '20GB' });
      drawn.scenario.servers.pg1.start = { burst_credits: 'empty' };
      drawn.app.rate = `${drawn.choices.integer(150, 200)}/s`;
      return 'pg1';
    },
  },
  {
    name: 'disk: scans take the throughput',
    step: 'throughput',
    cause: 'disk throughput',
    alike: ['sequential scan'],
    hasNoDecoy: true,
    needs: ASYNCHRONOUS,
    plant(drawn) {
      outgrowMemory(drawn, { kind: 'gp3', throughput: '20MB/s' });
      addClients(drawn, 'reports', SCAN, { count: drawn.choices.integer(2, 4) });
      return 'reports';
    },
  },
  {
    name: 'disk: a hard disk serves one request at a time',
    step: 'disk-queue',
    cause: 'disk queue',
    alike: ['small memory'],
    hasNoDecoy: true,
    needs: ASYNCHRONOUS,
    plant(drawn) {
      outgrowMemory(drawn, { kind: 'hdd' });
      Object.assign(drawn.app, { count: 12, rate: `${drawn.choices.integer(200, 300)}/s` });
      return 'pg1';
    },
  },
  {
    name: 'disk: autovacuum without a cost limit stalls commits',
    step: 'throughput',
    cause: 'disk throughput',
    alike: ['wraparound'],
    needs: UNMANAGED,
    plant(drawn) {
      const { scenario } = patient(drawn, 4);
      narrowDisk(drawn);
      scenario.workload.pgbench.scale = 2;
      scenario.servers.pg1.start = { xid_age: 210_000_000, os_cache: 'warm' };
      Object.assign(scenario.postgresql, {
        autovacuum_vacuum_cost_delay: 0,
        autovacuum_naptime: '4s',
      });
      return 'autovacuum';
    },
  },
  {
    name: 'disk: a checkpoint that is not spread',
    step: 'iops',
    cause: 'iops',
    needs: ASYNCHRONOUS,
    plant(drawn) {
      const { scenario, app } = patient(drawn);
      equip(drawn, 'pg1', { disk: { kind: 'io2', iops: 150 } });
      scenario.workload.pgbench.scale = 10;
      Object.assign(app, { rate: '60/s', run: 'simple-update' });
      addClients(drawn, 'operator', 'CHECKPOINT;', once(drawn));
      return 'checkpoint';
    },
  },
  {
    name: 'disk: a bulk load takes the throughput',
    step: 'throughput',
    cause: 'disk throughput',
    alike: ['copy'],
    fault: 'bulk_load',
    needs: ANY_ROUTE,
    plant(drawn) {
      const { scenario, at } = patient(drawn);
      narrowDisk(drawn);
      scenario.faults.push({ at: `${at}s`, bulk_load: { target: 'pg1', size: '8MB' } });
      return 'bulk load';
    },
  },
  {
    name: 'disk: a base backup takes the throughput',
    step: 'throughput',
    cause: 'disk throughput',
    fault: 'basebackup',
    hasNoDecoy: true,
    needs: ASYNCHRONOUS,
    plant(drawn) {
      const { scenario, at } = drawn;
      const { pg2 } = scenario.servers;
      outgrowMemory(drawn, { kind: 'gp3', throughput: '10MB/s' });
      scenario.servers.pg2 = pg2;
      // The backup's WAL switch would otherwise take as much of the disk as its reading.
      scenario.postgresql.wal_segment_size = '1MB';
      scenario.faults.push({ at: `${at}s`, basebackup: { target: 'pg2', checkpoint: 'fast' } });
      return 'backup';
    },
  },
  {
    name: 'disk: a fault slows it',
    step: 'slow-disk',
    cause: 'degraded disk',
    fault: 'slow_disk',
    needs: ANY_ROUTE,
    plant(drawn) {
      const how = oneOf(drawn.choices, [{ fsync: '80ms' }, { factor: 300 }, { iops: 4 }]);
      inject(patient(drawn), { slow_disk: { target: 'pg1', ...how } });
      return 'pg1';
    },
  },
  {
    name: 'disk: each flush takes long',
    step: 'flush',
    cause: 'flush latency',
    needs: ANY_ROUTE,
    plant(drawn) {
      const fsync = `${drawn.choices.integer(50, 90)}ms`;
      equip(patient(drawn), 'pg1', { disk: { kind: 'nvme', fsync } });
      Object.assign(drawn.app, { count: 10, run: 'simple-update' });
      return 'pg1';
    },
  },
  {
    name: 'disk: commits wait behind the WAL of a load',
    step: 'wal-volume',
    cause: 'wal volume',
    alike: ['copy'],
    needs: ASYNCHRONOUS,
    plant(drawn) {
      const { scenario, at } = patient(drawn, 4);
      equip(drawn, 'pg1', { profile: { disk: { stream: '8MB/s' } } });
      scenario.faults.push({ at: `${at}s`, bulk_load: { target: 'pg1', size: '8MB' } });
      return 'bulk load';
    },
  },
  {
    name: 'memory: too small for the data',
    step: 'memory',
    cause: 'small memory',
    hasNoDecoy: true,
    needs: ASYNCHRONOUS,
    plant(drawn) {
      outgrowMemory(drawn, { kind: 'nvme', read: `${drawn.choices.integer(5, 20)}ms` });
      return 'pg1';
    },
  },
  {
    name: 'memory: the caches start empty',
    step: 'cold-cache',
    cause: 'cold cache',
    needs: ANY_ROUTE,
    plant(drawn) {
      startCold(drawn);
      return 'pg1';
    },
  },
  {
    name: 'memory: the caches start empty, and a short pause loses nothing',
    step: 'cold-cache',
    cause: 'cold cache',
    needs: ANY_ROUTE,
    plant(drawn) {
      startCold(drawn);
      drawn.scenario.faults.push({ at: '1s', for: '20ms', pause: 'pg1' });
      return 'pg1';
    },
  },
  {
    name: 'network: the clients are far away',
    step: 'round-trip',
    cause: 'distance',
    needs: ANY_ROUTE,
    plant(drawn) {
      const { scenario, app, choices } = patient(drawn);
      scenario.network.zones.web = oneOf(choices, ['eu-west-1', 'ap-southeast-1']);
      Object.assign(app, { count: 20, rate: '8/s' });
      return undefined;
    },
  },
  {
    name: 'network: a fault delays packets',
    step: 'slow-network',
    cause: 'delayed link',
    fault: 'slow_network',
    needs: ANY_ROUTE,
    plant(drawn) {
      const delay = `${drawn.choices.integer(10, 60)}ms`;
      inject(patient(drawn), { slow_network: { between: [['web', 'edge'], ['a']], delay } });
      return undefined;
    },
  },
  {
    name: 'network: a fault loses packets',
    step: 'packet-loss',
    cause: 'dropped packets',
    fault: 'packet_loss',
    needs: ANY_ROUTE,
    plant(drawn) {
      const loss = `${drawn.choices.integer(3, 8)}%`;
      inject(patient(drawn), { packet_loss: { between: [['web', 'edge'], ['a']], loss } });
      return undefined;
    },
  },
  {
    name: 'network: a base backup takes the bandwidth',
    step: 'bandwidth',
    cause: 'bandwidth',
    hasNoDecoy: true,
    needs: ASYNCHRONOUS,
    plant(drawn) {
      const { scenario, at, choices } = patient(drawn, 4);
      equip(drawn, 'pg1', { network: `${choices.integer(50, 100)}Mbit` });
      scenario.workload.pgbench.scale = 3;
      scenario.faults.push({ at: `${at}s`, basebackup: { target: 'pg2', checkpoint: 'fast' } });
      return 'backup';
    },
  },
];
