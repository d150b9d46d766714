/** Holds the start of every bundled run still while the code is restructured. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { afterAll, expect, it } from 'vitest';
import { MILLISECOND } from '../../src/kernel/index.ts';
import { buildWorld } from '../../src/run/build/world.ts';
import { loadScenario, type Run } from '../../src/run/index.ts';
import { shippedPlans } from '../../src/sql/planner/cache.ts';
import { ROOT } from './support.ts';

const PINS = `${ROOT}test/determinism/pins.json`;
const STEPS = 60_000;
const pins = JSON.parse(readFileSync(PINS, 'utf8'));
const files = readdirSync(`${ROOT}scenarios`, { recursive: true, encoding: 'utf8' });

/** The time reached within the step budget, and the digest at that time. */
function startOf({ scenario }: Run): string {
  const { sim } = buildWorld(scenario, scenario.seed);
  while (sim.steps < STEPS && sim.now < scenario.duration) sim.run(sim.now + 10 * MILLISECOND);
  return `${sim.now / 1e9}s ${sim.trace.digest}`;
}

it.each(files.filter((file) => file.endsWith('.yaml')).sort())('%s', (file) => {
  const text = readFileSync(`${ROOT}scenarios/${file}`, 'utf8');
  const loaded = loadScenario(text, { file, plans: shippedPlans });
  if (!loaded.ok) throw new Error(`${file} does not load`);
  const runs = loaded.runs.filter((run) => run.kind !== 'point');
  const starts = Object.fromEntries(runs.map((run) => [run.variant, startOf(run)]));
  if (process.env.UPDATE) pins[file] = starts;
  expect(starts).toEqual(pins[file]);
});

afterAll(() => {
  if (process.env.UPDATE) writeFileSync(PINS, `${JSON.stringify(pins, null, 2)}\n`);
});
