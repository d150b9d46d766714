/**
 * Times a hunt: 1,000 fault schedules on three Patroni nodes, each of 180 simulated seconds at 10
 * writes a second, run by the built program with one thread per core.
 */
import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { built } from '../../../scripts/shared/built.ts';
import type { Hunt } from '../../../src/workers/model.ts';
import type { Row } from '../table.ts';

const SCHEDULES = 1000;
const SET = ['workload.clients.app.rate=10/s', 'hunt.duration=180s'];

export async function schedules(): Promise<Row[]> {
  const { model }: typeof import('../../../src/workers/simulator-model.ts') = await built(
    'workers/simulator-model.js',
  );
  const { threadExecutor }: typeof import('../../../src/workers/threads.ts') =
    await built('workers/threads.js');
  const file = fileURLToPath(
    new URL('../../../scenarios/failover/hunted-cluster.yaml', import.meta.url),
  );
  const source = { file, text: readFileSync(file, 'utf8') };
  const loaded = await model.load(source, SET);
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  const { runs, seed } = loaded.scenario;
  const hunt = (await runs[0]!.hunt(seed)) as Hunt;
  const tasks = Array.from({ length: SCHEDULES }, (_, n) => {
    return { run: 0, seed: seed + n, trial: hunt.plan(n) };
  });
  const execute = threadExecutor(new URL('../../../dist/workers/worker.js', import.meta.url));
  const jobs = availableParallelism();
  const signal = new AbortController().signal;
  const began = performance.now();
  const hooks = { onProgress: () => {}, onDone: () => {}, signal };
  const outcomes = await execute({ source, set: SET, tasks, jobs }, hooks);
  const seconds = (performance.now() - began) / 1000;
  if (outcomes.length < SCHEDULES) throw new Error(JSON.stringify(outcomes.at(-1)));
  const what = `${SCHEDULES} schedules of 180 s in ${seconds.toFixed(1)} s on ${jobs} cores`;
  return [{ what, nanoseconds: (seconds * 1e9) / SCHEDULES, per: 'schedule' }];
}
