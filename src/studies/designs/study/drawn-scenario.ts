/** The scenario from which a design's diagram is drawn. */
import type { Scenario } from '../../../scenario/model.ts';
import { mapValues } from '../../baseline/scenario-copies.ts';
import type { Basis } from '../basis/basis.ts';
import type { Examined } from './figures.ts';

/** Returns the design with the clients of its load. An estimate's own are only placeholders. */
export function drawnScenario(
  { chosen: { scenario }, confirmed }: Examined,
  basis: Basis,
): Scenario {
  const real = (confirmed?.runs.windows[0]?.run ?? basis.run).scenario.workload.clients;
  const clients = mapValues(scenario.workload.clients, (group) => ({
    ...group,
    count: (real.get(group.name) ?? group).count,
  }));
  return { ...scenario, workload: { ...scenario.workload, clients } };
}
