/** The arguments of `npm run release`, and the way in which it starts a step. */
import { spawnSync } from 'node:child_process';
import { parseArgs } from 'node:util';
import { CHECKOUT } from '../build/freshness.ts';
import { RELEASE_VARIABLE } from '../shared/measuring.ts';
import type { Step } from './runner.ts';

/** Returns the steps that `args` select, in their own order. Throws if an argument is unknown. */
export function parseArguments(
  args: string[],
  all: readonly Step[],
): { steps: Step[]; isCheck: boolean; isForced: boolean } {
  const { positionals, values } = parseArgs({
    args,
    allowPositionals: true,
    options: {
      check: { type: 'boolean' },
      force: { type: 'boolean' },
      skip: { type: 'string', multiple: true },
    },
  });
  if (values.check && values.force) throw new Error('give only one of --check and --force');
  const named = (word: string) => {
    const found = all.filter(({ name }) => name === word || name.startsWith(`${word}/`));
    if (found.length > 0) return found;
    throw new Error(`unknown step ${word}; use one of ${all.map(({ name }) => name).join(', ')}`);
  };
  const wanted = positionals.length > 0 ? positionals.flatMap(named) : all;
  const skipped = (values.skip ?? []).flatMap(named);
  const steps = all.filter((step) => wanted.includes(step) && !skipped.includes(step));
  return { steps, isCheck: values.check ?? false, isForced: values.force ?? false };
}

/** Runs a step's command so that it cannot measure a server. Returns whether it succeeded. */
export function execute({ isTest, command: [program, ...words] }: Step): boolean {
  const env = { ...process.env, [RELEASE_VARIABLE]: isTest ? undefined : '1' };
  return spawnSync(program!, words, { cwd: CHECKOUT, env, stdio: 'inherit' }).status === 0;
}
