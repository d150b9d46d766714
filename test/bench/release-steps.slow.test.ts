/** The real steps of `npm run release`. None of them is run. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import { expect, test } from 'vitest';
import { SCRIPTS } from '../../bench/build/assets.ts';
import { CHECKOUT } from '../../bench/build/freshness.ts';
import { PICTURES, REPORT_PICTURES } from '../../bench/pictures/catalog.ts';
import { Checkout } from '../../bench/release/checkout.ts';
import { execute, parseArguments } from '../../bench/release/command.ts';
import { STEPS, TESTS } from '../../bench/release/steps.ts';
import { RELEASE_VARIABLE } from '../../bench/shared/measuring.ts';
import { DIST } from '../helpers/program.ts';

const WRITERS = STEPS.filter(({ name }) => name !== TESTS);
const inputs = new Map(WRITERS.map((step) => [step.name, Object.keys(step.inputs())]));
const readers = (path: string) => [...inputs].flatMap(([n, all]) => (all.includes(path) ? n : []));
const checkout = new Checkout(CHECKOUT);

/** The commands that start a real server, as the script's name and its arguments. */
const MEASURING = [
  /^fidelity .*--(imported|twin|programs)\b/,
  /^fidelity --workloads(?! --predict)/,
  /^capacities .*--measure\b/,
  /^rehearse (?!report$)/,
  /^bench (.* )?(answer-time|queue)\b/,
  /^bench (--|$)/, // without a part, it runs all of them
];

test('no step is a measuring command, and each is a script of the package', () => {
  const { scripts } = JSON.parse(readFileSync(join(CHECKOUT, 'package.json'), 'utf8'));
  for (const { command } of STEPS) {
    const [, script, words] = /^npm run -s (\S+) -- ?(.*)$/.exec(command.join(' '));
    expect(scripts).toHaveProperty([script]);
    expect(MEASURING.filter((pattern) => pattern.test(`${script} ${words}`))).toEqual([]);
  }
});

test('every step but the tests runs with the variable that forbids measuring', () => {
  const command = [process.execPath, '-e', `process.exit(process.env.${RELEASE_VARIABLE} ? 0 : 1)`];
  expect(execute({ ...STEPS[0], command })).toBe(true);
  expect(execute({ ...STEPS.at(-1), command })).toBe(false);
});

test('no step reads what a later one writes, and no two write the same', () => {
  const written: string[] = [];
  const late = WRITERS.flatMap((step, at) => {
    const outputs = Object.keys(step.outputs());
    written.push(...outputs);
    const isRead = (input: string) =>
      outputs.some((output) => output === input || output.startsWith(`${input}#`));
    return WRITERS.slice(0, at).flatMap(({ name }) => inputs.get(name).filter(isRead));
  });
  expect(late).toEqual([]);
  expect(new Set(written).size).toBe(written.length);
});

test('each report and picture is the output of a step, and each output exists', () => {
  const outputs = Object.assign({}, ...WRITERS.map((step) => step.outputs()));
  const paths = Object.keys(outputs).map((name) => name.replace(/#.*/, ''));
  const expected = [...checkout.under('reports'), ...checkout.under('docs/images')];
  expect(expected.filter((path) => !paths.includes(path))).toEqual([]);
  expect(Object.keys(outputs).filter((name) => outputs[name] === null)).toEqual([]);
});

test('no page, test or measuring code is an input of the fidelity report', () => {
  const foreign = /^(docs|test|bench\/fidelity\/(twin|programs))\/|\.md$/;
  expect(inputs.get('fidelity').filter((name) => foreign.test(name))).toEqual([]);
});

test('the model is an input of every step, and the player only of its pictures', () => {
  expect(readers('src/postgres/heap/heap.ts')).toEqual([...inputs.keys()]);
  const pictures = Object.keys(PICTURES).filter((file) => !(file in REPORT_PICTURES));
  expect(readers('src/player/page/main.ts')).toEqual(pictures.map((file) => `pictures/${file}`));
});

test("a command's code is an input of the steps that run it, and of no others", () => {
  expect(readers('src/serve/cluster.ts')).toEqual([]);
  const importing = readers('src/cli/import/command.ts');
  for (const name of ['imported', 'programs', 'commands', 'guides/import'])
    expect(importing).toContain(name);
  expect(importing.filter((name) => /^(pictures\/|guides\/tutorial)/.test(name))).toEqual([]);
  expect(readers('src/report/browser/main.ts')).toContain('pictures/report.png');
  expect(readers('src/plans.ts')).toContain('guides/automation');
});

test.each(['run', 'import', 'serve'])('the code of `pgherd %s` has all that Node loads', (name) => {
  const script = (code: string) => `data:text/javascript,${encodeURIComponent(code)}`;
  const hooks = script(`import { writeSync } from 'node:fs';
    export const load = (url, context, next) => (writeSync(3, url + '\\n'), next(url, context));`);
  // The simulation's threads load the bundle, whose chunks have no source file.
  const register = script(`import { register } from 'node:module';
    import { isMainThread } from 'node:worker_threads';
    if (isMainThread) register(${JSON.stringify(hooks)});`);
  const words = ['--import', register, 'dist/cli/start.js', name, 'missing.yaml'];
  const { status, output } = spawnSync(process.execPath, words, {
    cwd: CHECKOUT,
    stdio: ['ignore', 'ignore', 'ignore', 'pipe'],
  });
  expect(status).toBe(2);

  const loaded = String(output[3])
    .split('\n')
    .filter((url) => url.startsWith(DIST.href) && !url.endsWith('/cli/start.js'))
    .map((url) => url.replace(DIST.href, 'src/').replace(/\.js$/, '.ts'));
  const missedBy = (commands: string[]) => {
    const code = checkout.code(['src/cli/main.ts'], [], commands);
    return loaded.filter((path) => !(path in code));
  };
  expect(missedBy([name])).toEqual([]);
  if (name !== 'run') expect(missedBy(['run'])).toContain(`src/cli/${name}/command.ts`);
});

test('the import graph has every module that a bundler finds in the programs', async () => {
  const programs = [
    'cli/main',
    'index',
    'workers/worker',
    'sql/planner/pglite-worker',
    'sql/planner/steps/database-worker',
  ];
  const { metafile } = await build({
    entryPoints: [...programs.map((name) => `src/${name}.ts`), ...Object.values(SCRIPTS)],
    ...{ absWorkingDir: CHECKOUT, outdir: 'unused', write: false, metafile: true },
    ...{ bundle: true, splitting: true, format: 'esm', platform: 'node', packages: 'external' },
  });
  const declarations = checkout
    .under('src/cli')
    .map((path) => checkout.text(path))
    .join('');
  const commands = declarations.match(/(?<=\.command\(')\w+/g);
  const ofCommands = Object.keys(checkout.code(['src/cli/main.ts'], [], commands));
  const found = new Set([...inputs.values(), ofCommands].flat());
  expect(Object.keys(metafile.inputs).filter((path) => !found.has(path))).toEqual([]);
});

test('arguments select steps and groups of steps, in the order of the release', () => {
  const names = (...words: string[]) => parseArguments(words, STEPS).steps.map(({ name }) => name);
  expect(names('hunts', 'fidelity')).toEqual(['fidelity', 'hunts']);
  expect(names('--skip', 'tests')).toEqual([...inputs.keys()]);
  expect(names('pictures')).toHaveLength(checkout.under('docs/images').length);
  expect(() => names('picture')).toThrow('unknown step picture; use one of profiles,');
});
