import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { runTimes } from '../../src/cli/bundled.ts';
import { hashOf, readRecord } from '../../src/cli/claims/record.ts';
import { MILLISECOND, SECOND } from '../../src/kernel/index.ts';
import type { RunResult } from '../../src/measure/result.ts';
import { formatProblem, loadScenario, type Run } from '../../src/run/index.ts';
import { type SimulateOptions, simulateAlone } from '../../src/run/simulate.ts';
import { judgeReferences } from '../../src/run/verdict.ts';
import { digestOf } from '../determinism/support.ts';
import { EXHAUSTIVE } from '../helpers/exhaustive.ts';

const FOLDER = fileURLToPath(new URL('../../scenarios/', import.meta.url));
/** Only `npm run scenarios` runs sweep points at full length. */
const CUT = 300 * MILLISECOND;

/** Runs that take more than about 1.5 s, with the simulated seconds to run here. */
export type Long = Readonly<Record<string, number>>;

interface Bundled {
  readonly name: string;
  readonly run: Run;
  /** The hash of the scenario's text. */
  readonly hash: string;
}

/** Every base, variant and point of a folder's scenarios. */
function runsOf(folder: string): readonly Bundled[] {
  const files = readdirSync(FOLDER + folder).filter((file) => file.endsWith('.yaml'));
  return files.sort().flatMap((file) => {
    const text = readFileSync(`${FOLDER}${folder}/${file}`, 'utf8');
    const loaded = loadScenario(text, { file, plans: shippedPlans });
    if (!loaded.ok) throw new Error(loaded.problems.map(formatProblem).join('\n'));
    const hash = hashOf(text);
    return loaded.runs.map((run) => ({ name: `${run.scenario.name} ${run.variant}`, run, hash }));
  });
}

function resultOf(run: Run, options: SimulateOptions = {}): RunResult {
  const outcome = simulateAlone(run, options);
  if ('refused' in outcome) throw new Error(outcome.refused.map(formatProblem).join('\n'));
  return outcome;
}

const FULL_RESULTS = new Map<Run, RunResult>();

/** Simulates a run at full length, once, however many checks name it. */
function fullResultOf(run: Run): RunResult {
  const result = FULL_RESULTS.get(run) ?? resultOf(run);
  if (run.referencedMetrics) FULL_RESULTS.set(run, result);
  return result;
}

const RECORD = [...readRecord(FOLDER).values()];

/** Fails if a change to the model has altered a verdict that `pgherd claims` would still show. */
function expectRecorded(run: Run, hash: string, claims: RunResult['claims']): void {
  const entry = RECORD.find((each) => each.hash === hash);
  if (entry === undefined) return;
  const recorded = entry.claims.filter(({ variant }) => variant === run.variant);
  const verdictOf = ({ id, verdict }: { id: string; verdict: string }) => `${id} ${verdict}`;
  const advice = `a recorded verdict is stale; run \`npm run scenarios -- ${entry.name}\``;
  expect(recorded.map(verdictOf), advice).toEqual(claims.map(verdictOf));
}

const RUN_TIMES = runTimes(FOLDER);
/** Unless the run is exhaustive, a scenario that takes more seconds runs only its base. */
const CHEAP = 3;

function isSelected({ run }: Bundled): boolean {
  const seconds = RUN_TIMES.get(run.scenario.name) ?? 0;
  return EXHAUSTIVE || run.variant === 'base' || seconds <= CHEAP;
}

/** Tests every scenario in a folder. Long runs and sweep points are shortened. */
export function judgeFolder(folder: string, long: Long): void {
  const loaded = runsOf(folder);
  const runs = loaded.filter(isSelected);
  const leftOut = new Set(loaded.filter((each) => !isSelected(each)).map(({ name }) => name));
  const shortened = Object.entries(long).filter(([name]) => !leftOut.has(name));
  const whole = runs.filter(({ name, run }) => run.kind !== 'point' && long[name] === undefined);

  describe('full length: expectations and consistency checks pass', () => {
    it.each(whole)('$name', ({ run, hash }) => {
      const result = judgeReferences(run, fullResultOf(run), fullResultOf);
      const { verdict, observe, expect: expected, lawsBroken, claims } = result;
      expect([...observe, ...expected].filter(({ holds }) => !holds)).toEqual([]);
      expect(observe.length + expected.length).toBeGreaterThan(0);
      expect(verdict).toBe('held');
      expect(lawsBroken).toEqual([]);
      expectRecorded(run, hash, claims);
    });
  });

  if (shortened.length > 0) {
    describe('shortened: consistency checks pass, and observing does not change the start', () => {
      it.each(shortened)('%s', (name, seconds) => {
        const { run } = runs.find((each) => each.name === name)!;
        const until = seconds * SECOND;
        expect(until).toBeLessThan(run.scenario.duration);
        const result = resultOf(run, { until });
        expect(result.lawsBroken).toEqual([]);
        expect(result.cost.transactions).toBeGreaterThan(0);
        const begin = until / 5;
        expect(resultOf(run, { until: begin }).digest).toBe(digestOf(run, begin));
      });
    });
  }

  describe('shortened sweep points: consistency checks pass, and all points differ', () => {
    const points = runs.filter(({ run }) => run.kind === 'point');
    const early = new Map<string, string>();

    it.each(points)('$name', ({ name, run }) => {
      const result = resultOf(run, { until: CUT });
      expect(result.lawsBroken).toEqual([]);
      expect(result.cost.transactions).toBeGreaterThan(0);
      early.set(name, result.digest);
    });

    it('all points give distinct runs', () => {
      const all = [...early.values()];
      const isAlone = (digest: string) => all.indexOf(digest) === all.lastIndexOf(digest);
      const digests = points.map(({ name, run }) => {
        const digest = early.get(name)!;
        return isAlone(digest) ? digest : digestOf(run, run.scenario.duration / 2);
      });
      expect(new Set(digests).size).toBe(points.length);
    });
  });
}
