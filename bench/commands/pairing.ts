/** `npm run bench -- commands`: times whole commands, paired with an earlier build. */

import { HOST } from '../../scripts/shared/provenance.ts';
import { formatBytes, significant } from '../../src/kernel/format.ts';
import { median } from '../speed/timing.ts';
import { type Build, thisBuild, withBuild } from './builds.ts';
import { type Benchmark, inWorkspace } from './catalog.ts';
import { type Measurement, measure, Rejected } from './measure.ts';

/** The measurements of one round. */
export interface Round {
  readonly own: Measurement;
  /** The same command again, with the caches that it has filled. */
  readonly repeated?: Measurement | undefined;
  /** Null if the earlier build rejects the command. */
  readonly earlier?: Measurement | null | undefined;
}

/** Returns the speed report's section on commands. `against` is a commit or a built folder. */
export function commandsSection(
  benchmarks: readonly Benchmark[],
  against: string | undefined,
  rounds: number,
): Promise<string> {
  const build = thisBuild();
  const section = async (earlier?: Build) => {
    const rows: string[] = [];
    for (const benchmark of benchmarks) {
      rows.push(rowOf(benchmark, await roundsOf(benchmark, build, earlier, rounds)));
      process.stderr.write(`${rows.at(-1)}\n`);
    }
    return sectionText(build, earlier, rounds, rows);
  };
  return against === undefined ? section() : withBuild(against, section);
}

/** The builds take turns in going first, so that a host that speeds up or slows favours neither. */
async function roundsOf(
  benchmark: Benchmark,
  build: Build,
  other: Build | undefined,
  count: number,
): Promise<Round[]> {
  const timeOther = () => other && measureEarlier(other, benchmark);
  const rounds: Round[] = [];
  for (let round = 0; round < count; round++) {
    const before = round % 2 === 0 ? await timeOther() : undefined;
    const timed = await inWorkspace(async (at) => ({
      own: await measure(build.main, benchmark, at),
      repeated:
        benchmark.isRepeated === false ? undefined : await measure(build.main, benchmark, at),
    }));
    rounds.push({ ...timed, earlier: before ?? (await timeOther()) });
  }
  return rounds;
}

async function measureEarlier({ main }: Build, benchmark: Benchmark): Promise<Measurement | null> {
  try {
    return await inWorkspace((at) => measure(main, benchmark, at));
  } catch (error) {
    if (error instanceof Rejected) return null;
    throw error;
  }
}

/** Returns a row of the table. A ratio is taken within each round, before the median. */
export function rowOf({ line }: Pick<Benchmark, 'line'>, rounds: readonly Round[]): string {
  const [{ earlier, repeated }] = rounds as [Round];
  const time = (of: (round: Round) => number) => `${significant(median(rounds.map(of)), 3)} s`;
  const paired = (field: 'firstLine' | 'seconds') => {
    const own = time((round) => round.own[field]);
    if (!earlier) return own;
    const ratios = rounds.map((round) => round.own[field] / round.earlier![field]);
    return `${own} (${significant(median(ratios), 2)})`;
  };
  const memory = (side: 'own' | 'earlier') =>
    formatBytes(Math.max(...rounds.map((round) => round[side]!.peakBytes)));
  const cells = [
    `\`${line.replace(/\S*<\S*/g, "'$&'")}\``,
    ...(earlier ? [time((round) => round.earlier!.seconds), memory('earlier')] : []),
    ...(earlier === null ? ['not supported', ''] : []),
    paired('firstLine'),
    paired('seconds'),
    repeated ? time((round) => round.repeated!.seconds) : '',
    memory('own'),
  ];
  return `| ${cells.join(' | ')} |`;
}

function sectionText(
  build: Build,
  earlier: Build | undefined,
  rounds: number,
  rows: readonly string[],
): string {
  const head = [
    ...(earlier ? [`Time of ${earlier.name}`, 'Its memory'] : []),
    ...['First line', 'Finished', 'Repeated', 'Memory'],
  ];
  const ratios = earlier
    ? `A figure in parentheses is the ratio to the same time of ${earlier.name} in a paired run.\n`
    : '';
  const sample = rounds === 1 ? 'is that of one run' : `is the median of ${rounds} runs`;
  return `## Commands

Written by \`npm run bench -- commands\` for ${build.name} on ${HOST}.
Each time ${sample} on all cores, from the start of Node and with empty caches.
${ratios}"First line" is the time until the answer, or a study's answer so far, begins;
"repeated" is the same command again with the caches that it filled; and "memory" is the peak of the
process.

| Command | ${head.join(' | ')} |
| --- |${' --: |'.repeat(head.length)}
${rows.join('\n')}

\`capacity.yaml\` starts at 1,000 transactions per second, and \`whole-day.yaml\` is a day at that
rate. \`recipes.yaml\` is an imported application with nine statements. \`import\` reads and fits 50
generated statements on ten tables.
`;
}
