/** Growth in `size`, on planned statements. The oracle is a run of the later data, as written. */
import { afterAll, expect, test } from 'vitest';
import { load, removePlans } from '../../scripts/shared/ladder-harness.ts';
import { findSize } from '../../src/studies/size/size.ts';
import { useFixedErrors } from '../helpers/fixed-errors.ts';

useFixedErrors();

afterAll(removePlans);

const SCENARIO = `
duration: 20s
warmup: 1s
hardware: {db: {instance: m7g.large, disk: {kind: gp3, size: 3GB}}} # too small for later
servers: {pg1: {}}
workload:
  schema: CREATE TABLE notes (id bigserial PRIMARY KEY, body text);
  statistics:
    notes: {rows: 100k, columns: {body: {width: 400}}}
  transactions:
    add: INSERT INTO notes (body) VALUES ($1);
    show: SELECT body FROM notes WHERE id = $1;
  clients:
    writers: {count: 2, rate: 5/s, run: add}
    readers: {count: 2, rate: 20/s, run: show}
slo: [latency.read.p50 < 0.5ms]
size: {instances: [c7g.medium, r7g.large], disks: [gp3], replicas: 0, growth_days: 40}`;

test('the recommended size has the memory for the later data, unlike the cheapest', async () => {
  const { run, simulator } = await load(SCENARIO);
  const { winner, recommended } = await findSize(run, simulator);
  const later = async ({ scenario }) => {
    const rows = `workload.statistics.notes.rows=${100_000 + 5 * 86_400 * 40}`;
    const grown = await load(JSON.stringify(scenario), [rows, 'duration=20s', 'warmup=1s']);
    return (await simulator.simulate([{ run: grown.run, seed: 1 }]))[0].verdict;
  };
  expect([await later(winner), await later(recommended)]).toEqual(['failed', 'held']);
}, 300_000);
