/** The features whose time is reported, each with an input that can be scaled. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { packView } from '../../src/player/address/view.ts';
import { writeExports } from '../commands/exports.ts';
import { nextReply } from '../speed/playing.ts';

/** The sizes of the small and the large input. Quantities below are proportional to the size. */
export const SIZES = [1, 10] as const;

interface Input {
  /** Describes the input in the report. */
  describe(size: number): string;
  /** Writes the files that the feature reads. */
  write?(folder: string, size: number): void;
}

export interface Visit {
  /** The arguments of `pgherd play`. */
  readonly words: readonly string[];
  readonly fragment: string;
  /** Waits until the page has its result. */
  result(page: Page): Promise<unknown>;
}

/** A feature has the interfaces whose fields are set. */
export interface Feature {
  readonly name: string;
  readonly input: Input;
  /** Returns the arguments of `pgherd`, separated by single spaces. */
  command?(size: number): string;
  /** Returns the arguments of `library.ts`. */
  library?(size: number): string;
  browser?(size: number): Visit;
}

const SCENARIO = 'scenario.yaml';
const ZONES = ['a', 'b', 'c'];
const NETWORK = { zones: Object.fromEntries(ZONES.map((zone) => [zone, 'us-east-1'])) };
export const SCHEDULES = 10;

function scenario(describe: Input['describe'], valuesOf: (size: number) => object): Input {
  return {
    describe,
    write: (folder, size) => writeFileSync(join(folder, SCENARIO), JSON.stringify(valuesOf(size))),
  };
}

const LOAD = scenario(
  (size) => `${100 * size}/s on ${2 * size} cores`,
  (size) => ({
    duration: '60s',
    network: NETWORK,
    hardware: { db: { cores: 2 * size, memory: `${4 * size}GB` } },
    servers: { pg1: { hardware: 'db' }, pg2: { zone: 'b', hardware: 'db', standby_of: 'pg1' } },
    workload: {
      pgbench: { scale: 8 * size },
      clients: { app: { count: 8 * size, rate: `${100 * size}/s`, run: 'tpcb-like' } },
    },
    slo: ['latency.p99 < 50ms'],
  }),
);

/** Returns a cluster like that of `three-zones.yaml`, with `count` servers. */
function patroniCluster(count: number): object {
  const servers = Array.from({ length: count }, (_, index) => [
    `pg${index + 1}`,
    { zone: ZONES[index % ZONES.length], hardware: 'db', ...(index > 0 && { standby_of: 'pg1' }) },
  ]);
  const app = { zone: 'b', count: 4, rate: '5/s', run: 'simple-update' };
  return {
    duration: '150s',
    network: NETWORK,
    hardware: { db: { instance: 'r6g.large' } },
    postgresql: { max_wal_senders: count + 10, max_replication_slots: count + 10 },
    servers: Object.fromEntries(servers),
    patroni: { ttl: 30, loop_wait: 10, retry_timeout: 10 },
    etcd: { members: ZONES },
    haproxy: { zone: 'a', inter: '3s', fall: 3, rise: 2, 'on-marked-down': 'shutdown-sessions' },
    workload: { pgbench: { scale: 1 }, clients: { app: { ...app, connect: 'haproxy.primary' } } },
  };
}

const CLUSTER = scenario(
  (size) => `${3 * size} servers`,
  (size) => patroniCluster(3 * size),
);

const APPLICATION: Input = { describe: (size) => `${500 * size}/s on ${50 * size} GB` };

const STATEMENTS: Input = {
  describe: (size) => `${10 * size} statements`,
  write: (folder, size) => writeExports(folder, 2 * size),
};

/** The settings that the exercise of `failover-loss` permits. They have 32 combinations. */
const CHOICES = {
  'postgresql.synchronous_commit': ['off', 'local', 'on', 'remote_apply'],
  'patroni.synchronous_mode': [false, true],
  'patroni.maximum_lag_on_failover': [0, 1048576],
  'patroni.ttl': [20, 60],
};

/** No two answers are the same, since `mark` would simulate them only once. */
const ANSWERS: Input = {
  describe: (size) => `${3 * size} answers`,
  write(folder, size) {
    mkdirSync(join(folder, 'class'));
    for (let student = 0; student < 3 * size; student++) {
      let rest = student;
      const changes = Object.entries(CHOICES).map(([path, values]) => {
        const value = JSON.stringify(values[rest % values.length]);
        rest = Math.floor(rest / values.length);
        return { kind: 'setting', path, value } as const;
      });
      const view = packView([{ variant: 'base', seed: null, changes }]);
      const link = `file:///course.html#keep-every-commit&view=${view}`;
      writeFileSync(join(folder, 'class', `${student}.txt`), link);
    }
  },
};

/** Returns a feature whose command and library call both take only the scenario. */
function study(name: string, input: Input): Feature {
  const line = () => `${name} ${SCENARIO}`;
  return { name, input, command: line, library: line };
}

export const FEATURES: readonly Feature[] = [
  study('run', LOAD),
  {
    name: 'compare',
    input: APPLICATION,
    command: (size) => `compare --load ${500 * size}/s --data ${50 * size}GB`,
    library: (size) => `compare ${500 * size} ${50 * size}`,
  },
  study('drill', CLUSTER),
  study('capacity', LOAD),
  study('size', LOAD),
  {
    name: 'hunt',
    input: CLUSTER,
    command: () => `hunt ${SCENARIO} --runs ${SCHEDULES}`,
    library: () => `hunt ${SCENARIO} ${SCHEDULES}`,
  },
  {
    name: 'import',
    input: STATEMENTS,
    command: () => 'import schema.sql statements.json --period 60s --cores 4 -o imported.yaml',
  },
  { name: 'mark', input: ANSWERS, command: () => 'mark failover-loss class' },
  { name: 'property', input: CLUSTER, library: () => `property ${SCENARIO} ${SCHEDULES}` },
  {
    name: 'player',
    input: LOAD,
    browser: () => ({
      words: [SCENARIO],
      fragment: '',
      result: (page) => nextReply(page, 'finished'),
    }),
  },
  {
    name: 'form',
    input: APPLICATION,
    browser: (size) => ({
      words: [],
      fragment: `#designs/load=${500 * size}/s&data=${50 * size}GB`,
      result: (page) => page.getByRole('status').getByText('The runs have finished').waitFor(),
    }),
  },
];
