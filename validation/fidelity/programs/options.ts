/** The options of `npm run validate:fidelity -- --programs`. */
import { existsSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { chosen } from '../twin/options.ts';
import { programNames } from './program.ts';

export const PROGRAMS_USAGE =
  'npm run validate:fidelity -- --programs [--program NAMES] [--keep DIR | --from DIR] ' +
  '[--jobs N]\n' +
  '                    [--steps install,sample,prediction]\n';

const STEPS = ['install', 'sample', 'prediction'] as const;

export interface ProgramsOptions {
  readonly programs: readonly string[];
  /** Has a folder for each program, with its log, imports and records; null for a temporary one. */
  readonly directory: string | null;
  readonly steps: readonly (typeof STEPS)[number][];
  /** How many imports and fits run at a time. */
  readonly jobs: number;
}

/** Returns the options, or a message if they are invalid. */
export function programsOptions(given: readonly string[]): ProgramsOptions | string {
  try {
    const text = { type: 'string' } as const;
    const options = { program: text, keep: text, from: text, steps: text, jobs: text };
    const { values } = parseArgs({
      args: [...given],
      options: { programs: { type: 'boolean' }, ...options },
    });
    const { keep, from } = values;
    if (keep && from) return 'give --keep or --from, not both';
    const jobs = Number(values.jobs ?? availableParallelism());
    if (!Number.isInteger(jobs) || jobs < 1) return '--jobs takes a whole number from 1';
    const programs = chosen('program', values.program, programNames());
    const steps = chosen('step', values.steps ?? (from && 'prediction'), STEPS);
    if (from && steps.includes('sample')) return '--from reuses the sample; use --keep to take it';
    if (!from && steps.includes('prediction') && !steps.includes('sample')) {
      return 'the sample step is needed without --from';
    }
    const directory = keep || from ? resolve((keep || from)!) : null;
    for (const folder of programs.map((name) => join(directory ?? '', name))) {
      if (keep && existsSync(folder)) return `${folder} exists; remove it, or reuse it with --from`;
      if (from && !existsSync(join(folder, 'sample.json'))) {
        return `${folder} has no sample.json; create it with --keep`;
      }
    }
    return { programs, directory, steps, jobs };
  } catch (error) {
    return (error as Error).message;
  }
}
