import type { RunResult } from '../../src/measure/result.ts';
import { formatProblem, loadScenario } from '../../src/run/index.ts';
import { simulate } from '../../src/run/simulate.ts';

export const NEON = { storage: { kind: 'neon' } };

/** Returns a scenario with the compute `main` and one client group, `app`. */
export function withCompute(compute: object, app: object, more: object = {}): object {
  return {
    duration: '60s',
    warmup: '0s',
    postgresql: { autovacuum: 'off' },
    servers: { main: NEON },
    neon: { main: compute },
    workload: {
      pgbench: { scale: 1 },
      transactions: {
        read: { builtin: 'select-only' },
        write: { builtin: 'simple-update' },
        hold: { script: 'BEGIN;\n\\sleep 30 s\nCOMMIT;' },
      },
      clients: { app: { run: 'read', connect: 'neon.main', ...app } },
    },
    ...more,
  };
}

export function problemsOf(scenario: object): string {
  const loaded = loadScenario(JSON.stringify(scenario));
  return loaded.ok ? '' : loaded.problems.map(formatProblem).join('\n');
}

/** Runs a scenario, and throws if it is refused or breaks a consistency check. */
export function run(scenario: object): RunResult {
  const loaded = loadScenario(JSON.stringify(scenario));
  if (!loaded.ok) throw new Error(loaded.problems.map(formatProblem).join('\n'));
  const result = simulate(loaded.runs[0]!);
  if ('refused' in result) throw new Error(result.refused.map(formatProblem).join('\n'));
  if (result.lawsBroken.length > 0) throw new Error(JSON.stringify(result.lawsBroken));
  return result;
}
