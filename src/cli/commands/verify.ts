/** The command lines of `pgherd verify` and `pgherd fit`, which are loaded only when they run. */
import type { Command } from 'commander';
import type { ExitStatus } from '../exit.ts';
import type { Io } from '../io.ts';
import { collect, percentage, seconds, wholeNumber } from '../option-values.ts';

export interface VerifyOptions {
  variant?: string;
  set?: string[];
  seed?: number;
  /** Seconds. */
  sample?: number;
  period?: number;
  /** A fraction. */
  cpu?: number;
  json?: string;
  verbose?: boolean;
  quiet?: boolean;
}

const VERBOSE = 'compare the statements even if the match is good';

const VERIFY_EXAMPLES = `
Without a source, the scenario is compared with its own \`measured\` section. A source is the
connection string (a postgres:// URL or key=value pairs) of a primary, with those of its standbys,
or an export of pg_stat_statements.

Examples:
  $ pgherd verify shop.yaml
  $ pgherd verify shop.yaml postgres://monitor@localhost/shop --variant new-index --sample 1min

Exit status: 0 a good or fair match, 1 a poor match, 2 bad input, 70 internal error.`;

const FIT_EXAMPLES = `
\`pgherd import\` fits a scenario as it writes it. Fit it again after you correct its hardware,
statistics or scripts, or add measured.cpu_utilization. The base must describe the measured server.

Examples:
  $ pgherd fit shop.yaml

Exit status: 0 a good or fair match, 1 a poor match, 2 bad input, 70 internal error.`;

export function addVerify(program: Command, io: Io, finish: (status: ExitStatus) => void): void {
  program
    .command('verify')
    .summary('compare a scenario with the real server')
    .description(
      "Prints a server's execution time, buffers, WAL and CPU utilization beside the model's, in " +
        'total and for the statements that matter, with one verdict.',
    )
    .argument('<file>', 'the scenario')
    .argument('[source...]', 'where to take fresh measurements')
    .option('--variant <name>', 'the variant that describes the server now (default: base)')
    .option('--set <path=value>', 'override a scenario value (repeatable)', collect)
    .option('--seed <n>', "override the scenario's random seed", wholeNumber(0))
    .option('--sample <time>', "measure the server's load for this long, such as 30s", seconds)
    .option('--period <time>', 'the time that the statement counters cover, such as 24h', seconds)
    .option(
      '--cpu <percent>',
      "the primary's CPU utilization in that time, such as 35%",
      percentage,
    )
    .option(
      '--json <file>',
      'write the result as JSON; use - to print only JSON to standard output',
    )
    .option('--verbose', VERBOSE)
    .option('--quiet', 'print no results or progress; only set the exit status')
    .addHelpText('after', VERIFY_EXAMPLES)
    .action(async (file: string, sources: string[], options: VerifyOptions) => {
      const { verifyCommand } = await import('../fit/verify.ts');
      finish(await verifyCommand(file, sources, options, io));
    });
  program
    .command('fit')
    .summary("fit a scenario to its server's measurements again")
    .description(
      'Rewrites workload.statements, workload.costs and measured.model in the file, so that the ' +
        'scenario reproduces its `measured` section, and prints the comparison.',
    )
    .argument('<file>', 'the scenario')
    .option('--verbose', VERBOSE)
    .addHelpText('after', FIT_EXAMPLES)
    .action(async (file: string, { verbose = false }: { verbose?: boolean }) => {
      const { fitCommand } = await import('../fit/command.ts');
      finish(await fitCommand(file, verbose, io));
    });
}
