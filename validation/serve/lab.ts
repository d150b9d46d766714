/**
 * `node validation/serve/lab.ts [RUNS]` measures every case in the lab, and stores the outcomes.
 */
import { writeFileSync } from 'node:fs';
import { inParallel } from '../../scripts/shared/in-parallel.ts';
import { today } from '../../scripts/shared/measuring.ts';
import { Installation } from '../rehearse/installation.ts';
import type { Plan } from '../rehearse/lab/protocol.ts';
import { planOf } from '../rehearse/plan/plan.ts';
import { required } from '../rehearse/plan/site.ts';
import { runForReal } from '../rehearse/real-run.ts';
import { rehearsalOf, runOf } from '../rehearse/rehearsal.ts';
import { CASES, CLIENT, scenarioOf } from './cases.ts';
import { OUTCOMES_FILE, type Outcome, type StoredCase } from './outcomes.ts';

const CLUSTERS_AT_ONCE = 2;
const USUAL_RUNS = 4;

/** Puts the client in the place of the lab's own writer. */
function withClient(plan: Plan): Plan {
  const { host, conninfo } = required(plan.writers[0], 'client group');
  const address = Object.fromEntries(conninfo.split(' ').map((pair) => pair.split('=')));
  const environment = { PGHOST: address.host, PGPORT: address.port, PGUSER: 'postgres' };
  // The user `postgres` may be unable to read this checkout.
  const application = { host, words: [process.execPath, CLIENT], environment, needsRoot: true };
  return { ...plan, writers: [], application };
}

const count = Number(process.argv[2] ?? USUAL_RUNS);
if (!Number.isInteger(count) || count < 1)
  throw new Error('the number of runs must be a positive integer, as in `lab.ts 4`');
const installed = new Installation();
installed.requireNamespaces();

const stored: StoredCase[] = [];
const measurements = CASES.map((each) => {
  const { name } = each;
  const scenario = scenarioOf(each);
  const { run, programs } = rehearsalOf(runOf(scenario), installed);
  const plan = withClient(planOf(run.scenario, installed));
  const haproxy = `HAProxy ${installed.versionOf('haproxy')}`;
  const runs: Outcome[] = [];
  stored.push({ name, measuredOn: today(), programs: [...programs, haproxy], scenario, runs });
  return async () => {
    const { application, stallSeconds } = await runForReal(plan);
    runs.push(application as Outcome);
    console.log(`${name}: ${JSON.stringify(application)}; the lab stalled for ${stallSeconds} s`);
  };
});
await inParallel(CLUSTERS_AT_ONCE, Array.from({ length: count }, () => measurements).flat());
writeFileSync(OUTCOMES_FILE, `${JSON.stringify(stored, null, 2)}\n`);
console.log('Now run `npx biome format --write validation/serve`.');
