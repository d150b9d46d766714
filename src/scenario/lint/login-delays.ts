/** Declares the processes that Postgres delays at their start, while the model does not. */
import { nodesOfKind } from '../../sql/compile/plan.ts';
import type { Scenario } from '../model.ts';
import { type Omission, omissions, type WarningFinding } from '../problem.ts';
import type { ScenarioFile } from '../schema/root.ts';
import { settingPath } from './setting-path.ts';

export function loginDelayWarnings(scenario: Scenario, file: ScenarioFile): WarningFinding[] {
  const { servers, workload } = scenario;
  const found = (['pre_auth_delay', 'post_auth_delay'] as const).flatMap((name): Omission[] => {
    const server = [...servers.values()].find(({ settings }) => settings[name] > 0);
    if (server === undefined) return [];
    const at = { path: settingPath(file, name, server), atKey: true };
    const own: Omission[] = [];
    if (servers.size > 1) {
      const why = 'is not simulated for the connections of replication and of HA managers';
      own.push({ ...at, gap: 'failover', why });
    }
    if (name === 'post_auth_delay' && hasParallelPlan(workload))
      own.push({ ...at, gap: 'waits', why: 'is not simulated for parallel workers' });
    return own;
  });
  return omissions('model-limit', found);
}

function hasParallelPlan({ plans }: Scenario['workload']): boolean {
  return (plans?.statements ?? [])
    .flatMap(({ generic, custom }) => [generic, ...custom])
    .some((plan) => ['Gather', 'Gather Merge'].some((kind) => nodesOfKind(plan, kind).length > 0));
}
