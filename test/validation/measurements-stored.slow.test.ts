/** Predictions are recomputed from stored measurements, and a release cannot take a new one. */
import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { answerTimes } from '../../bench/speed/answer-time.ts';
import { queue } from '../../bench/speed/runs/queue.ts';
import { RELEASE_VARIABLE } from '../../scripts/shared/measuring.ts';
import { VERSION } from '../../scripts/shared/provenance.ts';
import { main } from '../../validation/fidelity/main.ts';
import { predictStoredPrograms } from '../../validation/fidelity/programs/record.ts';
import { programsSection } from '../../validation/fidelity/programs/section.ts';
import { readApplication } from '../../validation/fidelity/twin/application.ts';
import { predictStoredTwin } from '../../validation/fidelity/twin/record.ts';
import { twinSection } from '../../validation/fidelity/twin/section.ts';
import { runForReal } from '../../validation/rehearse/real-run.ts';
import { temporaryFolder } from '../helpers/folder.ts';

const scratch = temporaryFolder();
afterEach(() => vi.unstubAllEnvs());

const json = (path: string | URL) => JSON.parse(readFileSync(path, 'utf8'));
const resultOf = (path: string) =>
  json(new URL(`../../validation/fidelity/${path}`, import.meta.url));
const ignore = () => {};

/** Returns a new folder that has one stored measurement with these files. */
function homeWith(name: string, files: Record<string, string | object>): string {
  const home = mkdtempSync(join(scratch, 'home-'));
  for (const [file, content] of Object.entries(files)) {
    const path = join(home, 'measurements', name, file);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, typeof content === 'string' ? content : JSON.stringify(content));
  }
  return home;
}

const fidelity = (...words: string[]) =>
  main(words, { out: { write: ignore }, err: { write: ignore } });

test.each([
  ['fidelity --imported', () => fidelity('--imported')],
  ['fidelity --programs', () => fidelity('--programs')],
  ['rehearse', () => runForReal(null)],
  ['bench answer-time', answerTimes],
  ['bench queue', queue],
])('%s refuses to run during a release', async (_, measure) => {
  vi.stubEnv(RELEASE_VARIABLE, '1');
  await expect(measure()).rejects.toThrow('a release must not measure a server');
});

test('--predict rejects an unknown set and further options', async () => {
  expect(await fidelity('--predict', 'all')).toBe(2);
  expect(await fidelity('--predict', 'imported', '--cloud')).toBe(2);
});

test('an application is fitted and predicted again from its stored measurement', async () => {
  const application = readApplication('courses');
  const { base, truth } = resultOf('twin/results/courses.json');
  const statements = [{ query: application.index.statementContains, executionMs: 1 }];
  const scenario = 'servers: {pg1: {}}\nworkload: {clients: {app: {rate: 10/s}}}\n';
  const home = homeWith('courses', {
    'base.json': { ...base, statements, measuredOn: '2020-02-02' },
    'import.json': { version: '0.0.1', seconds: 1 },
    'imported/scenario.yaml': scenario,
    'truth.json': truth,
  });
  const commands = new Set<string>();
  /** Only a fitted scenario has a capacity, which is three times today's load. */
  const pgherd = async ([command, file]: readonly string[]) => {
    commands.add(command);
    if (command === 'fit') writeFileSync(file, '# fitted\n', { flag: 'a' });
    const answers = command === 'capacity' && readFileSync(file, 'utf8').includes('fitted');
    return { status: 0, out: answers ? '{"variants": [{"headroom": 3}]}' : '', err: '' };
  };
  await predictStoredTwin(1, ignore, home, pgherd);

  const result = json(join(home, 'results/courses.json'));
  expect([...commands]).toEqual(['fit', 'verify', 'run', 'capacity']);
  expect(result.prediction.pgherd.capacity).toBe(3 * base.tps);
  expect(result.truth).toEqual(truth);
  const kept = readFileSync(join(home, 'measurements/courses/imported/scenario.yaml'), 'utf8');
  expect(kept).toBe(scenario);
  expect(readFileSync(join(home, 'results/courses.yaml'), 'utf8')).toContain('# fitted');
  expect(twinSection([[application, result]]).replaceAll('\n', ' ')).toContain(
    `on 2020-02-02, and imported by pgherd 0.0.1. Fitted and predicted by pgherd ${VERSION}`,
  );
});

test("a program's result is written from its stored measurement", async () => {
  const { sample } = resultOf('programs/results/sysbench.json');
  const home = homeWith('sysbench', {
    'sample.json': { ...sample, importedBy: '0.0.1' },
    'with-log/import.txt': 'the log is empty',
    'without-log/import.txt': 'no statements',
  });
  await predictStoredPrograms(2, ignore, home);
  const result = json(join(home, 'results/sysbench.json'));
  expect(result.version).toBe(VERSION);
  expect(result.outcomes['with-log'].failures).toEqual(['`import` failed: the log is empty']);
  expect(programsSection([result])).not.toContain('not recomputed');
});

test('a result without a stored import is reported with its date and version', () => {
  const old = { version: '0.0.1', importedBy: undefined };
  const dated = { measuredOn: '2020-02-02', importedBy: undefined };
  const application = resultOf('twin/results/courses.json');
  const program = resultOf('programs/results/sysbench.json');
  const base = { ...application.base, ...dated };
  const sections = [
    twinSection([[readApplication('courses'), { ...application, ...old, base }]]),
    programsSection([{ ...program, ...old, sample: { ...program.sample, ...dated } }]),
  ];
  for (const section of sections)
    expect(section).toMatch(/2020-02-02, and predicted by pgherd 0\.0\.1.*not recomputed/s);
  expect(sections[1]).toContain('**not recomputed**: sysbench (pgherd 0.0.1)');
});
