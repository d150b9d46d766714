/**
 * `node bench/speed/scripts/serve.ts [ROUNDS]` times the start of `serve`, and what its relay adds.
 */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { refuseDuringRelease } from '../../../scripts/shared/measuring.ts';
import { findBinaries, RealPostgres } from '../../../scripts/shared/real-postgres.ts';
import { median } from '../../../src/calibrate/samples.ts';
import { mapAt } from '../../../src/components/wiring/values.ts';
import { read } from '../../../src/measure/reading.ts';
import { simulateAlone } from '../../../src/run/simulate.ts';
import { serve } from '../../../src/serve/index.ts';
import { findInstallation } from '../../../src/serve/real/installation.ts';
import { loadSubject } from '../../../src/serve/subject.ts';
import { copyOf } from '../../../src/studies/values.ts';
import { runOf } from '../../../validation/rehearse/rehearsal.ts';

const DESIGN = 'patroni';
const RATE = 200;
const SECONDS = 5;
const USUAL_ROUNDS = 5;
const MOST_START_RATIO = 2;
const MOST_ADDED_MS = 2;
const CLIENT = fileURLToPath(new URL('latencies.mjs', import.meta.url));

/** Each statement as the real servers get it, and as the simulated ones do. */
const STATEMENTS = [
  { name: 'SELECT', real: 'SELECT 1', simulated: 'SELECT 1;' },
  {
    name: 'INSERT',
    real: 'INSERT INTO numbers VALUES (1)',
    simulated: 'INSERT INTO pgbench_history (tid, bid, aid, delta) VALUES (1, 1, 1, 1);',
  },
];

interface Round {
  readonly startSeconds: number;
  /** The median latency of each statement, in milliseconds. */
  readonly latencies: readonly number[];
}

/** Times a cluster that became ready just now. The client has a process of its own. */
async function measure(startedAt: number, url: string): Promise<Round> {
  const startSeconds = (performance.now() - startedAt) / 1000;
  const latencies: number[] = [];
  for (const { real } of STATEMENTS) {
    const words = [CLIENT, real, String(RATE), String(SECONDS)];
    const env = { DATABASE_URL: url };
    const { stdout } = await promisify(execFile)(process.execPath, words, { env });
    latencies.push(median(JSON.parse(stdout)));
  }
  return { startSeconds, latencies };
}

async function plainRound(): Promise<Round> {
  const startedAt = performance.now();
  const primary = await RealPostgres.start({ fsync: 'off' });
  const standbys: RealPostgres[] = [];
  try {
    for (const name of ['pg2', 'pg3']) standbys.push(await primary.startStandby(name));
    return await measure(startedAt, primary.url('postgres'));
  } finally {
    for (const server of [...standbys, primary]) server.stop();
  }
}

async function servedRound(): Promise<Round> {
  const startedAt = performance.now();
  const cluster = await serve(DESIGN);
  try {
    return await measure(startedAt, cluster.url);
  } finally {
    await cluster.stop();
  }
}

/** Returns the median milliseconds of a statement for the design's simulated clients. */
async function simulatedLatency(script: string): Promise<number> {
  const values = copyOf((await loadSubject(DESIGN, {})).run);
  const workload = mapAt(values, 'workload');
  workload['transactions'] = { timed: { script } };
  Object.assign(mapAt(workload, 'clients', 'app'), { rate: `${RATE}/s`, run: 'timed' });
  const result = simulateAlone(runOf({ ...values, warmup: '1s', duration: '20s' }));
  if ('refused' in result) throw new Error(`the design ${DESIGN} cannot run ${script}`);
  return read(result.metrics).amount('latency.p50') * 1000;
}

refuseDuringRelease();
const rounds = Number(process.argv[2] ?? USUAL_ROUNDS);
if (!Number.isInteger(rounds) || rounds < 1)
  throw new Error('the number of rounds must be a positive integer, as in `serve.ts 5`');
// Both sides must run the same PostgreSQL.
process.env['PGHERD_PG_BIN'] = findBinaries();

const plain: Round[] = [];
const served: Round[] = [];
for (let round = 0; round < rounds; round++) {
  plain.push(await plainRound());
  served.push(await servedRound());
}

const fixed = (value: number): string => value.toFixed(2);
const verdict = (isMet: boolean): string => (isMet ? 'met' : 'missed');
const medians = (figure: (round: Round) => number): [direct: number, relayed: number] => [
  median(plain.map(figure)),
  median(served.map(figure)),
];

console.log(`PostgreSQL ${findInstallation(0).version}; rounds: ${rounds}; figures are medians.`);
const [script, ready] = medians(({ startSeconds }) => startSeconds);
console.log(`
Three servers are ready after ${fixed(ready)} s under serve, and ${fixed(script)} s with a script.
The ratio is ${fixed(ready / script)}. \
The target of at most ${MOST_START_RATIO} is ${verdict(ready / script <= MOST_START_RATIO)}.`);

for (const [i, { name, simulated }] of STATEMENTS.entries()) {
  const [direct, relayed] = medians(({ latencies }) => latencies[i]!);
  const modelled = await simulatedLatency(simulated);
  const added = relayed - direct - modelled;
  console.log(`
At ${RATE} a second, ${name} takes ${fixed(relayed)} ms under serve, ${fixed(direct)} ms directly, \
and ${fixed(modelled)} ms in the simulation.
The relay adds ${fixed(added)} ms. \
The target of at most ${MOST_ADDED_MS} ms is ${verdict(added <= MOST_ADDED_MS)}.`);
}
