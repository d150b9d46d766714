/** Bottlenecks in replication and in separated storage, for commits and for lag. */
import { oneOf } from '../../src/testing/choices.ts';
import {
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
  SYNCHRONOUS,
} from './bottleneck.ts';
import type { Drawn } from './healthy.ts';

const TOUCH = 'UPDATE pgbench_branches SET bbalance = bbalance + 1 WHERE bid = 1;';

/** Requires the lag of pg2 to stay short, which makes it something that the run suffers from. */
function watchLag(drawn: Drawn, seconds = 5): Drawn {
  patient(drawn, seconds).scenario.slo = ['servers.pg2.replication.replay_lag.max < 1s'];
  return drawn;
}

export const REPLICATION_ROWS: readonly Bottleneck[] = [
  {
    name: 'standby: far away',
    step: 'standby',
    cause: 'distance',
    needs: SYNCHRONOUS,
    plant(drawn) {
      const { scenario, app, choices } = patient(drawn);
      scenario.network.zones.b = oneOf(choices, ['eu-west-1', 'ap-southeast-1']);
      Object.assign(app, { count: 20, run: 'simple-update' });
      return 'pg2';
    },
  },
  {
    name: 'standby: a fault slows its disk',
    step: 'standby',
    cause: 'degraded disk',
    needs: SYNCHRONOUS,
    plant(drawn) {
      inject(patient(drawn), {
        slow_disk: { target: 'pg2', fsync: `${drawn.choices.integer(40, 150)}ms` },
      });
      return 'pg2';
    },
  },
  {
    name: 'standby: its link is too narrow',
    step: 'bandwidth',
    cause: 'bandwidth',
    needs: SYNCHRONOUS,
    plant(drawn) {
      const { scenario, app, choices } = patient(drawn, 4);
      scenario.network.bandwidth = { 'a~b': `${choices.integer(300, 600)}kbit` };
      Object.assign(app, { rate: '30/s', run: 'simple-update' });
      return 'pg2';
    },
  },
  {
    name: 'standby: remote_apply waits for a delayed replay',
    step: 'replay-delay',
    cause: 'apply delay',
    needs: SYNCHRONOUS,
    plant(drawn) {
      const { scenario, app, choices } = patient(drawn);
      scenario.postgresql.synchronous_commit = 'remote_apply';
      scenario.servers.pg2.postgresql = {
        recovery_min_apply_delay: `${choices.integer(100, 300)}ms`,
      };
      app.count = 20;
      return 'pg2';
    },
  },
  {
    name: 'lag: queries take the CPU of the standby',
    step: 'cpu',
    cause: 'cpu',
    needs: ASYNCHRONOUS,
    plant(drawn) {
      const { scenario, choices } = watchLag(drawn, 4);
      equip(drawn, 'pg2', { cores: 1, profile: costlyLookups(50) });
      scenario.servers.pg2.postgresql = { hot_standby_feedback: 'on' };
      addClients(drawn, 'dashboard', LOOKUP, { count: choices.integer(40, 60), connect: 'pg2' });
      return 'dashboard';
    },
  },
  {
    name: 'lag: a query blocks replay',
    step: 'recovery-conflict',
    cause: 'blocked replay',
    needs: ASYNCHRONOUS,
    plant(drawn) {
      appRuns(watchLag(drawn, 8), TOUCH);
      drawn.app.rate = `${drawn.choices.integer(70, 90)}/s`;
      const report = `BEGIN ISOLATION LEVEL REPEATABLE READ;\n${LOOKUP}\n\\sleep 20 s\nCOMMIT;`;
      addClients(drawn, 'analyst', report, { ...once(drawn), connect: 'pg2' });
      return 'analyst';
    },
  },
  {
    name: 'lag: one process cannot replay a load',
    step: 'replay',
    cause: 'single replay',
    alike: ['copy'],
    needs: ASYNCHRONOUS,
    plant(drawn) {
      const { scenario, at, choices } = watchLag(drawn, 4);
      equip(drawn, 'pg2', {
        profile: { costs: { replay_new_page: `${choices.integer(3, 5)}ms` } },
      });
      scenario.faults.push({
        at: `${at}s`,
        bulk_load: { target: 'pg1', size: '8MB', table: 'pgbench_history' },
      });
      return 'bulk load';
    },
  },
  {
    name: 'lag: flow control holds the writer back',
    step: 'flow-control',
    cause: 'flow control',
    hasNoDecoy: true,
    needs: ASYNCHRONOUS,
    plant(drawn) {
      const { scenario, app } = patient(drawn, 10);
      scenario.postgresql = {};
      scenario.slo = ['latency.p99 < 15ms'];
      scenario.rds = { deployment: 'cluster', target_standby_apply_lag: '1s' };
      scenario.servers.spare.postgresql = { recovery_min_apply_delay: '30s' };
      Object.assign(app, { connect: 'pg1', run: 'simple-update' });
      return 'pg1';
    },
  },
  {
    name: 'storage: the nodes are slow to confirm',
    step: 'storage',
    cause: 'storage nodes',
    hasNoDecoy: true,
    needs: ASYNCHRONOUS,
    plant(drawn) {
      const { scenario, app, choices } = patient(drawn, 4);
      alone(drawn);
      scenario.postgresql = {};
      scenario.network.rtt = { 'same-region': `${choices.integer(10, 30)}ms` };
      scenario.servers.pg1.storage = { kind: oneOf(choices, ['aurora', 'neon']) };
      appRuns(drawn, TOUCH);
      delete app.rate;
      Object.assign(app, { zone: 'a', count: 1 });
      return 'pg1';
    },
  },
  {
    name: 'cache: without it, the server has too little CPU',
    step: 'cpu',
    cause: 'crash',
    hasNoDecoy: true,
    needs: ASYNCHRONOUS,
    plant(drawn) {
      const { scenario, app, at, choices } = patient(drawn);
      alone(drawn);
      equip(drawn, 'pg1', { cores: 2, profile: costlyLookups(40) });
      scenario.cache = { redis: { ttl: '1h', start: 'warm' } };
      appRuns(drawn, LOOKUP);
      Object.assign(app, { count: 20, rate: `${choices.integer(60, 90)}/s` });
      scenario.faults.push({ at: `${at}s`, crash: 'cache.redis', for: '4s' });
      return 'redis';
    },
  },
  {
    name: 'standby: none is left',
    step: 'no-standby',
    cause: 'absent standby',
    needs: ASYNCHRONOUS,
    plant(drawn) {
      patient(drawn).scenario.servers.pg1.postgresql = { synchronous_standby_names: 'pg9' };
      return undefined;
    },
  },
  {
    name: 'standby: it is paused',
    step: 'paused',
    cause: 'pause',
    needs: SYNCHRONOUS,
    plant(drawn) {
      const { scenario, at, choices } = patient(drawn);
      scenario.faults.push({ at: `${at}s`, pause: 'pg2', for: `${choices.integer(500, 900)}ms` });
      return 'pg2';
    },
  },
  {
    name: 'standby: it is cut off for a moment',
    step: 'cut',
    cause: 'partition',
    needs: SYNCHRONOUS,
    plant(drawn) {
      const { scenario, at, choices } = patient(drawn);
      scenario.faults.push({
        at: `${at}s`,
        partition: [['a'], ['b']],
        for: `${choices.integer(500, 600)}ms`,
      });
      return undefined;
    },
  },
  {
    name: 'cache: it runs out of CPU',
    step: 'cache',
    cause: 'cache cpu',
    hasNoDecoy: true,
    needs: ASYNCHRONOUS,
    plant(drawn) {
      const { scenario, app, choices } = patient(drawn, 4);
      alone(drawn);
      scenario.cache = { redis: { ttl: '30s', capacity: `${choices.integer(100, 200)}/s` } };
      appRuns(drawn, LOOKUP);
      delete app.rate;
      return undefined;
    },
  },
];
