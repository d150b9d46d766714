/** Laws that hold the machines of `size` and `compare` to each other, and to the full run. */
import { compareDesigns, findSize } from '../../src/index.ts';
import { ladderAtPeak } from '../../src/studies/ladder/at-peak.ts';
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

export const MACHINE_LAWS = { sameMachine, scheduledSize, scheduledLadder, scheduledComparison };
