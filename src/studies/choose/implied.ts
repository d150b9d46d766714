/** The requirements that a search adds to those of its scenario. */

import { significant } from '../../kernel/format.ts';
import { read } from '../../measure/reading.ts';
import type { RunResult } from '../../measure/result.ts';
import { isGuessedCheck } from '../../run/judge/guessed-grouping.ts';
import { isAbout } from '../../scenario/checks/concerns.ts';
import type { Scenario } from '../../scenario/model.ts';
import { isClosedLoop } from '../baseline/rates.ts';
import { isAboutFailure } from '../verdicts/judge.ts';
import type { SearchRequirement } from './choice.ts';

/** The implied requirement that no backlog, replication lag or write-back keeps growing. */
export const SUSTAINED = 'a sustainable load';

const DEFAULT_P99_MS = 50;

export function limitsLoss({ slo }: Scenario): boolean {
  return slo.some((check) => isAbout(check, 'loss'));
}

export function limitsDowntime(scenario: Scenario): boolean {
  const isInSlo = scenario.slo.some((check) =>
    isAbout(check, 'downtime', 'availability', 'failover'),
  );
  return isInSlo || scenario.drill?.availability != null;
}

/** Returns the scenario's `slo`, with a latency limit if it requires nothing under load. */
export function statedRequirements(
  scenario: Scenario,
  peaks: readonly Pick<RunResult, 'metrics'>[],
  latencyFactor: number,
): SearchRequirement[] {
  const stated = scenario.slo.map((check): SearchRequirement => {
    return { text: check.text, origin: 'slo', isAboutFailure: isAboutFailure(check) };
  });
  const judged = scenario.slo.filter((check) => !isGuessedCheck(scenario, check));
  if (judged.some((check) => !isAboutFailure(check) && !isAbout(check, 'cost'))) return stated;
  // Queueing for a session is left out, so that an overloaded scenario sets no lax limit.
  const p99s = peaks.flatMap(({ metrics }) => read(metrics).value('latency.service.p99') ?? []);
  const limit = Math.max(
    DEFAULT_P99_MS,
    ...p99s.map((p99) => significant(1000 * latencyFactor * p99, 2)),
  );
  return [
    { text: `latency.p99 < ${limit}ms`, origin: 'default', isAboutFailure: false },
    ...stated,
  ];
}

/** Whether the throughput depends on the server's speed. A scheduled job does not make it so. */
export function hasOwnPace({ workload }: Scenario): boolean {
  return [...workload.clients.values()].some(isClosedLoop);
}
