/** Simulates a rehearsal, and observes it as the lab observes the real run. */

import { SECOND, toSeconds } from '../../src/kernel/index.ts';
import { read } from '../../src/measure/reading.ts';
import { isWritable } from '../../src/player/frame-servers.ts';
import { contains } from '../../src/postgres/wal/timeline.ts';
import type { Instance } from '../../src/replication/instance.ts';
import type { World } from '../../src/run/build/world.ts';
import { simulateAlone } from '../../src/run/simulate.ts';
import type { Fault } from '../../src/scenario/catalog-types.ts';
import { formatProblem } from '../../src/scenario/problem.ts';
import type { Run } from '../../src/scenario/variants.ts';
import { mapAims } from './aims.ts';
import { downtimeOf, tenths } from './lab/downtime.ts';
import { type Aim, FOLLOW_SECONDS, type Observation } from './lab/protocol.ts';
import { cycleSeconds } from './plan/plan.ts';
import { required } from './plan/site.ts';
import { Refusal } from './refusal.ts';
import { runningIn, SimulatedAims, startingAt } from './simulated-aims.ts';

export const SEEDS = 20;
const ROW_BYTES = 64;

/**
 * The real run starts at any moment of a cycle, so the seeds are spread over one. The remaining
 * seeds are skipped once the runs so far satisfy `isEnough`.
 */
export function predict(
  run: Run,
  aims: readonly Aim<Fault>[] = [],
  isEnough?: (runs: Observation[]) => boolean,
): Observation[] {
  const cycle = cycleSeconds(run.scenario);
  const runs: Observation[] = [];
  do
    runs.push(
      observe(run, aims, run.scenario.seed + runs.length, 1 + (cycle * runs.length) / SEEDS),
    );
  while (runs.length < SEEDS && !isEnough?.(runs));
  return runs;
}

function observe(
  run: Run,
  given: readonly Aim<Fault>[],
  seed: number,
  delaySeconds: number,
): Observation {
  const delay = Math.round(delaySeconds * SECOND);
  const { duration } = run.scenario;
  const end = duration + delay;
  const faults = run.scenario.faults.map((fault) => {
    const { start } = fault;
    return start.kind === 'time' ? startingAt(fault, start.at + delay, end) : fault;
  });
  // The metrics look a fault up by its index, so the scenario lists each one that may be injected.
  const aims = mapAims(given, (each) => {
    const fault = { ...each, index: faults.length };
    faults.push(startingAt(fault, end, end));
    return fault;
  });
  const scenario = { ...run.scenario, faults, duration: end };
  const acknowledged: number[] = [];
  let world: World | undefined;
  let targets: readonly string[] | undefined;
  const onBuilt = (built: World) => {
    world = built;
    if (aims.length > 0) targets = new SimulatedAims(built, aims, delay).targets;
    built.sim.trace
      .find('txn.acknowledged')
      ?.observe((at) => acknowledged.push(toSeconds(at - delay)));
  };
  const result = simulateAlone({ ...run, scenario }, { seed, onBuilt, isBrief: true });
  if ('refused' in result) throw new Refusal(result.refused.map(formatProblem).join('\n'));
  const metrics = read(result.metrics);
  const ended = required(world, 'world');
  const primaries = runningIn(ended).filter(({ server }) => isWritable(server));
  const followers = followersOf(ended, primaries);
  return {
    primaries: primaries.map(({ server }) => server.name),
    followers: followers.map(({ server }) => server.name),
    twoPrimariesSeconds: tenths(metrics.amount('split_brain.duration')),
    lostCommits: primaries.length === 0 ? null : metrics.amount('commits.lost'),
    ...downtimeOf(acknowledged, toSeconds(duration)),
    ...(targets && { targets }),
  };
}

/** Writes a row on each primary, resumes the run, and returns the standbys that receive one. */
function followersOf(world: World, primaries: readonly Instance[]): Instance[] {
  const standbys = runningIn(world).filter(({ server }) => server.state === 'hot standby');
  const rows = primaries.map(({ server: { wal } }) => {
    const lsn = wal.insert(ROW_BYTES, 'Heap/INSERT');
    wal.commitAsynchronously(lsn);
    return { branch: wal.branch, lsn };
  });
  world.sim.run(world.sim.now + FOLLOW_SECONDS * SECOND);
  return standbys.filter(({ server: { wal } }) =>
    rows.some(({ branch, lsn }) => contains(wal.branch, wal.flushed.value, branch, lsn)),
  );
}
