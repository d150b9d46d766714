/** Profiles the built-in workloads with the simulator, on one server and behind a coordinator. */
import { writeFileSync } from 'node:fs';
import { applyDesign } from '../../src/components/wiring/apply.ts';
import { DESIGNS } from '../../src/components/wiring/catalog.ts';
import { mapAt } from '../../src/components/wiring/values.ts';
import {
  leastCpuSeconds,
  WORKLOADS,
  type WorkloadName,
} from '../../src/components/workloads/catalog.ts';
import { distributionOf } from '../../src/components/workloads/values.ts';
import { GIB } from '../../src/hardware/sizes.ts';
import { significant } from '../../src/kernel/format.ts';
import { ROOT } from '../../src/platform/assets.ts';
import { derivedPlans, referencePlans } from '../../src/player/designs/plans.ts';
import { loadScenario } from '../../src/run/load.ts';
import { formatProblem } from '../../src/scenario/problem.ts';
import { WORKLOAD_NAMES } from '../../src/scenario/workload-names.ts';
import { shippedPlans } from '../../src/sql/planner/cache.ts';
import { applicationScenario } from '../../src/studies/designs/application.ts';
import type { WorkloadProfile } from '../../src/studies/designs/workloads/demand.ts';
import type { Demand } from '../../src/studies/estimate/demand.ts';
import { profileDemand } from '../../src/studies/experiments/instruments/demand.ts';

const FILE = new URL('src/studies/designs/workloads/demands.json', ROOT);

/** A pilot sees only a small part of this much data, as it does of most databases. */
const PROFILED = { load: 2, reads: 0.5, dataBytes: 8 * GIB, workingSet: 1, region: 'us-east-1' };
const EFFORT = { transactions: 1500, work: 1 };

/** Returns a workload's profile, rounded as it is shipped. */
export function workloadProfile(workload: WorkloadName): WorkloadProfile {
  const [plain, sharded] = [false, true].map((isSharded) => demandOf(workload, isSharded));
  const [small, large] = [1, 2].map((owners) => WORKLOADS[workload].statistics(owners));
  const isFixed = (table: string) =>
    JSON.stringify(small![table]) === JSON.stringify(large![table]);
  const profile = {
    demand: plain!,
    shardedTransactions: sharded!.transactions,
    fixedTables: Object.keys(small!).filter(isFixed),
  };
  const rounded = (_: string, value: unknown) =>
    typeof value === 'number' ? significant(value, 4) : value;
  return JSON.parse(JSON.stringify(profile, rounded));
}

function demandOf(workload: WorkloadName, isSharded: boolean): Demand {
  const cpuSeconds = leastCpuSeconds({ ...PROFILED, workload });
  const application = { ...PROFILED, workload, cpuSeconds };
  const values = applicationScenario(application);
  if (isSharded) {
    mapAt(values, 'workload')['distribute'] = distributionOf(application);
    applyDesign(values, { design: DESIGNS.find(({ shards }) => shards) ?? null, additions: [] });
  }
  const reference = referencePlans(shippedPlans);
  const loaded = loadScenario(JSON.stringify(values), {
    plans: (wanted) => derivedPlans(reference, wanted),
  });
  if (!loaded.ok) throw new Error(loaded.problems.map(formatProblem).join('\n'));
  const rates = [...loaded.scenario.workload.clients.values()].map(({ name, run }) => {
    const own = run.map((each) => [each.transaction, (PROFILED.load * each.weight) / 100] as const);
    return [name, new Map(own)] as const;
  });
  const demand = profileDemand(loaded.scenario, new Map(rates), EFFORT);
  // The cache of a built-in workload has a stated hit ratio, and follows no keys.
  return { ...demand, transactions: demand.transactions.map(({ byKey: _, ...each }) => each) };
}

export function writeDemandProfiles(): void {
  const profiles = Object.fromEntries(WORKLOAD_NAMES.map((name) => [name, workloadProfile(name)]));
  writeFileSync(FILE, JSON.stringify(profiles));
}
