/** Generates scenarios as plain values, within the ranges of each tool's settings table. */
import { refusalsOf } from '../run/build/refusals.ts';
import { loadScenario } from '../run/load.ts';
import { writeDuration } from '../scenario/units.ts';
import { type Choices, onceIn, oneOf, scaled } from './choices.ts';
import { drawSettings, type PlainValues } from './draw-settings.ts';
import { clientKeys, drawTopology, waysToPrimary } from './draw-topology.ts';

/** Application pools, with timeouts that are short enough to expire in a generated run. */
const POOLS = [
  { connectionTimeout: '2s' },
  { preset: 'hikaricp', maximumPoolSize: 3, minimumIdle: 1, connectionTimeout: '2s' },
  { preset: 'sqlalchemy', pool_size: 2, max_overflow: 1, pool_timeout: 2, pool_pre_ping: true },
];

/**
 * Generates clients that find the primary through libpq, or through one of the routes in `ways`.
 * `keys` are added to the client group.
 */
export function drawWorkload(
  choices: Choices,
  ways: readonly string[] = [],
  keys: PlainValues = {},
): PlainValues {
  const builtin = oneOf(choices, ['simple-update', 'tpcb-like', 'select-only']);
  const isOpen = !onceIn(choices, 3);
  const pace = isOpen ? { rate: `${scaled(choices, 1, 64)}/s` } : { think: '100ms' };
  const libpq = { hosts: 'all', target_session_attrs: 'read-write', connect_timeout: '2s' };
  const connect = oneOf(choices, [libpq, ...ways]);
  const pool = onceIn(choices, 3) && { pool: oneOf(choices, POOLS) };
  return {
    pgbench: { scale: scaled(choices, 1, 10) },
    transactions: { work: { builtin } },
    clients: {
      app: {
        zone: 'a',
        count: scaled(choices, 1, 8),
        ...pace,
        run: 'work',
        connect,
        ...pool,
        ...keys,
      },
    },
  };
}

/** Generates a scenario, which may be invalid; check it with `runs`. */
export function drawScenario(choices: Choices): PlainValues {
  const topology = drawTopology(choices);
  return {
    seed: choices.integer(0, 1000),
    duration: writeDuration(choices.integer(1, 10) * 1e9),
    ...topology,
    postgresql: {
      ...drawSettings(choices),
      ...(topology['postgresql'] as PlainValues | undefined),
    },
    workload: {
      ...(topology['workload'] as PlainValues | undefined),
      ...drawWorkload(choices, waysToPrimary(topology), clientKeys(topology)),
    },
  };
}

/** Whether a scenario with these values loads and can be run. */
export function runs(values: PlainValues): boolean {
  const loaded = loadScenario(JSON.stringify(values));
  return loaded.ok && refusalsOf(loaded.scenario).length === 0;
}
