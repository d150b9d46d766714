/** The clusters and faults that the client meets, both in the lab and under `serve`. */
import { fileURLToPath } from 'node:url';
import type { Values } from '../../src/components/wiring/values.ts';

export const CLIENT = fileURLToPath(new URL('client.mjs', import.meta.url));

export interface Case {
  readonly name: string;
  /** The scenario without its duration and faults. */
  readonly cluster: Values;
  /** Each fault begins `at` seconds after the start. */
  readonly faults: readonly { readonly at: number; readonly fault: Values }[];
  /** The client runs for this long, and then until it works again. */
  readonly seconds: number;
}

function clusterWith(patroni: Values): Values {
  return {
    network: { zones: Object.fromEntries([...'abcd'].map((zone) => [zone, 'us-east-1'])) },
    servers: {
      pg1: { zone: 'a' },
      pg2: { zone: 'b', standby_of: 'pg1' },
      pg3: { zone: 'c', standby_of: 'pg1' },
    },
    patroni: { ttl: 20, loop_wait: 2, retry_timeout: 5, use_pg_rewind: true, ...patroni },
    etcd: { members: ['a', 'b', 'c'] },
    haproxy: { zone: 'd', inter: '1s', fall: 2, rise: 2, 'on-marked-down': 'shutdown-sessions' },
    workload: {
      pgbench: { scale: 1 },
      clients: { app: { zone: 'd', count: 1, run: 'simple-update', connect: 'haproxy.primary' } },
    },
  };
}

const CUT_AND_POWER_FAILURE = [
  { at: 1, fault: { cut: { from: 'pg1', to: ['pg2', 'pg3'] } } },
  { at: 3, fault: { power_off: 'pg1' } },
];

export const CASES: readonly Case[] = [
  {
    name: 'a switchover',
    cluster: clusterWith({}),
    faults: [{ at: 1, fault: { switchover: { from: 'pg1', to: 'pg2' } } }],
    seconds: 20,
  },
  {
    name: 'a power failure after a cut of asynchronous replication',
    cluster: clusterWith({}),
    faults: CUT_AND_POWER_FAILURE,
    seconds: 30,
  },
  {
    name: 'a power failure after a cut of synchronous replication',
    cluster: clusterWith({ synchronous_mode: 'on' }),
    faults: CUT_AND_POWER_FAILURE,
    seconds: 30,
  },
];

export function scenarioOf({ cluster, faults, seconds }: Case): Values {
  return {
    ...cluster,
    duration: `${seconds}s`,
    faults: faults.map(({ at, fault }) => ({ at: `${at}s`, ...fault })),
  };
}
