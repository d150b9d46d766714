import { Random } from '../../../src/kernel/index.ts';
import type { Statement } from '../../../src/postgres/protocol/statement.ts';
import type { Scenario } from '../../../src/scenario/model.ts';
import { buildScripts } from '../../../src/scenario/scripts.ts';

export const SHARDS = 8;

/** Returns a scenario with a coordinator and two workers, whose only transaction is `t`. */
export function shardedText(workload: object, script: string | object): string {
  const scenario = {
    duration: '1s',
    network: { zones: { a: 'us-east-1' } },
    postgresql: { max_prepared_transactions: 100 },
    servers: { coord: { zone: 'a' }, w1: { zone: 'a' }, w2: { zone: 'a' } },
    citus: { coordinator: 'coord', workers: ['w1', 'w2'], shard_count: SHARDS },
    workload: {
      ...workload,
      transactions: { t: script },
      clients: { app: { zone: 'a', count: 1, think: '100ms', run: 't', connect: 'coord' } },
    },
  };
  return JSON.stringify(scenario, null, 1);
}

/** Returns the statements of one execution of `t`. */
export function statementsOf(scenario: Scenario): Statement[] {
  const client = { number: 0, random: new Random('routes'), prepared: false };
  const execution = buildScripts(scenario).get('t')!.execution(client);
  const statements: Statement[] = [];
  execution.start();
  for (let step = execution.next(); step !== null; step = execution.next()) {
    statements.push(step as Statement);
  }
  return statements;
}

/** Returns the statement's task for each shard. */
export function tasksOf(statement: Statement): Statement[] {
  return Array.from({ length: SHARDS }, (_, shard) => statement.route!.task(statement, { shard }));
}
