import type { ScriptWarning } from '../../sql/script/problem.ts';
import type { Program } from '../../sql/script/program.ts';
import type { Scenario } from '../model.ts';
import type { Omission } from '../problem.ts';
import { scriptFindings } from '../resolve/workload/scripts.ts';
import { readScripts } from '../scripts.ts';

/** Returns warnings about the parts of scripts that the model ignores or guesses. */
export function scriptWarnings(scenario: Scenario, scripts = readScripts(scenario)): Omission[] {
  return [...scripts].flatMap(([name, parsed]) => {
    const spec = scenario.workload.transactions.get(name);
    if (!parsed.ok || spec?.kind !== 'script') return [];
    const path = ['workload', 'transactions', name, ...(spec.isNested ? ['script'] : [])];
    const warnings = [...parsed.program.warnings, ...idleReleases(scenario, name, parsed.program)];
    return warnings.flatMap(({ gap, evidence, ...warning }) =>
      scriptFindings(path, [warning]).map((each) => ({
        gap,
        ...(evidence && { evidence }),
        ...each,
      })),
    );
  });
}

/** Warns of a `\release` for each group that runs the script without a shared pool. */
function idleReleases(
  { workload }: Scenario,
  script: string,
  { commands }: Program,
): ScriptWarning[] {
  const release = commands.find((command) => command.kind === 'release');
  if (release === undefined) return [];
  return [...workload.clients.values()]
    .filter(({ pool, run }) => !pool?.shared && run.some((each) => each.transaction === script))
    .map(({ name }) => ({
      offset: release.offset,
      token: '\\release',
      why: `has no effect, because clients.${name} has no shared pool; set its \`pool.preset\``,
      candidates: [],
      gap: 'none',
    }));
}
