import { parseArgs } from 'node:util';
import { UNCACHED } from '../../scripts/shared/program.ts';
import { lowerBudgets } from '../commands/budgets.ts';
import { benchmarksNamed } from '../commands/catalog.ts';
import { commandsSection } from '../commands/pairing.ts';
import { featuresSection, rowsNamed } from '../features/section.ts';
import { answerTimes } from './answer-time.ts';
import { buffers } from './buffers/buffers.ts';
import { poolHits } from './buffers/pool-hits.ts';
import { agendas } from './kernel/agendas.ts';
import { draws } from './kernel/draws.ts';
import { processes } from './kernel/processes.ts';
import {
  previousRelease,
  writeCommandsSection,
  writeFeaturesSection,
  writeRace,
  writeSpeedReport,
} from './report.ts';
import { loading } from './runs/loading.ts';
import { pooling } from './runs/pooling.ts';
import { queue } from './runs/queue.ts';
import { wholeRuns } from './runs/run.ts';
import { schedules } from './runs/schedules.ts';
import { standbys } from './runs/standbys.ts';
import { starting } from './runs/starting.ts';
import { statements } from './runs/statements.ts';
import { type Row, table } from './table.ts';

/**
 * `npm run bench` times the simulator and prints a table; `-- run`, `-- loading` and so on select
 * parts. `-- report` times the parts that matter to users and writes reports/speed.md.
 * `-- answer-time` races a real server. ../README.md describes `-- commands`, `-- features` and
 * `-- budgets`. The tests time nothing.
 */
const PARTS: Record<string, () => Promise<Row[]>> = {
  processes,
  agendas,
  draws,
  loading,
  buffers,
  'pool-hits': poolHits,
  pooling,
  queue,
  run: wholeRuns,
  schedules,
  standbys,
  starting,
  statements,
};

const COMMANDS = ['answer-time', 'budgets', 'commands', 'features', 'report'];

// The commands that the benchmarks start inherit this.
Object.assign(process.env, UNCACHED);

async function main(): Promise<void> {
  const { positionals: wanted, values } = parseArgs({
    allowPositionals: true,
    options: {
      against: { type: 'string' },
      only: { type: 'string' },
      rounds: { type: 'string', default: '1' },
      write: { type: 'boolean' },
    },
  });
  const unknown = wanted.find((name) => !COMMANDS.includes(name) && !PARTS[name]);
  if (unknown !== undefined) {
    const known = [...Object.keys(PARTS), ...COMMANDS].join(', ');
    throw new Error(`unknown part ${unknown}; use one of ${known}`);
  }
  if (!/^[1-9]\d*$/.test(values.rounds)) throw new Error('--rounds takes a number, such as 3');
  const usual = values.against ? ['commands'] : [...Object.keys(PARTS), 'commands', 'answer-time'];
  const chosen = wanted.length > 0 ? wanted : usual;
  const isOfCommands = chosen.includes('commands') || chosen.includes('budgets');
  const benchmarks = isOfCommands ? benchmarksNamed(values.only) : [];
  const rows: Row[] = [];
  for (const name of chosen) rows.push(...((await PARTS[name]?.()) ?? []));
  if (rows.length > 0) process.stdout.write(table(rows));
  if (chosen.includes('commands')) {
    const against = values.against === 'previous' ? previousRelease() : values.against;
    const section = await commandsSection(benchmarks, against, Number(values.rounds));
    process.stdout.write(section);
    if (values.write) writeCommandsSection(section);
  }
  if (chosen.includes('features')) {
    const section = await featuresSection(rowsNamed(values.only));
    process.stdout.write(section);
    if (values.write) writeFeaturesSection(section);
  }
  if (chosen.includes('budgets')) await lowerBudgets(benchmarks);
  if (chosen.includes('answer-time')) {
    const race = await answerTimes();
    process.stdout.write(race ?? 'answer-time: skipped, as PostgreSQL is not installed\n');
    if (race !== null && values.write && wanted.includes('answer-time')) writeRace(race);
  }
  if (chosen.includes('report')) process.stdout.write(`${await writeSpeedReport()}\n`);
}

await main().catch((error: Error) => {
  process.stderr.write(`${error.message}\n`);
  process.exitCode = 2;
});
