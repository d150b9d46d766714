/** Simulates the failure profiles of the built-in designs, and writes the file that ships them. */

import { writeFileSync } from 'node:fs';
import {
  type FailureMode,
  failuresOf,
  needsRemotePromotion,
} from '../../src/components/failures/catalog.ts';
import { applyDesign } from '../../src/components/wiring/apply.ts';
import { withBackups } from '../../src/components/wiring/backups.ts';
import { DESIGNS, parseDesign, variationsOf } from '../../src/components/wiring/catalog.ts';
import { CannotWire } from '../../src/components/wiring/rules.ts';
import type { Values } from '../../src/components/wiring/values.ts';
import { loadScenario } from '../../src/run/load.ts';
import type { Run } from '../../src/scenario/variants.ts';
import { baselineOf } from '../../src/studies/baseline/baseline.ts';
import { profileKey } from '../../src/studies/designs/failures/key.ts';
import { FAILURE_PROFILES, PROFILED_ADDITION } from '../../src/studies/designs/failures/lookup.ts';
import { NeutralNames } from '../../src/studies/designs/failures/names.ts';
import type { ShippedProfile } from '../../src/studies/designs/failures/profile.ts';
import { profileFailures } from '../../src/studies/designs/failures/profiler.ts';
import { standardFailure } from '../../src/studies/failover/standard-failure.ts';
import { type Testbed, testbedOf } from '../../src/studies/failover/testbed.ts';
import { localSimulator } from '../../src/studies/local-simulator.ts';
import { CannotStudy } from '../../src/studies/simulator.ts';

const FILE = new URL('../../src/studies/designs/failures/shipped.json', import.meta.url);

/**
 * The probes replace the load, so any will do that commits often enough to measure a window of
 * loss. The clients connect as those of the built-in applications do.
 */
const REFERENCE: Values = {
  network: { zones: { a: 'us-east-1' } },
  hardware: { db: { instance: 'm7g.xlarge', disk: { kind: 'gp3', size: '100GB' } } },
  servers: { pg1: {} },
  workload: {
    pgbench: { scale: 1 },
    clients: {
      app: {
        zone: 'a',
        count: 20,
        rate: '500/s',
        protocol: 'extended',
        run: { 'select-only': 1, 'simple-update': 4 },
      },
    },
  },
};
const WINDOW_TRANSACTIONS = 400;

/** Loads a design as it is profiled. `changes` replace top-level keys of the reference. */
export function referenceRun(name: string, changes: Values = {}): Run {
  const parts = parseDesign(name);
  if (!parts.ok) throw new Error(parts.why);
  const values = structuredClone({ ...REFERENCE, ...changes });
  applyDesign(values, 'backup' in changes ? parts : withBackups(parts));
  const loaded = loadScenario(JSON.stringify(values));
  if (!loaded.ok) throw new CannotStudy(loaded.problems);
  return loaded.runs[0]!;
}

/** Returns the names of the designs that have a shipped profile. */
export function profiledNames(): string[] {
  const designs = DESIGNS.flatMap((each) => [each, ...variationsOf(each)]);
  return designs.flatMap(({ name }) => [name, `${name}+${PROFILED_ADDITION}`]).filter(canBeWired);
}

export function canBeWired(name: string): boolean {
  const parts = parseDesign(name);
  try {
    if (parts.ok) applyDesign(structuredClone(REFERENCE), parts);
    return parts.ok;
  } catch (thrown) {
    if (thrown instanceof CannotWire) return false;
    throw thrown;
  }
}

/**
 * Returns every failure of a design, since a user's rates can make any of them matter. With a
 * remote replica, those that are simulated for the plain design and promote no replica are left
 * out.
 */
function failuresToProfile(name: string, { scenario, failures }: Testbed): readonly FailureMode[] {
  const design = name.replace(`+${PROFILED_ADDITION}`, '');
  if (design === name) return failures;
  const plain = referenceRun(design);
  const [plainNames, names] = [new NeutralNames(plain.scenario), new NeutralNames(scenario)];
  const known = failuresOf(plain.scenario, plain.values)
    .filter(({ fault }) => fault !== null)
    .map(({ id }) => plainNames.ofFailure(id));
  return failures.filter(
    (each) =>
      each.fault !== null &&
      (needsRemotePromotion(scenario, each) || !known.includes(names.ofFailure(each.id))),
  );
}

export async function failureProfileOf(name: string): Promise<ShippedProfile> {
  const run = referenceRun(name);
  const simulator = localSimulator();
  const options = { seed: run.scenario.seed, transactions: WINDOW_TRANSACTIONS };
  const testbed = await testbedOf(await baselineOf(run, simulator, options), simulator);
  const standard = await standardFailure(testbed, simulator);
  const plan = { standard, failures: failuresToProfile(name, testbed) };
  const [backups] = run.scenario.backups.values();
  const profile = { key: profileKey(run), backups, ...(await profileFailures(plan, simulator)) };
  return JSON.parse(JSON.stringify(profile), (_, value) =>
    typeof value === 'number' ? Number(value.toPrecision(4)) : value,
  );
}

/** Regenerates the profiles of the named designs, by default all, and keeps the others. */
export async function writeFailureProfiles(
  names: readonly string[] = profiledNames(),
): Promise<void> {
  const profiles = { ...FAILURE_PROFILES };
  for (const name of names) {
    profiles[name] = await failureProfileOf(name);
    const ordered = Object.fromEntries(profiledNames().map((each) => [each, profiles[each]]));
    writeFileSync(FILE, JSON.stringify(ordered));
  }
}
