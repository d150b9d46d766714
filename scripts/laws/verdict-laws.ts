/** Laws that guard the verdicts of the studies. Each returns a message for each violation. */

import { compareDesigns, drill, findSize, loadScenario, simulate } from '../../src/index.ts';
import { placeholderSections } from '../../src/studies/drill/placeholder.ts';
import { CheckTally } from '../../src/testing/checks.ts';
import { oneOf } from '../../src/testing/choices.ts';
import { Hunt } from '../../src/testing/hunt.ts';
import { conduct, watched } from '../../src/testing/trial.ts';
import { MACHINE_LAWS } from './machine-laws.ts';

const WRITERS = { count: 4, rate: '40/s', run: 'simple-update' };
const READERS = { count: 16, rate: '1500/s', run: 'select-only' };

/** Client groups that write as `WRITERS` do, but beside more readers, more rarely or later. */
const THINNER = [
  { app: WRITERS, readers: READERS },
  { app: { ...WRITERS, rate: '0.01/s' }, readers: READERS },
  { app: { ...READERS, run: { 'select-only': 100_000, 'simple-update': 1 } } },
  { app: { count: 1, every: '1h', run: 'simple-update' }, readers: READERS },
  { app: { ...WRITERS, starts: '20s' }, readers: { ...READERS, ends: '20s' } },
  { app: { ...WRITERS, rate: { steps: { '0s': 0, '3h': '40/s' } } }, readers: READERS },
];

/** Each topology breaks its check whenever its primary loses power, however little it writes. */
const UNSAFE = [
  { design: 'patroni', check: 'commits.lost == 0' },
  { design: 'single', check: 'commits.lost == 0', postgresql: { synchronous_commit: 'off' } },
  { design: 'single', check: 'outage.write < 60s' },
  { design: 'patroni-sync', check: 'outage.write < 5s' },
];

const scenarioOf = (clients, more) => ({
  duration: '30s',
  hardware: { db: { instance: 'm7g.large' } },
  workload: { pgbench: { scale: 1 }, clients },
  ...more,
});

/** By study, whether it fails the scenario's only check. To be undecided is not enough. */
const FAILS = {
  async drill({ run, simulator }) {
    const options = { only: ['host:pg1'], moments: 1, remedies: false };
    return (await drill(run, simulator, options)).requirements[0].verdict === 'failed';
  },
  async compare({ run, simulator }, design) {
    const options = { designs: [design], availability: false };
    return (await compareDesigns(run, simulator, options)).designs[0].status === 'misses';
  },
  async size({ run, simulator }, design) {
    const isSynchronous = design === 'patroni-sync';
    const own = run.values.postgresql.synchronous_commit ?? (isSynchronous ? 'on' : 'local');
    const size = { replicas: run.scenario.servers.size - 1, commit: own };
    const fixed = await simulator.derive(run, { size });
    const { winner, nearestMiss } = await findSize(fixed.run, simulator);
    return winner === null && nearestMiss !== null;
  },
};

/** More readers, rarer writes or writes at another hour do not hide a loss or an outage. */
async function thinnerWrites(choices, prepare) {
  const { check, ...topology } = oneOf(choices, UNSAFE);
  const clients = oneOf(choices, THINNER);
  const loaded = await prepare(scenarioOf(clients, { ...topology, slo: [check] }));
  const messages = [];
  for (const [study, fails] of Object.entries(FAILS))
    if (!(await fails(loaded, topology.design))) messages.push(`${study} does not fail ${check}`);
  return messages;
}

/** `hunt` and the scenario's own faults keep the clients' timing, and may miss but not pass one. */
async function unmetOutages(choices, prepare) {
  const rare = oneOf(choices, [
    { every: '1h' },
    { rate: '0.02/s' },
    { every: '20s', starts: '5s' },
  ]);
  const readers = { count: 2, rate: '5/s', run: 'select-only' };
  const { run, simulator } = await prepare(
    scenarioOf(
      { app: { count: 1, run: 'simple-update', ...rare }, readers },
      {
        servers: { db: { hardware: 'db' } },
        faults: [{ at: '10s', power_off: 'db', for: '5s' }],
        hunt: { faults: [{ power_off: ['db'] }] },
        invariants: ['noSplitBrain'],
        slo: ['outage.write < 1s'],
        size: { replicas: 0 },
      },
    ),
  );
  const [hunt, tally] = [new Hunt(run), new CheckTally()];
  const found = conduct(
    watched(hunt.explore(0, 4), (tried) => tally.count(tried)),
    hunt.subject.attempt,
  );
  const isPassed = !found && tally.counts.some(({ passed, doubt }) => passed > 0 && !doubt);
  const { winner } = await findSize(run, simulator);
  return [...(isPassed ? ['hunt passes'] : []), ...(winner ? ['size passes'] : [])];
}

const runsOf = (values) => loadScenario(JSON.stringify(values)).runs.map((run) => simulate(run));

/** What a study has passed also passes in a run of the scenario that the study saves. */
async function savedScenarios(choices, prepare) {
  const design = oneOf(choices, ['patroni-sync', 'rds-multi-az', 'aurora']);
  const clients = oneOf(choices, [{ app: WRITERS }, ...THINNER.slice(0, 3)]);
  const slo = ['latency.p99 < 40ms', 'commits.lost == 0', 'outage.write < 150s'];
  const { run, simulator } = await prepare(scenarioOf(clients, { design, slo, size: {} }));
  const messages = [];
  const verify = (study, passed, results) => {
    if (passed.length === 0) messages.push(`${study} passes nothing`);
    const checks = results.flatMap((each) => [...(each.slo ?? []), ...each.expect]);
    if (!checks.some(({ text }) => passed.includes(text))) messages.push(`${study} saves no check`);
    for (const { text, left, holds } of checks)
      if (!holds && passed.includes(text)) messages.push(`${study}: ${text} fails with ${left}`);
  };
  const textsOf = (checks) => checks.filter(({ holds }) => holds).map(({ text }) => text);
  const options = { designs: [design], availability: false };
  const [compared] = (await compareDesigns(run, simulator, options)).designs;
  verify('compare', textsOf(compared.checks), runsOf(compared.scenario));
  const { winner } = await findSize(run, simulator);
  verify('size', textsOf(winner?.checks ?? []), winner ? runsOf(winner.scenario) : []);
  const drilled = await drill(run, simulator, { only: ['host:pg1'], moments: 2, remedies: false });
  const held = drilled.requirements.filter(({ verdict }) => verdict === 'held').map((r) => r.text);
  verify('drill', held, runsOf({ ...drilled.failures[0].scenario, slo: held }));
  return messages;
}

/** Each has a requirement that a lighter or a heavier load would meet, if it were the real one. */
const LOAD_DEPENDENT = [
  { only: 'total-loss', backup: { archive_timeout: '0s' }, drill: { disaster: { rpo: '5min' } } },
  { only: 'total-loss', backup: { archive_timeout: '1h' }, drill: { disaster: { rpo: '5min' } } },
  { only: 'mistake', backup: { archive_timeout: '0s' }, drill: { disaster: { rto: '70min' } } },
  { only: 'archive-outage', backup: { archive_timeout: '0s' }, drill: { rto: '1min' } },
  { only: 'host', postgresql: { synchronous_commit: 'off' }, slo: ['commits.lost < 5'] },
];

/** Changing the placeholder load turns no failed requirement into a pass. */
async function placeholderLoad(choices, prepare) {
  const loads = [
    { scale: 1, rate: oneOf(choices, ['1/s', '5/s']), run: 'simple-update' },
    { scale: oneOf(choices, [20, 40]), rate: '300/s', run: 'simple-update' },
    { scale: 1, rate: '10/s', run: 'select-only' },
  ];
  const messages = [];
  for (const { only, ...sections } of LOAD_DEPENDENT) {
    const verdicts = [];
    for (const { scale, ...app } of loads) {
      const { run, simulator } = await prepare({
        ...placeholderSections(),
        ...sections,
        hardware: { db: { disk: { size: '40GB' } } },
        servers: { db: {} },
        workload: { pgbench: { scale }, clients: { app: { count: 4, ...app } } },
      });
      const drilled = await drill(run, simulator, { only: [only], moments: 1, remedies: false });
      verdicts.push(drilled.requirements[0].verdict);
    }
    if (verdicts.includes('failed') && verdicts.includes('held'))
      messages.push(`${JSON.stringify(sections)} is ${verdicts.join(', ')}`);
  }
  return messages;
}

export const VERDICT_LAWS = {
  placeholderLoad,
  thinnerWrites,
  unmetOutages,
  savedScenarios,
  ...MACHINE_LAWS,
};
