/**
 * Compares the time to an answer with a real server on this host. The question is the mean latency
 * of a pgbench script at a fixed rate, within 2% at 95% confidence.
 */
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { refuseDuringRelease } from '../../scripts/shared/measuring.ts';
import { PostgresMissing, RealPostgres } from '../../scripts/shared/real-postgres.ts';
import { BATCHES, halfWidth, meanOf } from '../../src/measure/statistics/batch-means.ts';
import type { Precision } from '../../src/measure/statistics/precision.ts';

export interface Question {
  readonly script: 'select-only' | 'tpcb-like';
  readonly scale: number;
  /** Transactions per second. */
  readonly rate: number;
}

const QUESTIONS: readonly Question[] = [
  { script: 'select-only', scale: 1, rate: 5000 },
  { script: 'tpcb-like', scale: 10, rate: 500 },
  { script: 'tpcb-like', scale: 100, rate: 500 },
];
const TARGET = 0.02;
const CLIENTS = 8;
const PGBENCH_SECONDS = 12;
const WARMUP_SECONDS = 1;
/** Like the real run, the simulated one ends before the first timed checkpoint. */
const SIMULATED_SECONDS = 240;
const MAIN = fileURLToPath(new URL('../../dist/bin/main.js', import.meta.url));

/** A time in seconds. It is a lower bound if the run ended before it reached the precision. */
interface Answer {
  readonly seconds: number;
  readonly isLowerBound: boolean;
}

function timed<Value>(work: () => Value): [value: Value, seconds: number] {
  const began = performance.now();
  return [work(), (performance.now() - began) / 1000];
}

/** Returns a Markdown table, or null if PostgreSQL is not installed. */
export async function answerTimes(
  questions: readonly Question[] = QUESTIONS,
  pgbenchSeconds: number = PGBENCH_SECONDS,
  program: readonly string[] = [MAIN],
): Promise<string | null> {
  refuseDuringRelease();
  const lines = [
    '| Question | initdb, pgbench -i | pgbench | PostgreSQL in all | pgherd | Quicker |',
    '| --- | --- | --- | --- | --- | --- |',
  ];
  for (const question of questions) {
    const began = performance.now();
    const server = await RealPostgres.start().catch((error: Error) => {
      if (error instanceof PostgresMissing) return null;
      throw error;
    });
    if (server === null) return null;
    try {
      server.run('pgbench', ['-i', '-q', '-s', String(question.scale), server.url('postgres')]);
      const setUp = (performance.now() - began) / 1000;
      const real = measured(server, question, pgbenchSeconds);
      const scenario = server.file('question.yaml', scenarioOf(question));
      server.run('pg_ctl', ['-D', 'data', '-m', 'immediate', '-w', 'stop']); // frees the host
      lines.push(rowOf(question, setUp, real, simulated(program, scenario)));
    } finally {
      server.stop();
    }
  }
  return `${lines.join('\n')}\n`;
}

/** Runs pgbench for `seconds`, and finds in its log when it could have stopped. */
function measured(server: RealPostgres, { script, rate }: Question, seconds: number): Answer {
  const folder = dirname(server.file('question.yaml', ''));
  const words = `-n -b ${script} -c ${CLIENTS} -R ${rate} -T ${seconds} -l --log-prefix=latency`;
  server.run('pgbench', [...words.split(' '), server.url('postgres')]);
  const log = readdirSync(folder).find((name) => name.startsWith('latency.'))!;
  const rows = readFileSync(join(folder, log), 'utf8').trim().split('\n');
  const transactions = rows.map((row) => {
    const [, , latency, , epoch, microseconds] = row.split(' ').map(Number);
    return { latency: latency!, at: epoch! + microseconds! / 1e6 };
  });
  const start = transactions[0]!.at;
  for (let end = WARMUP_SECONDS + 1; end <= seconds; end++) {
    const kept = transactions.filter(({ at }) => at - start >= WARMUP_SECONDS && at - start < end);
    const width = relativeWidth(kept.map(({ latency }) => latency));
    if (width <= TARGET) return { seconds: end, isLowerBound: false };
  }
  return { seconds, isLowerBound: true };
}

function relativeWidth(values: readonly number[]): number {
  const size = Math.floor(values.length / BATCHES);
  const means = Array.from({ length: BATCHES }, (_, i) =>
    meanOf(values.slice(i * size, (i + 1) * size)),
  );
  return halfWidth(means, meanOf(means)) / meanOf(means);
}

function scenarioOf({ script, scale, rate }: Question): string {
  return `name: question
duration: ${SIMULATED_SECONDS}s
hardware: {db: {cores: 2, disk: {kind: nvme}}}
servers: {main: {hardware: db}}
workload:
  pgbench: {scale: ${scale}}
  clients: {app: {count: ${CLIENTS}, rate: ${rate}/s, run: ${script}, connect: main}}
slo: [latency.mean < 1h]
`;
}

/** Times the whole command, including the start of Node. */
function simulated(program: readonly string[], file: string): Answer {
  const words = [...program, 'run', file, '--precision', `${100 * TARGET}%`, '--json', '-'];
  const [json, seconds] = timed(() =>
    execFileSync(process.execPath, words, { encoding: 'utf8', maxBuffer: 1 << 28 }),
  );
  const { status }: Precision = JSON.parse(json).runs[0].precision;
  return { seconds, isLowerBound: status !== 'reached' };
}

function rowOf(
  { script, scale, rate }: Question,
  setUp: number,
  real: Answer,
  own: Answer,
): string {
  const text = ({ seconds, isLowerBound }: Answer) =>
    `${isLowerBound ? 'over ' : ''}${seconds.toFixed(1)} s`;
  const total = { ...real, seconds: setUp + real.seconds };
  const [name, first] = own.seconds < total.seconds ? ['pgherd', own] : ['PostgreSQL', total];
  const cells = [`${script}, scale ${scale}, ${rate} tps`, `${setUp.toFixed(1)} s`];
  cells.push(text(real), text(total), text(own), first.isLowerBound ? 'unknown' : name);
  return `| ${cells.join(' | ')} |`;
}
