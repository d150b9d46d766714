/** The options of `npm run validate:fidelity -- --imported`. */
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { applicationNames } from './application.ts';
import { QUESTIONS, type Question } from './records.ts';

export const TWIN_USAGE =
  'npm run validate:fidelity -- --imported [--application NAME] [--rounds N] [--seconds N]\n' +
  '                    [--keep DIR | --from DIR] [--steps base,import,prediction,truth]\n' +
  '                    [--questions capacity,pool]';

const STEPS = ['base', 'import', 'prediction', 'truth'] as const;

const DEFAULTS = { seconds: 2, rounds: 3 };

type Step = (typeof STEPS)[number];

export interface TwinOptions {
  readonly applications: readonly string[];
  /** The length of a measurement. For the import, today's load runs ten times as long. */
  readonly seconds: number;
  /** How often each change is measured. */
  readonly rounds: number;
  /** Has a folder for each application, with its cluster and records; null for a temporary one. */
  readonly directory: string | null;
  readonly steps: readonly Step[];
  readonly questions: readonly Question[];
}

/** Returns the options, or a message if they are invalid. */
export function twinOptions(given: readonly string[]): TwinOptions | string {
  try {
    const text = { type: 'string' } as const;
    const { values } = parseArgs({
      args: [...given],
      options: {
        imported: { type: 'boolean' },
        ...{ application: text, seconds: text, keep: text, from: text },
        ...{ steps: text, questions: text, rounds: text },
      },
    });
    const { keep, from } = values;
    if (keep && from) return 'give --keep or --from, not both';
    const seconds = Number(values.seconds ?? DEFAULTS.seconds);
    if (!Number.isFinite(seconds) || seconds < 1) return '--seconds takes a number from 1';
    const rounds = Number(values.rounds ?? DEFAULTS.rounds);
    if (!Number.isInteger(rounds) || rounds < 1) return '--rounds takes a whole number from 1';
    const applications = chosen('application', values.application, applicationNames());
    const steps = chosen('step', values.steps ?? (from && 'prediction'), STEPS);
    if (steps.includes('base') === Boolean(from)) {
      return from
        ? '--from reuses the base step; use --keep to run it'
        : 'the base step is needed without --from';
    }
    const directory = keep || from ? resolve((keep || from)!) : null;
    for (const name of applications) {
      const folder = join(directory ?? '', name);
      if (keep && existsSync(folder)) return `${folder} exists; remove it, or reuse it with --from`;
      if (from && !existsSync(join(folder, 'base.json'))) {
        return `${folder} has no base.json; create it with --keep`;
      }
    }
    const questions = chosen('question', values.questions, QUESTIONS);
    return { applications, seconds, rounds, directory, steps, questions };
  } catch (error) {
    return (error as Error).message;
  }
}

/** Returns the names in a comma-separated `list`, or all `known` names if there is no list. */
export function chosen<T extends string>(
  kind: string,
  list: string | undefined,
  known: readonly T[],
): T[] {
  const names = list?.split(',') ?? known;
  const unknown = names.find((name) => !known.includes(name as T));
  if (unknown !== undefined) throw new Error(`unknown ${kind} ${unknown}; use ${known.join(', ')}`);
  return known.filter((name) => names.includes(name));
}
