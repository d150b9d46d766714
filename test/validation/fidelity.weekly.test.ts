import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { LINUX_SWITCHING } from '../../src/hardware/cores/switch-costs.ts';
import { loadScenario } from '../../src/run/load.ts';
import { formatProblem } from '../../src/scenario/problem.ts';
import { ABLATIONS } from '../../validation/fidelity/ablations.ts';
import { calibrate } from '../../validation/fidelity/calibrate.ts';
import { readCalibrationData } from '../../validation/fidelity/calibration-data.ts';
import { plainDisk, withDefaults } from '../../validation/fidelity/defaults.ts';
import { EXPERIMENTS } from '../../validation/fidelity/experiments/index.ts';
import { main } from '../../validation/fidelity/main.ts';
import type { Row } from '../../validation/fidelity/row.ts';
import { directoryOf, syntheticFiles, syntheticV1, TRUTH, withFewSamples } from './measurements.ts';

async function run(...given: string[]) {
  const texts = { out: '', err: '' };
  const stream = (name: 'out' | 'err') => ({
    write: (text: string) => {
      texts[name] += text;
    },
  });
  const status = await main([...given, '--jobs', '1'], { out: stream('out'), err: stream('err') });
  return { status, ...texts };
}

const tiny = () => directoryOf({ ...syntheticFiles(), V1: syntheticV1() });

/**
 * One client's select across two cores, in us: each message wakes an idle core with cold caches.
 */
function roundTripAcrossCores(): number {
  const { wakeLatency, refill, idleWork, message, select, client } = TRUTH;
  const gone = idleWork / (idleWork + LINUX_SWITCHING.halfWork / 1000);
  return 2 * wakeLatency + (message + select + client) * (1 + refill * gone);
}

describe('npm run validate:fidelity on user-supplied measurements', () => {
  test('one client alone: calibrated costs with cold caches, and two wake-ups', async () => {
    const { status, out, err } = await run(
      ...['--data', tiny(), '--only', 'V1', '--no-ablations', '--json', '-'],
    );
    expect(status).toBe(0);
    expect(err).toMatch(/V1 is done; its jobs took [\d.]+ s\n$/);
    const rows = JSON.parse(out) as Row[];
    const [point] = rows;
    expect(Object.keys(point!)).toEqual([
      ...['experiment', 'point', 'metric', 'measured', 'predicted', 'error', 'noise'],
    ]);
    const roundTrip = roundTripAcrossCores();
    const of = (metric: string) => rows.find((each) => each.metric === metric)!;
    expect(of('tps').predicted! / (1e6 / roundTrip)).toBeCloseTo(1, 2);
    expect(of('tps').measured).toBeCloseTo(80_000, 6);
    expect(of('tps').error).toBeCloseTo(of('tps').predicted! / 80_000 - 1, 9);
    expect(of('tps').noise).toBeCloseTo(0.1, 9);
    expect(of('p50_ms').predicted).toBeCloseTo(roundTrip / 1000, 3);
  });

  test('--defaults ignores the calibration', async () => {
    const files = syntheticFiles();
    const { points } = files['C2b'] as { points: { placement: string; lat: { p50_ms: number } }[] };
    // 20 us more per round trip across cores, which the calibration attributes to wake-ups
    const slower = points.map(({ lat, ...point }) => ({
      ...point,
      lat: { ...lat, p50_ms: lat.p50_ms + (point.placement === 'cross' ? 0.02 : 0) },
    }));
    const folders = [tiny(), directoryOf({ ...files, C2b: { points: slower }, V1: syntheticV1() })];
    const throughputs = (flag: string) =>
      Promise.all(
        folders.map(async (folder) => {
          const { out } = await run('--data', folder, '--only', 'V1', flag, '--json', '-');
          return (JSON.parse(out) as Row[]).find(({ metric }) => metric === 'tps')!.predicted!;
        }),
      );
    const [fast, slow] = await throughputs('--no-ablations');
    expect(1e6 / slow! - 1e6 / fast!).toBeCloseTo(20, 0);
    const [first, second] = await throughputs('--defaults');
    expect(first).toBeGreaterThan(0);
    expect(second).toBe(first);
  });

  test('--no-ablations leaves out the ablations', async () => {
    const { out } = await run('--data', tiny(), '--only', 'V1', '--no-ablations');
    expect(out).toContain('## V1: Clients 1 to 256');
    expect(out).not.toContain('without a mechanism');
  });
});

describe('a whole directory', () => {
  const folder = directoryOf({ ...syntheticFiles(), V1: syntheticV1(), V91: {}, V90: {} });
  const json = join(folder, 'rows.json');
  let report: Awaited<ReturnType<typeof run>>;
  let rows: readonly Row[];
  beforeAll(async () => {
    report = await run('--data', folder, '--json', json);
    rows = JSON.parse(readFileSync(json, 'utf8')) as Row[];
  }, 240_000);

  test('the report goes to standard output, the rows to the file', () => {
    const { status, out } = report;
    expect(status).toBe(0);
    expect(out).toContain('## V1: Clients 1 to 256');
    expect(out).toContain('| V1 | throughput | 10% median, 20% |');
    expect(out).toContain('clients that use no CPU');
    expect(out).toContain('processor.core_wakeup');
    expect(out).toContain('No scenarios yet: V90, V91.');
    expect(out).toContain('without a mechanism');
    expect(out).not.toContain('Known causes');
    expect(new Set(rows.map(({ experiment }) => experiment))).toEqual(new Set(['C2b', 'V1']));
  });

  test('the profile reproduces every transaction that it was derived from', () => {
    const calibrated = rows.filter(({ experiment }) => experiment === 'C2b');
    const judged = calibrated.filter(({ metric }) => metric === 'tps' || metric === 'p50_ms');
    expect(judged).toHaveLength(2 * 5);
    for (const { point, metric, error } of judged) {
      expect(Math.abs(error!), `${point}, ${metric}`).toBeLessThan(0.03);
    }
  });
});

describe('an unusable directory gives exit status 2 and the location', () => {
  const broken = async (files: Record<string, unknown>, ...given: string[]) => {
    const folder = directoryOf({ ...syntheticFiles(), V1: syntheticV1(), ...files });
    const { status, out, err } = await run('--data', folder, ...given);
    expect([status, out]).toEqual([2, '']);
    return err.replaceAll(`${folder}/`, '');
  };

  test('a column that is not a number', async () => {
    const v1 = JSON.stringify(syntheticV1(), null, 1).replace('"tps": 76000', '"tps": "fast"');
    const line = v1.split('\n').findIndex((each) => each.includes('fast')) + 1;
    expect(await broken({ V1: v1 })).toBe(`V1.json:${line}:11: points.0.tps: is not a number\n`);
  });

  test('a column that is missing, and a file of another shape', async () => {
    expect(await broken({ C3: { points: [{ clients: 1, transport: 'unix' }] } })).toContain(
      'points.0.server_cpu_us_per_txn: is not a number',
    );
    expect(await broken({ V1: [] })).toMatch(/^V1\.json:1:1: /);
  });

  test('JSON that is cut off', async () => {
    expect(await broken({ C1: '{"meta": {},\n "tests": [' })).toMatch(/^C1\.json:2:\d+: JSON: /);
  });

  test('missing calibration, no experiment, or an unknown name', async () => {
    const folder = directoryOf({ V1: syntheticV1() });
    expect(await run('--data', folder)).toMatchObject({ status: 2 });
    expect((await run('--data', folder)).err).toContain(
      'C1.json:1:1: the file: is required but missing',
    );
    const none = await run('--data', directoryOf(syntheticFiles()));
    expect([none.status, none.err]).toEqual([2, expect.stringContaining('has none of V1.json')]);
    expect(await broken({}, '--only', 'V77')).toContain(
      'V77:1:1: the directory: is not an experiment',
    );
    expect(await broken({}, '--only', 'V2')).toContain('has no V2.json');
  });

  test('an option that does not exist', async () => {
    const { status, err } = await run('--dta', 'x');
    expect(status).toBe(2);
    expect(err).toContain('npm run validate:fidelity -- [--data DIR]');
  });
});

describe('the bundled measurements', () => {
  const folder = join(import.meta.dirname, '../../validation/fidelity/data');
  const calibration = calibrate(readCalibrationData(folder));

  test.each(EXPERIMENTS)(
    '$name: every point loads, with each ablation and with default settings',
    (each) => {
      const points = each.points(folder, calibration);
      expect(points.length).toBeGreaterThan(0);
      expect(new Set(points.map(({ name }) => name)).size).toBe(points.length);
      for (const { measured } of points) expect(Object.keys(measured).length).toBeGreaterThan(0);
      const plain = withDefaults(points[0]!, plainDisk(readCalibrationData(folder))).scenario;
      expect(JSON.stringify(plain)).not.toMatch(/"(profile|threads|cpu)":/);
      expect(loadScenario(JSON.stringify(plain)).ok).toBe(true);
      // between the first and the last only numbers differ
      for (const { scenario } of [points[0]!, points.at(-1)!]) {
        const sets = ABLATIONS.flatMap(({ changes }) => [changes(scenario) ?? []]);
        for (const set of each.ablatedEvery > 0 && scenario === points[0]!.scenario
          ? [[], ...sets]
          : [[]]) {
          const loaded = loadScenario(withFewSamples(scenario), { set });
          expect(loaded.ok ? [] : loaded.problems.map(formatProblem)).toEqual([]);
        }
      }
    },
  );

  test('the calibration reads no result file', () => {
    const only = { ...syntheticFiles() };
    const before = calibrate(readCalibrationData(directoryOf(only)));
    const beside = directoryOf(only);
    const results = EXPERIMENTS.filter(({ name }) => name.startsWith('V'));
    for (const { name } of results) writeFileSync(join(beside, `${name}.json`), 'not read');
    expect(calibrate(readCalibrationData(beside)).profile).toEqual(before.profile);
  });
});
