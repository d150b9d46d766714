/** Writes a script as a scenario with `steps`. */
import { FLUSH, SETTINGS, STANDBY_SESSIONS, type Step, usesStandby } from '../interleaving.ts';
import { type Ending, OPERATOR, type Script } from './transcript.ts';

export interface ScenarioStep {
  readonly yaml: string;
  /** The index of the script's step that this is, or follows. */
  readonly index: number;
  /** False for a step that only lets the standby catch up, as the recorder does. */
  readonly isDrawn: boolean;
}

/** How a script runs in pgherd. */
export interface Staging {
  /** The scenario's lines before `steps`. */
  readonly header: readonly string[];
  readonly steps: readonly ScenarioStep[];
  /** Removes from the answers what the recorder has removed from the real ones. */
  readonly normalize?: (endings: readonly Ending[]) => Ending[];
}

export function stageScript(script: Script): Staging {
  return { header: writeHeader(script), steps: listScenarioSteps(script) };
}

function listScenarioSteps(script: Script): ScenarioStep[] {
  const drawn = script.steps.map((step, index) => ({
    yaml: writeStep(step),
    index,
    isDrawn: true,
  }));
  if (!usesStandby(script)) return drawn;
  return [
    { yaml: 'flush: CREATE TABLE flushes (n int)', index: -1, isDrawn: false },
    ...drawn.flatMap((step) => [step, { ...step, yaml: `flush: ${FLUSH}`, isDrawn: false }]),
  ];
}

function writeHeader(script: Script): string[] {
  const lines = [`postgresql: ${JSON.stringify(SETTINGS)}`];
  if (usesStandby(script)) {
    const used = STANDBY_SESSIONS.filter((name) =>
      script.steps.some(({ session }) => session === name),
    );
    lines.push('servers: { pg1: {}, pg2: { standby_of: pg1 } }');
    lines.push(`sessions: { ${used.map((name) => `${name}: pg2`).join(', ')} }`);
  } else {
    lines.push('servers: { pg1: {} }');
  }
  return lines;
}

/** Returns the scenario's YAML. `comments` has the lines to put under each step of the script. */
export function writeStepScenario(
  { header, steps }: Staging,
  comments: readonly string[][] = [],
): string {
  const lines = [...header, 'steps:'];
  for (const { yaml, index, isDrawn } of steps) {
    lines.push(`  - ${yaml}`);
    if (isDrawn) lines.push(...(comments[index] ?? []).map((comment) => `    # ${comment}`));
  }
  return `${lines.join('\n')}\n`;
}

function writeStep({ session, sql }: Step): string {
  if (session !== OPERATOR) return `${session}: ${sql}`;
  return sql === 'promote' ? 'promote: pg2' : 'partition: [[pg1], [pg2]]';
}
