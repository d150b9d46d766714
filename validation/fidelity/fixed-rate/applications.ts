/** The p99 latencies of the imported applications: at today's load, and in each capacity probe. */
import { existsSync, readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { formatProblem, loadScenario, type RunResult, simulate } from '../../../src/index.ts';
import { filesBeside, plansFor } from '../../../src/plans.ts';
import { storedFile } from '../guard/imports.ts';
import { applicationNames, readApplication } from '../twin/application.ts';
import { WARM_UP } from '../twin/measure.ts';
import { knownFacts } from '../twin/predict.ts';
import { fittedFile } from '../twin/record.ts';
import { type Base, readRecord, type Truth } from '../twin/records.ts';
import type { RatePoint } from './point.ts';

/** Returns the points of the applications that have a stored fit. */
export function applicationPoints(): RatePoint[] {
  return applicationNames().flatMap((source) => {
    const base = readRecord<Base>(storedFile(source, 'base.json'));
    const truth = readRecord<Truth>(storedFile(source, 'truth.json'));
    if (base === null || truth === null || !existsSync(fittedFile(source))) return [];

    const probes = (truth.readings.capacity ?? []).flatMap(({ probes = [] }, round) =>
      probes.map((probe) => ({ ...probe, when: `round ${round + 1}`, seconds: truth.seconds })),
    );
    const today = { ...base, rate: Math.round(base.tps), when: 'imported load' };
    const { p99LimitMs } = readApplication(source);
    const warmUp = WARM_UP.probe * truth.seconds;

    return [today, ...probes].map(({ rate, p99Ms, when, seconds }, index): RatePoint => {
      const changes = {
        ...knownFacts(base),
        warmup: `${warmUp}s`,
        duration: `${warmUp + Math.round(seconds)}s`,
      };
      const own = Object.entries(changes).map(([path, to]) => `${path}=${JSON.stringify(to)}`);
      return {
        name: `${source} at ${rate}/s, ${when}`,
        ...{ source, metric: 'latency.p99', realMs: p99Ms, isLowerBound: p99Ms >= p99LimitMs },
        simulate: (set) => simulateFit(source, rate / base.tps, [...own, ...set], 1 + index),
      };
    });
  });
}

/** Simulates an application's stored fit at `load` times its imported rate. */
async function simulateFit(
  application: string,
  load: number,
  changes: readonly string[],
  seed: number,
): Promise<RunResult> {
  const text = readFileSync(fittedFile(application), 'utf8');
  const rate = load * Number.parseFloat(parse(text).workload.clients.app.rate);
  // A fit leaves the schema and the scripts as they were imported.
  const file = storedFile(application, 'imported/scenario.yaml');
  const set = [`workload.clients.app.rate=${rate}/s`, ...changes];
  const options = { file, readFile: filesBeside(file), set };
  const plans = await plansFor(text, undefined, options);
  const loaded = loadScenario(text, { ...options, plans });
  if (!loaded.ok) throw new Error(loaded.problems.map(formatProblem).join('\n'));

  const result = simulate(loaded.runs[0]!, { seed });
  if ('refused' in result) throw new Error(result.refused.map(formatProblem).join('\n'));
  return result;
}
