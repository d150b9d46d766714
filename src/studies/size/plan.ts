/** Plans a search over a scenario's own topology and changed copies of it. */
import { CannotWire } from '../../components/wiring/rules.ts';
import { ACTIVE_SHARE } from '../../components/workloads/values.ts';
import { assumptionsIn } from '../../scenario/assumptions/stored.ts';
import type { Run } from '../../scenario/variants.ts';
import type { Current } from '../choose/current.ts';
import { limitsDowntime, limitsLoss } from '../choose/implied.ts';
import { type Plan, planSearch } from '../choose/plan.ts';
import type { Simulator } from '../simulator.ts';
import { applyTopology, objectionTo } from './topology.ts';

/** Throws `CannotStudy` if the scenario cannot be shortened. */
export async function planSizing(run: Run, simulator: Simulator, seed: number): Promise<Plan> {
  const plan = await planSearch(run, simulator, seed);
  const { current, section } = plan;
  const { scenario } = run;
  const needsFailover =
    limitsDowntime(scenario) || (limitsLoss(scenario) && current.replicas === 0);
  return {
    ...plan,
    current: { ...current, workingSet: findWorkingSet(current) },
    build(values, choice) {
      const objection = objectionTo(choice, current);
      if (objection !== null) throw new CannotWire(objection);
      if (!current.isOneCluster && choice.poolSize === 0) return;
      applyTopology(values, current, choice, {
        servesReads: section?.replicas !== undefined,
        isDrilled: scenario.drill?.availability != null,
        needsFailover: choice.failover || needsFailover,
      });
    },
  };
}

/** Returns the working set of a saved typical application, which records only an assumed share. */
function findWorkingSet({ run, machine }: Current): Current['workingSet'] {
  const codes = assumptionsIn(run.values).map(({ code }) => code);
  if (!codes.includes('typical-application')) return undefined;
  const share = codes.includes('working-set') ? ACTIVE_SHARE : 0;
  return { share, enoughBytes: machine.memoryBytes };
}
