/** Gives each choice its resolved scenario, with one load for all the hardware of a topology. */

import { serviceOf } from '../../components/services/lookup.ts';
import { autoscales } from '../../components/wiring/catalog.ts';
import { findDisk } from '../../hardware/presets/disks.ts';
import { findInstance } from '../../hardware/presets/instances.ts';
import type { Machine, Scenario } from '../../scenario/model.ts';
import { diskObjections } from '../../scenario/resolve/purchases.ts';
import type { ScenarioFile } from '../../scenario/schema/root.ts';
import { machineOf } from '../../scenario/server-machine.ts';
import type { Run } from '../../scenario/variants.ts';
import { serverNamed, type Topology, topologyFrom } from '../estimate/topology.ts';
import { problemsText } from '../simulator.ts';
import { type Choice, topologyOf } from './choice.ts';
import { hostingFor } from './current.ts';
import { withOffer, withOfferFor } from './machines.ts';
import { deriveChoice, type Plan } from './plan.ts';

/** A choice as the estimator sees it. */
export interface Setup {
  /** It serves estimates and prices. A run needs `deriveChoice`. */
  readonly scenario: Scenario;
  readonly topology: Topology;
  /** The machine of the first primary. */
  readonly machine: Machine;
  /** Whether its service changes the size of that machine with the load. */
  readonly isResized: boolean;
}

export class Setups {
  private readonly plan: Plan;
  /** The first loaded choice of each topology. */
  private readonly models = new Map<string, { run: Run; setup: Setup }>();

  constructor(plan: Plan) {
    this.plan = plan;
  }

  /** Returns the setup of a choice, or the reason why it is unavailable. */
  async of(choice: Choice): Promise<Setup | string> {
    const { plan } = this;
    const server = plan.current.primary.name;
    // A choice that keeps the scenario's machine or disk needs a model that has kept it too.
    const key = [topologyOf({ choice }), choice.instance === null, choice.disk === null].join();
    const model = this.models.get(key);
    if (model) {
      const hosting = hostingFor(plan.current, choice);
      const { openEntry } = plan.current;
      const scenario = openEntry
        ? withOfferFor(openEntry, model.run, hosting, choice)
        : withOffer(model.run, hosting, choice);
      const setup = { ...model.setup, scenario, machine: machineOf(scenario, server) };
      if (isClearlySold(plan, choice, setup, model.run)) return setup;
    }
    const derived = await deriveChoice(plan, plan.peaks[0]!.run, choice);
    if (!derived.ok) return problemsText(derived.problems);
    const { run } = derived;
    const setup = {
      scenario: run.scenario,
      topology: topologyFrom(run),
      machine: machineOf(run.scenario, server),
      isResized: autoscales(run.values) || hasSizes(run.scenario, server),
    };
    if (!model) this.models.set(key, { run, setup });
    return setup;
  }
}

/** Whether no vendor's rule speaks against the hardware. Otherwise a load gives the verdict. */
function isClearlySold({ current }: Plan, choice: Choice, setup: Setup, model: Run): boolean {
  const { scenario, machine } = setup;
  const service = serviceOf(scenario, serverNamed(scenario, current.primary.name));
  const type = choice.instance === null ? null : findInstance(choice.instance);
  if (type && !hostingFor(current, choice).sells(type)) return false;
  if (machine.instance?.regions?.includes(current.region) === false) return false;
  if (service?.machineObjection?.(machine, model.values as ScenarioFile)) return false;
  const kind = choice.disk && findDisk(choice.disk.kind);
  if (!kind) return true;
  const wanted = machine.volume;
  const refusals = service?.volumes ? [] : kind.refusals(wanted);
  return refusals.length + diskObjections({ shape: machine, kind, wanted, service }).length === 0;
}

function hasSizes(scenario: Scenario, name: string): boolean {
  const server = serverNamed(scenario, name);
  return Boolean(serviceOf(scenario, server)?.sizes?.(server, scenario));
}
