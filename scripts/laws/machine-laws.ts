/** Laws that hold the machines of `size` and `compare` to each other, and to the full run. */
import { compareDesigns, findSize } from '../../src/index.ts';
import { chooseOpenHardware } from '../../src/studies/choose/open/choose.ts';
import { ladderAtPeak } from '../../src/studies/ladder/at-peak.ts';
import { reviewAsWritten } from '../../src/studies/review/as-written.ts';
import { oneOf } from '../../src/testing/choices.ts';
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

export const MACHINE_LAWS = {
  sameMachine,
  scheduledSize,
  scheduledLadder,
  scheduledComparison,
  sizedAsWritten,
  openAsWritten,
};
