/**
 * Prints scenario digests as JSON, for comparison across processes and Node versions:
 *
 *     node test/determinism/digests.ts SECONDS FILE...
 *     node test/determinism/digests.ts SECONDS --events FROM TO VARIANT FILE
 *
 * Each digest comes with marks, the digest after every 400 events, which locate the first block
 * that differs. `--events` then prints that block.
 */
import { readFileSync } from 'node:fs';
import { parse, stringify } from 'yaml';
import { DIST } from '../../scripts/shared/program.ts';
import type { World } from '../../src/run/build/world.ts';
import type { Run } from '../../src/run/index.ts';
import { disturb } from './disturb.ts';

const compiled = (module: string) => import(new URL(module, DIST).href);
const { shippedPlans }: typeof import('../../src/sql/planner/cache.ts') =
  await compiled('sql/planner/cache.js');
const { refusalsOf }: typeof import('../../src/run/build/refusals.ts') =
  await compiled('run/build/refusals.js');
const { buildWorld }: typeof import('../../src/run/build/world.ts') =
  await compiled('run/build/world.js');
const { loadScenario }: typeof import('../../src/run/index.ts') = await compiled('run/index.js');
const { startSteps }: typeof import('../../src/run/steps/start.ts') =
  await compiled('run/steps/start.js');
const { loadSteps }: typeof import('../../src/workers/load-steps.ts') =
  await compiled('workers/load-steps.js');

await loadSteps();

export const MARK_EVERY = 400;

export interface Fingerprint {
  readonly file: string;
  readonly variant: string;
  readonly digest: string;
  readonly marks: readonly string[];
}

/** Only the base run, since variants and points differ only in values. */
function runsOf(file: string): readonly Run[] {
  const values = parse(readFileSync(file, 'utf8'));
  // The checks go too, because they may name a variant.
  const { variants, sweep, sweep_expect, claims, observe, expect, slo, ...base } = values;
  const loaded = loadScenario(stringify(base), { file, plans: shippedPlans });
  if (!loaded.ok) throw new Error(`${file} cannot be read`);
  return loaded.runs.filter(({ scenario }) => refusalsOf(scenario).length === 0);
}

function worldOf({ scenario }: Run): World {
  const world = buildWorld(scenario, scenario.seed);
  const { PLANTED_FAULT } = process.env;
  if (PLANTED_FAULT) disturb(world);
  return world;
}

/**
 * Simulates the given seconds: fewer for a busy scenario, where a difference would show early, and
 * more for one that starts with too few events for a mark. Steps run to their end.
 */
function play(world: World, { scenario }: Run, seconds: number): void {
  const { sim } = world;
  const steps = startSteps(world, scenario);
  while (steps?.state === 'running') sim.run(sim.now + 0.1e9);

  const { duration } = scenario;
  const end = Math.min(seconds * 1e9, duration);
  const enough = seconds * 15 * MARK_EVERY;
  while (sim.now < end && sim.trace.events < enough) sim.run(Math.min(sim.now + 0.02e9, end));
  while (sim.trace.events < MARK_EVERY && sim.now < duration) {
    sim.run(Math.min(sim.now + 0.1e9, duration));
  }
}

function fingerprint(file: string, run: Run, seconds: number): Fingerprint {
  const world = worldOf(run);
  const { sim } = world;
  const marks: string[] = [];
  sim.trace.witnessAll(() => {
    if (sim.trace.events % MARK_EVERY === 0) marks.push(sim.trace.digest);
  });
  play(world, run, seconds);
  // A mostly idle scenario can end before its first full block.
  if (marks.length === 0 && sim.trace.events > 0) marks.push(sim.trace.digest);
  return { file, variant: run.variant, digest: sim.trace.digest, marks };
}

function events(run: Run, seconds: number, from: number, to: number): string[] {
  const world = worldOf(run);
  const { sim } = world;
  const lines: string[] = [];
  sim.trace.witnessAll((at, topic, fields) => {
    const number = sim.trace.events;
    if (number <= from || number > to) return;
    const named = topic.fieldNames.map((name, i) => `${name} ${fields[i]}`).join(', ');
    lines.push(`event ${number} at ${at} ns: ${topic.name} (${named})`);
  });
  play(world, run, seconds);
  return lines;
}

const [seconds, ...rest] = process.argv.slice(2);
if (rest[0] === '--events') {
  const [, from, to, variant, file] = rest;
  const run = runsOf(file!).find((each) => each.variant === variant)!;
  console.log(JSON.stringify(events(run, Number(seconds), Number(from), Number(to))));
} else {
  const prints = rest.flatMap((file) =>
    runsOf(file).map((run) => fingerprint(file, run, Number(seconds))),
  );
  console.log(JSON.stringify(prints));
}
