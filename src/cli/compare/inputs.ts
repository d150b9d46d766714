/** Reads the options that state the question of a comparison, and writes them for its page. */

import { partsOf } from '../../studies/designs/choice/entries.ts';
import {
  type Checked,
  type Inputs,
  ownHardwareProblem,
  RATES,
  readInputs,
} from '../../studies/designs/inputs/inputs.ts';
import { countsQueries } from '../../studies/designs/load-text.ts';
import { INPUTS } from '../../studies/designs/question.ts';
import { type DesignsOptions, flagOf } from '../commands/compare-options.ts';
import { commandLine } from '../commands/replay.ts';
import { type ExitStatus, refuse } from '../exit.ts';
import type { Io } from '../io.ts';
import { pageCommand } from '../page-command.ts';
import type { Asking, Naming } from './question.ts';

const NOT_IN_QUERIES =
  'of a scenario counts its transactions; divide the queries by the statements in a transaction, ' +
  'and give a rate such as 200/s';

/** Returns the inputs of a comparison, or refuses them and returns the exit status. */
export function readDesignInputs({ files, options, naming }: Asking, io: Io): Inputs | ExitStatus {
  const queries = RATES.find((key) => files.length > 0 && countsQueries(options[key]));
  if (queries)
    return refuseInputs({ ok: false, problems: { [queries]: NOT_IN_QUERIES } }, naming, io);
  const inputs = readInputs(options, naming.nameOf, files.length > 0);
  if (!inputs.ok) return refuseInputs(inputs, naming, io);
  const unused = ownHardwareProblem(options.designs ?? [], inputs.value);
  if (unused) return refuseInputs({ ok: false, problems: unused }, naming, io);
  const count = serverCountProblem(
    options.designs?.length ? options.designs : undefined,
    inputs.value,
  );
  if (count) return refuseInputs({ ok: false, problems: count }, naming, io);
  for (const note of inputs.value.adjustments ?? []) io.stderr.write(`note: ${note}\n`);
  return inputs.value;
}

/** Returns the reason if `--replicas` or `--workers` would change none of the designs. */
function serverCountProblem(names: readonly string[] | undefined, { replicas, workers }: Inputs) {
  const sharded = names?.map((name) => Boolean(partsOf(name, false, undefined).design.shards));
  if (workers && sharded?.includes(true) === false)
    return { workers: 'is used by no design; add citus to --designs' };
  if (replicas && sharded?.includes(false) === false)
    return { replicas: 'does not apply to citus; give it more workers with --workers' };
  return null;
}

export function refuseInputs(
  { problems }: Checked<unknown> & { ok: false },
  naming: Naming,
  io: Io,
): ExitStatus {
  const lines = Object.entries(problems).map(([key, why]) => naming.refusalOf(key, why));
  return refuse(lines, io);
}

/** Returns the command that reproduces a page. */
export function commandOf(files: readonly string[], options: DesignsOptions): string {
  const { designs } = options;
  const words = [
    ...(options.asWritten ? ['--as-written'] : []),
    ...(designs ? ['--designs', designs.join(',')] : []),
    ...(options.estimate ? ['--estimate'] : []),
    ...INPUTS.flatMap((key) => (options[key] === undefined ? [] : [flagOf(key), options[key]])),
    ...(options.backups === false ? ['--no-backups'] : []),
    ...(options.availability === false ? ['--no-availability'] : []),
  ];
  return `${pageCommand('compare', files, options)} ${commandLine(words)}`.trimEnd();
}
