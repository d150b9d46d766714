/** Draws cheap scenarios with the usual requirements, and runs each with twenty seeds. */
import { Simulation } from '../../src/kernel/index.ts';
import type { RunResult } from '../../src/measure/result.ts';
import { loadScenario } from '../../src/run/load.ts';
import { simulate } from '../../src/run/simulate.ts';
import type { Run } from '../../src/scenario/variants.ts';

const SEEDS = 20;

const DESIGNS = [
  ...['patroni', 'patroni-sync', 'cloudnative-pg', 'rds-multi-az', 'rds-cluster', 'aurora'],
  ...['cloud-sql', 'alloydb', 'azure'],
];
const MANAGERS: Record<string, object> = {
  repmgr: { failover: 'automatic', witness: { zone: 'c' }, reconnect_attempts: 2 },
  pg_auto_failover: { monitor: { zone: 'c' } },
  orchestrator: { nodes: ['a', 'b', 'c'], RecoverMasterClusterFilters: ['*'] },
};
export const KINDS = [
  ...DESIGNS,
  ...Object.keys(MANAGERS),
  'steady',
  'contended',
  'steady',
  'distant',
];

const OF_CLIENTS = [
  ...['p50', 'p95', 'p99', 'max', 'mean'].map((statistic) => `latency.${statistic}`),
  ...['throughput.tps', 'errors', 'availability.write'],
];
const OF_FAILOVERS = ['outage.write', 'failover.total.max', 'commits.lost'];
const OF_SERVERS = ['servers.pg1.cpu.utilization', 'servers.pg2.replication.replay_lag.max'];

export interface Drawn {
  readonly title: string;
  readonly firstSeed: number;
  readonly run: Run;
  readonly metrics: readonly string[];
}

/** Returns one scenario of a draw. Consecutive indexes take the kinds of topology in turn. */
export function drawScenario(draw: number, index: number): Drawn {
  const random = new Simulation(draw).random(`luck/${index}`);
  const pick = <Value>(...values: Value[]) => values[random.integer(0, values.length - 1)] as Value;
  const kind = KINDS[index % KINDS.length] as string;
  const isSteady = kind === 'steady' || kind === 'contended';
  const isDesign = DESIGNS.includes(kind);

  const rate = isSteady ? pick(20, 30, 50) : pick(3, 6, 10);
  const connect = { hosts: 'all', target_session_attrs: 'read-write', connect_timeout: pick(2, 5) };
  const app = {
    count: pick(2, 4, 8),
    rate: `${rate}/s`,
    run: kind === 'contended' ? 'tpcb-like' : 'simple-update',
    ...(!isDesign && { zone: 'a', connect: { ...connect, tcp_user_timeout: pick(3000, 10000) } }),
  };
  const isDistant = kind === 'distant';
  const manager = isDistant ? 'repmgr' : kind;
  const own = {
    network: {
      zones: { a: 'east', b: isDistant ? 'west' : 'east', c: 'east' },
      ...(isDistant && { rtt: { 'east~west': pick('150ms', '250ms') } }),
    },
    servers: { pg1: { zone: 'a' }, pg2: { zone: 'b', standby_of: 'pg1' } },
    ...(manager in MANAGERS && { [manager]: MANAGERS[manager] }),
    ...(kind === 'contended' && {
      postgresql: { default_transaction_isolation: 'repeatable read' },
    }),
  };
  const fault = isDistant ? 'power_off' : pick('power_off', 'power_off', 'power_off', 'crash');
  const at = `${random.integer(12, 25)}s`;
  const cuts = isDistant ? [{ at, partition: [['a'], ['b', 'c']], for: '1s' }] : [];
  const loaded = loadScenario(
    JSON.stringify({
      duration: isSteady ? pick('10s', '20s') : kind.startsWith('patroni') ? '90s' : '180s',
      ...(isDesign ? { design: kind } : own),
      workload: { pgbench: { scale: 1 }, clients: { app } },
      ...(!isSteady && { faults: [...cuts, { at, [fault]: 'pg1' }] }),
    }),
  );
  if (!loaded.ok) throw new Error(`${kind}: ${JSON.stringify(loaded.problems)}`);
  return {
    title: `${kind}, ${rate}/s${isSteady ? '' : `, ${fault}`}`,
    firstSeed: random.integer(1, 1_000_000),
    run: loaded.runs[0] as Run,
    metrics: [...OF_CLIENTS, ...(isSteady ? OF_SERVERS : OF_FAILOVERS)],
  };
}

export function runSeeds({ run, title, firstSeed }: Drawn): RunResult[] {
  return Array.from({ length: SEEDS }, (_, i) => {
    const result = simulate(run, { seed: firstSeed + i });
    if ('refused' in result) throw new Error(`${title}: ${JSON.stringify(result.refused)}`);
    return result;
  });
}
