import { COMPONENTS } from '../components/catalog.ts';
import { FAULT_SCHEMAS } from '../components/faults/catalog.ts';
import { catalog } from '../components/language.ts';
import type { Nanoseconds } from '../kernel/time.ts';
import type { Scenario } from '../scenario/model.ts';
import type { Finding } from '../scenario/problem.ts';
import { contextOf } from '../scenario/resolve/context.ts';
import { resolveFaults } from '../scenario/resolve/faults.ts';
import { FaultTargets } from '../scenario/resolve/targets.ts';
import { faultsWith } from '../scenario/schema/faults.ts';
import { findingsOf } from '../scenario/schema/issues.ts';
import { hostNames } from './build/faults.ts';

const faultsSchema = faultsWith(FAULT_SCHEMAS);

/** A fault as written in a scenario file: `{at: '60s', crash: 'pg1', for: '20s'}`. */
export type PlainFault = { readonly [word: string]: unknown };

/** The scenario with a new fault schedule, or the problems with that schedule. */
export type Rescheduled =
  | { readonly ok: true; readonly scenario: Scenario }
  | { readonly ok: false; readonly findings: readonly Finding[] };

/**
 * Returns the scenario with its faults and duration replaced. The faults are resolved as a file's
 * would be, so a file with the same faults gives the same run. This takes about 0.1 ms; reloading
 * the file takes a hundred times as long.
 */
export function reschedule(
  scenario: Scenario,
  faults: readonly PlainFault[],
  duration: Nanoseconds,
): Rescheduled {
  const parsed = faultsSchema.safeParse(faults, { reportInput: true });
  if (!parsed.success) return { ok: false, findings: findingsOf(parsed.error.issues, ['faults']) };
  const context = contextOf({ servers: {}, workload: {}, faults: parsed.data }, { catalog });
  const resolved = resolveFaults(context, scenario, duration);
  const { problems } = context.findings;
  if (problems.length > 0) return { ok: false, findings: problems };
  return { ok: true, scenario: { ...scenario, duration, faults: resolved } };
}

/** The possible fault targets of a scenario, by name. */
export interface PossibleTargets {
  readonly zones: readonly string[];
  /** One name per host. */
  readonly machines: readonly string[];
  /** Servers, agents, DCS members and proxies. */
  readonly programs: readonly string[];
}

export function faultTargetsOf(scenario: Scenario): PossibleTargets {
  const context = contextOf({ servers: {}, workload: {} }, { catalog });
  const targets = new FaultTargets(context, scenario);
  const machines = new Map<string, string>();
  const names = targets.names();
  for (const name of names) {
    const [target] = targets.read([], [name], true);
    if (target!.kind === 'zone') continue;
    const host = hostNames(scenario, target!).join();
    if (host !== '' && !machines.has(host)) machines.set(host, name);
  }
  const zones = [...scenario.network.zones.keys()];
  // A process named SECTION.NAME, such as a pooler, gives its name to the host created for it.
  const daemons = COMPONENTS.flatMap((each) => (each.arbitrary && each.daemons?.(scenario)) || []);
  const isDaemon = (name: string) => name.includes('.') && daemons.some((d) => d.name === name);
  const isHost = (name: string) => scenario.hosts.has(name) && !isDaemon(name);
  const programs = names.filter((name) => !zones.includes(name) && !isHost(name));
  const servers = [...scenario.servers.keys()];
  return {
    zones,
    machines: [...machines.values()],
    programs: [...new Set([...servers, ...programs])],
  };
}
