/** The generated types accept what pgherd accepts. `.ci/consumer.mts` has what they must reject. */
import { spawnSync } from 'node:child_process';
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { exactTypes } from '../scripts/build/exact-types.ts';
import { ROOT } from '../scripts/shared/source.ts';
import { sampleOf } from '../scripts/tests/sample.ts';
import { metricNames } from '../src/measure/catalog.ts';
import { readYaml } from '../src/scenario/document/yaml.ts';
import { temporaryFolder } from './helpers/folder.ts';

const folder = temporaryFolder();

/** Returns the values of a sample of the bundled scenarios, by file. */
function bundled() {
  const files = readdirSync(join(ROOT, 'scenarios'), { recursive: true, encoding: 'utf8' });
  const scenarios = files.filter((file) => file.endsWith('.yaml')).sort();
  return sampleOf(scenarios, 6)
    .map((file) => [
      file,
      readYaml(readFileSync(join(ROOT, 'scenarios', file), 'utf8')).source.value,
    ])
    .filter(([, values]) => 'workload' in values);
}

test('bundled scenarios, their checks and all metrics compile, unlike a misspelling', async () => {
  const types = await exactTypes((path) => import(`../src/${path}.ts`));
  writeFileSync(join(folder, 'exact-types.ts'), types);
  cpSync(join(ROOT, 'src/scenario/checks/spelling.ts'), join(folder, 'checks/spelling.ts'));
  const scenarios = bundled();
  const checks = scenarios.flatMap(([, { slo = [], expect = [] }]) => [...slo, ...expect]);
  const metrics = metricNames({ sqlstates: ['40001'] })
    .filter((name) => !name.includes('<event>'))
    .map((name) => name.replace(/<\w+>/g, 'a-1'));
  const lines = [
    "import type { Spelt } from './checks/spelling.ts';",
    "import type { MetricName, ScenarioSections } from './exact-types.ts';",
    'declare function check<Text extends string>(text: Spelt<Text>): void;',
    'declare function metric(name: MetricName): void;',
    'declare function load(file: string, scenario: ScenarioSections): void;',
    ...scenarios.map(([file, values]) => `load('${file}', ${JSON.stringify(values)});`),
    ...checks.map((text) => `check(${JSON.stringify(text)});`),
    ...sampleOf(metrics, 12).map((name) => `metric('${name}');`),
    "check('errors < 2 * retreis');",
  ];
  writeFileSync(join(folder, 'main.ts'), lines.join('\n'));
  const options = ['--noEmit', '--strict', '--allowImportingTsExtensions', '--singleThreaded'];
  const tsc = join(ROOT, 'node_modules/.bin/tsc');
  const { stdout } = spawnSync(tsc, [...options, '--lib', 'es2022', 'main.ts'], { cwd: folder });
  const errors = String(stdout).match(/^\S.*/gm) ?? [];
  const described = errors.map((error) => {
    const line = lines[Number(/^main\.ts\((\d+)/.exec(error)?.[1]) - 1];
    return `${line?.slice(0, 60)} ${error.slice(0, 300)}`;
  });
  expect(scenarios.length).toBeGreaterThan(5);
  expect(described).toEqual([expect.stringContaining('unknown metric retreis')]);
});
