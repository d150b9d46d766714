/** Prints the public names of a built copy of pgherd. See the README beside this file. */
import { resolve } from 'node:path';
import { surfaceOf } from './surface.ts';

const surface = await surfaceOf(resolve(process.argv[2] ?? '.'));
process.stdout.write(`${JSON.stringify(surface, null, 2)}\n`);
