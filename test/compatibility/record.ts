/**
 * Prints the public names of a built copy of pgherd, or with `--json-fields` the fields of its JSON
 * output. See the README beside this file.
 */
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { recordJsonFields } from './json-fields.ts';
import { surfaceOf } from './surface.ts';

const SCENARIOS = fileURLToPath(new URL('v1/d0f6d8b8/', import.meta.url));

const root = resolve(process.argv[2] ?? '.');
const names = process.argv.includes('--json-fields')
  ? recordJsonFields(join(root, 'dist/bin/main.js'), SCENARIOS)
  : await surfaceOf(root);
process.stdout.write(`${JSON.stringify(names, null, 2)}\n`);
