/** Writes the winner's shopping list and scenario. */

import { wiringOf } from '../../components/wiring/apply.ts';
import { hostingOf, rulesIn } from '../../components/wiring/catalog.ts';
import { addedSafeguards } from '../../components/wiring/failover.ts';
import { remove, type Values } from '../../components/wiring/values.ts';
import { MIB } from '../../hardware/sizes.ts';
import { read } from '../../measure/reading.ts';
import type { RunResult } from '../../measure/result.ts';
import type { Machine } from '../../scenario/model.ts';
import { machineOf } from '../../scenario/server-machine.ts';
import { writeSize } from '../../scenario/units.ts';
import type { Run } from '../../scenario/variants.ts';
import type { Choice } from '../choose/choice.ts';
import { waitsForStandby } from '../choose/choice.ts';
import { type Current, hasDisk, poolsOf } from '../choose/current.ts';
import { standbysText } from '../choose/labels.ts';
import { cpusText } from '../review/labels.ts';
import { copyOf } from '../values.ts';
import { isAboutFailure } from '../verdicts/judge.ts';

/** A group with fewer requests in a window may have none in a run of the saved scenario. */
const FEWEST_REQUESTS = 5;

export function shoppingList(choice: Choice, run: Run, current: Current): string[] {
  const { servers } = run.scenario;
  const byMachine = new Map<string, string[]>();
  for (const { name, zone } of servers.values()) {
    const text = machineText(machineOf(run.scenario, name), run, choice);
    byMachine.set(text, [...(byMachine.get(text) ?? []), `${name} in zone ${zone}`]);
  }
  const { settings } = servers.get(current.primary.name)!;
  const added = rulesIn(run.values).filter(({ section }) => !(section in current.run.values));
  return [
    ...[...byMachine].map(([text, names]) => `${names.length} × ${text}: ${names.join(', ')}`),
    `${hostingOf(choice.storage).name}, ${standbysText(choice.replicas)}${commitText(choice)}`,
    `shared_buffers = ${writeSize(settings.shared_buffers, MIB)}`,
    ...poolsOf(run).map(({ text }) => text),
    ...added.flatMap(({ purchase }) => purchase ?? []),
    ...addedSafeguards(wiringOf(copyOf(current.run)), wiringOf(copyOf(run))),
  ];
}

function machineText(machine: Machine, { scenario }: Run, choice: Choice): string {
  const { instance, memoryBytes, disk, volume } = machine;
  const shape = `${cpusText(machine, scenario)}, ${writeSize(memoryBytes, MIB)}`;
  const host = instance ? `${instance.name} (${shape})` : shape;
  if (!hasDisk(choice.storage)) return host;
  const { sizeBytes, iops, throughputBytesPerSecond: throughput } = volume;
  const provisioned = [iops && `${iops} IOPS`, throughput && `${throughput / MIB}MB/s`];
  const parts = [`${writeSize(sizeBytes, MIB)} ${disk.kind}`, ...provisioned.filter(Boolean)];
  return `${host} with ${parts.join(', ')}`;
}

function commitText({ storage, replicas, commit }: Choice): string {
  if (commit === 'off') return ', synchronous_commit = off';
  if (storage !== 'local' || replicas === 0) return '';
  return waitsForStandby(commit)
    ? `, synchronous (synchronous_commit = ${commit})`
    : ', asynchronous';
}

/**
 * Returns the whole scenario with the checks that it passes. Checks and invariants about faults
 * are dropped if `result`, that of its confirmation, had none for them to observe.
 */
export function winnerScenario(run: Run, result: RunResult, name: string, label: string): Values {
  const values = copyOf(run);
  remove(values, 'name', 'slo', 'invariants');
  const hasFaults = run.scenario.faults.length > 0;
  // The search has allowed for write-back, even if this run was too short for it.
  const areMet = (result.slo ?? []).map(
    ({ holds, basis }) => holds || basis === 'before-write-back' || basis === 'gap',
  );
  const isRare = [...run.scenario.workload.clients.keys()].some(
    (group) => read(result.metrics).amount(`clients.${group}.latency.count`) < FEWEST_REQUESTS,
  );
  const slo = run.scenario.slo
    .filter((check, index) =>
      hasFaults ? areMet[index] : !isAboutFailure(check) || (areMet[index] && !isRare),
    )
    .map(({ text }) => text);
  const invariants = ((run.values['invariants'] ?? []) as unknown[]).filter((_, index) => {
    const { verdict, gaps } = result.invariants[index] ?? {};
    return verdict === 'held' || gaps !== undefined;
  });
  return {
    name: `${name}-sized`,
    title: label,
    ...values,
    ...(invariants.length > 0 && { invariants }),
    slo,
  };
}
