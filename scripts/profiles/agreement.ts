/** Compares the estimator with the simulator on drawn questions, over all designs and workloads. */
import { DESIGNS } from '../../src/components/wiring/catalog.ts';
import { WORKLOADS } from '../../src/components/workloads/catalog.ts';
import { GIB } from '../../src/hardware/sizes.ts';
import { pow } from '../../src/kernel/arithmetic.ts';
import { formatPercent, significant } from '../../src/kernel/format.ts';
import { Random } from '../../src/kernel/index.ts';
import { derivedPlans, referencePlans } from '../../src/player/designs/plans.ts';
import type { LoadOptions } from '../../src/run/load.ts';
import { loadScenario } from '../../src/run/load.ts';
import { formatProblem } from '../../src/scenario/problem.ts';
import { writeShare } from '../../src/scenario/units.ts';
import type { Run } from '../../src/scenario/variants.ts';
import { WORKLOAD_NAMES } from '../../src/scenario/workload-names.ts';
import { shippedPlans } from '../../src/sql/planner/cache.ts';
import type { Application } from '../../src/studies/designs/application.ts';
import { applicationScenario } from '../../src/studies/designs/application.ts';
import { compareDesigns } from '../../src/studies/designs/comparison/compare.ts';
import type { ComparedDesign, DesignFigures } from '../../src/studies/designs/result.ts';
import { simulatedIn } from '../../src/studies/estimate/correction.ts';
import { localSimulator } from '../../src/studies/local-simulator.ts';
import type { Sample, Simulator } from '../../src/studies/simulator.ts';

export interface Agreement {
  readonly question: string;
  /** The estimate's relative errors on the machine that it chose. */
  readonly cpuError: number;
  readonly billError: number;
  readonly isSameMachine: boolean;
  readonly confirmed: ComparedDesign;
}

const reference = referencePlans(shippedPlans);
const options: LoadOptions = { plans: (wanted) => derivedPlans(reference, wanted) };

/** Loads and runs built-in workloads without a planner. */
export const builtInSimulator: Simulator = localSimulator(options);

export function applicationRun(application: Application, more: object = {}): Run {
  const text = JSON.stringify({ ...applicationScenario(application), ...more });
  const loaded = loadScenario(text, options);
  if (!loaded.ok) throw new Error(loaded.problems.map(formatProblem).join('\n'));
  return loaded.runs[0]!;
}

/** Consecutive numbers go through the designs and the workloads. */
function drawQuestion(number: number): { design: string; application: Application } {
  const random = new Random(`question ${number}`);
  const between = (least: number, most: number) =>
    significant(least * pow(most / least, random.uniform()), 2);
  const workload = WORKLOAD_NAMES[number % WORKLOAD_NAMES.length]!;
  const { load, reads } = WORKLOADS[workload];
  const application = {
    workload,
    load: between(load / 10, 10 * load),
    reads: significant((reads + random.uniform()) / 2, 2),
    dataBytes: Math.round(between(2, 4000)) * GIB,
    workingSet: between(0.02, 0.5),
    region: 'us-east-1',
  };
  return { design: DESIGNS[number % DESIGNS.length]!.name, application };
}

export async function agreementOn(number: number): Promise<Agreement> {
  const { design, application } = drawQuestion(number);
  const samples: Sample[] = [];
  const simulator: Simulator = {
    derive: builtInSimulator.derive,
    async simulate(requests) {
      const results = await builtInSimulator.simulate(requests);
      samples.push(...requests.map(({ run }, i) => ({ run, result: results[i]! })));
      return results;
    },
  };
  let expected!: DesignFigures;
  const { designs } = await compareDesigns(applicationRun(application), simulator, {
    application,
    designs: [design],
    scaling: false,
    onEstimated: (early) => {
      expected = early.designs[0]!.figures!;
    },
  });
  const { workload, load, reads, dataBytes, workingSet } = application;
  const cpuPerTransaction = await measureCpu(samples[0]!);
  return {
    question:
      `--designs ${design} --workload ${workload} --load ${load}/s --reads ${writeShare(reads)} ` +
      `--data ${dataBytes / GIB}GB --working-set ${writeShare(workingSet ?? 0)}`,
    // A short run has more or fewer arrivals than its rate by chance.
    cpuError: expected.cpuUtilization / (cpuPerTransaction * load) - 1,
    billError: expected.monthly! / samples[0]!.result.metrics['cost.monthly']! - 1,
    isSameMachine: expected.machine === designs[0]!.figures?.machine,
    confirmed: designs[0]!,
  };
}

/** A short run on sampled buffers has a noisy hit ratio, so it is averaged with other seeds. */
async function measureCpu(first: Sample): Promise<number> {
  const { run, result } = first;
  const isNoisy = (result.metrics['servers.pg1.buffers.hit_ratio.error'] ?? 0) > 0.05;
  const seeds = isNoisy ? [2, 3, 4, 5, 6] : [];
  const others = await builtInSimulator.simulate(seeds.map((seed) => ({ run, seed })));
  const all = [result, ...others].map((each) => simulatedIn({ run, result: each }));
  return all.reduce((sum, { cpu, tps }) => sum + cpu / tps, 0) / all.length;
}

/** Prints a line for each of `count` questions from the number `first` on, and then the scores. */
export async function printAgreement(first: number, count: number): Promise<void> {
  const all: Agreement[] = [];
  for (let number = first; number < first + count; number++) {
    const found = await agreementOn(number);
    all.push(found);
    const [cpu, bill] = [found.cpuError, found.billError].map((each) => formatPercent(each));
    const machine = found.isSameMachine ? 'the same machine' : 'another machine';
    process.stdout.write(`${found.question}: CPU ${cpu}, bill ${bill}, ${machine}\n`);
  }
  const score = (test: (each: Agreement) => boolean) => `${all.filter(test).length} of ${count}`;
  process.stdout.write(
    `CPU utilization within 15%: ${score(({ cpuError }) => Math.abs(cpuError) <= 0.15)}\n` +
      `Bill within 10%: ${score(({ billError }) => Math.abs(billError) <= 0.1)}\n` +
      `The confirmed machine: ${score(({ isSameMachine }) => isSameMachine)}\n`,
  );
}
