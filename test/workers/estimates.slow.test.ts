import { expect, test } from 'vitest';
import { executeFast } from '../../src/cli/fast.ts';
import { simulateFast } from '../../src/index.ts';
import { decode, encode } from '../../src/workers/encoding.ts';
import { model } from '../../src/workers/simulator-model.ts';
import { perform } from '../../src/workers/tasks.ts';
import { stubIo } from '../cli/stub.ts';

/** The sleep keeps the real rate far below the nominal one, which makes the estimate cheap. */
const SLEEPERS = `
duration: 60s
start: { steady: true }
servers: { db: {} }
workload:
  pgbench: { scale: 2 }
  transactions: { nap: SELECT pg_sleep(0.05); }
  clients: { app: { count: 2, think: 1ms, run: nap } }
`;
const OVERLOADED = ['workload.clients.app={count: 2, rate: 3000/s, run: nap}'];

/** Estimates with an executor that copies data as threads do, and works in the given order. */
async function estimated(set, ordered) {
  const source = { file: 'long.yaml', text: SLEEPERS };
  const { runs } = (await model.load(source, set)).scenario;
  const performed = [];
  const execute = async ({ tasks }, { onStart, onDone, signal }) => {
    onStart();
    const outcomes = [];
    for (const [index, task] of ordered([...tasks.entries()])) {
      if (signal.aborted) break;
      performed.push({ name: task.measurement.instrument, of: tasks.length, log: io.stderr.text });
      outcomes[index] = decode(
        encode(await perform(runs[0], decode(encode(task)), null, () => {})),
      );
      onDone(index, outcomes[index]);
    }
    return outcomes;
  };
  const io = stubIo({ model, execute });
  const job = { source, set, runs, tasks: [{ run: 0, seed: 1 }], jobs: 2 };
  const [outcome] = await executeFast(job, {}, io, new Map());
  return { outcome, performed, run: runs[0].run };
}

test('parts in any order give the bytes of simulateFast, and the peak is shown first', async () => {
  const set = ['workload.clients.app.count={steps: {0s: 1, 20s: 4}}'];
  const { outcome, performed, run } = await estimated(set, (all) => all.reverse());
  expect(outcome.result.estimated.windows).toHaveLength(2);
  expect(JSON.stringify(outcome.result)).toBe(JSON.stringify(simulateFast(run)));
  expect(performed.find(({ name }) => name === 'scaled twin').log).toContain('At the peak load');
});

test('the twin of an open loop runs beside the peak, and stops if that is refused', async () => {
  const { outcome, performed } = await estimated(OVERLOADED, (all) => all);
  expect(outcome.refused[0].why).toContain('saturated');
  expect(performed.at(-1)).toMatchObject({ name: 'window', of: 2 });
});
