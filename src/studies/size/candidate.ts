/** A candidate during the search, and what can be known of it before it is simulated. */
import type { CostCategory } from '../../measure/charges.ts';
import type { ComparisonResult, RunResult } from '../../measure/result.ts';
import { hostCharges, proxyCharges } from '../../run/billing/hosts.ts';
import type { Machine, Scenario } from '../../scenario/model.ts';
import type { Problem } from '../../scenario/problem.ts';
import type { Run } from '../../scenario/variants.ts';
import { deriveChoice, type Plan } from './plan.ts';
import type { Choice, Status } from './result.ts';
import { objectionTo } from './topology.ts';
import { changesTo, copyOf, entriesAt, remove } from './values.ts';

export interface Candidate {
  readonly choice: Choice;
  /** Its screening run; null if it is unavailable. */
  readonly run: Run | null;
  /** US dollars per month that do not depend on the load; null if unknown. */
  fixed: number | null;
  /** Null while the search has not decided. */
  status: Status | null;
  reason: string | null;
  /** The requirements that it missed. */
  missed: readonly ComparisonResult[];
  screened?: RunResult;
  confirmed?: { readonly run: Run; readonly result: RunResult };
  /** Its own run with faults. */
  failure?: RunResult;
}

/** The parts of a bill that are extrapolated from what a run used. */
export const USAGE: readonly CostCategory[] = [
  'io_requests',
  'cpu_credits',
  'zone_traffic',
  'region_traffic',
];

/** Derives and prices the choices. Returns them by fixed charges, the unavailable ones last. */
export async function candidatesOf(plan: Plan, choices: readonly Choice[]): Promise<Candidate[]> {
  const candidates: Candidate[] = [];
  for (const choice of choices) candidates.push(await candidateOf(plan, choice));
  await priceServices(plan, candidates);
  for (const candidate of candidates) {
    if (candidate.status !== null || candidate.fixed !== null) continue;
    decide(
      candidate,
      'unavailable',
      'has no known price; give its hardware an instance or a price',
    );
  }
  const rank = ({ fixed }: Candidate) => fixed ?? Number.MAX_VALUE;
  return candidates.sort((a, b) => rank(a) - rank(b));
}

export function decide(candidate: Candidate, status: Status, reason: string | null): void {
  candidate.status = status;
  candidate.reason = reason;
}

export function problemsText([first]: readonly Problem[]): string {
  return `${first!.what}: ${first!.why}`;
}

async function candidateOf(plan: Plan, choice: Choice): Promise<Candidate> {
  const blank = { choice, run: null, fixed: null, missed: [] };
  const unavailable = (reason: string): Candidate => ({ status: 'unavailable', reason, ...blank });
  const objection = objectionTo(choice, plan.current);
  if (objection !== null) return unavailable(objection);
  const derived = await deriveChoice(plan, plan.screening, choice);
  if (!derived.ok) return unavailable(problemsText(derived.problems));
  const { run } = derived;
  const notSold = run.warnings.find(({ code }) => code === 'not-sold');
  if (notSold && (choice.instance !== null || choice.disk !== null))
    return unavailable(notSold.objection!);
  const fixed = run.scenario.volumes.size > 0 ? null : hostsPrice(run.scenario);
  return { status: null, reason: null, ...blank, run, fixed };
}

function hostsPrice(scenario: Scenario): number | null {
  const charges = [...hostCharges(scenario, new Set()), ...proxyCharges(scenario).charges];
  return total(
    charges.flatMap(({ price, usage }) => {
      if (usage.kind !== 'fixed') return [];
      const dollars = scenario.prices.get(price.key)?.dollars ?? price.dollars;
      return [dollars === null ? null : dollars * usage.quantity];
    }),
  );
}

/** Separated storage bills itself as it runs, so a run of one instant shows its fixed charges. */
async function priceServices(plan: Plan, candidates: readonly Candidate[]): Promise<void> {
  const { simulator, seed } = plan;
  const priced: { candidate: Candidate; run: Run; seed: number }[] = [];
  for (const candidate of candidates) {
    if (candidate.run === null || candidate.run.scenario.volumes.size === 0) continue;
    const values = copyOf(candidate.run);
    for (const [, server] of entriesAt(values, 'servers')) remove(server, 'start');
    const start = { buffers: 'cold', os_cache: 'cold' };
    const instant = { ...values, duration: '1ms', warmup: '0s', start };
    const derived = await simulator.derive(candidate.run, changesTo(candidate.run, instant));
    if (derived.ok) priced.push({ candidate, run: derived.run, seed });
    else candidate.fixed = 0;
  }
  const results = await simulator.simulate(priced.map(({ run }) => ({ run, seed })));
  priced.forEach(({ candidate, run }, index) => {
    const varying = 'neon' in run.values ? [...USAGE, 'compute'] : USAGE;
    const items = (results[index]!.bill ?? []).filter((item) => !varying.includes(item.category));
    candidate.fixed = total(items.map(({ monthly }) => monthly));
  });
}

function total(amounts: readonly (number | null)[]): number | null {
  if (amounts.includes(null)) return null;
  return cents(amounts.reduce<number>((sum, each) => sum + each!, 0));
}

export function cents(dollars: number): number {
  return Math.round(100 * dollars) / 100;
}

export function machineOf({ scenario }: Run, server: string): Machine {
  return scenario.hosts.get(scenario.servers.get(server)!.host)!.machine;
}

/** Candidates with the same key differ only in their hardware. */
export function topologyOf({ choice }: Candidate): string {
  return `${choice.storage} ${choice.replicas} ${choice.commit} ${choice.poolSize}`;
}
