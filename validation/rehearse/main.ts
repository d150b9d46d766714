/** `npm run rehearse`; see README.md. */
import { Argument, Command, CommanderError, InvalidArgumentError } from 'commander';
import { addRows, drawRows } from './campaign/draw.ts';
import { measureRows } from './campaign/measure.ts';
import { writeReport } from './campaign/report.ts';
import { SETS } from './campaign/rows.ts';
import { LabFailure } from './real-run.ts';
import { Refusal } from './refusal.ts';
import { type FileOptions, rehearseFile } from './rehearse-file.ts';

// npm runs a script in the project's root, but paths are meant from where it was called.
process.chdir(process.env['INIT_CWD'] ?? '.');

const program = new Command('npm run rehearse --').exitOverride();

function withLab(command: Command): Command {
  return command
    .option('--patroni <path>', "another Patroni than Debian's, such as patroni.py in a checkout")
    .option('--logs <folder>', "keep the programs' logs and the timeline in this folder");
}

withLab(program.command('file <file>', { isDefault: true }))
  .description('run a scenario on real programs, and compare it with the simulation (the default)')
  .option('--variant <name>', 'run this variant instead of the base')
  .action(async (file: string, options: FileOptions) => {
    process.exitCode = (await rehearseFile(file, options)) ? 0 : 1;
  });

function count(text: string): number {
  if (!/^[1-9]\d*$/.test(text)) throw new InvalidArgumentError('Give a positive whole number.');
  return Number(text);
}

const set = new Argument('<set>', 'the set of measurements').choices(SETS);
const PATRONI = ['--patroni <path>', "a second Patroni beside Debian's"] as const;

program
  .command('draw')
  .description('draw fault schedules as a hunt does, and record their predictions in a set')
  .addArgument(set)
  .requiredOption('--count <n>', 'the number of schedules', count)
  .requiredOption('--seed <n>', 'a seed that no set has used', count)
  .option(...PATRONI)
  .action(drawRows);

program
  .command('add')
  .description('record scenarios and their predictions in a set')
  .addArgument(set)
  .argument('<files...>')
  .option('--variant <name>', 'record this variant instead of the base')
  .option(...PATRONI)
  .action(addRows);

withLab(program.command('measure'))
  .description('run the rows of a set that have no measurement yet')
  .addArgument(set)
  .option('--jobs <n>', 'the clusters that run side by side', count, 8)
  .option('--repeat', 'run each mismatch a second time instead')
  .action(measureRows);

program
  .command('report')
  .description('simulate the drawn and aimed rows again, and write reports/clusters.md')
  .action(writeReport);

try {
  await program.parseAsync();
} catch (error) {
  if (error instanceof CommanderError) process.exit(error.exitCode === 0 ? 0 : 2);
  const isExpected = error instanceof Refusal || error instanceof LabFailure;
  console.error(isExpected ? error.message : error);
  process.exit(error instanceof Refusal ? 2 : isExpected ? 3 : 70);
}
