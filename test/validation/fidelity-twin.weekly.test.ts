/**
 * A short `npm run validate:fidelity -- --imported`: imports a small application from a real
 * server, predicts, and only then measures. It compares the work of counted loads, at a declared
 * rate.
 */
import { rmSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { beforeAll, expect, test, vi } from 'vitest';
import { parse } from 'yaml';
import { readApplication } from '../../validation/fidelity/twin/application.ts';
import { Clients, CONNECTIONS } from '../../validation/fidelity/twin/clients.ts';
import { observe } from '../../validation/fidelity/twin/load.ts';
import {
  measureBase,
  measureTruth,
  observeForImport,
} from '../../validation/fidelity/twin/measure.ts';
import { importCluster, predict } from '../../validation/fidelity/twin/predict.ts';
import { beforeCorrection } from '../../validation/fidelity/twin/records.ts';
import { withLoadAfterSnapshot } from '../../validation/fidelity/twin/resumed-load.ts';
import {
  createCluster,
  DATABASE,
  untracked,
  withCopy,
} from '../../validation/fidelity/twin/server.ts';
import { realAnswer } from '../../validation/fidelity/twin/spread.ts';
import { planningServer } from '../helpers/planning-server.ts';
import { importTexts, Workspace } from '../import/harness.ts';
import { countedLoad, withCountedLoad } from './counted-load.ts';

const TOLERANCE = 0.15;
const READS_FACTOR = 2;
const SECONDS = 9;
/** These replace the figures that depend on the host. */
const TIMES = { seconds: SECONDS, cpuUtilization: 0.15, roundTripMs: 0.05, flushMs: 0.5 };

const work = new Workspace(planningServer());
const [cluster, scenario] = [work.path('data'), work.path('recipes.yaml')];
const recipes = {
  ...readApplication('recipes', fileURLToPath(new URL('applications', import.meta.url))),
  // pgbench skips a script that is later than this, which on a slow host could be every one.
  p99LimitMs: 600_000,
};

async function pgherd(words) {
  const shorter = words[0] === 'run' ? ['--set', 'duration=10s'] : [];
  const { status, stdout, stderr } = await work.pgherd(...words, ...shorter);
  return { status, out: stdout, err: stderr };
}

const error = (model, server) => Math.abs(model / server - 1);

const SCRIPTS = recipes.rate * SECONDS;

let timed: Awaited<ReturnType<typeof measureBase>>;
let base: typeof timed;
let prediction: Awaited<ReturnType<typeof predict>>;

beforeAll(async () => {
  await createCluster(recipes, cluster);
  timed = await measureBase(recipes, cluster, 1);
  // The host's speed has decided how many rows the timed load added.
  rmSync(cluster, { recursive: true });
  await createCluster(recipes, cluster);
  base = await withCopy(recipes, cluster, {}, (server) => {
    const statements = countedLoad(server, recipes, SCRIPTS);
    rmSync(cluster, { recursive: true });
    server.stopAndKeep(cluster);
    return { ...timed, ...TIMES, tps: recipes.rate, statements };
  });
  await importCluster(recipes, cluster, base, scenario, pgherd, withCountedLoad);
  // The counters began at a checkpoint, however long the copy ran before it was imported.
  work.write(
    'recipes.yaml',
    work.read('recipes.yaml').replace(/(?<=since_checkpoint: )[\w.]+/, '0s'),
  );
  prediction = await predict(recipes, base, scenario, ['smallBuffers'], pgherd);
  expect(prediction.failures).toEqual([]);
}, 900_000);

test.each(['buffers', 'walBytes'])('the model has the total %s of the server', (key) => {
  const server = base.statements.reduce((sum, each) => sum + each[key], 0) / base.seconds;
  expect(error(beforeCorrection(prediction.match.totals)[key].model, server)).toBeLessThan(
    TOLERANCE,
  );
});

test('it predicts the pages read per transaction with a small shared_buffers', async () => {
  const small = { shared_buffers: recipes.smallSharedBuffers };
  const real = await withCopy(recipes, cluster, small, (s) => countedLoad(s, recipes, SCRIPTS));
  const reads = real.reduce((sum, each) => sum + each.reads, 0) / SCRIPTS;
  const ratio = prediction.pgherd.smallBuffers / reads;
  expect(ratio).toBeGreaterThan(1 / READS_FACTOR);
  expect(ratio).toBeLessThan(READS_FACTOR);
});

test('it predicts the buffers that the missing index saves', async () => {
  const migration = `workload.migrations=${recipes.index.create}`;
  const { out } = await pgherd(['verify', scenario, '--set', migration, '--json', '-']);
  const predicted = prediction.match.totals.buffers.model - JSON.parse(out).totals.buffers.model;

  const indexed = await withCopy(recipes, cluster, {}, (server) => {
    untracked(server, recipes.index.create);
    return countedLoad(server, recipes, SCRIPTS / 3);
  });
  // Means per call at today's rate, so that the random mix of a short run does not count.
  const [before, after] = [base.statements, indexed].map((statements) =>
    statements.find(({ query }) => query.includes(recipes.index.statementContains)),
  );
  const saved = (before.buffers - (before.calls * after.buffers) / after.calls) / base.seconds;
  expect(error(predicted, saved)).toBeLessThan(TOLERANCE);
});

test('the timed measurements see pages read only with a small shared_buffers', async () => {
  const options = { seconds: 0.5, rounds: 1, questions: ['smallBuffers'] as const };
  const truth = await measureTruth(recipes, cluster, timed, options);
  expect(timed.readsPerTransaction).toBeLessThan(0.1);
  expect(realAnswer('smallBuffers', { base: timed, truth }).median).toBeGreaterThan(0.5);
});

test('a load that resumes during an import is not part of its counters', async () => {
  const imported = await withCopy(recipes, cluster, {}, (server) =>
    withLoadAfterSnapshot(server, recipes, () =>
      importTexts({}, { urls: [server.url(DATABASE)], periodSeconds: SECONDS }),
    ),
  );
  const walOf = (text) => parse(text).measured.totals.wal_bytes;
  expect(walOf(imported.scenario)).toBe(walOf(work.read('recipes.yaml')));
});

test('a step of the wall clock does not lose the transactions of a measurement', async () => {
  const { tps } = await withCopy(recipes, cluster, {}, async (server) => {
    const clients = new Clients(server, recipes);
    const now = Date.now;
    const clock = vi.spyOn(Date, 'now').mockImplementation(() => now() + 60_000);
    try {
      return await observe(server, recipes, clients, 1, 1);
    } finally {
      clock.mockRestore();
      await clients.stop();
    }
  });
  expect(tps).toBeGreaterThan(0);
});

test('no client writes during the checkpoint, whose images the counters would miss', async () => {
  await withCopy(recipes, cluster, {}, async (server) => {
    const written = () => Number(untracked(server, 'SELECT count(*) FROM reviews'));
    const run = server.run.bind(server);
    let added: number | undefined;
    vi.spyOn(server, 'run').mockImplementation((program, words, sql, core) => {
      if (sql !== 'CHECKPOINT') return run(program, words, sql, core);
      const before = written();
      const output = run(program, words, 'CHECKPOINT; SELECT pg_sleep(1.5)', core);
      added = written() - before;
      return output;
    });
    await observeForImport(server, recipes, 1);
    // Each session may have sent a commit before the pause. Running clients add 45 rows a second.
    expect(added).toBeLessThanOrEqual(CONNECTIONS);
  });
});
