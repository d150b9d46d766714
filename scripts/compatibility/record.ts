/**
 * Adds the new names of a release to the lists in `v1/`, under the version in its `package.json`.
 * The argument is a built checkout of the release, by default the current folder.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { bundledScenarios } from '../../src/cli/bundled.ts';
import { recordJsonFields } from './json-fields.ts';
import { LISTS, readList, withRelease } from './released.ts';
import { type ReleasedScenarios, scenarioListText, withScenario } from './scenario-names.ts';
import { surfaceOf } from './surface.ts';

const SCENARIOS = fileURLToPath(new URL('../../test/compatibility/v1/d0f6d8b8/', import.meta.url));

const root = resolve(process.argv[2] ?? '.');
const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));

function extend(file: URL, found: Record<string, string[]>): void {
  const list = withRelease(readList(file), version, found);
  writeFileSync(file, `${JSON.stringify(list, null, 2)}\n`);
}

extend(LISTS.names, await surfaceOf(root));
extend(LISTS.jsonFields, recordJsonFields(join(root, 'dist/bin/main.js'), SCENARIOS));

const scenarios = readList<ReleasedScenarios>(LISTS.scenarioNames);
for (const [name, file] of bundledScenarios(join(root, 'scenarios')))
  scenarios[name] = withScenario(scenarios[name], version, readFileSync(file, 'utf8'));
writeFileSync(LISTS.scenarioNames, scenarioListText(scenarios));

process.stdout.write(`added the new names of ${version} to test/compatibility/v1\n`);
