/**
 * `npm run validate:interleavings`: compares drawn interleavings of sessions with PostgreSQL 18.
 */
import { Command, InvalidArgumentError } from 'commander';
import { PostgresMissing } from '../../scripts/shared/real-postgres.ts';
import { type Comparison, countAgreement, describeComparison, findRegressions } from './compare.ts';
import { drawInterleaving } from './draw.ts';
import { drawHistory } from './histories/draw.ts';
import { recordHistories } from './histories/record.ts';
import { stageHistory } from './histories/scenario.ts';
import type { Recording } from './interleaving.ts';
import { RealCluster } from './real-cluster.ts';
import { recordInterleaving } from './recorder.ts';
import { replayRecordings } from './replay.ts';
import { SharedPlans } from './shared-plans.ts';
import { shrinkDifference } from './shrink.ts';
import {
  HISTORIES,
  RECORDINGS,
  readKnownDifferences,
  readRecordings,
  TRANSCRIPTS,
  writeKnownDifferences,
  writeRecordings,
} from './stored.ts';
import { compareSeeds, type Oracle, showSeed } from './transcripts/commands.ts';
import { drawScript } from './transcripts/draw.ts';
import { recordScripts } from './transcripts/record.ts';
import { stageScript } from './transcripts/scenario.ts';

interface CompareOptions {
  readonly only?: RegExp;
  readonly shrink?: boolean;
}

const program = new Command('npm run validate:interleavings --');
const plans = new SharedPlans();

function parseSeeds(text: string): number[] {
  const [, first = 1, last = 0] = /^(\d+)\.\.(\d+)$/.exec(text)?.map(Number) ?? [];
  if (last < first) throw new InvalidArgumentError('Give a range such as 1..500.');
  return Array.from({ length: last - first + 1 }, (_, index) => first + index);
}

function parseSeed(text: string): number {
  if (!/^\d+$/.test(text)) throw new InvalidArgumentError('Give a seed such as 17.');
  return Number(text);
}

async function recordSeeds(seeds: readonly number[], file: string): Promise<void> {
  const cluster = await RealCluster.start();
  const recordings: Recording[] = [];
  for (const seed of seeds)
    recordings.push(await recordInterleaving(cluster, drawInterleaving(seed)));
  cluster.stop();
  writeRecordings(file, recordings);
}

async function compareFile(file: string, { only, shrink }: CompareOptions): Promise<void> {
  const recordings = readRecordings(file).filter(({ name }) => only?.test(name) ?? true);
  const comparisons = await replayRecordings(recordings, plans);
  const cluster = shrink ? await RealCluster.start() : null;
  for (const each of comparisons.filter(({ difference }) => difference !== null)) {
    console.log(describeComparison(cluster ? await shrinkOnServer(each, cluster) : each));
  }
  cluster?.stop();
  console.table(countAgreement(comparisons));
}

function shrinkOnServer(comparison: Comparison, cluster: RealCluster): Promise<Comparison> {
  return shrinkDifference(comparison, async (candidate) => {
    const [compared] = await replayRecordings(
      [await recordInterleaving(cluster, candidate)],
      plans,
    );
    return compared!;
  });
}

async function acceptImprovements(): Promise<void> {
  const comparisons = await replayRecordings(readRecordings(), plans);
  const regressions = findRegressions(comparisons, readKnownDifferences()).map(describeComparison);
  if (regressions.length > 0) program.error(`These agreed better before:\n${regressions.join('')}`);
  const known: Record<string, string> = {};
  for (const { real, difference } of comparisons) if (difference) known[real.name] = difference;
  writeKnownDifferences(known);
  console.table(countAgreement(comparisons));
}

function addCommands(compare: string, show: string, file: string, oracle: Oracle): void {
  program
    .command(compare)
    .description(`compare whole ${compare}, and print the first difference of each`)
    .argument(
      '[seeds]',
      'record this range on PostgreSQL 18, instead of reading a file',
      parseSeeds,
    )
    .option('--from <file>', 'the recordings to read', file)
    .option('--save <file>', 'write the recordings to this file')
    .action((seeds, files) => compareSeeds(oracle, seeds, files));
  program
    .command(show)
    .description(`print one of the ${compare} as a scenario, with both answers`)
    .argument('<seed>', 'recorded on PostgreSQL 18 unless the file has it', parseSeed)
    .option('--from <file>', 'the recordings to read', file)
    .action((seed, files) => showSeed(oracle, seed, files));
}

program
  .command('record')
  .description('draw interleavings and record them on PostgreSQL 18')
  .argument('<seeds>', 'a range such as 1..500', parseSeeds)
  .argument('<file>', 'the file to write')
  .action(recordSeeds);
program
  .command('compare', { isDefault: true })
  .description('simulate recordings and print the differences')
  .argument('[file]', 'the recordings', RECORDINGS)
  .option('--only <pattern>', 'select recordings by name', (text) => new RegExp(text))
  .option('--shrink', 'reduce each difference to its essential steps, on PostgreSQL 18')
  .action(compareFile);
program
  .command('accept')
  .description('remove what has been fixed from the known differences')
  .action(acceptImprovements);
addCommands('transcripts', 'show', TRANSCRIPTS, {
  draw: drawScript,
  record: recordScripts,
  stage: stageScript,
});
addCommands('histories', 'history', HISTORIES, {
  draw: drawHistory,
  record: recordHistories,
  stage: stageHistory,
});

await program.parseAsync().catch((error: unknown) => {
  if (!(error instanceof PostgresMissing)) throw error;
  program.error(error.message, { exitCode: 2 });
});
