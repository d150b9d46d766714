/** Laws that hold the machines of `size` and `compare` to each other, and to the full run. */
import { compareDesigns, findSize } from '../../src/index.ts';
import { requirementsOf } from '../../src/run/requirements.ts';
import { chooseOpenHardware } from '../../src/studies/choose/open/choose.ts';
import { DEFAULT_APPLICATION } from '../../src/studies/designs/question.ts';
import { reviewDesigns } from '../../src/studies/designs/written/designs.ts';
import { reviewFile } from '../../src/studies/designs/written/file.ts';
import { deriveOrThrow } from '../../src/studies/experiments/executor.ts';
import { ladderAtPeak } from '../../src/studies/ladder/at-peak.ts';
import { reviewAsWritten } from '../../src/studies/review/as-written.ts';
import { changesTo } from '../../src/studies/values.ts';
import { oneOf } from '../../src/testing/choices.ts';
import { applicationRun, builtInSimulator } from '../profiles/agreement.ts';
import { near } from './agreement.ts';
import { costlier, drawScheduled } from './draw-events.ts';
import { falseFailure, falsePass } from './study-laws.ts';

/** A comparison and the ladder leave out a scenario's faults, which name its own servers. */
const JOBS = ['lock', 'repeatedLock', 'lockQueue', 'lockQueue'];

/** Under one margin, `size` recommends the machine and the disk that `compare` chooses. */
async function sameMachine(choices, prepare) {
  const design = oneOf(choices, ['single', 'rds', 'patroni']);
  const execute = oneOf(choices, ['1ms', '4ms', '12ms']);
  const app = { count: 40, rate: '300/s', run: { 'select-only': 3, 'simple-update': 1 } };
  const { run, simulator } = await prepare({
    design,
    duration: '5s',
    hardware: {
      db: { instance: 'm7g.large', profile: { costs: { statements: { select: { execute } } } } },
    },
    workload: { pgbench: { scale: 1 }, clients: { app } },
    slo: [`latency.p99 < ${oneOf(choices, [80, 500])}ms`],
    size: { max_utilization: oneOf(choices, ['30%', '50%', '70%']) },
  });
  const options = { designs: [design], availability: false, scaling: false };
  const [{ scenario }] = (await compareDesigns(run, simulator, options)).designs;
  const { recommended } = await findSize(run, simulator);
  const [chosen, sized] = [scenario, recommended?.scenario].map((each) =>
    JSON.stringify([each?.hardware.db.instance, each?.hardware.db.disk]),
  );
  return chosen === sized ? [] : [`compare chooses ${chosen}, and size ${sized}`];
}

/** With only the scenario's own hardware to choose from, `size` has the full run's verdict. */
async function scheduledSize(choices, prepare) {
  const loaded = await prepare({ ...drawScheduled(choices, [...JOBS, 'pause']), size: {} });
  const simulator = costlier(loaded.simulator, oneOf(choices, [1, 100]));
  const { winner, codedWarnings = [] } = await findSize(loaded.run, simulator);
  return winner ? falsePass(loaded) : falseFailure(loaded, codedWarnings);
}

async function scheduledLadder(choices, prepare) {
  const loaded = await prepare(drawScheduled(choices, JOBS));
  const { first, changes } = await ladderAtPeak(loaded.run, costlier(loaded.simulator, 40));
  return [
    ...(changes ? await falsePass(loaded, changes) : []),
    ...(first === 'today' ? [] : await falseFailure(loaded, [])),
  ];
}

/** A design has the verdict of the whole scenario on its hardware and with its settings. */
async function scheduledComparison(choices, prepare) {
  const values = { ...drawScheduled(choices, JOBS), servers: { db: {} } };
  const { run, simulator } = await prepare(values);
  const options = { designs: ['single'], availability: false, scaling: false };
  const found = await compareDesigns(run, costlier(simulator, oneOf(choices, [1, 40])), options);
  const [{ status, scenario }] = found.designs;
  const { hardware, postgresql } = scenario;
  const built = await prepare({ ...values, hardware: { db: hardware.db }, postgresql });
  return status === 'meets' ? falsePass(built) : falseFailure(built, found.codedWarnings ?? []);
}

const TYPES = ['c7g.medium', 'm7g.large', 'c7g.xlarge', 'm7g.2xlarge'];
const DISK = { kind: 'gp3', size: '100GB' };
const STEADY = { 'start.steady': true, duration: '40s' };

/** Draws a load that keeps up to three cores busy, beside a standby whose traffic is billed. */
function drawQuestion(choices, size) {
  const execute = oneOf(choices, ['4ms', '12ms', '25ms', '40ms']);
  const profile = { costs: { statements: { select: { execute } } } };
  const rate = `${oneOf(choices, [40, 70])}/s`;
  const app = { count: 20, rate, zone: 'a', run: { 'select-only': 3, 'simple-update': 1 } };
  const hasStandby = oneOf(choices, [false, true]);
  return {
    duration: '5min',
    warmup: '1s',
    network: { zones: { a: 'us-east-1', b: 'us-east-1' } },
    hardware: { db: { instance: oneOf(choices, TYPES), disk: DISK, profile } },
    postgresql: { checkpoint_timeout: '30s' },
    servers: { pg1: { zone: 'a' }, ...(hasStandby && { pg2: { zone: 'b', standby_of: 'pg1' } }) },
    workload: { pgbench: { scale: 1 }, clients: { app: { ...app, connect: 'pg1' } } },
    slo: [`latency.p99 < ${oneOf(choices, [100, 400])}ms`],
    size: {
      instances: TYPES,
      disks: [DISK],
      ...oneOf(choices, [{}, { max_utilization: '70%' }]),
      ...size,
    },
  };
}

/** Returns the verdict and the bill of `compare --as-written`, and whether it has the margin. */
async function asWritten({ run, simulator }) {
  const options = { name: 'file', kind: 'file', seed: 1, availability: false } as const;
  const { status, figures, warningDetails } = await reviewAsWritten(run, simulator, options);
  const isThin = warningDetails.some(({ code }) => code === 'thin-margin');
  return { status, monthly: figures.monthly?.toFixed(2), hasMargin: status === 'meets' && !isThin };
}

const differing = (what, found, expected) => {
  const [one, other] = [found, expected].map((each) => JSON.stringify(each));
  return one === other ? [] : [`${what} has ${one}, and not ${other}`];
};

/**
 * The scenarios that `size` chooses have the same verdict and bill as written, pass a full run from
 * a steady start, and cost what those of `--exhaustive` do.
 */
async function sizedAsWritten(choices, prepare) {
  const { run, simulator } = await prepare(drawQuestion(choices, { growth_days: 0 }));
  const sizing = await findSize(run, simulator);
  const { winner, recommended } = sizing;
  const pricesIn = (each) => [each.winner?.load.monthly, each.recommended?.load.monthly];
  const all = await findSize(run, simulator, { exhaustive: true });
  const messages = differing('the search', pricesIn(sizing), pricesIn(all));
  if (!winner) return [...messages, 'no candidate passes'];
  for (const chosen of recommended && recommended.label !== winner.label
    ? [winner, recommended]
    : [winner]) {
    const saved = await prepare(chosen.scenario);
    const hasMargin = chosen.label === recommended?.label;
    const expected = { status: 'meets', monthly: chosen.load.monthly.toFixed(2), hasMargin };
    messages.push(...differing(chosen.label, await asWritten(saved), expected));
    messages.push(...(await falsePass(saved, STEADY)));
  }
  return messages;
}

/** An open machine is the cheapest type that has the margin as written, and passes a full run. */
async function openAsWritten(choices, prepare) {
  const values = drawQuestion(choices, { hardware: ['db'] });
  const given = await prepare(values);
  const { run, choice } = await chooseOpenHardware(given.run, given.simulator);
  let cheapest = null;
  for (const type of TYPES) {
    const own = await prepare({ ...values, size: { ...values.size, instances: [type] } });
    const forced = await chooseOpenHardware(own.run, own.simulator);
    const verdict = await asWritten({ ...own, run: forced.run });
    if (verdict.hasMargin) cheapest ??= verdict;
    if (cheapest) break;
  }
  if (choice.shortfall !== null) return differing(choice.shortfall, null, cheapest);
  const chosen = { ...given, run };
  return [
    ...differing(choice.label, await asWritten(chosen), cheapest),
    ...(await falsePass(chosen, STEADY)),
  ];
}

const LATENCY = 'latency.p99 < 80ms';
const QUICK = { scaling: false, sensitivity: false };
const AS_WRITTEN = { name: 'file', kind: 'file', seed: 1 };

function drawApplication(choices, loads) {
  const dataBytes = oneOf(choices, [1, 5, 20]) * 2 ** 30;
  return { ...DEFAULT_APPLICATION, load: oneOf(choices, loads), dataBytes };
}

/** Returns a design of a comparison, and the review of its saved scenario as a file. */
async function chosenAndReviewed(run, simulator, options) {
  const [design] = (await compareDesigns(run, simulator, { ...QUICK, ...options })).designs;
  const { variants: _, expect: __, ...saved } = design.scenario;
  const changes = changesTo(run, { ...saved, slo: run.values.slo });
  const file = await deriveOrThrow(simulator, run, changes);
  const { availability } = options;
  const { review } = await reviewFile(file, simulator, { ...AS_WRITTEN, availability });
  return { design, review };
}

const verdictsOf = ({ status, checks }) =>
  [status, ...checks.map(({ holds, undecided }) => (undecided ? 'undecided' : holds))].join();

function sameAnswer(what, one, review) {
  const [ours, theirs] = [one, review].map(verdictsOf);
  return [
    ...(ours === theirs ? [] : [`${what} has ${ours}, but as a file ${theirs}`]),
    ...near(`the bill of ${what}`, one.figures.monthly, review.figures.monthly, 0.02),
  ];
}

/** A chosen design has the verdicts and the bill of its scenario as a file, also beside a file. */
async function designAsWritten(choices, prepare) {
  const designs = [oneOf(choices, ['single', 'rds', 'aurora', 'patroni-sync'])];
  const rate = oneOf(choices, ['40/s', '200/s']);
  const app = { count: 10, rate, run: { 'select-only': 3, 'simple-update': 1 } };
  const { run, simulator } = await prepare({
    duration: oneOf(choices, ['10s', '10min']),
    servers: { pg1: {} },
    workload: { pgbench: { scale: 1 }, clients: { app } },
    slo: [
      `latency.p99 < ${oneOf(choices, [0.5, 80, 80])}ms`,
      `cost.monthly < ${oneOf(choices, [5, 5000])}`,
    ],
  });
  const options = { designs, availability: false, seed: 1 };
  const { design, review } = await chosenAndReviewed(run, simulator, options);
  const [beside] = await reviewDesigns(run, simulator, options);
  const afresh = await reviewFile(beside.run, simulator, { ...AS_WRITTEN, availability: false });
  return [
    ...sameAnswer('the design', design, review),
    ...sameAnswer('the design beside a file', beside.review, afresh.review),
    ...(beside.review.status === design.status ? [] : [`beside a file it ${beside.review.status}`]),
  ];
}

/** A shipped profile, and the peak after a loss, agree with fresh runs of the design as a file. */
async function shippedProfile(choices) {
  const application = drawApplication(choices, [20, 40]);
  const designs = [oneOf(choices, ['rds-multi-az', 'aurora', 'patroni-sync'])];
  const rtt = { 'same-region': oneOf(choices, ['1ms', '8ms']) };
  const run = applicationRun(application, {
    network: { zones: { a: 'us-east-1' }, rtt },
    slo: [LATENCY],
    drill: { survive: { loss: oneOf(choices, ['host', 'zone']) } },
  });
  const options = { application, designs };
  const { design, review } = await chosenAndReviewed(run, builtInSimulator, options);
  const outcomeOf = ({ method, needsPerson, carriesPeak, afterwards }) =>
    [method, needsPerson, carriesPeak, afterwards?.basis === 'simulated'].join();
  const rows = ['host', 'zone'].flatMap((loss) => {
    const [ours, fresh] = [design, review].map(({ figures }) =>
      figures.review.find((row) => row.loss === loss),
    );
    const [one, other] = [ours, fresh].map(outcomeOf);
    return [
      ...(one === other ? [] : [`a lost ${loss} gives ${one}, but ${other} in fresh runs`]),
      ...near(`the downtime of a lost ${loss}`, ours.downtime.worst, fresh.downtime.worst, 0.1),
    ];
  });
  return [...sameAnswer(designs[0], design, review), ...rows];
}

/** The default comparison makes one run under load, and none of a failure. */
async function oneRunByDefault(choices) {
  const application = {
    ...DEFAULT_APPLICATION,
    load: oneOf(choices, [50, 300, 1000, 2000, 5000]),
    dataBytes: oneOf(choices, [5, 50, 200, 1000]) * 2 ** 30,
  };
  const runs = [];
  const simulate = (requests) => {
    runs.push(...requests.map(({ run }) => run.scenario));
    return builtInSimulator.simulate(requests);
  };
  const options = { ...QUICK, application, showsAll: false };
  const simulator = { ...builtInSimulator, simulate };
  await compareDesigns(applicationRun(application), simulator, options);
  const failures = runs.filter(({ faults }) => faults.length > 0).length;
  if (runs.length === 1 && failures === 0) return [];
  return [`${JSON.stringify(application)} takes ${runs.length} runs, ${failures} with faults`];
}

/** Each requirement would hold, but the question rules out the runs that could show it. */
const WITHHELD = [
  { values: { slo: [LATENCY] }, options: { isEstimate: true } },
  { values: { drill: { rto: '30d' } } },
  { values: { drill: { availability: '50%' } } },
  { values: { slo: ['errors < 1000000'] } },
  { values: { slo: ['clients.app.latency.write.p99 < 10s'] }, reads: 1 },
  { values: { drill: { survive: { loss: 'host' } } }, isBesideFile: true },
  { values: { slo: ['outage.write < 30d'] }, isBesideFile: true },
];

/** A design leaves a requirement undecided if its review lacks the evidence. */
async function missingEvidence(choices) {
  const drawn = drawApplication(choices, [20, 100]);
  const designs = [oneOf(choices, ['rds-multi-az', 'aurora', 'patroni-sync'])];
  const messages = [];
  const cases = new Set([1, 2, 3].map(() => oneOf(choices, WITHHELD)));
  for (const { values, options, reads = drawn.reads, isBesideFile } of cases) {
    const application = { ...drawn, reads };
    const run = applicationRun(application, { duration: '1h', ...values });
    const asked = { ...QUICK, designs, availability: false, seed: 1, ...options };
    const { checks } = isBesideFile
      ? (await reviewDesigns(run, builtInSimulator, asked))[0].review
      : (await compareDesigns(run, builtInSimulator, { ...asked, application })).designs[0];
    const [{ text }] = requirementsOf(run.scenario);
    const check = checks.find((each) => each.text === text);
    if (!check?.undecided || check.holds) messages.push(`${text} is ${JSON.stringify(check)}`);
  }
  return messages;
}

export const MACHINE_LAWS = {
  sameMachine,
  scheduledSize,
  scheduledLadder,
  scheduledComparison,
  sizedAsWritten,
  openAsWritten,
  designAsWritten,
  shippedProfile,
  oneRunByDefault,
  missingEvidence,
};
