/** Causes beside the servers: caches, consumers of slots, subscribers and the limits of poolers. */
import { oneOf } from '../../src/testing/choices.ts';
import {
  ASYNCHRONOUS,
  addClients,
  appRuns,
  costlyLookups,
  equip,
  LOOKUP,
  once,
  patient,
} from './bottleneck.ts';
import { recycleWal } from './broken-stream-rows.ts';
import type { Drawn, Needs } from './healthy.ts';
import type { Row, Vocabulary } from './row.ts';

export const DEPENDENCY_WORDS: Vocabulary = {
  stampede: /stampede/,
  'small cache': /cache \S+ is too small/,
  'stale cache': /invalidat\w+ .*cache/,
  'stopped consumer': /^its consumer stops/,
  'slow consumer': /consumer delivers at most/,
  'unconfirmed slot': /shutdown .* waits .*consumer/,
};

const POOLED: Needs = { managers: ['none'], routes: ['pgbouncer'] };

/** Puts a cache before a server that cannot bear the reads of `app` by itself. */
function dependOnCache(drawn: Drawn, cache: object): void {
  const { scenario, app, choices } = patient(drawn, 7);
  equip(drawn, 'pg1', { cores: 2, profile: costlyLookups(100) });
  scenario.cache = { redis: { zone: 'edge', start: 'warm', ...cache } };
  appRuns(drawn, LOOKUP);
  Object.assign(app, { count: 40, rate: `${choices.integer(60, 90)}/s`, connect: 'pg1' });
}

function publish({ scenario }: Drawn, reader: object): void {
  scenario.postgresql.wal_level = 'logical';
  scenario.logical = { feed: { publisher: 'pg1', ...reader } };
}

function subscribe(drawn: Drawn): void {
  drawn.scenario.servers.sub = { zone: 'edge', hardware: 'db' };
  publish(drawn, { subscribers: ['sub'] });
}

/** The faults that take zone `edge` away, by their causes. */
const ABSENCES = Object.entries({
  pause: { pause: 'edge' },
  partition: { partition: [['edge'], ['a', 'web']] },
  'zone outage': { zone_outage: 'edge' },
});

function limitDelay(drawn: Drawn): void {
  patient(drawn, 14).scenario.slo = ['subscriptions.feed.delay.max < 2s'];
}

/** Each puts a part into zone `edge`, and makes it matter. */
const PARTS: Record<string, (drawn: Drawn) => void> = {
  cache: (drawn) => dependOnCache(drawn, {}),
  consumer(drawn) {
    publish(drawn, { consumer: { zone: 'edge' } });
    limitDelay(drawn);
  },
  subscriber(drawn) {
    subscribe(drawn);
    limitDelay(drawn);
  },
};

export const DEPENDENCY_ROWS: readonly Row[] = [
  ...Object.entries(PARTS).flatMap(([part, add]) =>
    ABSENCES.map(
      ([cause, fault]): Row => ({
        name: `${part}: away through a ${cause}`,
        cause,
        needs: ASYNCHRONOUS,
        plant(drawn) {
          add(drawn);
          drawn.scenario.faults.push({ at: `${drawn.at}s`, for: '5s', ...fault });
          return 'edge';
        },
      }),
    ),
  ),
  {
    name: 'cache: a hot entry expires',
    cause: 'stampede',
    alike: ['cpu'],
    needs: ASYNCHRONOUS,
    plant(drawn) {
      dependOnCache(drawn, { ttl: '3s' });
      return 'redis';
    },
  },
  {
    name: 'cache: its memory is too small',
    cause: 'small cache',
    alike: ['cpu'],
    needs: ASYNCHRONOUS,
    plant(drawn) {
      dependOnCache(drawn, { memory: '4kB', policy: 'allkeys-lru' });
      appRuns(drawn, `\\set aid random(1, 500)\n${LOOKUP.replace('= 1', '= :aid')}`);
      return 'redis';
    },
  },
  {
    name: 'cache: nothing invalidates it',
    cause: 'stale cache',
    needs: ASYNCHRONOUS,
    plant(drawn) {
      const { scenario } = patient(drawn);
      scenario.cache = { redis: { invalidate: 'none' } };
      scenario.slo = ['cache.stale_reads == 0'];
      appRuns(drawn, LOOKUP);
      const update = 'UPDATE pgbench_accounts SET abalance = abalance + 1 WHERE aid = 1;';
      addClients(drawn, 'editors', update, { rate: '5/s' });
      return 'redis';
    },
  },
  {
    name: 'consumer: it stops for a while',
    cause: 'stopped consumer',
    needs: ASYNCHRONOUS,
    plant(drawn) {
      publish(drawn, { consumer: { stopped: [{ at: `${drawn.at}s`, for: '5s' }] } });
      limitDelay(drawn);
      return undefined;
    },
  },
  {
    name: 'consumer: it is too slow',
    cause: 'slow consumer',
    needs: ASYNCHRONOUS,
    plant(drawn) {
      publish(drawn, { consumer: { rate: '4/s' } });
      limitDelay(drawn);
      return undefined;
    },
  },
  {
    name: 'consumer: a shutdown waits for it',
    cause: 'unconfirmed slot',
    alike: ['switchover', 'restart'],
    needs: { managers: ['patroni'] },
    plant(drawn) {
      const { scenario, at, choices } = drawn;
      publish(drawn, { consumer: { flush_interval: oneOf(choices, ['15s', '60s']) } });
      scenario.faults.push({ at: `${at}s`, switchover: { to: 'pg2' } });
      return 'feed';
    },
  },
  {
    name: 'subscriber: it is frozen while its slot retains WAL',
    cause: 'slot',
    alike: ['pause'],
    needs: ASYNCHRONOUS,
    plant(drawn) {
      const { scenario, at } = recycleWal(drawn);
      subscribe(drawn);
      scenario.postgresql.wal_sender_timeout = '3s';
      scenario.faults.push({ at: `${at}s`, pause: 'sub' });
      return 'sub is paused';
    },
  },
  ...['default_pool_size', 'max_db_connections', 'max_user_connections'].map(
    (limit): Row => ({
      name: `pooler limit: ${limit}`,
      cause: 'full pool',
      alike: ['sleep', 'long statement'],
      needs: POOLED,
      plant(drawn) {
        const { scenario, app, choices } = patient(drawn);
        const count = choices.integer(4, 8);
        scenario.pgbouncer.main[limit] = count;
        addClients(drawn, 'reports', 'SELECT pg_sleep(3);', {
          ...once(drawn),
          count,
          connect: app.connect,
        });
        return limit.replace('default_', '(default_)?');
      },
    }),
  ),
];
